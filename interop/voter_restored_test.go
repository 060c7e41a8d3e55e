//go:build interop

package interop

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// After an older copy of a voter's directory was restored, the node logs this, its broker serves,
// and the command in the log makes it a voter again.
func TestAVoterWithARestoredDirectoryServesAndIsAddedAgain(t *testing.T) {
	c := startCluster(t, 3, fastFailureDetection...)
	c.create("kept", 3, 2, 1, 2, 3)
	s, backup := c.nodes[2], filepath.Join(t.TempDir(), "backup")
	s.stop()
	must(t, copyAll(s.data, backup))
	s.startAndWait()
	for n := range 5 {
		c.create(fmt.Sprintf("later-%d", n), 1, 2, 1, 2, 3)
	}
	franzProduce(t, c.nodes[0], "kept", "none", recordLines)
	s.kill9()
	must(t, os.RemoveAll(s.data))
	must(t, copyAll(backup, s.data))
	s.startAndWait()
	for start := time.Now(); len(s.addVoterCommands()) == 0; time.Sleep(50 * time.Millisecond) {
		if time.Since(start) > startTimeout {
			t.Fatalf("it does not say that its directory is an older copy:\n%s", s.LogTail())
		}
	}
	c.awaitPartitions("a full ISR with the restored node", func(all []kadm.PartitionDetail) bool {
		for _, p := range all {
			if len(p.ISR) < 3 {
				return false
			}
		}
		return true
	}, "kept")
	if n := len(readAll(t, s, "kept")); n != recordCount {
		t.Errorf("%d of %d records are read", n, recordCount)
	}
	must(t, c.runCommand(s.addVoterCommands()[0]))
	cl := c.client()
	var err error
	for start := time.Now(); time.Since(start) < startTimeout; time.Sleep(100 * time.Millisecond) {
		if err = c.checkVoters(cl); err == nil {
			return
		}
	}
	t.Error(err)
}
