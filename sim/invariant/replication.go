package invariant

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"odradek/models/replication"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/replicas"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// The nodes report their steps of replication while they take them, and each must be an action of the proved model:
//
//	controller.Controller --each replayed decision--> Checker.decided -----> replication.Partition
//	replicas.Set ---------new and deleted replicas--> shardObserver -------> replication.Partition
//	partition.Partition --each step-----------------> replicaObserver -----> replication.Replica
//
// Stepped returns the first violation.

// observeReplication lets a machine report to the Checker, from its second step on.
func (x *Checker) observeReplication(n *world.Node, m any) {
	switch m := m.(type) {
	case interface {
		ObserveDecisions(func(first int64, im *meta.Image))
	}:
		m.ObserveDecisions(func(first int64, im *meta.Image) { x.decided(n, first, im) })
	case interface{ ObserveReplicas(replicas.Observer) }:
		m.ObserveReplicas(shardObserver{x, n})
	}
}

// newModel returns the model of a partition.
func (x *Checker) newModel(p *partitionState) *replication.Partition {
	return replication.NewPartition(func(v replication.Violation) {
		if !x.w.Exempts(exemption.FlippedHeader, x.w.HasFlippedRecords && v.Rule.ComparesEpochs()) {
			x.brokenRule = cmp.Or(x.brokenRule, p.violation(string(v.Rule), "%s", v.Text))
		}
	})
}

// decided passes the metadata to the models, unless they have them. first is the offset of the batch that was replayed
// last, or -1 after a snapshot.
func (x *Checker) decided(n *world.Node, first int64, im *meta.Image) {
	isOld, isNext := im.Version() < x.decidedEnd, first == x.decidedEnd
	if n.HasOtherLog || (isOld && im.Version() >= x.skippedEnd) {
		return
	}
	if !isOld && !isNext {
		x.skippedEnd = im.Version()
	}
	x.decidedEnd = max(x.decidedEnd, im.Version()+1)
	d := replication.Decision{HasELR: im.FeatureLevel("eligible.leader.replicas.version") > 0}
	d.BrokerEpoch = func(id int32) int64 {
		if b := im.Broker(id); b != nil {
			return b.Epoch
		}
		return -1
	}
	var p *partitionState
	var s *meta.Partition
	d.MayHaveLost = func(id int32) bool {
		before, _ := p.decided.DirOf(id)
		after, _ := s.DirOf(id)
		b := im.Broker(id)
		hasOtherStorage := b != nil && (b.Epoch >= first || len(b.MissingDirs) > 0)
		return before != after || (hasOtherStorage && x.mayHaveLostDir(id))
	}
	for t := range im.Topics() {
		minISR := minISROf(im, t)
		for i := range t.Partitions {
			s = &t.Partitions[i]
			p = x.partition(partitionKey{t.ID, s.Index}, t.Name)
			d.State = replication.State{
				PartitionEpoch: s.PartitionEpoch, LeaderEpoch: s.LeaderEpoch, Leader: s.Leader,
				Replicas: s.Replicas, ISR: s.ISR, ELR: s.ELR, MinISR: minISR,
			}
			if isOld {
				p.model.AssumeSkipped(d)
				continue
			}
			d.IsUnclean = s.UncleanEpoch > p.decided.UncleanEpoch
			p.model.IsUnsafe = p.model.IsUnsafe || p.mayLoseCommitted
			if isNext {
				p.model.Decide(d)
			} else {
				p.model.Assume(d)
			}
			p.decided = *s
		}
	}
}

// mayHaveLostDir reports whether a fault may have emptied or damaged a log directory of a broker.
func (x *Checker) mayHaveLostDir(broker int32) bool {
	isDamaged := func(n *world.Node) bool { return id(n) == broker && n.WasDamaged() }
	return x.storageMayBeLost || x.w.LosesQuorum || slices.ContainsFunc(x.w.Nodes(), isDamaged)
}

// minISROf returns min.insync.replicas of a topic. A new cluster writes its default to the metadata.
func minISROf(im *meta.Image, t *meta.Topic) int {
	own, _ := im.Configs(meta.ResourceTopic, t.Name).Get("min.insync.replicas")
	byDefault, _ := im.Configs(meta.ResourceBroker, "").Get("min.insync.replicas")
	value, _ := strconv.Atoi(strings.TrimSpace(cmp.Or(own, byDefault)))
	return max(value, 1)
}

// shardObserver implements replicas.Observer.
type shardObserver struct {
	checker *Checker
	node    *world.Node
}

// model returns the model of a partition, or nil if the node is not checked.
func (o shardObserver) model(key meta.PartitionKey) *replication.Partition {
	p := o.checker.partitions[partitionKey{key.Topic, key.Index}]
	if p == nil || o.node.HasOtherLog {
		return nil
	}
	return p.model
}

func (o shardObserver) AddsReplica(key meta.PartitionKey, p *partition.Partition) {
	if m := o.model(key); m != nil {
		p.SetObserver(&replicaObserver{
			node: o.node, partition: p, model: m, replica: m.NewReplica(id(o.node)),
			onWrite: o.checker.transactions.monitor(partitionKey{key.Topic, key.Index}),
			starts:  map[int32]int64{}, lags: map[int32]followerLag{},
			onRule: func(name, format string, args ...any) {
				x := o.checker
				x.brokenRule = cmp.Or(
					x.brokenRule,
					x.partitions[partitionKey{key.Topic, key.Index}].violation(name, format, args...),
				)
			},
		})
	}
}

func (o shardObserver) DeletesReplica(key meta.PartitionKey, partitionEpoch int32) {
	if m := o.model(key); m != nil {
		m.RemoveReplica(id(o.node), partitionEpoch)
	}
}

func (o shardObserver) ReportsLoss(key meta.PartitionKey, broker int32) {
	if m := o.model(key); m != nil {
		m.ReportLoss(broker)
	}
}
