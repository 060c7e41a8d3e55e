//go:build interop

package interop

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// testGroup is a consumer group whose members have the same type, with a record of what they
// processed.
type testGroup struct {
	c           *cluster
	name, topic string
	addrs       string
	memberType  memberType
	members     []member

	mu        sync.Mutex
	processed map[int32]map[int64]int // how often each record was processed, by partition and offset
	events    map[string]int
}

func (g *testGroup) recordProcessed(p int32, offset int64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.processed[p] == nil {
		g.processed[p] = map[int64]int{}
	}
	g.processed[p][offset]++
}

func (g *testGroup) countEvent(text string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.events[text]++
}

const (
	sharedTopic     = "shared"
	sharedParts     = 6
	membersPerGroup = 2 // members of each group
)

func TestGroupsOfEveryClientProcessEachRecordThroughKillsAndRestarts(t *testing.T) {
	c := startCluster(t, 3, append(fastFailureDetection,
		"offsets.topic.replication.factor=3", "offsets.topic.num.partitions=8",
		"group.initial.rebalance.delay.ms=500", "group.consumer.min.session.timeout.ms=6000",
		"group.consumer.session.timeout.ms=6000",
		"group.consumer.min.heartbeat.interval.ms=500", "group.consumer.heartbeat.interval.ms=500")...)
	c.create(sharedTopic, sharedParts, 2, 1, 2, 3)
	var groups []*testGroup
	for _, k := range memberTypes(t) {
		g := &testGroup{
			c: c, name: "of-" + k.name, topic: sharedTopic, addrs: strings.Join(c.addrs(), ","), memberType: k,
			processed: map[int32]map[int64]int{}, events: map[string]int{},
		}
		for range membersPerGroup {
			g.members = append(g.members, k.start(t, g))
		}
		groups = append(groups, g)
		t.Cleanup(g.stopMembers)
	}
	stopProducing := startProducing(t, c)
	w := c.watchCommits(groups)
	for start := time.Now(); time.Since(start) < chaosDuration(t); {
		injectGroupFault(t, c, groups)
	}
	sent := stopProducing()
	for _, g := range groups {
		g.restartMembers(t)
	}
	w.awaitCommitted(t, sent)
	for _, g := range groups {
		g.stopMembers()
	}
	w.stop()
	for _, g := range groups {
		g.checkProcessed(t, sent)
	}
	w.report(t)
}

// startProducing produces records until stop is called, which returns the end offset of each
// partition.
func startProducing(t *testing.T, c *cluster) (stop func() map[int32]int64) {
	// the only codec that kafkajs supports
	cl := c.client(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.GzipCompression()))
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	ends := map[int32]int64{}
	var mu sync.Mutex
	var done sync.WaitGroup
	done.Go(func() {
		for n := 0; ctx.Err() == nil; n++ {
			r := &kgo.Record{Topic: sharedTopic, Partition: int32(n % sharedParts), Value: fmt.Appendf(nil, "%d", n)}
			cl.Produce(context.Background(), r, func(r *kgo.Record, err error) {
				if err != nil {
					t.Errorf("produce: %v", err)
					return
				}
				mu.Lock()
				defer mu.Unlock()
				ends[r.Partition] = max(ends[r.Partition], r.Offset+1)
			})
			select {
			case <-time.After(5 * time.Millisecond):
			case <-ctx.Done():
			}
		}
	})
	return func() map[int32]int64 {
		cancel()
		done.Wait()
		must(t, cl.Flush(testContext(t)))
		return ends
	}
}

// injectGroupFault kills the coordinator of a random group, or replaces one of its members.
func injectGroupFault(t *testing.T, c *cluster, groups []*testGroup) {
	g := groups[rand.IntN(len(groups))]
	pause := time.Duration(500+rand.IntN(2500)) * time.Millisecond
	switch rand.IntN(3) {
	case 0:
		found, _ := c.admin.FindGroupCoordinators(testContext(t), g.name)[g.name]
		if found.Err != nil || found.NodeID < 1 {
			time.Sleep(pause / 4)
			return
		}
		t.Logf("%v kill -9 of node %d, which coordinates %s", time.Now().Format(time.TimeOnly), found.NodeID, g.name)
		s := c.nodes[found.NodeID-1]
		s.kill9()
		time.Sleep(pause)
		s.start()
		s.awaitReady()
	case 1:
		i := rand.IntN(len(g.members))
		t.Logf("%v a member of %s leaves, and another comes", time.Now().Format(time.TimeOnly), g.name)
		g.members[i].leave()
		g.members[i] = g.memberType.start(t, g)
	default:
		i := rand.IntN(len(g.members))
		t.Logf("%v a member of %s is killed", time.Now().Format(time.TimeOnly), g.name)
		g.members[i].kill()
		time.Sleep(pause)
		g.members[i] = g.memberType.start(t, g)
	}
	for _, g := range groups {
		g.restartMembers(t)
	}
}

// restartMembers restarts members that have exited.
func (g *testGroup) restartMembers(t *testing.T) {
	for i, m := range g.members {
		if m.hasExited() {
			g.countEvent("a member had to be started again")
			g.members[i] = g.memberType.start(t, g)
		}
	}
}

func (g *testGroup) stopMembers() {
	for _, m := range g.members {
		m.leave()
	}
	g.members = nil
}

// checkProcessed checks that each record was processed at least once.
func (g *testGroup) checkProcessed(t *testing.T, ends map[int32]int64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	records, again := 0, 0
	for p, end := range ends {
		for offset := range end {
			n := g.processed[p][offset]
			if n == 0 {
				t.Errorf("%s: no member processed %s-%d at %d", g.name, sharedTopic, p, offset)
				break
			}
			records, again = records+1, again+n-1
		}
	}
	t.Logf("%s: %d records, %d times again; %v", g.name, records, again, g.events)
}

// commitWatcher checks that the committed offsets of groups never decrease.
type commitWatcher struct {
	c      *cluster
	groups []*testGroup
	cancel context.CancelFunc
	done   sync.WaitGroup

	mu         sync.Mutex
	committed  map[string]map[int32]int64
	violations []string
	reads      int
}

func (c *cluster) watchCommits(groups []*testGroup) *commitWatcher {
	ctx, cancel := context.WithCancel(context.Background())
	w := &commitWatcher{c: c, groups: groups, cancel: cancel, committed: map[string]map[int32]int64{}}
	c.t.Cleanup(cancel)
	adm := kadm.NewClient(c.client())
	for _, g := range groups {
		w.committed[g.name] = map[int32]int64{}
		for p := range int32(sharedParts) {
			w.committed[g.name][p] = -1
		}
		w.done.Go(func() {
			for ctx.Err() == nil {
				w.readCommitted(ctx, adm, g.name)
				select {
				case <-time.After(100 * time.Millisecond):
				case <-ctx.Done():
				}
			}
		})
	}
	return w
}

// readCommitted fetches the committed offsets of a group, and records a violation for each that is
// lower than before.
func (w *commitWatcher) readCommitted(ctx context.Context, adm *kadm.Client, group string) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	got, err := adm.FetchOffsets(ctx, group)
	if err != nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reads++
	for p := range int32(sharedParts) {
		now := int64(-1)
		if o, ok := got.Lookup(sharedTopic, p); ok && o.Err == nil {
			now = o.At
		}
		if previous := w.committed[group][p]; now < previous {
			w.violations = append(w.violations,
				fmt.Sprintf("%v %s: what is committed of partition %d went from %d back to %d",
					time.Now().Format(time.TimeOnly), group, p, previous, now))
		}
		w.committed[group][p] = max(now, w.committed[group][p])
	}
}

// awaitCommitted waits until every group has committed the end of each partition.
func (w *commitWatcher) awaitCommitted(t *testing.T, ends map[int32]int64) {
	var missing []string
	for start := time.Now(); time.Since(start) < 90*time.Second; time.Sleep(200 * time.Millisecond) {
		missing = nil
		w.mu.Lock()
		for _, g := range w.groups {
			for p, end := range ends {
				if w.committed[g.name][p] < end {
					missing = append(missing,
						fmt.Sprintf("%s: partition %d is at %d of %d", g.name, p, w.committed[g.name][p], end))
				}
			}
		}
		w.mu.Unlock()
		if len(missing) == 0 {
			return
		}
		for _, g := range w.groups {
			g.restartMembers(t)
		}
	}
	t.Errorf("groups did not come to their end: %v", missing)
}

func (w *commitWatcher) stop() {
	w.cancel()
	w.done.Wait()
}

func (w *commitWatcher) report(t *testing.T) {
	for _, text := range w.violations {
		t.Error(text)
	}
	t.Logf("%d looks at committed offsets", w.reads)
}
