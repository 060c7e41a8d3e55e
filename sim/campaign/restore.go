package campaign

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/recovery"
	"odradek/node/tier"
	"odradek/sim/workload/tiered"
	"odradek/sim/world"
)

// restoreTimeout limits the command, and the start of the restored nodes.
const restoreTimeout = time.Minute

// restore is an operator who follows "Restore a cluster" in docs/operate/tiered_storage.md.
type restore struct {
	*Recovery
	request recovery.Request
	accepts func(*meta.Image) bool // reports whether the operator may choose a checkpoint
	result  tiered.Restored
}

// Restore destroys all nodes at the end of a run, calls destroyed, and restores the cluster, at times as a trial or on
// other brokers. It returns the metadata with which the new cluster has begun.
func Restore(o *Operator, k Params, destroyed func()) (*meta.Image, error) {
	w, r := o.w, destroyCluster(o, k)
	w.OnAdvice = nil
	destroyed()
	w.Store.FaultEvery = world.OneOf(w.Rand, 0, 20)
	r.request.IsTrial = w.Rand.IntN(4) == 0
	if r.request.IsTrial { // requests of the old cluster may still take effect
		w.Store.OnWrite = func(key string) error { return fmt.Errorf("trial-writes: it tries to change %s", key) }
	}
	if w.Rand.IntN(4) == 0 {
		for id := range 1 + w.Rand.IntN(k.Cluster.Brokers) {
			r.request.Brokers = append(r.request.Brokers, int32(id+1))
		}
	}
	if err := r.run(w.AllUp); err != nil {
		return nil, err
	}
	w.RunFor(w.RandomDuration(0, 700*time.Millisecond)) // while it downloads
	n := world.OneOf(w.Rand, w.Nodes()...)
	if k.Workload.Formats.FlushMessages == 0 {
		n.PowerCut()
		n.Start()
	}
	w.RunFor(time.Second)
	w.Store.FaultEvery = 0
	return r.result.Image, nil
}

// RestoreAndContinue destroys all nodes during the faults, restores the cluster, and lets the operator add the voters.
func RestoreAndContinue(o *Operator, k Params) (tiered.Restored, error) {
	r := destroyCluster(o, k)
	r.accepts = o.clients.CanContinueWith
	for _, n := range o.w.Nodes() {
		n.ResetClock() // the plan begins again, and its jumps must not add up to more than producers may deviate
	}
	if err := r.run(func() bool { return true }); err != nil {
		return r.result, err
	}
	r.addVoters()
	if w := o.w; k.Workload.Unclean.IsUsed && len(o.plan) > 0 {
		w.ScheduleFaults(w.FromNow(drawUncleanElectionsFrom(w.Rand, w.RandomDuration(0, time.Second))))
	}
	return r.result, nil
}

// destroyCluster gives all nodes empty disks, and keeps them from starting.
func destroyCluster(o *Operator, k Params) *restore {
	w := o.w
	w.Store.OnChange = nil
	for _, n := range w.Nodes() {
		n.Hold()
		n.Wipe()
	}
	return &restore{
		Recovery: &Recovery{Operator: o, Params: k, chosen: w.Nodes()[world.OneOf(w.Rand, k.Cluster.Voters()...)]},
		request:  recovery.Request{Restore: true, Force: true},
		accepts:  func(*meta.Image) bool { return true },
	}
}

// run repeats the command until it succeeds, starts all nodes, and waits for a condition.
func (r *restore) run(hasStarted func() bool) error {
	w := r.Operator.w
	if r.Params.Workload.Tiered.Damages > 0 {
		damageBackup(w)
	}
	r.runOnEach([]*world.Node{r.chosen}, r.runCommand, func() {
		w.Store.PutBack() // or else consumers would stop at a gap in the middle of a log
		if w.OnRestore != nil {
			w.OnRestore(r.result.Image)
		}
		for _, n := range w.Nodes() {
			n.Release()
		}
		r.isDone = true
	})
	if !w.RunUntil(restoreTimeout, func() bool { return r.isDone && hasStarted() }) {
		return fmt.Errorf("the restored cluster does not start: %v", r.err)
	}
	return nil
}

// damageBackup damages some objects that the newest checkpoint names, and at times that checkpoint.
func damageBackup(w *world.World) {
	head := tiered.Head(w.Store)
	if head == nil {
		return
	}
	for range w.Rand.IntN(3) {
		tiered.DamageOne(w, tiered.ImageOf(w.Store, head.Checkpoint))
	}
	if w.Rand.IntN(3) == 0 {
		tiered.DamageCheckpoint(w.Store, head.Checkpoint)
	}
}

// runCommand is the command with --from URL. If objects are damaged, the operator follows the advice of its errors.
func (r *restore) runCommand(t *env.Task, _ *world.Node, b *config.Broker) (err error) {
	o, req := r.Operator, r.request
	req.Config, req.Nonce = b, o.w.Rand.Uint32()
	if req.Brokers != nil && b.IsBroker() && !slices.Contains(req.Brokers, b.NodeID) {
		req.Brokers = append(slices.Clone(req.Brokers), b.NodeID) // the command requires it
	}
	req.Own, err = recovery.Read(t, req.Config)
	if err != nil {
		return err
	}
	req.Store, err = r.readStore(t, req.Config)
	if err == nil {
		err = req.Store.Verify(t, req.Config)
	}
	if err != nil {
		return err
	}
	plan, err := recovery.Decide(req)
	if err != nil && strings.Contains(err.Error(), "--allow-missing") {
		req.AllowsMissing, o.w.NothingDeleted = true, false
		plan, err = recovery.Decide(req)
	}
	if err != nil {
		return err
	}
	o.checkMissing(req, plan)
	t.Out().Logf(env.Info, "%v", plan)
	_, err = recovery.Apply(t, req.Config, plan, o.w.Rand)
	r.result.Image = meta.ImageFromSnapshot(plan.ClusterID, plan.Log.Offset, plan.Records)
	r.result.Checkpoint = req.Store.Checkpoint
	r.result.LacksOffsets = slices.ContainsFunc(plan.Partitions, func(p recovery.Partition) bool {
		return p.Topic == meta.OffsetsTopic && len(p.Missing) > 0
	})
	return err
}

// readStore reads the newest checkpoint, or at times an earlier one.
func (r *restore) readStore(t *env.Task, b *config.Broker) (*recovery.Store, error) {
	w, asOf := r.Operator.w, int64(math.MaxInt64)
	if head := tiered.Head(w.Store); head != nil && w.Rand.IntN(3) == 0 {
		asOf = world.OneOf(w.Rand, head.All()...).Time
	}
	store, err := recovery.ReadStoreAsOf(t, b, asOf)
	isDamaged := tier.IsDamage(err)
	if isDamaged {
		_, offered, _ := strings.Cut(err.Error(), "--as-of ")
		if at, malformed := time.Parse(time.RFC3339, offered); malformed == nil {
			store, err = recovery.ReadStoreAsOf(t, b, at.UnixMilli())
		}
	}
	if err == nil && store != nil && !r.accepts(store.Image) {
		err = errors.New("the checkpoint is older than the topics")
	}
	if isDamaged && err != nil {
		w.Store.PutBack()
	}
	return store, err
}

// checkMissing reports an error unless a plan lists exactly the records that the store lacks. The command does not read
// the segments of tiered topics, except for their tails (docs/operate/backup.md).
func (o *Operator) checkMissing(req recovery.Request, plan *recovery.Plan) {
	var listed, lost []meta.RemoteDamage
	for _, p := range plan.Partitions {
		listed = append(listed, p.Missing...)
	}
	store := o.w.Store
	for _, object := range tiered.Objects(store, req.Store.Image) {
		if !object.IsDamaged(store) {
			continue
		}
		lost = append(lost, object.Offsets)
		isNoticed := object.Kind() == meta.Backup || object.IsTail() || !object.NeedsReading(store)
		if isNoticed && !(req.AllowsMissing && tiered.Covers(listed, object.Offsets)) {
			o.clients.ReportError("false-restore: %s is damaged, but the restore goes on and lists %+v",
				object.Key, listed)
		}
	}
	for _, d := range listed {
		if !tiered.Covers(store.EverDamaged, d) {
			o.clients.ReportError("false-damage: the restore gives up %+v, but the store lacks only %+v", d, lost)
		}
	}
}
