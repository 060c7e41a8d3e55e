package campaign

import (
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

// Restore destroys all nodes, calls destroyed, and follows "Restore a cluster" in docs/tiered_storage.md. It returns
// the metadata with which the new cluster has begun.
func Restore(o *Operator, k Params, destroyed func()) (*meta.Image, error) {
	w := o.w
	w.Store.OnChange, w.OnAdvice = nil, nil
	for _, n := range w.Nodes() {
		n.Hold()
		n.Wipe()
	}
	destroyed()
	w.Store.FaultEvery = world.OneOf(w.Rand, 0, 20)
	req := recovery.Request{Restore: true, Force: true, IsTrial: w.Rand.IntN(4) == 0}
	if req.IsTrial { // requests of the old cluster may still take effect
		w.Store.OnWrite = func(key string) error { return fmt.Errorf("trial-writes: it tries to change %s", key) }
	}
	if w.Rand.IntN(4) == 0 {
		for id := range 1 + w.Rand.IntN(k.Cluster.Brokers) {
			req.Brokers = append(req.Brokers, int32(id+1))
		}
	}
	if k.Workload.Tiered.Damages > 0 {
		damageBackup(w)
	}
	var plan *recovery.Plan
	var image *meta.Image
	r := &Recovery{Operator: o, Params: k, chosen: w.Nodes()[world.OneOf(w.Rand, k.Cluster.Voters()...)]}
	r.runOnEach([]*world.Node{r.chosen}, func(t *env.Task, _ *world.Node, b *config.Broker) (err error) {
		req.Config, req.Nonce = b, w.Rand.Uint32()
		if req.Brokers != nil && b.IsBroker() && !slices.Contains(req.Brokers, b.NodeID) {
			req.Brokers = append(req.Brokers, b.NodeID) // the command requires it
		}
		plan, err = o.restoreNode(t, req)
		return err
	}, func() {
		image = meta.ImageFromSnapshot(plan.ClusterID, plan.Log.Offset, plan.Records)
		w.Store.PutBack() // or else consumers would stop at a gap in the middle of a log
		if w.OnRestore != nil {
			w.OnRestore(image)
		}
		for _, n := range w.Nodes() {
			n.Release()
		}
		r.isDone = true
	})
	if !w.RunUntil(restoreTimeout, func() bool { return r.isDone && w.AllUp() }) {
		return nil, fmt.Errorf("the restored cluster does not start: %v", r.err)
	}
	w.RunFor(w.RandomDuration(0, 700*time.Millisecond)) // while it downloads
	n := world.OneOf(w.Rand, w.Nodes()...)
	if k.Workload.Formats.FlushMessages == 0 {
		n.PowerCut()
		n.Start()
	}
	w.RunFor(time.Second)
	w.Store.FaultEvery = 0
	return image, nil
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

// restoreNode is the command with --from URL. If objects are damaged, the operator follows the advice of its errors.
func (o *Operator) restoreNode(t *env.Task, req recovery.Request) (plan *recovery.Plan, err error) {
	req.Own, err = recovery.Read(t, req.Config)
	if err != nil {
		return nil, err
	}
	req.Store, err = o.readStore(t, req.Config)
	if err == nil {
		err = req.Store.Verify(t, req.Config)
	}
	if err != nil {
		return nil, err
	}
	plan, err = recovery.Decide(req)
	if err != nil && strings.Contains(err.Error(), "--allow-missing") {
		req.AllowsMissing, o.w.NothingDeleted = true, false
		plan, err = recovery.Decide(req)
	}
	if err != nil {
		return nil, err
	}
	o.checkMissing(req, plan)
	t.Out().Logf(env.Info, "%v", plan)
	_, err = recovery.Apply(t, req.Config, plan, o.w.Rand)
	return plan, err
}

// readStore reads the newest checkpoint, or at times an earlier one.
func (o *Operator) readStore(t *env.Task, b *config.Broker) (*recovery.Store, error) {
	w, asOf := o.w, int64(math.MaxInt64)
	if head := tiered.Head(w.Store); head != nil && w.Rand.IntN(3) == 0 {
		asOf = world.OneOf(w.Rand, head.All()...).Time
	}
	store, err := recovery.ReadStoreAsOf(t, b, asOf)
	if !tier.IsDamage(err) {
		return store, err
	}
	_, offered, _ := strings.Cut(err.Error(), "--as-of ")
	at, malformed := time.Parse(time.RFC3339, offered)
	if malformed != nil { // there is no intact checkpoint
		w.Store.PutBack()
		return nil, err
	}
	return recovery.ReadStoreAsOf(t, b, at.UnixMilli())
}

// checkMissing reports an error unless a plan lists exactly the records that the store lacks. The command does not read
// the segments of tiered topics (docs/backup.md).
func (o *Operator) checkMissing(req recovery.Request, plan *recovery.Plan) {
	var listed, lost []meta.RemoteDamage
	for _, p := range plan.Partitions {
		listed = append(listed, p.Missing...)
	}
	store := o.w.Store
	for _, object := range tiered.Objects(store, req.Store.Image) {
		if !store.IsDamaged(object.Key) {
			continue
		}
		lost = append(lost, object.Offsets)
		isNoticed := object.Kind() == meta.Backup || !object.NeedsReading(store)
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
