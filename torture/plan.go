package torture

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Step is a step of a plan. Its text is one of:
//
//	kill 2,3    starts a fault of the brokers with these ids; any word but the following three is a kind of fault
//	heal 2,3    ends their faults
//	wait 1.5s
//	recover     waits until every workload has succeeded again and, if no fault is left, all replicas are in sync
type Step struct {
	Verb  string
	Nodes []int32
	Wait  time.Duration
}

const (
	healVerb    = "heal"
	waitVerb    = "wait"
	recoverVerb = "recover"
)

// IsFault reports whether a verb is a kind of fault.
func IsFault(verb string) bool { return verb != healVerb && verb != waitVerb && verb != recoverVerb }

func (s Step) String() string {
	switch s.Verb {
	case waitVerb:
		return fmt.Sprint(waitVerb, " ", s.Wait)
	case recoverVerb:
		return recoverVerb
	}
	var ids []string
	for _, id := range s.Nodes {
		ids = append(ids, fmt.Sprint(id))
	}
	return s.Verb + " " + strings.Join(ids, ",")
}

// ParsePlan reads steps that are separated by semicolons or line ends. A node may have one fault at a time.
func ParsePlan(text string) (plan []Step, _ error) {
	hasFault := map[int32]bool{}
	for _, line := range strings.FieldsFunc(text, func(r rune) bool { return r == ';' || r == '\n' }) {
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		step, ok := parseStep(words)
		if !ok {
			return nil, fmt.Errorf(`%q is not a step, such as "kill 2,3", "heal 2", "wait 5s" or "recover"`, line)
		}
		for _, id := range step.Nodes {
			switch {
			case hasFault[id] && IsFault(step.Verb):
				return nil, fmt.Errorf("%q: node %d has a fault already; heal it first", step, id)
			case !hasFault[id] && !IsFault(step.Verb):
				return nil, fmt.Errorf("%q: node %d has no fault", step, id)
			}
			hasFault[id] = IsFault(step.Verb)
		}
		plan = append(plan, step)
	}
	if len(plan) == 0 {
		return nil, errors.New("the plan has no step")
	}
	return plan, nil
}

func parseStep(words []string) (s Step, ok bool) {
	s.Verb = words[0]
	switch {
	case s.Verb == recoverVerb:
		return s, len(words) == 1
	case len(words) != 2:
		return s, false
	case s.Verb == waitVerb:
		wait, err := time.ParseDuration(words[1])
		return Step{Verb: waitVerb, Wait: wait}, err == nil && wait >= 0
	}
	for text := range strings.SplitSeq(words[1], ",") {
		id, err := strconv.ParseUint(text, 10, 31)
		if err != nil {
			return s, false
		}
		s.Nodes = append(s.Nodes, int32(id))
	}
	return s, true
}

// Faults says what happens while the workloads run: a Plan, or faults that are drawn, or nothing.
type Faults struct {
	Nemesis Nemesis
	Plan    []Step        // if it is not nil, the following fields are ignored
	For     time.Duration // the length of the run

	Kinds     []string // to draw from; nil: no faults
	Seed      uint64
	AtOnce    int           // most nodes that a fault affects; 0: 1
	MaxLength time.Duration // of a fault; 0: 15 s, so that some outlast Kafka's broker.session.timeout.ms
}

// steps returns the plan, or else an endless one for these brokers: rounds of a pause, a fault, and the recovery.
func (f Faults) steps(brokers []int32) iter.Seq[Step] {
	if f.Plan != nil {
		return slices.Values(f.Plan)
	}
	if len(f.Kinds) == 0 {
		return slices.Values([]Step{{Verb: waitVerb, Wait: f.For}})
	}
	rng := rand.New(rand.NewPCG(f.Seed, 0))
	longest := cmp.Or(f.MaxLength, 15*time.Second)
	wait := func(from, to time.Duration) Step {
		return Step{Verb: waitVerb, Wait: (from + time.Duration(rng.Int64N(int64(to-from)+1))).Round(time.Millisecond)}
	}
	return func(yield func(Step) bool) {
		for round := 0; ; round++ {
			kind := f.Kinds[round%len(f.Kinds)] // in turn, so that a short run has each
			var nodes []int32
			for _, i := range rng.Perm(len(brokers))[:1+rng.IntN(min(max(f.AtOnce, 1), len(brokers)))] {
				nodes = append(nodes, brokers[i])
			}
			slices.Sort(nodes)
			for _, step := range []Step{
				wait(longest/5, longest/2), {Verb: kind, Nodes: nodes},
				wait(longest/20, longest), {Verb: healVerb, Nodes: nodes}, {Verb: recoverVerb},
			} {
				if !yield(step) {
					return
				}
			}
		}
	}
}
