package quorum_test

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"odradek/faults"
	_ "odradek/internal/fixedseed"
	"odradek/node/quorum"
)

// faultPlan describes a test run with faults. While the faults go on, committed records must stay.
// After all faults have ended, the quorum must make progress again.
type faultPlan struct {
	seed       uint64
	n          int // number of voters
	ticks      int
	crashes    int // percentage of ticks with such a fault, as the following fields
	powerCuts  int // of one node or of all
	wipes      int // a node loses its disk
	partitions int // the network is divided
	diskErrors int // a write or sync fails
	snapshots  int // a node takes a snapshot (not a fault)
}

// run runs a plan and returns the first violation.
func (p faultPlan) run() (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	return p.runIn(newWorld(p.seed, p.n))
}

// runIn runs the plan, and checks that the quorum recovers.
func (p faultPlan) runIn(w *world) error {
	w.startAll()
	if !w.tickUntil(200, func() bool { return w.leader() != nil }) {
		return errors.Join(w.err, errors.New("no quorum was founded"))
	}
	w.faulty = true
	for range p.ticks {
		w.injectFault(&p)
		w.propose()
		w.tickWith(w.rng.IntN(500))
		if w.err != nil {
			return w.err
		}
	}
	return w.heal()
}

// injectFault injects random faults with the probabilities of the plan.
func (w *world) injectFault(p *faultPlan) {
	n := w.nodes[w.rng.IntN(len(w.nodes))]
	chance := func(of int) bool { return w.rng.IntN(100) < of }
	switch {
	case chance(p.crashes):
		n.kill(false)
	case chance(p.powerCuts):
		n.kill(true)
	case chance(p.powerCuts / 3):
		for _, n := range w.nodes {
			n.kill(true)
		}
	case chance(p.wipes) && w.mayWipe(n):
		n.wipe()
		w.counts["wiped"]++
	case chance(p.diskErrors):
		n.disk.FailNext([]faults.Kind{faults.EIOSync, faults.EIOWrite}[w.rng.IntN(2)])
	}
	if chance(p.partitions) {
		w.partitionNodes()
	}
	if chance(p.snapshots) && n.ready && n.failure == nil {
		err := n.q.TakeSnapshot(w.now, n.out)
		if err != nil && !errors.Is(err, quorum.ErrBusy) && !errors.Is(err, quorum.ErrFailed) {
			w.reportViolation("snapshot: %v", err)
		}
	}
	w.repair()
}

// mayWipe reports whether one more voter may lose its disk: all voters have all records.
func (w *world) mayWipe(candidate *node) bool {
	if len(w.nodes) == 1 {
		return false
	}
	l := w.leader()
	if l == nil || w.countVoters(l) != len(w.nodes) {
		return false
	}
	for _, n := range w.nodes {
		if !n.up || !n.ready || n.failure != nil || len(n.state) != len(w.committed) {
			return false
		}
	}
	return true
}

// countVoters returns the number of nodes that are voters with their current directory id.
func (w *world) countVoters(l *node) (count int) {
	for _, n := range w.nodes {
		if slices.ContainsFunc(l.q.Voters(), func(v quorum.Voter) bool {
			return v.ID == n.self.ID && v.Dir == n.self.Dir
		}) {
			count++
		}
	}
	return count
}

// repair restarts some of the stopped nodes. The leader removes and adds the voters that lost
// their disk.
func (w *world) repair() {
	for _, n := range w.nodes {
		if n.up && errors.Is(n.failure, quorum.ErrLost) {
			w.reportViolation("node %d lost its storage: %v", n.self.ID, n.failure)
		}
		switch {
		case n.up && n.failure != nil && w.rng.IntN(5) == 0:
			n.kill(false)
		case !n.up && (!w.faulty || w.rng.IntN(3) == 0):
			n.start()
		}
	}
	if l := w.leader(); l != nil && l.failure == nil {
		w.addWipedVoters(l)
	}
}

// addWipedVoters replaces voters that lost their disk by new ones.
func (w *world) addWipedVoters(l *node) {
	for _, n := range w.nodes {
		i := slices.IndexFunc(l.q.Voters(), func(v quorum.Voter) bool { return v.ID == n.self.ID })
		var err error
		switch {
		case i < 0:
			err = l.q.AddVoter(w.now, n.self, l.out)
		case l.q.Voters()[i].Dir != n.self.Dir:
			err = l.q.RemoveVoter(w.now, l.q.Voters()[i], l.out)
		}
		l.drained()
		if err != nil && !errors.Is(err, quorum.ErrBusy) && !errors.Is(err, quorum.ErrNotLeader) &&
			!errors.Is(err, quorum.ErrFailed) {
			w.reportViolation("change of voters: %v", err)
		}
	}
}

// partitionNodes divides the nodes into two groups, or breaks single connections, or restores all
// of them.
func (w *world) partitionNodes() {
	w.partitioned = map[[2]int32]bool{}
	if w.rng.IntN(2) == 0 {
		return
	}
	side, lines := w.rng.IntN(1<<len(w.nodes)), w.rng.IntN(2) == 0
	for a := range w.nodes {
		for b := a + 1; b < len(w.nodes); b++ {
			if (lines && w.rng.IntN(2) == 0) || (!lines && side>>a&1 != side>>b&1) {
				w.partitioned[[2]int32{int32(a + 1), int32(b + 1)}] = true
			}
		}
	}
}

// heal ends all faults. Then a leader must be elected, proposals must be committed, and all nodes
// must have all records, also after a restart of all.
func (w *world) heal() error {
	w.faulty, w.partitioned = false, map[[2]int32]bool{}
	for range 2 {
		goal := len(w.acked) + 3
		ok := w.tickUntil(300, func() bool {
			w.repair()
			if len(w.acked) < goal {
				w.propose()
				return false
			}
			return w.isHealthy()
		})
		if !ok {
			return errors.Join(
				w.err,
				fmt.Errorf("not healed: %d acknowledged of %d, %s", len(w.acked), goal, w.report()),
			)
		}
		for _, n := range w.nodes {
			n.kill(true)
		}
		w.inFlight = nil
	}
	for value, at := range w.acked {
		if w.committed[at] != value {
			return fmt.Errorf("%q was acknowledged at %d, where there is %q", value, at, w.committed[at])
		}
	}
	return w.err
}

// isHealthy reports whether there is a leader and all nodes are voters with all records.
func (w *world) isHealthy() bool {
	l := w.leader()
	for _, n := range w.nodes {
		if !n.ready || n.failure != nil || len(n.state) != len(w.committed) {
			return false
		}
	}
	return l != nil && w.countVoters(l) == len(w.nodes)
}

// report describes the state of all nodes, for a failed test.
func (w *world) report() (text string) {
	for _, n := range w.nodes {
		text += fmt.Sprintf("\nnode %v up %v ready %v died %v, %d of %d records",
			n.self, n.up, n.ready, n.failure, len(n.state), len(w.committed))
		if n.ready {
			text += fmt.Sprintf(" %+v", n.q.Describe(w.now))
		}
	}
	return text
}

func drawPlan(t *rapid.T) faultPlan {
	often := func(name string) int { return rapid.SampledFrom([]int{0, 0, 2, 6, 15}).Draw(t, name) }
	return faultPlan{
		seed:       rapid.Uint64().Draw(t, "seed"),
		n:          rapid.SampledFrom([]int{1, 3, 3, 5}).Draw(t, "voters"),
		ticks:      rapid.IntRange(1, 250).Draw(t, "ticks"),
		crashes:    often("kills"),
		powerCuts:  often("power cuts"),
		wipes:      often("wipes"),
		partitions: often("partitions"),
		diskErrors: often("device errors"),
		snapshots:  often("snapshots"),
	}
}

func TestCommittedEntriesSurviveAndAHealedQuorumContinues(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := drawPlan(t)
		if err := p.run(); err != nil {
			t.Fatalf("%+v: %v", p, err)
		}
	})
}

func TestASeedGivesTheSameRunTwice(t *testing.T) {
	p := faultPlan{
		seed: 5, n: 3, ticks: 200, crashes: 6, powerCuts: 6, wipes: 6, partitions: 15, diskErrors: 2, snapshots: 6,
	}
	var before string
	for range 2 {
		w := newWorld(p.seed, p.n)
		if err := p.runIn(w); err != nil {
			t.Fatal(err)
		}
		now := fmt.Sprint(w.acked, w.leaders, w.counts)
		for _, n := range w.nodes {
			now += n.disk.Summary()
		}
		if before != "" && now != before {
			t.Fatal("the second run was another")
		}
		before = now
	}
}

// The tests above prove something only if these events occur in them.
func TestCampaignReachesItsStates(t *testing.T) {
	reached := map[string]int{}
	for seed := range uint64(60) {
		w := newWorld(seed, 3)
		p := faultPlan{
			n: 3, ticks: 200, crashes: 4, powerCuts: 4, wipes: 6, partitions: 10, diskErrors: 2, snapshots: 6,
		}
		if err := p.runIn(w); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		reached["epochs"] += len(w.leaders)
		reached["acknowledged"] += len(w.acked)
		reached["wiped"] += w.counts["wiped"]
		reached["snapshot installed"] += w.counts["snapshot installed"]
		for _, n := range w.nodes {
			reached["cut"] += n.truncations
		}
	}
	t.Log(reached)
	for _, event := range []string{"epochs", "acknowledged", "wiped", "snapshot installed", "cut"} {
		if reached[event] == 0 {
			t.Errorf("never reached: %s", event)
		}
	}
}

var planSeeds = flag.Uint64("seeds", 3, "number of runs of each plan in TestFixedPlansKeepCommittedEntries")

func TestFixedPlansKeepCommittedEntries(t *testing.T) {
	for name, p := range map[string]faultPlan{
		"partitions":             {partitions: 6},
		"partitions and crashes": {partitions: 15, crashes: 6},
		"wipes":                  {wipes: 15, crashes: 2, partitions: 6},
		"power cuts":             {powerCuts: 15},
		"snapshots":              {snapshots: 15, crashes: 6},
	} {
		t.Run(name, func(t *testing.T) {
			p.n, p.ticks = 3, 250
			for p.seed = 1; p.seed <= *planSeeds; p.seed++ {
				if err := p.run(); err != nil {
					t.Fatalf("seed %d: %v", p.seed, err)
				}
			}
		})
	}
}
