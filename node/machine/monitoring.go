package machine

import (
	"cmp"

	"odradek/node/env"
	"odradek/node/metrics"
)

// SetLogLevels passes the node's new log levels to a machine.
type SetLogLevels struct{ Levels env.LogLevels }

// Receive stores the levels.
func (s SetLogLevels) Receive(m *Machine, _ int) { m.LogLevels = s.Levels }

// IsDebugging reports whether a logger writes messages of the level Debug. Check it before formatting one.
func (m *Machine) IsDebugging(l env.Logger) bool { return m.LogLevels.Of(l) <= env.Debug }

// ServeProbe runs report as a task, and responds to the probe with its result.
func (m *Machine) ServeProbe(p env.Probe, report func(*Scan) any) {
	result := env.ProbeResult{ID: p.ID}
	m.Start(func(t *env.Task) error {
		result.Body = report(&Scan{Task: t})
		return nil
	}, func(error) { m.Out.Emit(result) })
}

// itemsPerStep is the number of items, such as partitions, after which a Scan lets other events pass.
const itemsPerStep = 500

// Scan is a task that reads much of a machine's state, in bounded steps.
type Scan struct {
	Task  *env.Task
	items int // since the last step began
}

// Visited counts items. It may suspend the task, so any state may have changed when it returns.
func (s *Scan) Visited(items int) {
	s.items += items
	if s.items >= cmp.Or(s.Task.Out().Knobs.ScanItems, itemsPerStep) {
		s.items = 0
		_ = s.Task.Yield() // a cancelled scan runs to its end, and its result is dropped
	}
}

// Scrape is a Scan that collects the metrics of a machine.
type Scrape struct {
	*Scan
	metrics.Samples
	Limit int // of the topics, partitions, groups and offsets that get series of their own
}

// ServeScrape responds to a probe with the *metrics.Samples that collect adds.
func (m *Machine) ServeScrape(p env.Probe, limit int, collect func(*Scrape)) {
	m.ServeProbe(p, func(scan *Scan) any {
		out := &Scrape{Scan: scan, Limit: limit}
		collect(out)
		return &out.Samples
	})
}

// AddOmitted adds the number of items of a kind that have no series. A negative number counts as 0.
func (s *Scrape) AddOmitted(kind string, n int) { s.Add(metrics.Omitted, int64(max(0, n)), kind) }
