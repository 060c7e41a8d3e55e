package scenario_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/world"
)

// A broker notices that its journal is missing, writes its manifest without it, and crashes before the
// controller knows. Its next start must not trust the directory either. Found by the campaign damage-files.
func TestAMissingJournalIsRememberedUntilTheBrokerHasRegistered(t *testing.T) {
	if wrong := restartTwiceWithoutJournal(t); wrong != "" {
		t.Fatal(wrong)
	}
}

func restartTwiceWithoutJournal(t *testing.T) (wrong string) {
	const journal = "/data/odradek-journal-1"
	c := newRackCluster(t, config.Setting{Key: "odradek.journal.bytes", Value: "1048576"})
	c.create()
	c.produce("committed")
	c.runFor(2 * time.Second)
	n, reports := c.w.Nodes()[0], 0
	c.w.OnLog = func(_ *world.Node, text string) { reports += strings.Count(text, "is an older copy or incomplete") }
	n.Kill()
	if done := n.Disk().Do(&env.Disk{Kind: env.Remove, Path: journal}); done.Err != nil {
		t.Fatal(done.Err)
	}
	n.Start()
	hasJournal := func() bool { _, exists := n.Disk().Cached(journal); return exists }
	if !c.w.Run(c.w.Now()+20*time.Second, 1_000_000, hasJournal) || reports != 1 || n.Up() {
		t.Fatalf("the first start has %d reports of the loss; in service: %v", reports, n.Up())
	}
	for range 2 { // after its registration the directory is trusted again
		n.Kill()
		n.Start()
		c.runFor(15 * time.Second)
		if !n.Up() || reports != 2 {
			return "the loss must be reported at each start until the broker has registered, and not later"
		}
	}
	return ""
}

// The records since the copy may have been only in the journal. Found by the campaign damage-files.
func TestAnOlderCopyOfAJournalIsNoticed(t *testing.T) {
	if wrong := restartWithOldJournal(t); wrong != "" {
		t.Fatal(wrong)
	}
}

func restartWithOldJournal(t *testing.T) (wrong string) {
	const journal = "/data/odradek-journal-1"
	c := newRackCluster(t, config.Setting{Key: "odradek.journal.bytes", Value: "1048576"})
	c.create()
	c.produce("in the copy")
	n, reports := c.w.Nodes()[0], 0
	c.w.OnLog = func(_ *world.Node, text string) { reports += strings.Count(text, "is an older copy or incomplete") }
	old, _ := n.Disk().Cached(journal)
	old = slices.Clone(old)
	c.produce("not in the copy")
	c.runFor(2 * time.Second)
	n.Kill()
	restoreFile(t, n, journal, old)
	n.Start()
	c.runFor(15 * time.Second)
	if !n.Up() || reports != 1 {
		return "the node must report the copy, and come into service"
	}
	return ""
}
