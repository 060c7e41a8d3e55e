package scenario_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/replicas"
	"odradek/sim/world"
)

// openLogs records which nodes have opened their log of the topic t.
type openLogs struct {
	world.Inspector
	everOpen map[int]bool // by node index
	openNow  map[int]bool
}

func (s *openLogs) Stepped(n *world.Node, m env.Machine) error {
	if shard, is := m.(interface {
		Inspect(*replicas.State, func())
	}); is {
		var r replicas.State
		shard.Inspect(&r, func() {
			if r.TopicName == "t" {
				s.openNow[n.Index()] = r.Loaded && !r.LogClosed
				s.everOpen[n.Index()] = s.everOpen[n.Index()] || s.openNow[n.Index()]
			}
		})
	}
	return nil
}

func (*openLogs) ProcessEnded(*world.Node) {}

func TestALogAtRestIsInSyncAfterAStartThatDoesNotOpenIt(t *testing.T) {
	for name, end := range map[string]func(*world.Node){
		"a power cut": (*world.Node).PowerCut, "kill -9": (*world.Node).Kill, "a stop": (*world.Node).Stop,
	} {
		c := newRackCluster(t, config.Setting{Key: "log.max.idle.ms", Value: "100"})
		seen := &openLogs{everOpen: map[int]bool{}, openNow: map[int]bool{}}
		c.w.Inspector = seen
		c.create()
		c.produce("value")
		c.runFor(5 * time.Second)
		place := (c.leader + 1) % 3
		if !seen.everOpen[place] || seen.openNow[place] || seen.openNow[c.leader] {
			t.Fatalf("open after a while without use: %v", seen.openNow)
		}
		clear(seen.everOpen)
		n := c.w.Nodes()[place]
		end(n)
		for range 100 {
			c.runFor(100 * time.Millisecond)
			if n.Down() {
				break
			}
		}
		n.Start()
		c.runFor(time.Second)
		c.waitForISR(3)
		if seen.everOpen[place] || seen.everOpen[c.leader] {
			t.Errorf("after %s these were opened: %v", name, seen.everOpen)
		}
		c.produce("another value")
		c.runFor(time.Second)
		if !seen.everOpen[place] {
			t.Errorf("after %s a record finds its log closed", name)
		}
	}
}

func TestTheProducersOfAClosedLogExpire(t *testing.T) {
	c := newRackCluster(t, config.Setting{Key: "log.max.idle.ms", Value: "100"},
		config.Setting{Key: "producer.id.expiration.ms", Value: "1000"},
		config.Setting{Key: "producer.id.expiration.check.interval.ms", Value: "20000"})
	c.create([]int32{1})
	c.expectSequence(0, 0, nil)
	c.runFor(5 * time.Second)
	c.expectSequence(0, 9, kerr.OutOfOrderSequenceNumber) // before the first check
	c.runFor(25 * time.Second)
	c.expectSequence(0, 9, nil)
}
