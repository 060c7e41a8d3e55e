package scenario_test

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/meta"
	"odradek/sim/world"
)

// These tests are about the Law: a member of ISR or ELR has all committed records, or knows that it has lost some.

// pairCluster has a partition with two replicas, neither of which is on the active controller.
type pairCluster struct {
	*rackCluster
	active               int // node index of the active controller
	leaderNode, follower *world.Node
}

// controllerDelay is how long delayToController holds requests back. It is less than the timeout of a heartbeat.
const controllerDelay = 3 * time.Second

const lossFlag = "/data/t-0/storage-lost"

func newPairCluster(t *testing.T) *pairCluster {
	c := &pairCluster{rackCluster: newRackCluster(t, config.Setting{Key: "log.scrub.interval.ms", Value: "500"},
		config.Setting{Key: "replica.lag.time.max.ms", Value: "4000"},
		config.Setting{Key: "replica.fetch.wait.max.ms", Value: "500"})}
	c.runFor(3 * time.Second)
	c.active = c.controller(0)
	c.leaderNode, c.follower = c.w.Nodes()[(c.active+1)%3], c.w.Nodes()[(c.active+2)%3]
	c.create([]int32{int32(c.leaderNode.Index() + 1), int32(c.follower.Index() + 1)})
	c.produce("first")
	return c
}

// partition returns the newest metadata of the partition.
func (c *pairCluster) partition() *meta.Partition { return c.w.NewestImage().Topic("t").Partition(0) }

// setMinISR sets min.insync.replicas of the topic, by a request to the active controller.
func (c *pairCluster) setMinISR(value string) {
	c.t.Helper()
	direct := *c.rackCluster
	direct.conns = c.conns[c.active:]
	direct.setConfig(kmsg.ConfigResourceTypeTopic, "t", "min.insync.replicas", value)
}

// delayToController delays all that a node sends to the active controller, until the faults are healed.
func (c *pairCluster) delayToController(n *world.Node) {
	c.w.ScheduleFaults(faults.Plan{{Kind: faults.DelayLink, On: n.Index(), To: c.active, Delay: controllerDelay,
		At: c.w.Now(), Until: c.w.Now() + time.Hour}})
}

// blockRecords keeps the follower from getting records, until the faults are healed.
func (c *pairCluster) blockRecords() {
	c.w.ScheduleFaults(faults.Plan{{Kind: faults.Block, On: c.leaderNode.Index(), To: c.follower.Index(),
		At: c.w.Now(), Until: c.w.Now() + time.Hour}})
	c.runFor(time.Millisecond)
}

// hasLossFlag reports whether the follower's log has the loss flag.
func (c *pairCluster) hasLossFlag() bool {
	_, exists := c.follower.Disk().Cached(lossFlag)
	return exists
}

// The leader has requested that the follower joins the ISR. Before the request arrives, the follower loses its
// records. Found by the proof of replication.
func TestAReplicaThatLosesRecordsWhileItJoinsTheISRIsNotElectable(t *testing.T) {
	for name, lose := range map[string]func(*world.Node){
		"running": func(n *world.Node) { n.Disk().RemoveAll("/data/t-0") },
		"restarted": func(n *world.Node) {
			n.PowerCut()
			n.Disk().RemoveAll("/data/t-0")
			n.Start()
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newPairCluster(t)
			c.follower.Stop()
			c.waitForISR(1)
			c.produce("second")
			c.runFor(5 * time.Second)
			c.setMinISR("2") // a follower that is fenced stays eligible
			c.delayToController(c.leaderNode)
			c.follower.Start()
			eventually(t, c.w, time.Minute, 10*time.Millisecond, "the follower catches up", func() bool {
				return segmentBytes(c.follower) == segmentBytes(c.leaderNode)
			})
			c.runFor(500 * time.Millisecond)
			if p := c.partition(); len(p.ISR)+len(p.ELR) != 1 {
				t.Fatalf("the ISR is %v and the ELR %v before the loss", p.ISR, p.ELR)
			}

			c.blockRecords()
			lose(c.follower)
			c.runFor(controllerDelay + 500*time.Millisecond)
			id := int32(c.follower.Index() + 1)
			for range 20 {
				if p := c.partition(); slices.Contains(slices.Concat(p.ISR, p.ELR), id) && !c.hasLossFlag() {
					t.Fatalf("broker %d has %d bytes and no loss flag, with ISR %v and ELR %v",
						id, segmentBytes(c.follower), p.ISR, p.ELR)
				}
				c.runFor(time.Second)
			}
			if p := c.partition(); len(p.ISR)+len(p.ELR) != 1 {
				t.Fatalf("the ISR is %v and the ELR %v after the loss", p.ISR, p.ELR)
			}
			c.w.Heal()
			c.waitForISR(2)
		})
	}
}

// The effective value is 2 before and after the request, but 1 between its records.
func TestTwoChangesOfTheMinimumISRInOneRequestCommitNothing(t *testing.T) {
	c := newPairCluster(t)
	c.setMinISR("2")
	c.follower.Stop()
	c.waitForISR(1)
	uncommitted := produceRequest(idempotentBatch(t, 0, 1))
	uncommitted.Acks = 1
	c.request(c.leader, uncommitted)

	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "t",
			Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{
				{Name: "min.insync.replicas", Op: kmsg.IncrementalAlterConfigOpDelete}}},
		{ResourceType: kmsg.ConfigResourceTypeBroker,
			Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{
				{Name: "min.insync.replicas", Value: kmsg.StringPtr("2")}}},
	}
	for _, r := range c.request(c.leader, req).(*kmsg.IncrementalAlterConfigsResponse).Resources {
		if r.ErrorCode != 0 {
			t.Fatalf("%+v", r)
		}
	}
	c.runFor(time.Second)
	elr, high := c.partition().ELR, c.fetch(c.leader, c.leader, 13, 0, -1, 0).HighWatermark
	if len(elr) != 1 || high != 1 {
		t.Errorf("the high watermark is %d with ELR %v; the follower has one record", high, elr)
	}
}

// A change of min.insync.replicas clears the ELR with one record, and restores it with the next.
func TestALossStaysPendingWhileTheELRIsClearedAndRestored(t *testing.T) {
	c := newPairCluster(t)
	c.setMinISR("2")
	c.blockRecords()
	c.tryProduce("not committed")
	c.waitForISR(1)
	c.follower.Restart() // it has not fetched since
	c.runFor(5 * time.Second)
	c.delayToController(c.follower)
	c.follower.Disk().RemoveAll("/data/t-0")
	eventually(t, c.w, time.Minute, 10*time.Millisecond, "the loss is found", c.hasLossFlag)

	c.setMinISR("3")
	c.runFor(time.Second)
	if elr := c.partition().ELR; len(elr) != 1 || !c.hasLossFlag() {
		t.Errorf("the ELR is %v; loss flag: %v", elr, c.hasLossFlag())
	}
}
