package partition_test

import (
	"strings"
	"testing"
)

// scripts are sequences of events that random clusters produce too rarely. Only the outcome is checked,
// not the messages between replicas.
var scripts = map[string]func(*cluster){
	"outdated high watermark": outdatedHighWatermarkIsUsed,
	"outdated proposal":       outdatedProposalJoins,
	"outdated response":       outdatedResponseTruncates,
	"outdated fetch":          outdatedFetchCounts,
}

// runScript runs a script without random choices: the last option is always taken.
func runScript(script func(*cluster)) error {
	return catchFailure(func() {
		c := newCluster(3, 1, 1, func(n int, _ string) int { return n - 1 })
		c.skipMessageChecks, c.healing = true, true
		script(c)
		c.check()
		c.heal()
	})
}

func TestScriptsEndWell(t *testing.T) {
	for name, script := range scripts {
		t.Run(name, func(t *testing.T) {
			if err := runScript(script); err != nil {
				t.Error(err)
			}
		})
	}
}

// decide changes the metadata, which all nodes then replay.
func (c *cluster) decide(leader int32, isr ...int32) {
	m := c.controller.current()
	if m.Leader != leader {
		m.Leader, m.LeaderEpoch = leader, m.LeaderEpoch+1
	}
	m.ISR, m.PartitionEpoch = isr, m.PartitionEpoch+1
	c.controller.commit(m)
	c.replayAll()
}

func (c *cluster) replayAll() {
	for _, n := range c.nodes {
		if n.running {
			n.replay(len(c.controller.log))
		}
	}
}

// deliverMatching delivers the messages whose text contains part, and those that follow from them.
func (c *cluster) deliverMatching(part string) {
	for i := 0; i < len(c.network); {
		if strings.Contains(c.network[i].text, part) {
			c.deliver(i, false)
			c.runAllDisks()
			i = 0
			continue
		}
		i++
	}
	c.runAllDisks()
}

// fetchOnce lets a follower fetch once, and delivers the response.
func (c *cluster) fetchOnce(id int32, size int) {
	n := c.node(id)
	n.fetching = false
	n.fetch(size)
	c.deliverMatching("fetch of " + string(rune('0'+id)))
	c.deliverMatching(" to " + string(rune('0'+id)))
}

func (c *cluster) produceTo(id int32, batches int) {
	for range batches {
		c.node(id).produce(0)
		c.runAllDisks()
	}
}

// replaceDisk restarts a broker with an empty disk.
func (c *cluster) replaceDisk(id int32) {
	n := c.node(id)
	n.stop()
	n.disk, n.savedHighWatermark, n.lostAt = newNode(c, id, 99).disk, 0, len(c.controller.log)
	n.start(c.controller.register(id, true))
	c.runAllDisks()
	c.controller.unfence(id)
	c.replayAll()
}

func outdatedProposalJoins(c *cluster) {
	c.decide(1, 1)
	c.produceTo(1, 3)
	c.fetchOnce(2, 1000)
	c.fetchOnce(2, 1000) // it is seen to have all: the proposal is on its way
	c.replaceDisk(2)
	c.deliverMatching("proposal")
}

func outdatedFetchCounts(c *cluster) {
	c.decide(1, 1, 3)
	c.fetchOnce(3, 1000)
	c.produceTo(1, 1)
	c.fetchOnce(3, 1000)
	c.fetchOnce(3, 1000) // one batch is committed
	c.produceTo(1, 4)
	c.fetchOnce(2, 1000)
	n := c.node(2)
	n.fetching = false
	n.fetch(1000) // it has all five, and says so much later
	late := c.network[len(c.network)-1]
	c.network = c.network[:len(c.network)-1]
	c.replaceDisk(2)
	c.decide(1, 1, 3)
	c.fetchOnce(2, 1)
	c.fetchOnce(2, 1) // it has one batch
	c.decide(1, 1, 2, 3)
	c.fetchOnce(3, 1000)
	c.fetchOnce(3, 1000)
	c.check()
	late.deliver()
	c.check()
}

func outdatedResponseTruncates(c *cluster) {
	c.decide(3, 1, 2, 3)
	c.produceTo(3, 1)
	for _, id := range []int32{1, 2, 1, 2} {
		c.fetchOnce(id, 1000)
	}
	c.produceTo(3, 2)
	c.fetchOnce(2, 1000) // 2 has three, 1 has one
	c.decide(1, 1, 2, 3)
	n := c.node(2)
	n.fetching = false
	n.fetch(1000)
	c.deliverMatching("fetch of 2") // 1 says: our logs part after one
	late := c.network[len(c.network)-1]
	c.network = c.network[:len(c.network)-1]
	c.decide(3, 2, 3)
	n.fetching = false
	n.fetch(1000)
	c.deliverMatching("fetch of 2") // now 3 commits all; 2 does not learn it
	c.network = c.network[:len(c.network)-1]
	c.check()
	late.deliver()
	c.runAllDisks()
	c.check()
}

func outdatedHighWatermarkIsUsed(c *cluster) {
	c.decide(3, 1, 2, 3)
	c.produceTo(3, 1)
	for _, id := range []int32{1, 2, 1, 2} {
		c.fetchOnce(id, 1000)
	}
	c.produceTo(3, 2)
	c.fetchOnce(2, 1000) // 2 has three, of which two will never be committed
	c.decide(1, 1, 3)
	c.produceTo(1, 4)
	for range 4 {
		c.fetchOnce(3, 1000)
	}
	n := c.node(2)
	n.fetching = false
	n.fetch(1000)
	c.deliverMatching("fetch of 2") // all five are committed, and our logs part after one
	late := c.network[len(c.network)-1]
	c.network = c.network[:len(c.network)-1]
	c.controller.moveLeader(1)
	c.replayAll()
	late.deliver()
	c.runAllDisks()
	c.check()
}
