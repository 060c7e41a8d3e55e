package campaign

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"odradek/faults"
	"odradek/sim/workload"
	"odradek/sim/world"
)

// Pair is a feature and a kind of fault that meet in one run.
type Pair struct{ Feature, Fault string }

// Pairs counts the runs in which each Pair occurred.
type Pairs map[Pair]int

// feature is something that only some runs have.
type feature struct {
	name     string
	isIn     func(Params) bool
	conflict func(Params) string // why the run cannot have it, or ""
}

// features returns the optional workloads, and the settings with which nodes run other code.
func features() (all []feature) {
	for _, w := range workload.Options() {
		isIn := func(k Params) bool { return slices.Contains(k.Workload.Optional(), w.Name) }
		all = append(all, feature{w.Name, isIn, func(k Params) string { return w.Conflict(k.Conditions()) }})
	}
	never := func(Params) string { return "" }
	return append(all,
		feature{"journal", func(k Params) bool { return k.Cluster.Journal.Bytes > 0 }, never},
		feature{"knobs", func(k Params) bool { return len(k.KnobSimplifications()) > 0 }, never},
		feature{"idle-logs", func(k Params) bool { return k.Cluster.IdleTimeout > 0 }, never},
		feature{"log-dirs", func(k Params) bool { return k.Cluster.LogDirs > 1 }, logDirsConflict},
		feature{
			"reassignments", func(k Params) bool { return k.Workload.Admin.ReassignEvery > 0 }, reassignmentConflict,
		},
		feature{"deletion", deletesRecords, deletionConflict})
}

func reassignmentConflict(k Params) string {
	if k.Losses.OutsideISR > 0 {
		return "one node must stay outside every ISR"
	}
	return ""
}

// deletesRecords reports whether retention or DeleteRecords moves the start of logs.
func deletesRecords(k Params) bool {
	return k.Workload.Retention > 0 || k.Workload.Admin.DeleteRecordsEvery > 0
}

func deletionConflict(k Params) string {
	switch {
	case k.Campaign.ExceedsGuarantees():
		return "the lost records must be missed"
	case k.SameDamage:
		return "deleted records may come back if all replicas lose their recovery points"
	}
	return ""
}

// FaultName returns the name of a fault in a Pair: its kind, whether it damages the metadata log or follows an
// acknowledgement, and what changes during a stall.
func FaultName(f faults.Fault) string {
	isAck := strings.HasPrefix(f.Trigger, world.AckTrigger) || strings.HasPrefix(f.Trigger, world.SendTrigger)
	switch {
	case f.DamagesQuorum():
		return f.Kind.String() + " (metadata)"
	case f.Kind == faults.Stall:
		return fmt.Sprintf("%v (%v)", f.Kind, f.Change)
	case isAck && !f.Kind.HasEnd():
		return f.Kind.String() + " (after ack)"
	}
	return f.Kind.String()
}

// Add counts a run. faultNames has each name once.
func (p Pairs) Add(k Params, faultNames []string) {
	for _, x := range features() {
		if !x.isIn(k) {
			continue
		}
		for _, name := range faultNames {
			p[Pair{x.name, name}]++
		}
	}
}

// Possibilities says what a campaign can draw.
type Possibilities struct {
	Faults []string        // sorted
	Drawn  Pairs           // in the sample of seeds
	Reason map[Pair]string // why a pair is impossible
}

// Possibilities draws the parameters and faults of the first seeds, without running them. A pair is impossible if the
// feature has a conflict with each run that has the fault.
func (c Campaign) Possibilities(forced Forced, seeds uint64) Possibilities {
	x := Possibilities{Drawn: Pairs{}, Reason: map[Pair]string{}}
	isPossible, names := map[Pair]bool{}, map[string]bool{}
	for seed := range seeds {
		k := c.Draw(seed, forced)
		inRun := map[string]bool{}
		for _, f := range k.DrawPlan(seed) {
			inRun[FaultName(f)] = true
		}
		maps.Copy(names, inRun)
		sorted := slices.Sorted(maps.Keys(inRun))
		x.Drawn.Add(k, sorted)
		for _, feature := range features() {
			reason := feature.conflictIn(k)
			for _, name := range sorted {
				pair := Pair{feature.name, name}
				isPossible[pair] = isPossible[pair] || reason == ""
				x.Reason[pair] = reason
			}
		}
	}
	maps.DeleteFunc(x.Reason, func(pair Pair, _ string) bool { return isPossible[pair] })
	x.Faults = slices.Sorted(maps.Keys(names))
	return x
}

// conflictIn returns why a run cannot have the feature, or "".
func (f feature) conflictIn(k Params) string {
	reason := f.conflict(k)
	if reason == "" && k.Small && !f.isIn(k) {
		return "a small run has only what a flag adds"
	}
	return reason
}

// Table returns a row for each fault and a column for each feature, with the number of runs. An impossible pair
// has a letter instead, which is explained below the table.
func (p Pairs) Table(possible Possibilities) string {
	var text strings.Builder
	var reasons []string
	w := tabwriter.NewWriter(&text, 0, 0, 1, ' ', tabwriter.AlignRight)
	fmt.Fprint(w, "runs with\t")
	for _, x := range features() {
		fmt.Fprint(w, x.name, "\t")
	}
	for _, fault := range p.faults(possible) {
		fmt.Fprint(w, "\n", fault, "\t")
		for _, x := range features() {
			pair := Pair{x.name, fault}
			reason := possible.Reason[pair]
			if reason == "" || p[pair] > 0 {
				fmt.Fprint(w, p[pair], "\t")
				continue
			}
			if !slices.Contains(reasons, reason) {
				reasons = append(reasons, reason)
			}
			fmt.Fprintf(w, "(%c)\t", 'a'+slices.Index(reasons, reason))
		}
	}
	fmt.Fprintln(w)
	_ = w.Flush() // writing to a Builder cannot fail
	for i, reason := range reasons {
		fmt.Fprintf(&text, "(%c) impossible: %s\n", 'a'+i, reason)
	}
	return text.String()
}

// faults returns the names of all faults that are possible or have occurred, sorted.
func (p Pairs) faults(possible Possibilities) []string {
	all := slices.Clone(possible.Faults)
	byFault := func(a, b Pair) int { return strings.Compare(a.Fault, b.Fault) }
	for _, pair := range slices.SortedFunc(maps.Keys(p), byFault) {
		all = append(all, pair.Fault)
	}
	slices.Sort(all)
	return slices.Compact(all)
}
