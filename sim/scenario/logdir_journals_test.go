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
