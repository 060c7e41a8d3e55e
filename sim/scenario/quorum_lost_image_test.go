package scenario_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"odradek/node/config"
	"odradek/node/env"
)

// The metadata log of a node, perhaps of all nodes, is deleted while the node is down, and the
// node crashes once more before it can register. Until it knows the metadata it must neither
// judge its log directories nor write new storage marks to them.
func TestANodeWithoutMetadataDoesNotTakeItsLogDirectoriesForOlderCopies(t *testing.T) {
	for _, lost := range []string{"", "quorum-state"} {
		for _, down := range []int{1, 3} {
			c := newRackCluster(t, config.Setting{Key: "odradek.storage.mark.ms", Value: "500"})
			c.create()
			c.runFor(3 * time.Second)
			var logs bytes.Buffer
			c.w.LogTo(&logs)
			n := c.w.Nodes()[(c.leader+1)%3]
			for i := range down {
				c.w.Nodes()[(c.leader+1+i)%3].Kill()
			}
			for _, path := range n.Disk().Paths() {
				if strings.Contains(path, "__cluster_metadata-0/") && strings.HasSuffix(path, lost) {
					n.Disk().Do(&env.Disk{Kind: env.Remove, Path: path})
				}
			}
			for i := range down {
				c.w.Nodes()[(c.leader+1+i)%3].Start()
			}
			c.runFor(3 * time.Second)
			n.Kill()
			n.Start()
			c.runFor(20 * time.Second)
			if text := logs.String(); !n.Up() || strings.Contains(text, "is an older copy or incomplete") {
				t.Errorf("without %q, %d were down: up: %v\n%s", lost, down, n.Up(), text)
			}
		}
	}
}
