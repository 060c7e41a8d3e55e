package campaign

import (
	"fmt"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/recovery"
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
	var plan *recovery.Plan
	var image *meta.Image
	r := &Recovery{Operator: o, Params: k, chosen: w.Nodes()[world.OneOf(w.Rand, k.Cluster.Voters()...)]}
	r.runOnEach([]*world.Node{r.chosen}, func(t *env.Task, _ *world.Node, b *config.Broker) (err error) {
		req.Config, req.Nonce = b, w.Rand.Uint32()
		if req.Brokers != nil && b.IsBroker() && !slices.Contains(req.Brokers, b.NodeID) {
			req.Brokers = append(req.Brokers, b.NodeID) // the command requires it
		}
		plan, err = restoreNode(t, w, req)
		return err
	}, func() {
		image = meta.ImageFromSnapshot(plan.ClusterID, plan.Log.Offset, plan.Records)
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

// restoreNode is the command with --from URL.
func restoreNode(t *env.Task, w *world.World, req recovery.Request) (plan *recovery.Plan, err error) {
	req.Own, err = recovery.Read(t, req.Config)
	if err != nil {
		return nil, err
	}
	req.Store, err = recovery.ReadStore(t, req.Config)
	if err == nil && req.Store != nil && w.Rand.IntN(3) == 0 { // --as-of
		req.Store, err = recovery.ReadStoreAsOf(t, req.Config, world.OneOf(w.Rand, req.Store.Head.All()...).Time)
	}
	if err == nil {
		err = req.Store.Verify(t, req.Config)
	}
	if err != nil {
		return nil, err
	}
	plan, err = recovery.Decide(req)
	if err != nil {
		return nil, err
	}
	t.Out().Logf(env.Info, "%v", plan)
	_, err = recovery.Apply(t, req.Config, plan, w.Rand)
	return plan, err
}
