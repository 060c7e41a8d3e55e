package watchdog

import (
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

const (
	checkInterval = time.Second            // of real time
	tickInterval  = 100 * time.Millisecond // of virtual time
)

// A test hangs if this many checks in a row find that nothing in its bubble can run.
const (
	lockChecks  = 3  // only locks stop the clock, and no goroutine is at work that could hold them
	otherChecks = 20 // the cause may be outside the bubble, and only slow
)

// watches has each *watch as a key.
var watches sync.Map

// watch is the state of one bubble.
type watch struct {
	test, bubble string
	ticks        atomic.Int64

	// Only check uses these.
	lastTicks int64
	stalls    int
}

// init starts the timer, which has to be outside of all bubbles. Unlike a goroutine, it is not reported as a leak.
func init() {
	if testing.Testing() {
		time.AfterFunc(checkInterval, checkAll)
	}
}

// Watch watches the bubble of the calling goroutine until stop is called.
func Watch(test string) (stop func()) {
	w := &watch{test: test, bubble: parseGoroutines(stacks(false))[0].bubble, lastTicks: -1}
	watches.Store(w, nil)
	done := make(chan struct{})
	go func() {
		for {
			select {
			case <-time.After(tickInterval):
				w.ticks.Add(1)
			case <-done:
				return
			}
		}
	}()
	return func() {
		watches.Delete(w)
		close(done)
	}
}

func checkAll() {
	goroutines := sync.OnceValue(func() []goroutine { return parseGoroutines(stacks(true)) })
	for w := range watches.Range {
		w.(*watch).check(goroutines)
	}
	time.AfterFunc(checkInterval, checkAll)
}

func (w *watch) check(goroutines func() []goroutine) {
	var blockers []goroutine
	ticks := w.ticks.Load()
	if ticks == w.lastTicks {
		blockers = findBlockers(goroutines(), w.bubble)
	}
	w.lastTicks = ticks
	if len(blockers) == 0 {
		w.stalls = 0
		return
	}
	w.stalls++
	limit := lockChecks
	mayBeSlow := slices.ContainsFunc(blockers, func(g goroutine) bool { return !g.waitsForLock() })
	if mayBeSlow || slices.ContainsFunc(goroutines()[1:], goroutine.isAtWork) { // the first is this goroutine
		limit = otherChecks
	}
	if w.stalls >= limit {
		panic(fmt.Sprintf("kafkatest: %s hangs in virtual time: %s", w.test, explain(blockers)))
	}
}

// stacks returns the stack of the calling goroutine, and with all those of the others after it.
func stacks(all bool) string {
	for size := 1 << 16; ; size *= 4 {
		buffer := make([]byte, size)
		n := runtime.Stack(buffer, all)
		if n < size {
			return string(buffer[:n])
		}
	}
}
