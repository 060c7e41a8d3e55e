package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"odradek/faults"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/search"
	"odradek/sim/sweep"
)

// show prints a run, and writes its files. With --shrink these are of the smallest run that fails like it.
func (c *simCmd) show(v sim.Verdict, spec sweep.Spec, wantsReport bool) error {
	fmt.Println(headline(v))
	if c.Shrink && v.IsFailure() {
		v = c.shrink(v, spec)
		spec = spec.With(v)
		fmt.Println(headline(v))
	}
	fmt.Print(explain(v))
	if c.Inputs {
		fmt.Printf("%v\n%v", v.Params, v.Plan)
	}
	if v.IsFailure() {
		fmt.Println("repeat it with:", spec.Command(v.Seed))
	}
	if !wantsReport {
		return nil
	}
	return writeRun(v, spec, c.History, c.Report)
}

func headline(v sim.Verdict) string {
	return fmt.Sprintf("seed %d: %v, trace hash %016x, %v of virtual time, %d steps",
		v.Seed, v.Outcome, v.Hash, v.VirtualTime.Round(time.Millisecond), v.Steps)
}

// explain describes a run in three lines: its cluster and clients, its faults, and its result. The details of a
// failure follow.
func explain(v sim.Verdict) string {
	result, details, _ := strings.Cut(strings.TrimSpace(v.Reason), "\n")
	if v.Outcome == sim.Passed {
		result = fmt.Sprintf("all guarantees held in %s, with %s",
			plural(v.History.Len(), "operation"), plural(v.Result.Stats.Acked, "acknowledged write"))
	}
	text := labeled("cluster", describeCluster(v.Params)) + labeled("faults", describeFaults(v.Plan))
	text += labeled("result", result)
	if v.OverBudget != "" {
		text += labeled("note", "more storage was lost than the guarantees allow: "+v.OverBudget)
	}
	if details != "" {
		text += details + "\n"
	}
	return text
}

// labeled returns text after a label, wrapped at 94 columns.
func labeled(label, text string) string {
	const width, indent = 83, "           "
	var lines strings.Builder
	fmt.Fprintf(&lines, "  %-9s", label)
	length := 0
	for i, word := range strings.Fields(text) {
		switch {
		case i == 0:
		case length+1+len(word) > width:
			lines.WriteString("\n" + indent)
			length = 0
		default:
			word = " " + word
		}
		lines.WriteString(word)
		length += len(word)
	}
	return lines.String() + "\n"
}

func describeCluster(k campaign.Params) string {
	nodes := plural(k.Cluster.Brokers, "broker")
	if k.Cluster.Controllers > 0 {
		nodes += " and " + plural(k.Cluster.Controllers, "controller")
	}
	nodes += fmt.Sprintf(", min.insync.replicas=%d", k.Cluster.MinISR)
	if k.Workload.Admin.ChangesMinISR() {
		nodes += " at first"
	}
	log := k.Workload.Log
	clients := []string{plural(len(log.Producers), "producer"), plural(len(log.Consumers), "consumer")}
	return nodes + "; " + strings.Join(append(clients, k.Workload.Optional()...), ", ")
}

// describeFaults returns the faults of a short plan, and the kinds of faults of a long one.
func describeFaults(plan faults.Plan) string {
	const shortPlan = 3
	var texts []string
	for _, f := range plan {
		switch {
		case len(plan) > shortPlan:
			texts = append(texts, f.Kind.String())
		case f.Kind == faults.Reset || f.Kind == faults.Partition || f.Kind.OnLink() || f.On < 0:
			texts = append(texts, f.String())
		default:
			texts = append(texts, fmt.Sprintf("%v (node.id=%d)", f, f.On+1)) // messages of the nodes have ids
		}
	}
	if len(plan) <= shortPlan {
		return cmp.Or(strings.Join(texts, "; "), "none")
	}
	slices.Sort(texts)
	return fmt.Sprintf("%d drawn: %s", len(plan), strings.Join(slices.Compact(texts), ", "))
}

// plural returns a number with a noun that has a regular plural.
func plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// shrink returns the smallest run that fails like v.
func (c *simCmd) shrink(v sim.Verdict, spec sweep.Spec) sim.Verdict {
	spec.LogTo, spec.TraceTo = nil, nil
	fmt.Printf("shrinking it, with at most %s\n", plural(c.ShrinkRuns, "run"))
	bar, runs := newProgress("runs to shrink it", sweep.Endless, true), 0
	limits := search.ShrinkOptions{MaxRuns: c.ShrinkRuns, Progress: func(n int, _ sim.Verdict) {
		runs = n
		bar.set(uint64(n))
	}}
	small := search.Shrink(v, spec.Options(), limits)
	bar.clear()
	size := func(v sim.Verdict) string {
		return plural(len(v.Plan), "fault") + " on " + plural(v.Params.Cluster.Nodes(), "node")
	}
	fmt.Printf("shrunk in %s, from %s to %s\n", plural(runs, "run"), size(v), size(small))
	return small
}
