//go:build interop

package interop

import (
	"context"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
)

// Each node is restarted twice, as Kubernetes does it: the next one stops as soon as /readyz allows it. With
// two replicas a partition has no leader if that is too early.
func TestARollingRestartLosesNothingAndKeepsLeaders(t *testing.T) {
	const topic, partitions = "rolled", 6
	c := startCluster(t, 3)
	c.create(topic, partitions, 2, 1, 2, 3)
	c.create("pair", 1, 1, 1, 2)
	l := c.startLoad(topic)
	ctx, cancel := context.WithCancel(t.Context())
	var watches sync.WaitGroup
	defer watches.Wait()
	defer cancel()
	watches.Go(func() { c.watchLeader(ctx, checker.TP{Topic: "pair"}) })
	for p := range int32(partitions) {
		watches.Go(func() { c.watchLeader(ctx, checker.TP{Topic: topic, Partition: p}) })
	}
	l.awaitAckedRecords(200)
	for i := range 2 * len(c.nodes) {
		s, addr := c.nodes[i%len(c.nodes)], freeAddr(t)
		s.stop()
		l.awaitAckedRecords(1000) // the node has to catch up with them
		s.Args = []string{"--override", "odradek.http.address=" + addr}
		s.start()
		s.awaitReadyz(addr)
	}
	l.awaitAckedRecords(200)
	cancel()
	l.finish()
}

// awaitReadyz polls /readyz at an address until it succeeds.
func (s *server) awaitReadyz(addr string) {
	for tick, start := time.Tick(10*time.Millisecond), time.Now(); time.Since(start) < awaitTimeout; <-tick {
		resp, err := http.Get("http://" + addr + "/readyz")
		if err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusOK {
			return
		}
	}
	s.t.Fatalf("node %d does not become ready", s.id)
}

// watchLeader fails the test if no node serves a partition as its leader for more than a second.
func (c *cluster) watchLeader(ctx context.Context, tp checker.TP) {
	var longest time.Duration
	hasLeader, lastSeen := c.leaderCheck(tp), time.Now()
	for tick := time.Tick(25 * time.Millisecond); ctx.Err() == nil; <-tick {
		if began := time.Now(); hasLeader() {
			lastSeen = time.Now()
		} else {
			longest = max(longest, began.Sub(lastSeen))
		}
	}
	c.t.Logf("%v: the longest time without a leader was %v", tp, longest)
	if longest > time.Second {
		c.t.Fail()
	}
}

// leaderCheck returns a function that reports whether any node responds as the leader of a partition.
func (c *cluster) leaderCheck(tp checker.TP) func() bool {
	nodes := c.client().SeedBrokers()
	return func() bool {
		// a node that starts does not respond
		ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
		defer cancel()
		leads := make(chan bool, len(nodes))
		for _, node := range nodes {
			go func() {
				req := kmsg.NewPtrListOffsetsRequest()
				req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: tp.Topic,
					Partitions: []kmsg.ListOffsetsRequestTopicPartition{
						{Partition: tp.Partition, CurrentLeaderEpoch: -1, Timestamp: -2},
					}}}
				resp, err := req.RequestWith(ctx, node)
				leads <- err == nil && resp.Topics[0].Partitions[0].ErrorCode == 0
			}()
		}
		found := false
		for range nodes {
			found = <-leads || found
		}
		return found
	}
}
