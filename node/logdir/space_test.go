package logdir

import (
	"strings"
	"testing"

	"odradek/internal/nodetest"
	"odradek/node/env"
	"odradek/node/local"
)

func TestJournalsLargerThanTheFreeSpaceAreAWarning(t *testing.T) {
	settings := nodetest.Settings(t, "log.dirs=/d\nodradek.journal.bytes=1073741824")
	m, out := &SpaceMonitor{node: &local.Node{Config: settings, Shards: 2}}, env.NewOutbox(0)
	m.warnOfLargeJournals("/d", 2<<30, out)
	if len(out.Take()) > 0 {
		t.Error("a warning though there is enough space")
	}
	m.warnOfLargeJournals("/d", 2<<30-1, out)
	const want = "may grow to 2048 MB, and 2047 MB are free: set a smaller odradek.journal.bytes"
	if effects := out.Take(); len(effects) != 1 || !strings.Contains(effects[0].(env.Log).Text, want) {
		t.Error(effects)
	}
}
