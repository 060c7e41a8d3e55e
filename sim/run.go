package sim

import (
	"fmt"
	"io"
	"runtime/debug"
	"slices"
	"strings"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/env"
	"odradek/node/probe"
	"odradek/sim/campaign"
	"odradek/sim/exemption"
	"odradek/sim/workload/driver"
	"odradek/sim/world"
)

// RunOptions control how a seed is run.
type RunOptions struct {
	// New creates the machines of a node's process.
	New func(campaign.Params, world.Boot) []env.Machine
	// Campaign selects what parameters and faults are drawn.
	Campaign campaign.Campaign
	// Forced adds features that the seed may not have drawn.
	Forced campaign.Forced
	// Plan replaces the drawn faults unless it is nil.
	Plan faults.Plan
	// Params replaces the drawn parameters unless it is nil.
	Params *campaign.Params
	// NewInspector creates the Inspector of the run; nil: there is none.
	NewInspector func(*world.World) world.Inspector
	// LogTo gets the log lines of the nodes, TraceTo every event and effect. Both may be nil.
	LogTo, TraceTo io.Writer
}

// Run runs one seed: a workload with faults, then without, then a read of all records. It
// returns what the checkers found in the history of the clients.
func Run(seed uint64, o RunOptions) (v Verdict) {
	k, plan := o.inputOf(seed)
	r := &run{params: k.BeforeAdoption(), plan: plan}
	w := o.newWorld(seed, &r.params)
	defer w.Close()
	r.w, r.clients = w, driver.NewDriver(w, k.Workload, k.Conditions(), plan)
	defer func() { r.clients.Close() }()
	v = Verdict{Seed: seed, Params: k, Plan: plan, Probes: map[string]int{}}
	defer func() {
		if o.Params != nil {
			return // they may be invalid, which the caller reports
		}
		if p := recover(); p != nil { // a sweep goes on with the next seed
			v.Outcome, v.Reason = Crashed, fmt.Sprintf("panic in a client or a check: %v\n%s", p, debug.Stack())
		}
	}()
	probe.Observe(func(name string) { v.Probes[name]++ })
	defer func() { probe.Observe(nil) }()
	r.budget = campaign.NewLossBudget(w, k, r.clients)
	w.OnFault = func(f faults.Fault) {
		v.Faults++
		if name := campaign.FaultName(f); !slices.Contains(v.FaultNames, name) {
			v.FaultNames = append(v.FaultNames, name)
		}
		r.annotate(annotationKindOf(f.Kind), f.String())
	}
	stuck := r.play(k)

	v.StorageLosses, v.OverBudget = r.budget.Result()
	if r.disaster != nil {
		v.StorageLosses += r.disaster.Losses()
	}
	v.Hash, v.MessageHash = w.Hash(), w.MessageHash()
	v.VirtualTime, v.Steps, v.Events = w.Now(), w.Steps(), w.Events()
	for _, n := range w.Nodes() {
		v.ProcessStarts += n.Incarnation() + 1
	}
	if w.Inspector != nil {
		v.Coverage = w.Inspector.Coverage()
	}
	v.History, v.Result = r.clients.History(), r.clients.Check()
	switch {
	case w.Crash() != nil:
		v.Outcome, v.Reason = Crashed, w.Crash().Error()
	case w.Violation() != nil:
		v.Outcome, v.FoundInside = Violation, true
		v.Reason = fmt.Sprintf("at %v, invariant violated: %v", w.Now(), w.Violation())
	case !v.Result.Valid() && !w.Exempts(exemption.CorruptRead, k.Allows(v.Result, plan)) &&
		!w.Exempts(exemption.FlippedHeader, w.HasFlippedOffset && k.AllowsMovedRecords(v.Result)):
		v.Outcome, v.Reason = Violation, v.Result.String()
	case len(r.clients.Errors()) > 0:
		v.Outcome, v.Reason = Violation, strings.Join(r.clients.Errors(), "\n")
	case stuck != nil:
		v.Outcome, v.Reason = Stuck, stuck.Error()
	}
	v.LosesData = v.showsLoss(w.NewestImage())
	v.Exemptions = w.Exemptions | k.Avoided()
	v.Exemptions.Exempts(exemption.OverBudget, v.Outcome != Passed && !v.IsFailure())
	return v
}

// inputOf returns the parameters and the faults of a run.
func (o RunOptions) inputOf(seed uint64) (k campaign.Params, plan faults.Plan) {
	if o.Params != nil {
		k = *o.Params
	} else {
		k = o.Campaign.Draw(seed, o.Forced)
	}
	if o.Plan != nil {
		return k, o.Plan
	}
	return k, k.DrawPlan(seed)
}

// newWorld returns the world of a run, with its nodes. Each process gets the parameters as they are at its start.
func (o RunOptions) newWorld(seed uint64, k *campaign.Params) *world.World {
	w := world.NewWorld(seed)
	w.SlowReaders, w.Knobs = k.Workload.SlowReaders, k.Knobs
	w.ForbidsStops = o.NewInspector != nil // it is an invariant of the real node
	if k.Triggers {
		w.RestartDelay /= 5 // many of these faults end a process
	}
	w.LogTo(o.LogTo)
	w.TraceTo(o.TraceTo)
	if o.NewInspector != nil {
		w.Inspector = o.NewInspector(w)
	}
	for node := range k.Cluster.Nodes() {
		w.AddNode(func(b world.Boot) []env.Machine { return o.New(*k, b) }, k.Cluster.Dirs(node)...)
	}
	return w
}

// annotationKindOf returns how the history shows a fault of kind k.
func annotationKindOf(k faults.Kind) checker.AnnotationKind {
	switch k {
	case faults.PowerCut:
		return checker.PowerCut
	case faults.Crash:
		return checker.Crash
	}
	return checker.Fault
}
