package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/meta"
	"odradek/sim/campaign"
	"odradek/sim/cluster"
	"odradek/sim/exemption"
	"odradek/sim/workload/driver"
	"odradek/sim/world"
)

// Limits in virtual time.
const (
	restartTimeout = 30 * time.Second // until all nodes have stopped, or started
	repairTimeout  = 30 * time.Second // until scrubs have found all damage and it is repaired
	finishTimeout  = 70 * time.Second // until the work has ended that nodes had when the faults ended
)

// run is the state of one run.
type run struct {
	w       *world.World
	params  campaign.Params
	plan    faults.Plan
	clients *driver.Driver // of the present generation

	operator *campaign.Operator
	budget   *campaign.LossBudget
	disaster *campaign.Disaster // nil: the workload has not started
}

// play runs all phases. k are the parameters after an adoption. The error says what did not finish.
func (r *run) play(k campaign.Params) error {
	if k.Workload.HasAdoption() {
		if err := r.playAdoption(k); err != nil {
			return err
		}
	}
	if err := r.startGeneration(); err != nil {
		return err
	}
	if err := r.playRestores(r.params.Workload.Restores.After); err != nil {
		return err
	}
	if err := r.clients.Work(); err != nil {
		return err
	}
	r.annotate(checker.Heal, "")
	r.w.Heal()
	r.w.NoteUnfinished()
	if r.params.Campaign.ExceedsGuarantees() {
		r.clients.ElectUnclean()
	}
	r.w.CheckDamageIsNoticed(repairTimeout)
	err := inOrder(
		r.disaster.Wait, r.clients.WaitIdle, r.operator.Wait, r.clients.WaitInSync, r.clients.BeforeRestart)
	if err != nil {
		return fmt.Errorf("after the faults ended, %w", err)
	}
	r.w.CheckFinished(finishTimeout)
	r.lengthenFetchWait()
	if !r.restartNodes(r.budget.RestartableNodes()) {
		return errors.New("not all nodes stopped and started again")
	}
	if err := inOrder(r.clients.WaitInSync, r.clients.Resume); err != nil {
		return fmt.Errorf("after the restart, %w", err)
	}
	if err := inOrder(r.clients.Finish, r.waitStable, r.clients.CheckStable, r.checkLatency); err != nil {
		return err
	}
	r.checkReplicas()
	if !r.params.Workload.Tiered.Restores || r.w.Violation() != nil || r.w.Crash() != nil {
		return inOrder(func() error { return r.clients.CheckProgress(r.params.Outage) }, r.checkDiagnosis)
	}
	return r.clients.CheckRestore(func(destroyed func()) (*meta.Image, error) {
		return campaign.Restore(r.operator, r.params, destroyed)
	})
}

// inOrder runs phases up to the first error.
func inOrder(phases ...func() error) error {
	for _, phase := range phases {
		if err := phase(); err != nil {
			return err
		}
	}
	return nil
}

// annotate adds an annotation to the history.
func (r *run) annotate(kind checker.AnnotationKind, text string) {
	r.clients.History().Annotate(int64(r.w.Now()), kind, text)
}

// defaultFetchWait is the default of replica.fetch.wait.max.ms.
const defaultFetchWait = 500 * time.Millisecond

// lengthenFetchWait gives the processes that start from now on at least the default wait of followers. The rest of a
// run is mostly quiet. Followers that poll every 10 ms would take most of its time, and would hide a lost wakeup.
func (r *run) lengthenFetchWait() {
	c := &r.params.Cluster
	c.MaxFetchWait = max(c.MaxFetchWait, min(defaultFetchWait, c.MaxReplicaLag))
}

// restartNodes ends the processes of nodes in the way that Params.Ending says, and starts them again. It
// returns false if that takes too long.
func (r *run) restartNodes(nodes []*world.Node) bool {
	switch r.params.Ending {
	case campaign.EndByPowerCut:
		r.annotate(checker.PowerCut, "restart before the final read")
		forEachNode(nodes, (*world.Node).PowerCut)
	case campaign.EndByCrash:
		r.annotate(checker.Crash, "restart before the final read")
		forEachNode(nodes, (*world.Node).Kill)
	case campaign.EndByStop:
		if !r.stopNodes(nodes) {
			return false
		}
	case campaign.EndOnFullDisks:
		if !r.waitForNodes(cluster.HasReserve) {
			return false
		}
		r.annotate(checker.Crash, "restart on full disks before the final read")
		forEachNode(nodes, func(n *world.Node) {
			n.Disk().SetFull(true)
			n.Kill()
		})
		defer forEachNode(nodes, func(n *world.Node) { n.Disk().SetFull(false) })
	}
	forEachNode(nodes, (*world.Node).Start)
	return r.waitForNodes((*world.Node).Up)
}

// stopNodes stops processes cleanly, and returns false if that takes too long. A node that a
// fault had stopped before may already run again when the last process has ended.
func (r *run) stopNodes(nodes []*world.Node) bool {
	ends := map[*world.Node]int{}
	for _, n := range nodes {
		ends[n] = n.Incarnation()
		if !n.Down() {
			ends[n]++
		}
		n.Stop()
	}
	return r.waitForNodes(func(n *world.Node) bool { return n.Incarnation() >= ends[n] })
}

func forEachNode(nodes []*world.Node, do func(*world.Node)) {
	for _, n := range nodes {
		do(n)
	}
}

// waitForNodes runs the world until holds is true for every node. It returns false if that takes too long.
func (r *run) waitForNodes(holds func(*world.Node) bool) bool {
	return r.w.RunUntil(restartTimeout, func() bool {
		return !slices.ContainsFunc(r.w.Nodes(), func(n *world.Node) bool { return !holds(n) })
	})
}

// waitStable waits until leaders, ISRs and the metadata no longer change. If files are damaged the metadata do
// not count, because log directories then renew their storage marks there all the time.
func (r *run) waitStable() error {
	if r.params.Small { // a small run has no quiet phase
		return nil
	}
	if r.params.Losses.DamagedFiles { // a replica leaves its ISR when it gives up a repair
		r.checkReplicas()
	}
	if r.w.Inspector == nil || r.w.Exempts(exemption.RenewedStorageMark, r.params.Losses.DamagedFiles) {
		return r.clients.WaitStable(func() int64 { return 0 })
	}
	return r.clients.WaitStable(r.w.Inspector.MetadataVersion)
}

// checkLatency checks the latency of single requests.
func (r *run) checkLatency() error {
	if r.params.Small { // a small run has no quiet phase
		return nil
	}
	return r.clients.CheckLatency()
}

// checkDiagnosis checks that the cluster reports the outage of the run, and no other failure.
func (r *run) checkDiagnosis() error {
	if r.params.Small || r.w.NewestImage() == nil { // it has no quiet phase, or no real nodes
		return nil
	}
	return r.clients.CheckDiagnosis(r.params.Outage)
}

// checkReplicas lets the Inspector check all replicas. If files were damaged under a running
// process it waits until a scrub has found the damage and the replica is repaired. It also waits for
// deletions in the object store.
func (r *run) checkReplicas() {
	timeout := time.Duration(0)
	if r.params.Losses.DamagedFiles || r.params.Workload.IsTiered() {
		timeout = repairTimeout
	}
	r.w.CheckHealed(timeout)
}
