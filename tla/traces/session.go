package main

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"odradek/sim/tracing"
)

// session checks the traces of all seeds and collects the results.
type session struct {
	o                *options
	check            traceChecker
	rng              *rand.Rand
	start            time.Time
	first            uint64 // first seed
	last             uint64 // last seed + 1
	groups           map[traceGroup][]tracing.Trace
	seeds            int
	accepted         int
	rejected         int
	truncated        int
	lines            int
	actions          map[string]int
	variantsMade     map[kind]int
	variantsAccepted map[kind]int // by kind
}

// traceGroup identifies traces that can be checked together.
type traceGroup struct{ replicas, minISR int }

// checkAll runs all seeds and checks their traces.
func (s *session) checkAll(ctx context.Context) error {
	for seed := s.first; seed < s.last; seed++ {
		if err := s.addTraces(ctx, record(seed, s.o.campaign)); err != nil {
			return err
		}
	}
	return s.flush(ctx, 1)
}

// addTraces adds the traces of a run, and checks the groups that have a full batch.
func (s *session) addTraces(ctx context.Context, traces []tracing.Trace) error {
	s.seeds++
	if s.o.maxPartitions > 0 {
		traces = traces[:min(len(traces), s.o.maxPartitions)]
	}
	for _, t := range traces {
		if s.o.lines > 0 { // a prefix of a behaviour is a behaviour
			t.Lines = t.Lines[:min(len(t.Lines), s.o.lines)]
		}
		if t.EndReason != "" {
			s.truncated++
		}
		if len(t.Lines) > 0 {
			g := traceGroup{len(t.Brokers), t.MinISR}
			s.groups[g] = append(s.groups[g], t)
		}
	}
	return s.flush(ctx, s.o.batch)
}

// flush checks the groups that have at least minimum traces.
func (s *session) flush(ctx context.Context, minimum int) error {
	byReplicas := func(a, b traceGroup) int { return a.replicas*100 + a.minISR - b.replicas*100 - b.minISR }
	for _, g := range slices.SortedFunc(maps.Keys(s.groups), byReplicas) {
		traces := s.groups[g]
		if len(traces) < minimum {
			continue
		}
		delete(s.groups, g)
		if err := s.checkBatch(ctx, traces); err != nil {
			return err
		}
	}
	return nil
}

// checkBatch lets TLC check some traces together with variants of them, which the specification
// must reject, and prints the counts so far.
func (s *session) checkBatch(ctx context.Context, traces []tracing.Trace) error {
	dir := s.o.moduleDir
	if dir == "" {
		var err error
		dir, err = os.MkdirTemp("", "traces-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(dir)
	} else if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	s.check.dir = dir
	variants := drawVariants(s.rng, traces, s.o.variants)
	all, err := s.check.check(ctx, traces, variants)
	if err != nil {
		return err
	}
	for _, v := range all {
		s.countVerdict(v, traces, variants)
	}
	made, passed := 0, 0
	for _, k := range kinds {
		made, passed = made+s.variantsMade[k], passed+s.variantsAccepted[k]
	}
	if made > 0 {
		fmt.Printf("%d of %d variants rejected; ", made-passed, made)
	}
	fmt.Printf("%d of %d seeds, %d traces of %d lines accepted, %d rejected, %v\n",
		s.seeds, s.last-s.first, s.accepted, s.lines, s.rejected, time.Since(s.start).Round(time.Second))
	return nil
}

// countVerdict counts a verdict, and prints it if it is wrong: a rejected trace or an accepted
// variant.
func (s *session) countVerdict(v verdict, traces []tracing.Trace, variants []variant) {
	t := &traces[v.trace]
	switch {
	case v.variant >= 0:
		x := variants[v.variant]
		s.variantsMade[x.kind]++
		if v.accepted {
			s.variantsAccepted[x.kind]++
			fmt.Printf("wrongly accepted: %s at line %d of seed %d, %s: %s\n",
				x.kind, x.line, t.Seed, t.Partition, formatLine(x.instead))
		}
	case v.accepted:
		s.accepted++
		s.lines += len(t.Lines)
		t.Actions(s.actions)
	default:
		l := t.Lines[v.line]
		s.rejected++
		fmt.Printf("rejected: seed %d, %s, line %d of %d, at %v, action %d of %s\n",
			t.Seed, t.Partition, v.line, len(t.Lines), l.At, v.act, formatLine(l))
	}
}

func (s *session) report() {
	fmt.Printf("%d traces accepted, %d rejected, %d of them truncated, %d lines\n",
		s.accepted, s.rejected, s.truncated, s.lines)
	for _, name := range slices.Sorted(maps.Keys(s.actions)) {
		fmt.Printf("%8d  %s\n", s.actions[name], name)
	}
	for _, k := range kinds {
		if s.variantsMade[k] > 0 {
			fmt.Printf("%8d of %d rejected  %s\n", s.variantsMade[k]-s.variantsAccepted[k], s.variantsMade[k], k)
		}
	}
}
