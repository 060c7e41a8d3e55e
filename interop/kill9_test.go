//go:build interop

package interop

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"odradek/torture"
)

const (
	kills = 20
	// maxRestartTime is generous; a restart should take less than a second.
	maxRestartTime = 15 * time.Second
)

// A single node syncs before it acknowledges, also with acks=1.
func TestNothingAcknowledgedIsLostAndNothingIsDoubledByTwentyKills(t *testing.T) {
	for _, leaderAck := range []bool{false, true} {
		t.Run(fmt.Sprint("acks=1:", leaderAck), func(t *testing.T) {
			c := startCluster(t, 1)
			c.create("kept", 2, 1, 1)
			l := c.startLoadWith(torture.Config{Workloads: []string{"log"}, LogTopic: "kept", LeaderAck: leaderAck})
			text := ""
			for range kills {
				text += fmt.Sprintf("wait %dms; kill 1; heal 1; recover;", 50+rand.IntN(500))
			}
			plan, err := torture.ParsePlan(text)
			must(t, err)
			l.follow(torture.Faults{Nemesis: c.processes(), Plan: plan})
			r := l.finish()
			if len(r.Faults) != kills {
				t.Errorf("%d kills", len(r.Faults))
			}
			for _, f := range r.Faults {
				if f.Unavailable["log"] > maxRestartTime {
					t.Errorf("a restart took %v", f.Unavailable["log"])
				}
			}
		})
	}
}

// A control experiment: written records are deleted behind the broker's back, and the checker
// must notice it.
func TestALossBehindTheBrokersBackIsSeen(t *testing.T) {
	c := startCluster(t, 1)
	c.create("kept", 1, 1, 1)
	l, s := c.startLoad("kept"), c.nodes[0]
	l.awaitAckedRecords(500)
	s.kill9()
	must(t, os.RemoveAll(filepath.Join(s.data, "kept-0")))
	s.startAndWait()
	l.awaitAckedRecords(100)
	r := l.session.Finish(t.Context())
	if r.Count("lost-write")+r.Count("unseen")+r.Count("inconsistent-offsets") == 0 {
		t.Errorf("the loss was not seen: %v", r)
	}
}
