package main

import (
	"fmt"
	"math"
	"os"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"
)

// progress shows on standard error how far a long task is: as a bar on a terminal, and otherwise in a line every
// progressInterval.
type progress struct {
	unit    string
	total   uint64
	bar     *progressbar.ProgressBar // nil: lines are printed
	started time.Time
	printed time.Time
}

const progressInterval = 30 * time.Second

// newProgress returns the progress of total units of work; one above math.MaxInt32 counts as unknown. wantsBar is
// false if other output would be mixed with a bar.
func newProgress(unit string, total uint64, wantsBar bool) *progress {
	p := &progress{unit: unit, total: total, started: time.Now(), printed: time.Now()}
	length := int64(total)
	if total > math.MaxInt32 {
		p.total, length = 0, -1
	}
	if wantsBar && isTerminal(os.Stderr) {
		p.bar = progressbar.NewOptions64(length, progressbar.OptionSetWriter(os.Stderr),
			progressbar.OptionSetDescription(unit), progressbar.OptionShowCount(), progressbar.OptionSetWidth(30),
			progressbar.OptionSetSpinnerChangeInterval(0), progressbar.OptionThrottle(100*time.Millisecond),
			progressbar.OptionClearOnFinish())
	}
	return p
}

func isTerminal(f *os.File) bool { return term.IsTerminal(int(f.Fd())) }

// set shows that done units are done.
func (p *progress) set(done uint64) {
	if p.bar != nil {
		_ = p.bar.Set64(int64(done)) // the task goes on without a terminal
		return
	}
	if time.Since(p.printed) < progressInterval {
		return
	}
	p.printed = time.Now()
	count := fmt.Sprint(done)
	if p.total > 0 {
		count += fmt.Sprintf(" of %d", p.total)
	}
	rate := float64(done) / time.Since(p.started).Seconds()
	fmt.Fprintf(os.Stderr, "%s %s so far, %.1f a second\n", count, p.unit, rate)
}

// clear removes the bar, so that other output can follow. The next call of set shows it again.
func (p *progress) clear() {
	if p.bar != nil {
		_ = p.bar.Clear()
	}
}
