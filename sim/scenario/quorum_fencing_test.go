package scenario_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"odradek/node/env"
	"odradek/node/recovery"
	"odradek/sim/world"
)

// runTool runs a task on the files of a stopped node.
func (c *twoLogs) runTool(n *world.Node, task func(*env.Task) error) {
	c.t.Helper()
	var err error
	n.RunTool(recovery.NewJob(func(t *env.Task) error {
		err = task(t)
		return nil
	}))
	c.run(time.Second)
	if err != nil || !n.Down() {
		c.t.Fatalf("the command on node %d: %v", n.Index()+1, err)
	}
}

// recoverAlone does what "odradek cluster recover --force" does without copies of other nodes.
func (c *twoLogs) recoverAlone(n *world.Node) {
	c.runTool(n, func(t *env.Task) error {
		own, err := recovery.Read(t, c.config(n))
		if err != nil {
			return err
		}
		req := recovery.Request{Config: c.config(n), Own: own, Nonce: uint32(n.Index()), Force: true}
		plan, err := recovery.Decide(req)
		if err != nil {
			return err
		}
		_, err = recovery.Apply(t, c.config(n), plan, rand.New(rand.NewPCG(1, 1)))
		return err
	})
}

// join does what "odradek cluster recover --join" does.
func (c *twoLogs) join(n *world.Node) {
	c.runTool(n, func(t *env.Task) error {
		_, err := recovery.Join(t, c.config(n))
		return err
	})
}

// notFenced returns the first node that has not stopped with the advice to join, or "".
func (c *twoLogs) notFenced(nodes []*world.Node) string {
	for _, n := range nodes {
		_, reason, _ := strings.Cut(c.logs[n], "stopped: ")
		if !n.Down() || !strings.Contains(reason, recoverCommand+" --join") {
			return fmt.Sprintf("node %d has not stopped with the advice to join:\n%s", n.Index()+1, c.logs[n])
		}
	}
	return ""
}

// recoverBesideOldMajority recovers the quorum on one voter, although the others still have their files. It returns
// that voter and all other nodes. The old majority has an active controller before the recovered voter starts.
func (c *twoLogs) recoverBesideOldMajority() (recovered *world.Node, old []*world.Node) {
	c.create("first")
	recovered = c.voters[2]
	old = c.w.Nodes()[:recovered.Index()]
	recovered.Kill()
	c.recoverAlone(recovered)
	c.run(5 * time.Second)
	clear(c.logs)
	recovered.Release()
	c.run(10 * time.Second)
	return recovered, old
}

func TestOldNodesStopWhenTheyMeetARecoveredQuorum(t *testing.T) {
	test := func(c *twoLogs) {
		recovered, old := c.recoverBesideOldMajority()
		if wrong := c.notFenced(old); wrong != "" {
			c.t.Fatal(wrong)
		}
		c.awaitReady(recovered)
		if log := c.logs[recovered]; !strings.Contains(log, "from before the recovery") {
			c.t.Errorf("the recovered node does not report the old ones:\n%s", log)
		}

		// Without the recovered node they could form their quorum again.
		recovered.Kill()
		clear(c.logs)
		each(old, start)
		c.run(5 * time.Second)
		if wrong := c.notFenced(old); wrong != "" {
			c.t.Fatal("after a restart, ", wrong)
		}

		each(old, c.join)
		each(c.w.Nodes(), start)
		c.awaitReady(c.voters...)
		c.expectTopics(c.w.Nodes(), "first")
		c.expectNoMixing()
	}
	inEachLayout(t, true, test)
	inEachLayout(t, false, test)
}

// Both have the second generation, and the same offsets and epochs.
func TestTwoRecoveriesOfTheSameLogAreNotMixed(t *testing.T) {
	c := newTwoLogs(t, twoLogsLayout{})
	c.create("first")
	each(c.w.Nodes(), kill)
	each(c.voters[:2], c.recoverAlone)
	each(c.brokers, c.join)
	c.voters[0].Release()
	each(c.brokers, start)
	c.run(10 * time.Second)
	c.voters[0].Kill()
	c.voters[1].Release()
	c.run(15 * time.Second)
	c.expectConflict(c.brokers, "rebuilt twice")
}

// Each of them is the only voter of its log, so neither sends frames of Raft to the other.
func TestTwoRecoveredControllersFindEachOther(t *testing.T) {
	inEachLayout(t, true, func(c *twoLogs) {
		c.create("first")
		each(c.voters, kill)
		each(c.voters[:2], c.recoverAlone)
		c.voters[0].Release()
		c.run(time.Second) // invariant.Lineage tells batches apart by their offset and time
		c.voters[1].Release()
		c.run(20 * time.Second)
		c.expectConflict(c.voters[:2], "rebuilt twice")
		c.voters[1].Kill()
		each(c.voters[1:], c.join, start)
		c.awaitReady(c.voters...)
	})
}

func TestNodesThatHaveAllJoinedFoundNoCluster(t *testing.T) {
	c := newTwoLogs(t, twoLogsLayout{combined: true})
	c.create("first")
	each(c.voters, kill, c.join, start)
	c.run(15 * time.Second)
	c.expectReport(c.voters, "no active controller")
}

// The advice for a single node with another log works: it joins, and serves again.
func TestANodeWithAnotherLogJoins(t *testing.T) {
	c := newOutgrownBroker(t, twoLogsLayout{})
	c.brokers[0].Kill()
	c.join(c.brokers[0])
	c.brokers[0].Release()
	c.awaitReady(c.w.Nodes()...)
}
