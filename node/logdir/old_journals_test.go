package logdir

import (
	"slices"
	"testing"

	"odradek/node/storage/journal"
)

// journalsWith returns the old journals of the directory "d", with records of these logs.
func journalsWith(names ...string) (*OldJournals, *replayQueue) {
	var contents journal.Contents
	for _, name := range names {
		contents.Logs = append(contents.Logs, &journal.Records{Name: name})
	}
	q, _ := newReplayQueue(&Dir{Path: "d"}, contents)
	return &OldJournals{queues: []*replayQueue{q}, onReplayed: func(string) {}}, q
}

func TestRequestedLogsAreReplayedFirst(t *testing.T) {
	j, q := journalsWith("a-0", "b-0", "c-0", "a-0")
	j.AwaitLog("d", "c-0", func() { t.Error("c-0 is not replayed yet") })
	var order []string
	for l := q.next(); l != nil; l = q.next() {
		order = append(order, l.parts[0].Name)
	}
	if !slices.Equal(order, []string{"c-0", "a-0", "b-0"}) {
		t.Fatal(order)
	}
}

func TestIncompleteLogsWaitForTheOldJournals(t *testing.T) {
	j, q := journalsWith("a-0", "b-0")
	q.byName["a-0"].isDone, q.byName["b-0"].isDone = true, true
	q.byName["a-0"].parts[0].InSegments = true
	replied := map[string]bool{}
	for _, name := range []string{"a-0", "b-0", "c-0"} {
		j.AwaitLog("d", name, func() { replied[name] = true })
	}
	if !replied["a-0"] || replied["b-0"] || !replied["c-0"] {
		t.Fatal(replied)
	}
	j.finish(q, nil)
	if !replied["b-0"] || j.HasPending() {
		t.Fatal(replied)
	}
}
