package scenario_test

import (
	"strings"
	"testing"
	"time"

	"odradek/sim/world"
)

// eventually runs the world until condition is true, which it evaluates every pause. It fails
// the test after timeout. Both are virtual time.
func eventually(t testing.TB, w *world.World, timeout, pause time.Duration, description string, condition func() bool) {
	t.Helper()
	for range timeout / pause {
		if condition() {
			return
		}
		w.Run(w.Now()+pause, 10_000_000, func() bool { return false })
	}
	t.Fatalf("%s: not within %v; crash: %v", description, timeout, w.Crash())
}

// shortened returns how many of n seeds a test runs: a quarter of them with -short.
func shortened(n int) int {
	if testing.Short() {
		return (n + 3) / 4
	}
	return n
}

// logCounter counts texts in the log lines of the nodes.
type logCounter struct{ text strings.Builder }

func (c *logCounter) Write(b []byte) (int, error) { return c.text.Write(b) }

func (c *logCounter) count(text string) int { return strings.Count(c.text.String(), text) }
