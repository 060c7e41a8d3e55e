package search

import (
	"slices"
	"time"

	"odradek/faults"
	"odradek/sim/campaign"
	"odradek/sim/workload"
)

// runInput is what determines a run, apart from its seed. Each of its reductions (dropController to
// shortenRun) applies the i-th change of one kind, and returns false if there is no further one.
type runInput struct {
	campaign.Params
	plan faults.Plan
}

// reduceWorkload removes nodes, clients and partitions, and shortens the run. It reports whether it
// changed anything.
func (s *shrinker) reduceWorkload() (any bool) {
	all := []func(*runInput, int) bool{(*runInput).dropController, (*runInput).dropBroker, (*runInput).shortenRun}
	for _, reduce := range workload.Reductions() {
		all = append(all, func(x *runInput, i int) bool { return reduce(&x.Workload, i) })
	}
	for _, reduce := range all {
		any = s.reduceRepeatedly(reduce) || any
	}
	return any
}

// reduceRepeatedly applies reductions of one kind as long as the run still fails, and reports
// whether it applied any. If a reduction changes nothing, no run is made.
func (s *shrinker) reduceRepeatedly(reduction func(*runInput, int) bool) (any bool) {
	for i := 0; ; {
		x := runInput{s.smallest.Params.Clone(), slices.Clone(s.smallest.Plan)}
		if !reduction(&x, i) {
			return any
		}
		if x.String() != s.smallest.Params.String() && s.try(x.Params, x.plan) {
			any = true
		} else {
			i++
		}
	}
}

// dropController removes all nodes that are only controllers (i=0), so that the brokers become
// controllers, or one of these nodes.
func (x *runInput) dropController(i int) bool {
	if i > x.Cluster.Controllers || x.Cluster.Controllers == 0 || x.Losses.AllowLoss() {
		return false
	}
	if i == 0 {
		for ; x.Cluster.Controllers > 0; x.Cluster.Controllers-- {
			x.dropNode(x.Cluster.Nodes() - 1)
		}
		return true
	}
	x.dropNode(x.Cluster.Brokers + i - 1)
	x.Cluster.Controllers--
	return x.Cluster.Controllers > 0
}

// dropBroker removes a broker. Runs with loss limits keep all brokers, because the limits name
// nodes.
func (x *runInput) dropBroker(i int) bool {
	if i >= x.Cluster.Brokers || x.Cluster.Brokers == 1 || x.Losses.AllowLoss() {
		return false
	}
	x.dropNode(x.Cluster.Brokers - 1 - i)
	x.Cluster.Shards = slices.Delete(x.Cluster.Shards, x.Cluster.Brokers-1-i, x.Cluster.Brokers-i)
	x.Cluster.Brokers--
	x.Cluster.Replicas = min(x.Cluster.Replicas, int16(x.Cluster.Brokers))
	x.Cluster.MinISR = min(x.Cluster.MinISR, int(x.Cluster.Replicas))
	if x.Cluster.Brokers == 1 {
		x.Workload.Admin.ReassignEvery = 0
	}
	return x.Cluster.Brokers > 1 || x.Cluster.Controllers == 0
}

func (x *runInput) dropNode(place int) { x.plan = x.plan.WithoutNode(place) }

// shortenRun shortens the workload. For i=0 it also moves the faults to earlier times.
func (x *runInput) shortenRun(i int) bool {
	ms := x.Workload.Length.Milliseconds()
	if i == 0 {
		for j, f := range x.plan {
			x.plan[j], _ = f.Earlier()
		}
		i = halvingStep
	}
	less := workload.Reduce(&ms, i-1, 50)
	x.Workload.Length = time.Duration(ms) * time.Millisecond
	return less
}

// halvingStep is one more than the step of workload.Reduce that halves the number.
const halvingStep = 2
