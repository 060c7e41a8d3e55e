package campaign

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/faults"
	"odradek/node/adopt"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/recovery"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// An operator follows "Move to Odradek" in docs/operate/adopt.md, while the clients go on:
//
//	followers lag -> the nodes stop in turn -> the way back -> "odradek adopt", often interrupted -> first start
//
// A leader that stops keeps records that its successor lacks, and the voters that stop early lack the last metadata.

const (
	adoptionTimeout = time.Minute // of the stop, and of the commands
	// kafkaShutdownTimeout replaces the seconds for which a node without a quorum waits before it stops.
	kafkaShutdownTimeout = 100 * time.Millisecond
)

// BeforeAdoption returns the parameters of the first processes of a run.
func (k Params) BeforeAdoption() Params {
	if k.Workload.HasAdoption() {
		k.Workload, k.Knobs.ShutdownTimeout = k.Workload.BeforeAdoption(), kafkaShutdownTimeout
	}
	return k
}

// Adopt stops all nodes, gives them the files of Kafka, and adopts them. They stay down until StartAdopted.
func Adopt(w *world.World, k Params) error {
	stopInTurn(w)
	if !w.RunUntil(adoptionTimeout, func() bool { return !slices.ContainsFunc(w.Nodes(), isRunning) }) {
		return errors.New("not all nodes stopped for the adoption")
	}
	var all []*nodeAdoption
	for _, n := range w.Nodes() {
		a := &nodeAdoption{w: w, node: n, config: cluster.Load(k.BeforeAdoption().Settings(n.Index()), nil)}
		all = append(all, a)
		a.start()
	}
	isBusy := func(a *nodeAdoption) bool { return !a.isDone }
	if !w.RunUntil(adoptionTimeout, func() bool { return !slices.ContainsFunc(all, isBusy) }) {
		return errors.New("the adoption does not end")
	}
	for _, a := range all {
		if a.err != nil {
			return fmt.Errorf("a node cannot be adopted: node %d: %w", a.node.Index(), a.err)
		}
	}
	w.Adopted()
	return nil
}

// stopInTurn lets the nodes lag, and stops each at its own time.
func stopInTurn(w *world.World) {
	const lagTime = 40 * time.Millisecond // before the first stop
	spread := world.OneOf(w.Rand, 20*time.Millisecond, 150*time.Millisecond, 300*time.Millisecond)
	var lags faults.Plan
	for _, n := range w.Nodes() {
		n.Hold()
		at := lagTime + w.RandomDuration(0, spread)
		w.After(at, n.Stop)
		lag := faults.Fault{Kind: faults.Lag, On: n.Index(), Until: at + kafkaShutdownTimeout}
		lag.Delay = w.RandomDuration(0, 2*lag.Until)
		if w.Rand.IntN(8) == 0 {
			lag.Kind = faults.LagMetadata
		}
		if len(w.Nodes()) > 1 {
			lags = append(lags, lag)
		}
	}
	w.ScheduleFaults(w.FromNow(lags))
}

// StartAdopted starts the nodes in any order. Some crash or lose power while the voters choose their metadata.
func StartAdopted(w *world.World) {
	last := time.Duration(0)
	for _, n := range w.Nodes() {
		at := w.RandomDuration(0, 100*time.Millisecond)
		w.After(at, n.Release)
		last = max(last, at)
	}
	var plan faults.Plan
	for range w.Rand.IntN(4) {
		last += w.RandomDuration(0, world.OneOf(w.Rand, 10*time.Millisecond, 100*time.Millisecond))
		plan = append(plan, faults.Fault{
			Kind: world.OneOf(w.Rand, faults.Crash, faults.PowerCut), On: w.Rand.IntN(len(w.Nodes())),
			At: last, Delay: time.Millisecond,
		})
	}
	w.ScheduleFaults(w.FromNow(plan))
	w.RunFor(last + time.Millisecond)
}

// nodeAdoption runs "odradek adopt" as processes of one node.
//
// Most of the time of the command is spent on the same steps for each partition. The steps that happen only once change
// the files in the metadata directory, and so an interruption follows such a change, each time a later one.
type nodeAdoption struct {
	w       *world.World
	node    *world.Node
	config  *config.Broker
	changes int // after so many the last process was interrupted; -1: none is
	isDone  bool
	err     error
}

// start runs the way back, and then the adoption.
func (a *nodeAdoption) start() {
	a.changes = world.OneOf(a.w.Rand, -1, 0, 0)
	a.run(adopt.OfKafka, func(bool) { a.convert(adopt.OfOdradek) })
}

// convert repeats the command until the node is adopted. At times the operator runs it with --undo in between.
func (a *nodeAdoption) convert(goal adopt.State) {
	rng := a.w.Rand
	a.run(goal, func(isComplete bool) {
		if rng.IntN(3) == 0 {
			a.node.PowerCut()
		}
		switch {
		case rng.IntN(12) == 0:
			a.convert(adopt.OfKafka)
		case isComplete && goal == adopt.OfOdradek:
			a.isDone = true
		default:
			a.convert(adopt.OfOdradek)
		}
	})
	if a.changes >= 0 {
		a.changes += 1 + rng.IntN(12)
		a.interruptAfter(a.changes, a.node.Incarnation(), a.listFiles())
	}
}

// interruptAfter ends a process when the list of files has changed so many times, or a little later.
func (a *nodeAdoption) interruptAfter(changes, process int, files []string) {
	w, wait := a.w, 100*time.Microsecond
	if changes == 0 {
		wait = w.RandomDuration(0, world.OneOf(w.Rand, wait, wait, 20*time.Millisecond))
	}
	w.After(wait, func() {
		now := a.listFiles()
		switch {
		case a.node.Incarnation() != process:
		case changes == 0:
			world.OneOf(w.Rand, a.node.Kill, a.node.PowerCut)()
		case slices.Equal(now, files):
			a.interruptAfter(changes, process, files)
		default:
			a.interruptAfter(changes-1, process, now)
		}
	})
}

// listFiles returns the names of the files in the metadata directory.
func (a *nodeAdoption) listFiles() (names []string) {
	a.node.Disk().EachWritten(a.config.MetadataDir(), func(name string, _ []byte) { names = append(names, name) })
	return names
}

// run runs the command once. Unless that fails, it calls then when the process has ended.
func (a *nodeAdoption) run(goal adopt.State, then func(isComplete bool)) {
	isComplete := false
	a.node.RunTool(recovery.NewJob(func(t *env.Task) error {
		if err := convertNode(t, a.config, goal); !errors.Is(err, env.ErrCancelled) {
			isComplete, a.err = true, err
		}
		return nil
	}))
	when(a.w, a.node.Down, func() {
		a.isDone = a.err != nil
		if !a.isDone {
			then(isComplete)
		}
	})
}

// convertNode is the command. The goal adopt.OfKafka stands for --undo.
func convertNode(t *env.Task, b *config.Broker, goal adopt.State) error {
	state, err := adopt.ReadState(t, b)
	if err == nil && state == adopt.Interrupted {
		state, err = adopt.OfKafka, adopt.Restore(t, b)
	}
	if err != nil || state == goal {
		return err
	}
	makePlan := adopt.FromKafka
	if goal == adopt.OfKafka {
		makePlan = adopt.ToKafka
	}
	plan, err := makePlan(t, b, false)
	if err != nil {
		return err
	}
	t.Out().Logf(env.Info, "%s", plan.Summary())
	if err := plan.Check(); err != nil {
		return fmt.Errorf("%w: %v", err, plan.Findings)
	}
	return plan.Apply(t)
}
