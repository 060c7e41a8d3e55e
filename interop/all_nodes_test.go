//go:build interop

package interop

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
)

// loadedCluster is three nodes with producers and readers of one topic.
type loadedCluster struct {
	*cluster
	load *clusterLoad
}

func startLoadedCluster(t *testing.T) loadedCluster {
	c := startCluster(t, 3, fastFailureDetection...)
	c.create("load", 3, 2, 1, 2, 3)
	l := c.startLoad("load")
	l.awaitAckedRecords(200)
	return loadedCluster{c, l}
}

// restartWithout ends all nodes, deletes the files that match the patterns, and starts the nodes. If
// they are stopped cleanly, records are written after the first one has stopped.
func (c loadedCluster) restartWithout(killed bool, patterns ...string) {
	for i, s := range c.nodes {
		if killed {
			s.kill9()
			continue
		}
		s.stop()
		if i == 0 {
			c.load.awaitAckedRecords(100)
		}
	}
	for _, s := range c.nodes {
		for _, pattern := range patterns {
			s.deleteFiles(pattern)
		}
		s.start()
	}
	for _, s := range c.nodes {
		s.awaitReady()
	}
}

func (s *server) deleteFiles(pattern string) {
	found, err := filepath.Glob(filepath.Join(s.data, pattern))
	must(s.t, err)
	if len(found) == 0 {
		s.t.Fatalf("node %d has no %s", s.id, pattern)
	}
	for _, file := range found {
		must(s.t, os.RemoveAll(file))
	}
}

// awaitWhole waits until all replicas are in sync, records are acknowledged, and all nodes vote.
func (c loadedCluster) awaitWhole() {
	c.t.Helper()
	c.awaitPartitions("a full ISR", func(all []kadm.PartitionDetail) bool {
		return !slices.ContainsFunc(all, func(p kadm.PartitionDetail) bool { return len(p.ISR) < 3 })
	}, "load")
	c.load.awaitAckedRecords(200)
	c.eventually(func(context.Context) error { return c.checkVoters(c.client()) })
}

// followAdvice waits until one of the nodes logs a command that matches, and runs it once.
func (c loadedCluster) followAdvice(line *regexp.Regexp, nodes ...*server) {
	c.t.Helper()
	command := ""
	c.eventually(func(context.Context) error {
		for _, s := range nodes {
			text, err := os.ReadFile(s.Log)
			must(c.t, err)
			if found := line.FindSubmatch(text); found != nil {
				command = string(found[1])
				return nil
			}
		}
		return fmt.Errorf("no node logs %v", line)
	})
	must(c.t, c.runCommand(command))
}

func TestFilesThatAreMissingOnAllNodesNeedNoCommand(t *testing.T) {
	c := startLoadedCluster(t)
	for i, patterns := range [][]string{
		{"__cluster_metadata-0/quorum-state"}, {"__cluster_metadata-0/quorum-state"}, // as Strimzi, before every start
		{"__cluster_metadata-0/odradek-quorum-state"}, {"__cluster_metadata-0/*quorum-state"},
		{"meta.properties", "*/recovery-point", "*/*index", "*/leader-epoch-checkpoint", "*/partition.metadata"},
	} {
		c.restartWithout(i%2 == 1, patterns...)
		c.awaitWhole()
	}
	c.load.finish()
	if aside, _ := filepath.Glob(filepath.Join(c.nodes[0].data, "odradek-damaged-*")); len(aside) > 0 {
		t.Errorf("an intact log was set aside: %v", aside)
	}
}

var electLeadersLine = regexp.MustCompile(`odradek (cluster elect-leaders --bootstrap-server) HOST:PORT`)

func TestNoRecordIsLostWithTheManifestsOfAllNodes(t *testing.T) {
	c := startLoadedCluster(t)
	c.restartWithout(false, "odradek-manifest")
	c.followAdvice(electLeadersLine, c.nodes...)
	c.awaitWhole()
	c.load.finish()
}

// The records of the last second may be only in the journals, so the load ends before the accident.
func TestRecordsInSegmentsAreNotLostWithTheJournalsOfAllNodes(t *testing.T) {
	c := startLoadedCluster(t)
	c.load.finish()
	admin := kadm.NewClient(c.client())
	before, err := admin.ListEndOffsets(t.Context(), "load")
	must(t, errors.Join(err, before.Error()))
	c.eventually(func(context.Context) error { return c.checkSegmentsAreWritten(admin) })
	c.restartWithout(true, "odradek-journal-*")
	c.followAdvice(electLeadersLine, c.nodes...)
	c.eventually(func(context.Context) error {
		after, err := admin.ListEndOffsets(t.Context(), "load")
		before.Each(func(want kadm.ListedOffset) {
			if got, _ := after.Lookup("load", want.Partition); got.Offset != want.Offset {
				err = fmt.Errorf("partition %d ends at %d instead of %d", want.Partition, got.Offset, want.Offset)
			}
		})
		return err
	})
}

// checkSegmentsAreWritten returns an error while a node has records that are not in the file of their segment.
func (c loadedCluster) checkSegmentsAreWritten(admin *kadm.Client) error {
	all, err := admin.DescribeAllLogDirs(c.t.Context(), nil)
	for _, s := range c.nodes {
		all[int32(s.id)].EachPartition(func(p kadm.DescribedLogDirPartition) {
			name := fmt.Sprintf("%s-%d/%020d.log", p.Topic, p.Partition, 0)
			if file, _ := os.Stat(filepath.Join(s.data, name)); file == nil || file.Size() != p.Size {
				err = fmt.Errorf("node %d: %s does not have %d bytes", s.id, name, p.Size)
			}
		})
	}
	return err
}

// The steps are those of docs/operate/quorum.md.
func TestAControllerJoinsAStaticQuorum(t *testing.T) {
	c := startLoadedCluster(t)
	controller := freeAddr(t)
	voters := c.nodes[0].Voters + ",4@" + controller
	added := newServer(t, 4, freeAddr(t), controller, voters, fastFailureDetection...)
	added.startAndWait()
	c.followAdvice(addVoterLine, added)
	old := c.nodes
	c.nodes = append(c.nodes, added)
	for _, s := range old { // while one of four voters is down, the majority needs the new one
		s.stop()
		c.load.awaitAckedRecords(100)
		must(t, os.WriteFile(s.Config, []byte(strings.Replace(readConfig(t, s), s.Voters, voters, 1)), 0o644))
		s.startAndWait()
		c.awaitWhole()
	}
	c.load.finish()
	text, err := os.ReadFile(added.Log)
	if err != nil || strings.Contains(string(text), "has not answered") {
		t.Errorf("%v\n%s", err, text)
	}
}
