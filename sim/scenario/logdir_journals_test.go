package scenario_test

import (
	"strings"
	"testing"
	"time"

	"odradek/faults"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// A disk fails when the replayed journals are removed from the manifest. If their files were deleted all the same,
// the directory would count as an incomplete copy after its repair, and its last replicas would not be elected.
func TestJournalsStayIfTheManifestCannotBeWritten(t *testing.T) {
	if wrong := failManifestAfterReplay(t); wrong != "" {
		t.Error(wrong)
	}
}

func failManifestAfterReplay(t *testing.T) (wrong string) {
	c := newDirCluster(t, 2, cluster.Number("odradek.journal.bytes", 1<<20))
	c.createSpread(2)
	c.runFor(cluster.ManifestDelay)
	c.w.OnLog = func(n *world.Node, line string) {
		if strings.Contains(line, "from the journal") {
			c.w.OnLog = nil
			c.w.ScheduleFaults(faults.Plan{
				{Kind: faults.EIO, On: n.Index(), At: c.w.Now(), Trigger: "write:odradek-manifest"},
			})
		}
	}
	for p := range dirPartitions {
		c.mustWrite(p)
	}
	c.restart(1, c.w.Nodes()[1].PowerCut)
	c.runFor(time.Second)
	if c.logs.count("is offline: manifest") != 1 {
		t.Fatal("the manifest has not failed")
	}
	c.restart(1, func() {})
	if c.logs.count("or was offline")+c.logs.count("older copy") > 0 {
		return "the repaired directory is not trusted"
	}
	return ""
}

// The same must hold if the manifest cannot be written because the disk is full.
func TestJournalsStayUntilTheManifestHasRoom(t *testing.T) {
	c := newDirCluster(t, 1, cluster.Number("odradek.journal.bytes", 1<<20))
	c.create([]int32{2})
	c.runFor(cluster.ManifestDelay)
	n, isFull := c.w.Nodes()[1], false
	n.Disk().ReusesSpace = false
	c.w.OnLog = func(_ *world.Node, line string) {
		if strings.Contains(line, "from the journal") {
			c.w.OnLog, isFull = nil, true
			n.Disk().SetFull(true)
		}
	}
	c.mustWrite(0)
	n.PowerCut()
	n.Start()
	c.runFor(10 * time.Second)
	if !isFull {
		t.Fatal("the journal was not replayed")
	}
	c.restart(1, func() { n.Disk().SetFull(false) })
	if c.logs.count("older copy") > 0 {
		t.Fatal("the directory is not trusted")
	}
	c.mustWrite(0)
}
