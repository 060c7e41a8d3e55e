package scenario_test

import (
	"fmt"
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/recovery"
	"odradek/sim/cluster"
)

// A recovery of the quorum clears the storage marks. A directory that is offline at the next start must not become
// an older copy by a new storage mark in the others.
func TestADirectoryThatIsOfflineAfterARecoveryStaysEligible(t *testing.T) {
	if wrong := failDirAfterRecovery(t); wrong != "" {
		t.Error(wrong)
	}
}

func failDirAfterRecovery(t *testing.T) (wrong string) {
	c := newDirCluster(t, 2)
	c.createSpread(1, 2)
	absent, _ := c.partitionsIn(0, "/data2")
	c.w.Nodes()[1].Kill()
	c.runFor(5 * time.Second)
	c.mustWrite(absent[0])
	c.recoverQuorumOn(0)

	c.begin(faults.DirFail, 0, "/data2")
	for _, n := range c.w.Nodes() {
		n.Release()
	}
	c.runFor(10 * time.Second)
	c.restart(0, c.w.Heal)
	if _, end := c.readable(absent[0], 0); end != 2 {
		return fmt.Sprintf("the partition ends at %d: %+v", end, c.partition(absent[0]))
	}
	return ""
}

// recoverQuorumOn stops all nodes, and rebuilds the quorum from the files of one. They stay held.
func (c *dirCluster) recoverQuorumOn(chosen int) {
	for _, n := range c.w.Nodes() {
		n.Hold()
		n.Kill()
	}
	k := cluster.Params{Brokers: 3, Shards: []int{1, 2, 1}, LogDirs: 2}
	for _, n := range c.w.Nodes() {
		b, _, err := config.Load(k.IdentitySettings(n.Index()), nil)
		if err != nil {
			c.t.Fatal(err)
		}
		n.RunTool(recovery.NewJob(func(t *env.Task) error {
			if n.Index() == chosen {
				err = c.rebuildQuorum(t, b)
			} else {
				_, err = recovery.Join(t, b)
			}
			return nil
		}))
		if !c.w.RunUntil(time.Minute, n.Down) || err != nil {
			c.t.Fatalf("cluster recover on node %d: %v", n.Index(), err)
		}
	}
}

func (c *dirCluster) rebuildQuorum(t *env.Task, b *config.Broker) error {
	own, err := recovery.Read(t, b)
	if err != nil {
		return err
	}
	plan, err := recovery.Decide(recovery.Request{Config: b, Own: own, Nonce: 1, Force: true})
	if err != nil {
		return err
	}
	_, err = recovery.Apply(t, b, plan, c.w.Rand)
	return err
}
