package limit

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/metrics"
)

// logInterval is the time between two log lines of a machine about one principal and one limit.
const logInterval = time.Minute

// Refusals counts and logs the refusals of one machine. The zero value has none.
type Refusals struct {
	counts   map[string]int64    // by limit
	isLogged map[loggedLine]bool // in the current interval
	until    time.Duration       // the end of that interval
}

type loggedLine struct{ limit, principal string }

// Add counts a refusal. subject is what was refused, such as "JoinGroup".
func (all *Refusals) Add(m *machine.Machine, c Client, subject string, r *Refusal) {
	if all.counts == nil {
		all.counts = map[string]int64{}
	}
	all.counts[r.Limit]++
	if m.Now.Mono >= all.until {
		all.isLogged, all.until = map[loggedLine]bool{}, m.Now.Mono+logInterval
	}
	if line := (loggedLine{r.Limit, c.Principal}); !all.isLogged[line] {
		all.isLogged[line] = true
		m.Out.Logf(env.Warn, "%s of %.200q is refused: %v", subject, cmp.Or(c.Principal, "this node"), r)
	}
}

// AddMetrics adds the counts.
func (all *Refusals) AddMetrics(out *machine.Scrape) {
	for _, name := range slices.Sorted(maps.Keys(all.counts)) {
		out.Add(metrics.LimitRefusals, all.counts[name], name)
	}
}
