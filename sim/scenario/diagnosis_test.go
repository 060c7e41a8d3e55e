package scenario_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin/diagnosis"
	"odradek/faults"
	"odradek/node/config"
	"odradek/node/wire"
	"odradek/sim/workload/client"
	"odradek/sim/workload/health"
	"odradek/sim/world"
)

// diagnosedCluster has the topic "t" on all three brokers. Broker 1 leads it.
type diagnosedCluster struct {
	*rackCluster
	log logCounter
}

func newDiagnosedCluster(t *testing.T, more ...config.Setting) *diagnosedCluster {
	c := &diagnosedCluster{rackCluster: newRackCluster(t, append(slices.Clone(more),
		config.Setting{Key: "min.insync.replicas", Value: "2"},
		config.Setting{Key: "replica.fetch.max.bytes", Value: "12000"},
		config.Setting{Key: "replica.fetch.wait.max.ms", Value: "500"})...)}
	c.w.LogTo(&c.log)
	c.create([]int32{1, 2, 3})
	c.produce("first")
	return c
}

// diagnose does what "odradek cluster describe" does, with broker 1 as its bootstrap server.
func (c *diagnosedCluster) diagnose() *diagnosis.Cluster {
	c.t.Helper()
	source := health.Source{World: c.w}
	for _, n := range c.w.Nodes() {
		source.Conns = append(source.Conns, client.NewConn(c.w, n, "diagnosis"))
	}
	found, err := diagnosis.Collect(source)
	if err != nil {
		c.t.Fatal(err)
	}
	return found
}

func (c *diagnosedCluster) inject(plan string) {
	c.t.Helper()
	parsed, err := faults.Parse(plan)
	if err != nil {
		c.t.Fatal(err)
	}
	c.w.ScheduleFaults(c.w.FromNow(parsed))
}

// moveControllerTo pauses the active controller until the node with this index is it.
func (c *diagnosedCluster) moveControllerTo(node int) {
	c.t.Helper()
	eventually(c.t, c.w, 5*time.Minute, 10*time.Second, "the controller moves", func() bool {
		active := int(c.diagnose().Quorum.Topics[0].Partitions[0].LeaderID) - 1
		if active != node {
			c.inject(fmt.Sprintf("from 0s to 4s node %d pause", active))
		}
		return active == node
	})
}

// produceLarge produces records that need several fetches. Errors are effects of the fault.
func (c *diagnosedCluster) produceLarge() {
	for range 6 {
		c.tryProduce(strings.Repeat("x", 10_000))
	}
}

// throttleThird lets broker 3 fall behind, and limits its fetches on one side to a byte per second.
func (c *diagnosedCluster) throttleThird(side string) {
	c.setConfig(kmsg.ConfigResourceTypeBroker, "", side+".replication.throttled.rate", "1")
	c.setConfig(kmsg.ConfigResourceTypeTopic, "t", side+".replication.throttled.replicas", "*")
	c.w.Nodes()[2].Kill()
	c.runFor(15 * time.Second)
	c.produceLarge()
	c.w.Nodes()[2].Start()
}

// lastingFault is a fault that does not end by itself.
type lastingFault struct {
	settings []config.Setting
	inject   func(*diagnosedCluster)
	cause    wire.Cause // of the first problem
	node     int32
	text     string                  // in the problems with their remedies
	logged   string                  // in the log of a node
	remedy   func(*diagnosedCluster) // does what the first problem advises
}

func eachOf(do func(*world.Node), indexes ...int) func(*diagnosedCluster) {
	return func(c *diagnosedCluster) {
		for _, i := range indexes {
			do(c.w.Nodes()[i])
		}
	}
}

func raiseRate(side string) func(*diagnosedCluster) {
	return func(c *diagnosedCluster) {
		c.setConfig(kmsg.ConfigResourceTypeBroker, "", side+".replication.throttled.rate", "1000000")
	}
}

var lastingFaults = map[string]lastingFault{
	"a broker is killed": {
		inject: eachOf((*world.Node).Kill, 2), remedy: eachOf((*world.Node).Start, 2),
		cause: wire.CauseBrokerDown, node: 3, text: "It cannot be drained now",
		logged: "t-0: the replica on broker 3 stays out of the ISR: its broker is fenced",
	},
	"the quorum is lost": {
		inject: eachOf((*world.Node).Kill, 1, 2),
		remedy: eachOf((*world.Node).Start, 1, 2),
		cause:  diagnosis.CauseNoQuorum,
		node:   diagnosis.NoNode,
		text:   "Voters that respond: 1. Voters that do not: 2 at",
	},
	"a broker is cut off from the others": {
		inject: func(c *diagnosedCluster) { c.inject("from 0s to 1h net partition 0,1|2") },
		remedy: func(c *diagnosedCluster) { c.w.Heal() },
		cause:  diagnosis.CauseBrokerFails, node: 3, text: "runs, but is fenced: no active controller",
	},
	"a broker hangs": {
		inject: func(c *diagnosedCluster) { c.inject("from 0s to 1h node 2 pause") },
		remedy: func(c *diagnosedCluster) { c.w.Heal() },
		cause:  wire.CauseBrokerDown, node: 3, text: "Broker 3 is fenced",
	},
	"a follower cannot reach its leader": {
		inject: func(c *diagnosedCluster) {
			c.moveControllerTo(1)
			c.inject("from 0s to 1h net partition 0|2")
			c.runFor(time.Second)
			c.produceLarge()
		},
		remedy: func(c *diagnosedCluster) { c.w.Heal() },
		cause:  wire.CauseNoFetch, node: 3, text: "that broker 3 can connect to the listener for brokers of broker 1",
		logged: "t-0: the replica on broker 3 stays out of the ISR: it has not fetched from the leader 1 for",
	},
	"the object store is down": {
		settings: storeSettings,
		inject: func(c *diagnosedCluster) {
			c.configure("remote.storage.enable=true")
			c.w.Store.Outage = world.ErrStoreTimeout
			c.produceLarge()
		},
		remedy: func(c *diagnosedCluster) { c.w.Store.Outage = nil },
		cause:  diagnosis.CauseStore, node: 1, text: "cannot use the object store",
	},
	"a disk is full": {
		inject: func(c *diagnosedCluster) {
			c.w.Nodes()[2].Disk().SetFull(true)
			c.produceLarge()
		},
		remedy: eachOf(func(n *world.Node) { n.Disk().SetFull(false) }, 2),
		cause:  wire.CauseDisk, node: 3, text: "the disk of /data is full",
		logged: "t-0: the replica on broker 3 stays out of the ISR: its log directory is offline, full or stalled",
	},
	"the follower is throttled": {
		inject: func(c *diagnosedCluster) { c.throttleThird("follower") }, remedy: raiseRate("follower"),
		cause: wire.CauseThrottled, node: 3, text: "--broker 3 --add-config follower.replication.throttled.rate=",
	},
	"the leader is throttled": {
		inject: func(c *diagnosedCluster) { c.throttleThird("leader") }, remedy: raiseRate("leader"),
		cause: wire.CauseThrottled, node: 3, text: "--broker 1 --add-config leader.replication.throttled.rate=",
		logged: "t-0: the replica on broker 3 stays out of the ISR: broker 1 throttles it to 1 bytes per second",
	},
	"the target of a move is killed": {
		inject: func(c *diagnosedCluster) {
			c.assign(1, 2)
			c.w.Nodes()[2].Kill()
			c.runFor(15 * time.Second)
			c.assign(1, 3)
		},
		remedy: func(c *diagnosedCluster) {
			c.assign() // cancels the move
			c.w.Nodes()[2].Start()
		},
		cause: wire.CauseBrokerDown, node: 3, text: "The move of t-0 cannot finish: it waits for broker 3",
	},
}

func TestTheDiagnosisNamesALastingFaultUntilItsRemedy(t *testing.T) {
	for name, fault := range lastingFaults {
		t.Run(name, func(t *testing.T) {
			newDiagnosedCluster(t, fault.settings...).expectDiagnosis(fault)
		})
	}
}

func (c *diagnosedCluster) expectDiagnosis(fault lastingFault) {
	c.t.Helper()
	if all := c.diagnose().Problems(); len(all) > 0 {
		c.t.Fatalf("before the fault: %v", all)
	}
	fault.inject(c)
	c.runFor(time.Minute)
	all := c.diagnose().Problems()
	if len(all) == 0 || all[0].Cause != fault.cause || all[0].Node != fault.node ||
		!strings.Contains(fmt.Sprint(all), fault.text) {
		c.t.Fatalf("want %s of node %d, with %q: %v", fault.cause, fault.node, fault.text, all)
	}
	blamesLeader := func(p diagnosis.Problem) bool { return p.Node == 1 && p.Cause != diagnosis.CauseStore }
	if slices.ContainsFunc(all, blamesLeader) {
		c.t.Errorf("broker 1 has no fault: %v", all)
	}
	if n := c.log.count(fault.logged); fault.logged != "" && n != 1 {
		c.t.Errorf("%q is logged %d times", fault.logged, n)
	}
	fault.remedy(c)
	c.runFor(time.Minute)
	if all := c.diagnose().Problems(); len(all) > 0 {
		c.t.Errorf("after the remedy: %v", all)
	}
}
