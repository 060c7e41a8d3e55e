package scale

import (
	"context"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
)

// startWithCordonedDisk returns a broker whose second disk has replicas and is cordoned, and the plans from before and
// after the cordon.
func startWithCordonedDisk(t *testing.T) (c *testCluster, before, after *DiskPlan) {
	c = startCluster(t, 1, "log.dirs=data/a,data/b", "broker.heartbeat.interval.ms=50")
	c.create("t", 4, 1)
	before, err := c.layout().PlanDisks(nil)
	c.must(err)
	c.must(c.alterConfigs(t.Context(), admin.ConfigChange{
		Kind: kmsg.ConfigResourceTypeBroker, Name: "0", Set: map[string]string{"cordoned.log.dirs": "data/b"},
	}))
	if !c.await(t.Context(), func(context.Context) bool { return c.layout().brokers[0].Dirs[1].IsCordoned }) {
		t.Fatal("the disk is not cordoned")
	}
	after, err = c.layout().PlanDisks(nil)
	c.must(err)
	return c, before, after
}

var oneAtATime = Options{MaxMoves: 1, OnProgress: func(Progress) {}}

func TestAnExecutionSaysWhetherACordonedDiskIsEmpty(t *testing.T) {
	c, before, after := startWithCordonedDisk(t)
	err := c.ExecuteDisks(t.Context(), before, oneAtATime)
	if err == nil || !strings.Contains(err.Error(), "still has 2 replicas") || c.notes != "" {
		t.Errorf("a plan that has missed the cordon: %v, %q", err, c.notes)
	}
	c.must(c.ExecuteDisks(t.Context(), after, oneAtATime))
	if !strings.Contains(c.notes, "no replicas in the cordoned data/b") {
		t.Errorf("the notes are %q", c.notes)
	}
}

func TestAMoveBetweenDisksMayFinishBeforeItsCancellation(t *testing.T) {
	c, _, plan := startWithCordonedDisk(t)
	c.must(c.ExecuteDisks(t.Context(), plan, oneAtATime))
	c.must(c.cancelDiskMove(t.Context(), plan.Moves[0]))
}

func TestACancellationNamesStoppedBrokers(t *testing.T) {
	c := startCluster(t, 3)
	c.nodes.Stop(2)
	_, err := c.CancelDisks(t.Context())
	c.must(err)
	if !strings.Contains(c.notes, "Broker 2 does not respond") {
		t.Errorf("the notes are %q", c.notes)
	}
}
