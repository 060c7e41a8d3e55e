package host

import (
	"bytes"
	"context"
	"runtime/pprof"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"odradek/node/env"
)

// stallChecks is the number of checks in a row that must find a machine in the same step until it
// counts as stalled. Time alone does not count, because the whole process may have been suspended.
const stallChecks = 4

// stepProgress changes whenever a step begins. It is 0 while the machine waits for events.
//
//	runner: 0 -> 1 -> 2 -> 3 -> 0 -> 4 ...     each check of watchSteps compares it with the last one
type stepProgress struct {
	steps   uint64 // used only by the runner
	current atomic.Uint64
}

func (p *stepProgress) begin() {
	p.steps++
	p.current.Store(p.steps)
}

func (p *stepProgress) wait() { p.current.Store(0) }

// stallWatch is what the checks know about one machine.
type stallWatch struct {
	*runner
	last      uint64 // progress at the last check
	unchanged int    // number of checks since then
}

// watchSteps starts to look for machines that do not finish a step. It logs their stack, and tells
// machine 0, which then lets other nodes take over. It also looks for stalled disks. The result ends it.
func (h *host) watchSteps() (stop func()) {
	quit, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		ticker := time.NewTicker(h.cfg.StallTimeout / stallChecks)
		defer ticker.Stop()
		watches := make([]stallWatch, len(h.runners))
		for i, r := range h.runners {
			watches[i].runner = r
		}
		for {
			select {
			case <-ticker.C:
			case <-quit:
				return
			}
			for i := range watches {
				watches[i].check()
			}
			for _, dir := range h.dirs {
				h.checkStall(dir)
			}
		}
	}()
	return func() {
		close(quit)
		<-ended
	}
}

// check reports the begin and the end of a stall.
func (w *stallWatch) check() {
	now := w.progress.current.Load()
	if now != 0 && now == w.last {
		w.unchanged++
		if w.unchanged == stallChecks {
			w.host.cfg.Log(env.Error, "machine "+w.label()+" has not finished a step for "+
				w.host.cfg.StallTimeout.String()+"; if other brokers are available, they take over. Its stack:")
			for line := range strings.SplitSeq(w.stack(), "\n") {
				w.host.cfg.Log(env.Error, line)
			}
			w.report(true)
		}
		return
	}
	if w.unchanged >= stallChecks {
		w.host.cfg.Log(env.Warn, "machine "+w.label()+" has finished the step and continues")
		w.report(false)
	}
	w.last, w.unchanged = now, 0
}

func (w *stallWatch) report(stalled bool) {
	w.isStalled.Store(stalled)
	if w.index != 0 {
		w.host.runners[0].mailbox.put(env.Stalled{Machine: w.index, Stalled: stalled})
	}
}

// machineLabel is the name of the profiler label with the index of the machine.
const machineLabel = "machine"

func (r *runner) label() string { return strconv.Itoa(r.index) }

// runLabelled calls run with a profiler label, by which stack finds the goroutine.
func (r *runner) runLabelled() {
	pprof.Do(context.Background(), pprof.Labels(machineLabel, r.label()), func(context.Context) { r.run() })
}

// stack returns the stack of the machine. If a task is running, it has a stack of its own.
func (r *runner) stack() string {
	var all bytes.Buffer
	if err := pprof.Lookup("goroutine").WriteTo(&all, 1); err != nil {
		return err.Error()
	}
	var found []string
	for block := range strings.SplitSeq(all.String(), "\n\n") {
		_, frames, labelled := strings.Cut(block, `"`+machineLabel+`":"`+r.label()+`"`)
		if labelled && isStepping(frames) {
			found = append(found, block)
		}
	}
	return strings.Join(found, "\n\n")
}

// isStepping reports whether a stack is that of a runner or of a running task. Other goroutines,
// such as those that write to connections, inherit the label. The first frame of a suspended task
// belongs to iter.Pull.
func isStepping(frames string) bool {
	_, first, _ := strings.Cut(frames, "\n")
	first, _, _ = strings.Cut(first, "\n")
	return strings.Contains(frames, "host.(*runner).run") ||
		(strings.Contains(frames, "iter.Pull") && !strings.Contains(first, "iter.Pull"))
}
