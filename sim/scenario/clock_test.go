package scenario_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/conformance"
	"odradek/faults"
	"odradek/node/config"
	"odradek/node/record"
)

const eightDays = 8 * 24 * time.Hour // more than records, offsets and transactional ids are kept by default

// newExpiringCluster returns a cluster that looks for expired things several times a second.
func newExpiringCluster(t *testing.T, nodes int, more ...config.Setting) *groupCluster {
	return newGroupCluster(t, nodes, append(more,
		config.Setting{Key: "offsets.retention.check.interval.ms", Value: "200"},
		config.Setting{Key: "transaction.remove.expired.transaction.cleanup.interval.ms", Value: "200"},
		config.Setting{Key: "transaction.state.log.num.partitions", Value: "1"},
		config.Setting{Key: "log.message.timestamp.type", Value: "LogAppendTime"})...)
}

func (g *groupCluster) shiftClock(node int, by time.Duration) {
	g.w.ScheduleFaults(faults.Plan{{Kind: faults.Clock, On: node, At: g.w.Now(), Delay: by}})
	g.runFor(time.Millisecond)
}

// atSomeNode sends a request to one node after the other until accepts returns true.
func (g *groupCluster) atSomeNode(req kmsg.Request, accepts func(kmsg.Response) bool) {
	g.t.Helper()
	node := 0
	g.eventually(fmt.Sprintf("a response to %T", req), func() bool {
		node++
		resp := g.request(node%len(g.w.Nodes()), req)
		return resp != nil && accepts(resp)
	})
}

// storeEverything writes a record, commits an offset and creates a transactional id.
func (g *groupCluster) storeEverything() {
	g.t.Helper()
	b := record.NewBuilder(nil)
	b.Append(record.Record{Timestamp: g.w.WallClock(), Value: []byte("record")})
	batch, err := b.Build()
	if err != nil {
		g.t.Fatal(err)
	}
	g.atSomeNode(produceRequest(batch), func(resp kmsg.Response) bool {
		return resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode == 0
	})
	g.commit("g", 1, "")
	g.initProducer("x")
}

func initRequest(id string) *kmsg.InitProducerIDRequest {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.Version, req.TransactionalID, req.TransactionTimeoutMillis = 4, &id, 60_000
	return req
}

// initProducer returns the next epoch of a transactional id.
func (g *groupCluster) initProducer(id string) (epoch int16) {
	g.t.Helper()
	find := &kmsg.FindCoordinatorRequest{Version: 4, CoordinatorType: 1, CoordinatorKeys: []string{id}}
	g.request(0, find) // creates the topic
	g.atSomeNode(initRequest(id), func(resp kmsg.Response) bool {
		epoch = resp.(*kmsg.InitProducerIDResponse).ProducerEpoch
		return resp.(*kmsg.InitProducerIDResponse).ErrorCode == 0
	})
	return epoch
}

// expired returns what is missing of storeEverything. A record counts if any running node has deleted it.
func (g *groupCluster) expired() (missing []string) {
	g.t.Helper()
	for _, n := range g.w.Nodes() {
		if b, _ := n.Disk().Cached("/data/t-0/00000000000000000000.log"); n.Up() && len(b) == 0 {
			missing = []string{"record"}
		}
	}
	if g.committed("g") != 1 {
		missing = append(missing, "offset")
	}
	if g.initProducer("x") == 0 {
		missing = append(missing, "transactional id")
	}
	return missing
}

// Each node has the wrong clock once, so it hits the leader, the coordinators and the active controller.
func TestOneWrongClockOfThreeDeletesNothing(t *testing.T) {
	for node := range 3 {
		for _, restarts := range []bool{false, true} {
			for _, shift := range []time.Duration{eightDays, -eightDays} {
				g := newExpiringCluster(t, 3,
					config.Setting{Key: "leader.imbalance.check.interval.seconds", Value: "1"})
				g.storeEverything()
				g.shiftClock(node, shift)
				if restarts {
					g.w.Nodes()[node].Kill()
					g.startAll()
					g.runFor(3 * time.Second)
				}
				if shift < 0 {
					g.storeEverything()
				}
				g.runFor(2 * time.Second)
				g.shiftClock(node, -shift)
				g.runFor(time.Second)
				if missing := g.expired(); missing != nil {
					t.Errorf("node %d, shifted by %v, restarts %v: %v expired", node, shift, restarts, missing)
				}
			}
		}
	}
}

func TestEverythingExpiresAfterDaysOfDowntimeWhileANodeStaysDown(t *testing.T) {
	g := newExpiringCluster(t, 3)
	g.storeEverything()
	g.runFor(time.Second)
	for i, n := range g.w.Nodes() {
		n.Kill()
		g.shiftClock(i, eightDays)
	}
	g.w.Nodes()[0].Start()
	g.w.Nodes()[1].Start()
	g.runFor(15 * time.Second)
	if missing := g.expired(); len(missing) != 3 {
		t.Errorf("only %v expired", missing)
	}
}

func TestASingleNodeFollowsAJumpAfterAMinute(t *testing.T) {
	g := newExpiringCluster(t, 1)
	g.storeEverything()
	g.shiftClock(0, eightDays)
	g.runFor(10 * time.Second)
	g.shiftClock(0, -eightDays)
	g.runFor(time.Second)
	if missing := g.expired(); missing != nil {
		t.Fatalf("%v expired", missing)
	}
	g.shiftClock(0, eightDays)
	g.runFor(70 * time.Second)
	if missing := g.expired(); len(missing) != 3 {
		t.Errorf("only %v expired", missing)
	}
}

// The broker and the only node that it reaches have the same wrong time. Found by seed 9000286.
func TestTwoWrongClocksOfFiveDoNotExpireANewOffset(t *testing.T) {
	g := newExpiringCluster(t, 5, config.Setting{Key: "offsets.topic.replication.factor", Value: "1"})
	active := (&rackCluster{t: t, w: g.w, conns: []conformance.Conn{g.conns[0]}}).controller(0)
	group := "g"
	for g.coordinator(group) == active {
		group += "g"
	}
	coordinator := g.coordinator(group)
	g.w.Nodes()[coordinator].Kill()
	g.shiftClock(active, -eightDays)
	g.shiftClock(coordinator, -eightDays)
	g.runFor(3 * time.Second)
	for node := range 5 {
		if node != active && node != coordinator {
			from, until := g.w.Now(), g.w.Now()+6*time.Second
			g.w.ScheduleFaults(faults.Plan{{Kind: faults.Block, On: node, To: coordinator, At: from, Until: until}})
		}
	}
	g.w.Nodes()[coordinator].Start()
	delete(g.conns, coordinator)
	g.commit(group, 1, "")
	g.runFor(10 * time.Second)
	if got := g.committed(group); got != 1 {
		t.Errorf("the committed offset is %d", got)
	}
}

// The only voter has the same wrong time as the broker, and the other brokers respond late.
func TestABrokerThatStartsWaitsForTheClocksOfOtherBrokers(t *testing.T) {
	const controller = 4
	g := newGroupClusterWith(t, 4, 1, config.Setting{Key: "offsets.topic.replication.factor", Value: "1"},
		config.Setting{Key: "offsets.retention.check.interval.ms", Value: "200"})
	coordinator := g.coordinator("g")
	g.w.Nodes()[coordinator].Kill()
	g.shiftClock(controller, -eightDays)
	g.shiftClock(coordinator, -eightDays)
	g.runFor(3 * time.Second)
	for node := range controller {
		from, until := g.w.Now(), g.w.Now()+6*time.Second
		g.w.ScheduleFaults(faults.Plan{{Kind: faults.Block, On: node, To: coordinator, At: from, Until: until}})
	}
	g.w.Nodes()[coordinator].Start()
	delete(g.conns, coordinator)
	g.commit("g", 1, "")
	g.runFor(10 * time.Second)
	if got := g.committed("g"); got != 1 {
		t.Errorf("the committed offset is %d", got)
	}
}

// The broker and the only voter are behind, as above. A delete horizon from that time would have passed at once.
func TestABrokerThatStartsSetsNoDeleteHorizonBeforeItHasReadTheClocks(t *testing.T) {
	const broker, controller = 0, 4
	g := newGroupClusterWith(t, 4, 1, config.Setting{Key: "log.cleanup.policy", Value: "compact"},
		config.Setting{Key: "log.cleaner.backoff.ms", Value: "1000"}, config.Setting{Key: "log.roll.ms", Value: "1"})
	start := g.w.WallClock()
	for range 2 { // the second one closes the segment
		b := record.NewBuilder(nil)
		b.Append(record.Record{Timestamp: g.w.WallClock(), Key: []byte("deleted")})
		batch, err := b.Build()
		if err != nil {
			t.Fatal(err)
		}
		g.atSomeNode(produceRequest(batch), func(resp kmsg.Response) bool {
			return resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode == 0
		})
		g.runFor(100 * time.Millisecond)
	}
	g.w.Nodes()[broker].Stop()
	g.runFor(3 * time.Second)
	g.shiftClock(controller, -eightDays)
	g.shiftClock(broker, -eightDays)
	for node := broker + 1; node < controller; node++ {
		from, until := g.w.Now(), g.w.Now()+6*time.Second
		g.w.ScheduleFaults(faults.Plan{{Kind: faults.Block, On: node, To: broker, At: from, Until: until}})
	}
	g.w.Nodes()[broker].Start()
	g.runFor(15 * time.Second)
	data, _ := g.w.Nodes()[broker].Disk().Cached("/data/t-0/00000000000000000000.log")
	b := record.Batch(data)
	if len(b) == 0 || !b.HasDeleteHorizon() || b.BaseTimestamp() < start {
		t.Errorf("the tombstone is removed, or has no delete horizon after its time: %x", data)
	}
}
