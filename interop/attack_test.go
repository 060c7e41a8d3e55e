//go:build interop

package interop

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sys/unix"

	"odradek/internal/frames"
)

// Topics that the requests of attackers name.
const (
	attackedTopics     = 100
	attackedPartitions = 30
)

func attackedTopic(i int) string { return fmt.Sprintf("attacked-%d", i%attackedTopics) }

// One client must not stop the others: a client that produces and consumes gets its responses in
// time while others attack. A second broker, which is not attacked, shows how long this takes on the
// machine at the same time. Without idle cores the busy broker also waits longer for one, so a delay counts only if
// that broker has used much processor time during the requests, or if it is very long.
func TestClientsDoNotDelayOthers(t *testing.T) {
	addr, controller := freeAddr(t), freeAddr(t)
	s := newServer(t, 1, addr, controller, "1@"+controller, "num.shards=2", "offsets.topic.num.partitions=4")
	s.Wrapper, s.Debug = []string{"prlimit", "--nofile=1024:1024"}, freeAddr(t)
	s.startAndWait()
	s.createAttacked()
	s.createOffsetsTopic()
	attacked, undisturbed := startNormalClient(t, s), startNormalClient(t, serve(t))
	for _, a := range []struct {
		name string
		run  func(*attacker)
	}{
		{"patterns that take long to match", (*attacker).sendPatterns},
		{"idle connections", (*attacker).openConnections},
		{"members of a group", (*attacker).joinMembers},
		{"unread responses", (*attacker).readNothing},
		{"arrays", (*attacker).sendArrays},
	} {
		x := &attacker{t: t, s: s, victim: attacked}
		attacked.take()
		attacked.takeCPU()
		undisturbed.take()
		start := time.Now()
		a.run(x)
		got, usual := p99(attacked.take()), p99(undisturbed.take())
		cpu := p99(attacked.takeCPU())
		x.close()
		t.Logf("%s, for %v: p99 is %v, with %v of processor time, and %v without the attack",
			a.name, time.Since(start).Round(time.Second), got, cpu, usual)
		if got > max(maxLatency, 3*usual) && (cpu > maxCPU || got > maxLoadedLatency) {
			t.Errorf("the latency is too high during the attack: %s", a.name)
		}
	}
	t.Logf("longest steps in ms:\n%s", s.longestSteps())
}

// createAttacked creates the topics that the attackers name.
func (s *server) createAttacked() {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.TimeoutMillis = 30_000
	for i := range attackedTopics {
		topic := kmsg.NewCreateTopicsRequestTopic()
		topic.Topic, topic.NumPartitions, topic.ReplicationFactor = attackedTopic(i), attackedPartitions, 1
		req.Topics = append(req.Topics, topic)
	}
	_, err := req.RequestWith(testContext(s.t), s.client())
	must(s.t, err)
}

// createOffsetsTopic waits until groups have coordinators.
func (s *server) createOffsetsTopic() {
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.CoordinatorKeys = []string{"any"}
	for ctx, cl := testContext(s.t), s.client(); ; time.Sleep(100 * time.Millisecond) {
		resp, err := req.RequestWith(ctx, cl)
		must(s.t, err)
		if len(resp.Coordinators) == 1 && resp.Coordinators[0].ErrorCode == 0 {
			return
		}
	}
}

// longestSteps returns the longest steps of the node, longest first.
func (s *server) longestSteps() string {
	resp, err := http.Get("http://" + s.Debug + "/debug/steps")
	must(s.t, err)
	defer resp.Body.Close()
	var steps map[string]float64
	must(s.t, json.NewDecoder(resp.Body).Decode(&steps))
	names := slices.SortedFunc(maps.Keys(steps), func(a, b string) int { return int(1000 * (steps[b] - steps[a])) })
	var text strings.Builder
	for _, name := range names {
		fmt.Fprintf(&text, "%9.1f  %s\n", steps[name], name)
	}
	return text.String()
}

// normalClient is several clients, each of which produces a record and reads it, again and again.
type normalClient struct {
	t         *testing.T
	mu        sync.Mutex
	latencies []time.Duration
	pid       int             // of the broker
	cpu       []time.Duration // that the broker has used during each record
	slowest   time.Duration   // without the wait for earlier records
}

// Number of normal clients, time between two records of each, and the p99 latency that they may
// always have.
const (
	maxLatency     = 50 * time.Millisecond
	normalClients  = 4
	normalInterval = 40 * time.Millisecond
)

// Limits on a machine without idle cores. A record takes two requests, and each may wait for a step of 30 ms, as
// docs/evaluate/missing.md says. The garbage collector runs beside that step.
const (
	maxCPU           = 2 * 2 * 30 * time.Millisecond
	maxLoadedLatency = 2 * time.Second
)

// processorTime returns the time that all threads of a process have used, on Linux.
func processorTime(pid int) time.Duration {
	var now unix.Timespec
	_ = unix.ClockGettime(int32(^pid<<3|2), &now) // the clock of clock_getcpuclockid(3); 0 if the process has ended
	return time.Duration(now.Nano())
}

// startNormalClient starts clients that run until the end of the test.
func startNormalClient(t *testing.T, s *server) *normalClient {
	t.Helper()
	s.create("normal", normalClients)
	v := &normalClient{t: t, pid: s.Pid()}
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	for i := range normalClients {
		r := s.rawClient("normal")
		done.Go(func() { v.run(ctx, r, int32(i)) })
	}
	t.Cleanup(func() {
		cancel()
		done.Wait()
	})
	return v
}

// run produces and reads records. The latency of a record is measured from the time when it was due,
// so that it includes the wait for the records before it.
func (v *normalClient) run(ctx context.Context, r *rawClient, partition int32) {
	for due := time.Now(); ctx.Err() == nil; due = due.Add(normalInterval) {
		time.Sleep(time.Until(due))
		began, cpu := time.Now(), processorTime(v.pid)
		offset, err := r.produce(ctx, partition, -1, 1)
		if err == nil {
			_, err = r.fetch(ctx, partition, offset)
		}
		if err != nil && ctx.Err() == nil {
			v.t.Errorf("the normal client: %v", err)
			return
		}
		v.mu.Lock()
		v.latencies = append(v.latencies, time.Since(due))
		v.cpu = append(v.cpu, processorTime(v.pid)-cpu)
		v.slowest = max(v.slowest, time.Since(began))
		v.mu.Unlock()
	}
}

// take returns the latencies since the last call.
func (v *normalClient) take() []time.Duration {
	v.mu.Lock()
	defer v.mu.Unlock()
	all := v.latencies
	v.latencies = nil
	return all
}

// takeCPU returns the processor times of the broker during the records since the last call.
func (v *normalClient) takeCPU() []time.Duration {
	v.mu.Lock()
	defer v.mu.Unlock()
	all := v.cpu
	v.cpu = nil
	return all
}

// takeSlowest returns the longest time that one record has taken since the last call.
func (v *normalClient) takeSlowest() time.Duration {
	v.mu.Lock()
	defer v.mu.Unlock()
	slowest := v.slowest
	v.slowest = 0
	return slowest
}

// p99 returns the 99th percentile; an hour if there was no response.
func p99(latencies []time.Duration) time.Duration {
	if len(latencies) == 0 {
		return time.Hour
	}
	slices.Sort(latencies)
	return latencies[len(latencies)*99/100]
}

// attacker sends requests over many connections.
type attacker struct {
	t      *testing.T
	s      *server
	conns  []net.Conn
	victim *normalClient // may be nil
}

func (a *attacker) close() {
	for _, c := range a.conns {
		_ = c.Close()
	}
}

// dial opens a connection; nil if the node refuses it.
func (a *attacker) dial() net.Conn {
	c, err := net.Dial("tcp", a.s.addr)
	if err != nil {
		return nil
	}
	_ = c.SetDeadline(time.Now().Add(20 * time.Second))
	a.conns = append(a.conns, c)
	return c
}

func encodeRequest(req kmsg.Request) []byte {
	return kmsg.NewRequestFormatter(kmsg.FormatterClientID("attacker")).AppendRequest(nil, req, 1)
}

// exchange sends a request and reads the response. It returns false if the node has closed the
// connection.
func exchange(c net.Conn, frame []byte) bool {
	if c == nil {
		return false
	}
	if _, err := c.Write(frame); err != nil {
		return false
	}
	_, err := frames.Read(c, nil, math.MaxInt32)
	return err == nil
}

// join lets a new member join a group with a pattern. It returns false if the coordinator refuses.
func (a *attacker) join(cl *kgo.Client, group string, member int, pattern string) bool {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Group, req.MemberID, req.RebalanceTimeoutMillis = group, fmt.Sprintf("member-%d", member), 60_000
	req.Topics, req.SubscribedTopicRegex = []kmsg.ConsumerGroupHeartbeatRequestTopic{}, &pattern
	resp, err := cl.SeedBrokers()[0].Request(testContext(a.t), req)
	if err != nil {
		a.t.Errorf("member %d of %s: %v", member, group, err)
		return false
	}
	if got := resp.(*kmsg.ConsumerGroupHeartbeatResponse); got.ErrorCode != 0 {
		a.t.Errorf("member %d of %s: %v", member, group, kerr.ErrorForCode(got.ErrorCode))
		return false
	}
	return true
}

// sendPatterns joins groups with patterns that are as expensive as is allowed (C1).
func (a *attacker) sendPatterns() {
	cl := a.s.client()
	for i := range 50 {
		a.join(cl, fmt.Sprintf("patterns-%d", i), 0, "(a?){490}.*")
	}
	time.Sleep(3 * time.Second)
}

// openConnections opens more connections than the node has file descriptors (C2).
func (a *attacker) openConnections() {
	for range 2000 {
		a.dial()
	}
	time.Sleep(time.Second)
}

// joinMembers lets many members join one group that reads all topics (C3).
func (a *attacker) joinMembers() {
	var all sync.WaitGroup
	var joined atomic.Int64
	for i := range 4 {
		cl := a.s.client()
		all.Go(func() {
			start := time.Now()
			for n := 0; time.Since(start) < 8*time.Second && n < 500 && a.join(cl, "large", 1000*i+n, ".*"); n++ {
				joined.Add(1)
			}
		})
	}
	all.Wait()
	a.t.Logf("%d members have joined", joined.Load())
}

// readNothing requests the metadata of all topics and reads no response (C4).
func (a *attacker) readNothing() {
	req := kmsg.NewPtrMetadataRequest()
	req.Version = 12
	frame := encodeRequest(req)
	for range 50 {
		if c := a.dial(); c != nil {
			_, _ = c.Write([]byte(strings.Repeat(string(frame), 60)))
		}
	}
	time.Sleep(5 * time.Second)
}
