package controller

import (
	"slices"
	"testing"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/message"
	"odradek/node/storage/journal"
)

func newOldJournals(names ...string) *oldJournals {
	f := &oldJournals{dir: &logdir.Dir{Path: "d"}, byName: map[string]*journalLog{}}
	for _, name := range names {
		f.contents.Logs = append(f.contents.Logs, &journal.Records{Name: name})
	}
	f.indexLogs()
	return f
}

func (j *oldJournals) order() (names []string) {
	for l := j.nextLog(); l != nil; l = j.nextLog() {
		l.started = true
		names = append(names, l.parts[0].Name)
	}
	return names
}

func TestRequestedLogsAreReplayedFirst(t *testing.T) {
	f := newOldJournals("a-0", "b-0", "c-0", "a-0")
	c := &Controller{oldJournals: []*oldJournals{f}}
	message.ReplayJournalRequest{Dir: "d", Name: "c-0"}.Serve(c, 1, func(error) { t.Error("c-0 is not replayed yet") })
	if got := f.order(); !slices.Equal(got, []string{"c-0", "a-0", "b-0"}) {
		t.Fatal(got)
	}
}

func TestIncompleteLogsWaitForTheOldJournals(t *testing.T) {
	f := newOldJournals("a-0", "b-0")
	c := &Controller{oldJournals: []*oldJournals{f}}
	f.c = c
	f.byName["a-0"].done, f.byName["b-0"].done = true, true
	f.byName["a-0"].parts[0].InSegments = true
	replied := map[string]bool{}
	for _, name := range []string{"a-0", "b-0", "c-0"} {
		message.ReplayJournalRequest{Dir: "d", Name: name}.Serve(c, 1, func(error) { replied[name] = true })
	}
	if !replied["a-0"] || replied["b-0"] || !replied["c-0"] {
		t.Fatal(replied)
	}
	c.Out = env.NewOutbox(0)
	if f.finish(nil); !replied["b-0"] || c.oldJournalsIn("d") != nil {
		t.Fatal(replied)
	}
}
