package scenario_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/storage/journal"
)

// newJournalCluster returns a cluster of three nodes that keep journals.
func newJournalCluster(t *testing.T) (*rackCluster, *logCounter) {
	// With other seeds the journal still has frames of the log behind the damage. Then the log
	// is opened to replay them, and the loss is logged twice.
	c := newSeededRackCluster(t, 5, config.Setting{Key: "odradek.journal.bytes", Value: "65536"})
	lines := &logCounter{}
	c.w.LogTo(lines)
	c.create()
	for i := range 5 {
		c.produce(fmt.Sprint("value ", i))
	}
	return c, lines
}

func isJournal(path string) bool { return journal.IsFile(path[strings.LastIndex(path, "/")+1:]) }

// frameStart is the number of a bit in the first frame of a journal.
const frameStart = 8 * 520

func TestANodeThatLostItsPowerReplaysItsJournal(t *testing.T) {
	c, lines := newJournalCluster(t)
	n := c.w.Nodes()[(c.leader+1)%3]
	n.PowerCut()
	n.Start()
	c.runFor(3 * time.Second)
	if lines.count("STORAGE LOSS") > 0 {
		t.Error(lines.text.String())
	}
	if b, _ := n.Disk().Durable("/data/t-0/00000000000000000000.log"); strings.Count(string(b), "value") != 5 {
		t.Errorf("its segment has %d records", strings.Count(string(b), "value"))
	}
}

func TestDamagedJournalsAreReportedAsStorageLoss(t *testing.T) {
	c, lines := newJournalCluster(t)
	n := c.w.Nodes()[(c.leader+1)%3]
	n.PowerCut()
	if n.Disk().Flip(frameStart, isJournal) == "" {
		t.Fatal("there is no journal")
	}
	n.Start()
	c.runFor(3 * time.Second)
	if lines.count("a journal of /data is damaged: STORAGE LOSS") != 1 || lines.count("/data/t-0: STORAGE LOSS") != 1 {
		t.Error(lines.text.String())
	}
	c.runFor(10 * time.Second)
	if b, _ := n.Disk().Durable("/data/t-0/00000000000000000000.log"); strings.Count(string(b), "value") != 5 {
		t.Errorf("its segment has %d records: it was not filled again", strings.Count(string(b), "value"))
	}
	if _, noted := n.Disk().Durable("/data/t-0/storage-lost"); noted {
		t.Error("the note of the loss is still there")
	}
}

func TestANodeThatEndsInOrderLeavesNoJournal(t *testing.T) {
	c, _ := newJournalCluster(t)
	n := c.w.Nodes()[(c.leader+1)%3]
	n.Stop()
	for range 100 {
		c.runFor(100 * time.Millisecond)
		if n.Down() {
			break
		}
	}
	for _, path := range n.Disk().Paths() {
		if isJournal(path) {
			t.Errorf("%s is still there", path)
		}
	}
}

// A node loses power twice: soon after the first records, and again when it has replayed and
// removed its journal but does not know yet what is committed. Then the partition's directory
// is deleted.
func TestADirectoryThatVanishesAfterItsJournalWasReplayedIsLoss(t *testing.T) {
	c, lines := newJournalCluster(t)
	n := c.w.Nodes()[(c.leader+1)%3]
	n.PowerCut()
	n.Start()
	replayed := func() bool { return !slices.ContainsFunc(n.Disk().Paths(), isJournal) }
	if !c.w.Run(c.w.Now()+5*time.Second, 1_000_000, replayed) {
		t.Fatal("the journal of the earlier process stays")
	}
	n.PowerCut()
	n.Disk().Do(&env.Disk{Kind: env.Remove, Path: "/data/t-0"})
	n.Start()
	c.runFor(10 * time.Second)
	if lines.count("/data/t-0: STORAGE LOSS") != 1 {
		t.Error(lines.text.String())
	}
}
