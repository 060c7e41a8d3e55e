package search

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"odradek/faults"
	"odradek/node/env"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/world"
)

// Guided is a guided search for failures. For each situation it keeps a run that has reached it, and
// the time. It returns to rare situations by repeating such a run with its seed, and adds faults
// just then. So it can chain unlikely events, which a random plan would have to draw all at once:
//
//	new seed --> run --> situations --choose a rare one--> the same run until then, other faults after
//	                         ^-----------------------------------------------------------------'
//
// A situation is a state that the Inspector reports, a probe, or a pair of them. The same first seed
// gives the same search.
type Guided struct {
	options    sim.RunOptions
	rng        *rand.Rand
	seed       uint64 // the next new one
	situations []*situation
	byName     map[string]*situation
}

// situation is a state that runs have reached, with one of these runs.
type situation struct {
	sim.Sighting
	input  runInput
	seed   uint64
	visits int // runs that have reached it or were started from it
}

// NewGuided returns a search whose new runs have the seeds from first on.
func NewGuided(first uint64, o sim.RunOptions) *Guided {
	return &Guided{options: o, rng: env.RandStream(first, 0, "search"), seed: first, byName: map[string]*situation{}}
}

// Run makes the next run. One in four has a new seed. The seed, parameters and plan of the verdict
// repeat the run.
func (s *Guided) Run() sim.Verdict {
	o, seed, from := s.options, s.seed, time.Duration(0)
	if len(s.situations) > 0 && s.rng.IntN(4) > 0 {
		x := s.chooseSituation()
		input := s.vary(x)
		o.Params, o.Plan, seed, from = &input.Params, input.plan, x.seed, x.At
	} else {
		s.seed++
	}
	var reached []sim.Sighting
	seen := map[string]bool{}
	note := func(x sim.Sighting) {
		if x.At > from && !seen[x.Name] {
			reached, seen[x.Name] = append(reached, x), true
		}
	}
	var lastProbe sim.Sighting
	o.OnSituation = func(x sim.Sighting) {
		note(x)
		if strings.HasPrefix(x.Name, sim.ProbeSituation) && x.Name != lastProbe.Name {
			if lastProbe.Name != "" && x.At-lastProbe.At < pairTime {
				note(sim.Sighting{Name: pairSituation + lastProbe.Name + ", " + x.Name, Node: x.Node, At: x.At})
			}
			lastProbe = x
		}
	}
	v := sim.Run(seed, o)
	if v.Outcome == sim.Passed && v.OverBudget == "" && len(v.Plan) > 0 && allowsMoreFaults(v.Params) {
		s.keep(v, reached)
	}
	return v
}

// Two probes within pairTime are a situation, too.
const (
	pairTime      = 200 * time.Millisecond
	pairSituation = "pair "
)

// allowsMoreFaults reports whether the guarantees hold under any faults that lose no storage.
func allowsMoreFaults(k campaign.Params) bool {
	return k.Losses.HealthyNode == 0 && k.Campaign.AllowsMoreFaults()
}

// Reached returns the number of situations that were reached.
func (s *Guided) Reached() int { return len(s.situations) }

// keep notes the situations of a run. It replaces earlier runs, so that a situation is not always
// tried in the same cluster.
func (s *Guided) keep(v sim.Verdict, reached []sim.Sighting) {
	for _, sighting := range reached {
		x := s.byName[sighting.Name]
		if x == nil {
			x = &situation{}
			s.byName[sighting.Name], s.situations = x, append(s.situations, x)
		}
		*x = situation{sighting, runInput{v.Params, v.Plan}, v.Seed, x.visits + 1}
	}
}

// chooseSituation draws a situation, with a probability inverse to its visits.
func (s *Guided) chooseSituation() (chosen *situation) {
	total := 0
	for _, x := range s.situations {
		weight := 1 + 1<<16/x.visits
		if strings.HasPrefix(x.Name, pairSituation) {
			weight = 1 + weight/4 // there are many
		}
		total += weight
		if s.rng.IntN(total) < weight {
			chosen = x
		}
	}
	chosen.visits++
	return chosen
}

// A varied run goes on for timeAfterSituation, but not beyond maxVariedLength.
const (
	timeAfterSituation = 1500 * time.Millisecond
	maxVariedLength    = 6 * time.Second
)

// vary returns the run of a situation without half of its later faults, and with new ones.
func (s *Guided) vary(x *situation) runInput {
	input := runInput{x.input.Params.Clone(), slices.Clone(x.input.plan)}
	input.Workload.Length = min(x.At+timeAfterSituation, maxVariedLength)
	input.plan = slices.DeleteFunc(input.plan, func(f faults.Fault) bool { return f.At > x.At && s.rng.IntN(2) == 0 })
	at := x.At
	for range 1 + s.rng.IntN(3) {
		at += time.Microsecond + world.RandomBelow(s.rng, 100*time.Microsecond<<s.rng.IntN(12))
		input.plan = append(input.plan, s.drawFault(input.Cluster.Nodes(), x.Node, at))
	}
	return input
}

// addedKinds are the kinds of faults that a search adds.
var addedKinds = []faults.Kind{faults.Crash, faults.PowerCut, faults.Stop, faults.Pause, faults.DiskSlow,
	faults.Partition, faults.Partition, faults.Block, faults.DelayLink}

// drawFault draws a fault that begins at a time, usually on one node of the cluster.
func (s *Guided) drawFault(nodes, node int, at time.Duration) faults.Fault {
	b := faults.Budget{Nodes: nodes, MaxDowntime: time.Second >> s.rng.IntN(4), MaxDuration: timeAfterSituation}
	anywhere := s.rng.IntN(3) == 0
	for kind := addedKinds[s.rng.IntN(len(addedKinds))]; ; {
		if f := b.DrawKind(s.rng, kind); anywhere || campaign.Affects(f, node) {
			return f.Later(at)
		}
	}
}
