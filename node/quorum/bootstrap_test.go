package quorum_test

import (
	"strings"
	"testing"
)

func TestAnEmptyVoterLogsTheReasonForWaiting(t *testing.T) {
	expect := func(w *world, text string) {
		t.Helper()
		if first := w.nodes[0]; !w.tickUntil(200, func() bool { return strings.Contains(first.lastLogLine, text) }) {
			t.Errorf("logged %q, want %q", first.lastLogLine, text)
		}
	}
	w := newWorld(1, 3)
	w.nodes[0].start()
	w.nodes[1].start()
	expect(w, "node 3 has not answered")

	w = newWorld(1, 3)
	all := w.nodes
	w.nodes = all[:2] // the configuration of the first node
	all[0].start()
	w.nodes = all
	all[1].start()
	expect(w, "node 2 has the voters [1 2 3], and this node [1 2]")
}
