package sim

import (
	"errors"
	"slices"
	"time"

	"odradek/checker"
	"odradek/sim/campaign"
	"odradek/sim/workload/driver"
	"odradek/sim/world"
)

// generation is a cluster between two restores, with its clients.
type generation struct {
	clients      *driver.Driver
	firstVersion int64 // of its metadata
}

// errWrongResult ends a run whose clients have seen something wrong. The Verdict has the details.
var errWrongResult = errors.New("the clients of a generation have seen something wrong")

// startGeneration creates the topics, and starts the clients and the faults.
func (r *run) startGeneration() error {
	if err := r.clients.Setup(); err != nil {
		return err
	}
	if r.operator == nil {
		r.operator = campaign.StartOperator(r.w, r.plan, r.clients)
	}
	r.disaster = campaign.StartDisaster(r.w, r.params, r.operator)
	r.w.Changer = campaign.NewChanger(r.w, r.params, r.clients)
	r.w.ScheduleFaults(r.w.FromNow(r.plan))
	r.clients.Start()
	return nil
}

// playAdoption lets the clients work until the cluster is stopped, and adopts it. They go on meanwhile. The processes
// that start then have the parameters k.
func (r *run) playAdoption(k campaign.Params) error {
	if err := r.clients.Setup(); err != nil {
		return err
	}
	r.clients.Start()
	r.w.RunFor(k.Workload.Adoption.After)
	r.annotate(checker.Fault, "all nodes are stopped and adopted")
	if err := campaign.Adopt(r.w, k); err != nil {
		return err
	}
	r.params, r.w.Knobs = k, k.Knobs
	r.clients.NoteAdoption()
	campaign.StartAdopted(r.w)
	return nil
}

// playRestores destroys and restores the cluster during the workload, as often as the parameters say. Faults and
// other rare operations go on until the restored cluster has been read. Then the workload and the plan begin again.
func (r *run) playRestores(lengths []time.Duration) error {
	all := []generation{{clients: r.clients}}
	for _, length := range lengths {
		if !r.clients.AwaitBackup(length) {
			return nil
		}
		r.annotate(checker.PowerCut, "all nodes and clients are destroyed")
		if !r.clients.End() {
			return errWrongResult
		}
		r.clients = r.clients.Successor()
		r.w.Changer, r.operator = nil, campaign.StartOperator(r.w, r.plan, r.clients)
		restored, err := campaign.RestoreAndContinue(r.operator, r.params)
		if err != nil {
			return err
		}
		origin := len(all) - 1
		isLater := func(g generation) bool { return g.firstVersion > restored.Checkpoint.Version }
		if later := slices.IndexFunc(all, isLater); later >= 0 {
			origin = later - 1
		}
		all = append(all, generation{r.clients, restored.Image.Version()})
		r.w.Changer = campaign.NewChanger(r.w, r.params, r.clients)
		r.clients.StartOperations()
		r.clients.Continue(restored, all[origin].clients)
		r.w.Heal()
		forEachNode(r.w.Nodes(), (*world.Node).ResetClock) // they may have jumped during the restore
		r.clients.DeleteOwnTopics()
		if len(r.clients.Errors()) > 0 {
			return errWrongResult
		}
		if err := r.startGeneration(); err != nil {
			return err
		}
	}
	return nil
}
