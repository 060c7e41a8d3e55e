//go:build interop

package interop

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Groups copy a topic in transactions: the offsets of the group are committed together with the copied
// records. So the copy has each record once, in the order of the original, whatever fails.

const copySuffix = "-copy" // of the topic into which a group copies

func TestOneNodeCopiesEachRecordOnceThroughKills(t *testing.T) {
	runCopies(t, startCluster(t, 1, copyProperties...), 1)
}

func TestThreeNodesCopyEachRecordOnceThroughKills(t *testing.T) {
	runCopies(t, startCluster(t, 3, copyProperties...), 1, 2, 3)
}

// copyProperties are for a cluster in which transactions and members time out soon.
var copyProperties = append([]string{"offsets.topic.num.partitions=8", "transaction.state.log.num.partitions=8",
	"group.initial.rebalance.delay.ms=500"}, fastFailureDetection...)

// runCopies copies records with groups of every client while nodes and members are killed.
func runCopies(t *testing.T, c *cluster, nodes ...int32) {
	minISR := min(len(nodes), 2)
	c.create(sharedTopic, sharedParts, minISR, nodes...)
	var groups []*testGroup
	for _, k := range copierTypes(t) {
		g := &testGroup{c: c, name: k.name, topic: sharedTopic, addrs: strings.Join(c.addrs(), ","), memberType: k,
			processed: map[int32]map[int64]int{}, events: map[string]int{}}
		c.create(g.name+copySuffix, sharedParts, minISR, nodes...)
		for range membersPerGroup {
			g.members = append(g.members, k.start(t, g))
		}
		groups = append(groups, g)
		t.Cleanup(g.stopMembers)
	}
	stopProducing := startProducing(t, c)
	w, live := c.watchCommits(groups), c.readCommitted(groups)
	for start := time.Now(); time.Since(start) < chaosDuration(t); {
		injectCopyFault(t, c, groups)
	}
	sent := stopProducing()
	w.awaitCommitted(t, sent)
	for _, g := range groups {
		g.stopMembers()
	}
	w.stop()
	original := readAll(t, c.nodes[0], sharedTopic)
	for _, g := range groups {
		t.Logf("%s: %v", g.name, g.events)
		live.check(t, g.name+copySuffix, original)
		c.readCommitted([]*testGroup{g}).check(t, g.name+copySuffix, original)
	}
	w.report(t)
}

// injectCopyFault kills or suspends a node or a member.
func injectCopyFault(t *testing.T, c *cluster, groups []*testGroup) {
	s := c.nodes[rand.IntN(len(c.nodes))]
	switch rand.IntN(6) {
	case 0, 1:
		injectGroupFault(t, c, groups)
		return
	case 2:
		groups[rand.IntN(len(groups))].suspendMember(t)
	}
	heal := s.injectFault(rand.New(rand.NewPCG(rand.Uint64(), 0)))
	time.Sleep(time.Duration(rand.IntN(4000)) * time.Millisecond)
	heal()
	s.awaitReady()
	time.Sleep(time.Duration(500+rand.IntN(4000)) * time.Millisecond)
	for _, g := range groups {
		g.restartMembers(t)
	}
}

// injectFault kills or suspends a node. heal undoes it.
func (s *server) injectFault(rng *rand.Rand) (heal func()) {
	if rng.IntN(2) == 0 {
		s.t.Logf("%v kill -9 of %d", time.Now().Format(time.TimeOnly), s.id)
		s.kill9()
		return func() { s.start() }
	}
	s.t.Logf("%v SIGSTOP of %d", time.Now().Format(time.TimeOnly), s.id)
	s.suspend()
	return func() { s.resume() }
}

// suspendMember suspends a member's process until its transaction has timed out and its partitions belong to
// others. Then it continues where it was. Members in the test process are not suspended.
func (g *testGroup) suspendMember(t *testing.T) {
	m, ok := g.members[rand.IntN(len(g.members))].(*processMember)
	if !ok || m.hasExited() {
		return
	}
	t.Logf("%v SIGSTOP of a member of %s", time.Now().Format(time.TimeOnly), g.name)
	_ = m.cmd.Process.Signal(syscall.SIGSTOP) // it may have exited
	time.AfterFunc(transactionTimeout+2*time.Second, func() { _ = m.cmd.Process.Signal(syscall.SIGCONT) })
}

// committedReader reads topics with read_committed.
type committedReader struct {
	mu     sync.Mutex
	values map[string][][]string // by topic and partition
}

// readCommitted reads the copies of groups until the end of the test.
func (c *cluster) readCommitted(groups []*testGroup) *committedReader {
	r := &committedReader{values: map[string][][]string{}}
	var topics []string
	for _, g := range groups {
		topics = append(topics, g.name+copySuffix)
		r.values[g.name+copySuffix] = make([][]string, sharedParts)
	}
	cl := c.client(kgo.ConsumeTopics(topics...), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	ctx, cancel := context.WithCancel(context.Background())
	c.t.Cleanup(cancel)
	go func() {
		for ctx.Err() == nil {
			fetched := cl.PollFetches(ctx)
			r.mu.Lock()
			fetched.EachRecord(func(x *kgo.Record) {
				p := &r.values[x.Topic][x.Partition]
				*p = append(*p, string(x.Value))
			})
			r.mu.Unlock()
		}
	}()
	return r
}

// check waits until a topic has as many records as the original, and compares them.
func (r *committedReader) check(t *testing.T, topic string, original []*kgo.Record) {
	t.Helper()
	want := make([][]string, sharedParts)
	for _, x := range original {
		want[x.Partition] = append(want[x.Partition], string(x.Value))
	}
	count := func() (n int) {
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, p := range r.values[topic] {
			n += len(p)
		}
		return n
	}
	for start := time.Now(); count() < len(original) && time.Since(start) < awaitTimeout; {
		time.Sleep(50 * time.Millisecond)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for p, got := range r.values[topic] {
		if !slices.Equal(got, want[p]) {
			t.Errorf("%s-%d has %d records, %d were to be copied; %s",
				topic, p, len(got), len(want[p]), firstDifference(got, want[p]))
		}
	}
}

func firstDifference(got, want []string) string {
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			return fmt.Sprintf("the first difference is at %d: %s, not %s", i, got[i], want[i])
		}
	}
	return "the shorter one is a prefix"
}
