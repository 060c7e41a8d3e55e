package invariant

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"

	"odradek/node/meta"
	"odradek/sim/world"
)

// checksumInterval: images are compared as a whole at versions that are multiples of it.
const checksumInterval = 4

// checkImage checks a metadata image that a node has just replayed.
func (x *Checker) checkImage(n *world.Node, im *meta.Image) error {
	if err := x.checkAdoptedImage(im); err != nil {
		return err
	}
	if im.Version() > x.version {
		x.noteOverlaps(im)
	}
	x.isFinalized = x.isFinalized || im.Finalized(meta.TestLevel)
	if im.Version() > x.version {
		if err := cmp.Or(x.ids.check(im), checkLeadersAreUnfenced(im), x.snapshots.check(im)); err != nil {
			return err
		}
	}
	if im.Version() >= x.version {
		x.NewestImage, x.version = im, im.Version()
	}
	for t := range im.Topics() {
		configs := im.Configs(meta.ResourceTopic, t.Name).Map()
		for i := range t.Partitions {
			p := x.partition(partitionKey{t.ID, t.Partitions[i].Index}, t.Name)
			x.notePremises(p, configs)
			if err := x.checkState(n, im, p, &t.Partitions[i]); err != nil {
				return err
			}
			if im != x.NewestImage {
				continue
			}
			if err := x.checkRemote(n, p, t.RemoteLog(p.index), configs); err != nil {
				return err
			}
		}
	}
	if im.Version()%checksumInterval == 0 {
		return x.compareImages(n, im)
	}
	return nil
}

// compareImages checks that all nodes have the same image at the same version.
func (x *Checker) compareImages(n *world.Node, im *meta.Image) error {
	sum := uint32(0)
	for r := range im.Records() {
		sum = crc32.Update(sum, crc32.IEEETable, meta.Encode(nil, r))
	}
	if was, known := x.checksums[im.Version()]; known && was != sum {
		return fmt.Errorf("metadata-differs: node %d has another image at version %d than other nodes",
			id(n), im.Version())
	}
	x.checksums[im.Version()] = sum
	return nil
}

// checkState checks the metadata of one partition as one node has replayed it.
func (x *Checker) checkState(n *world.Node, im *meta.Image, p *partitionState, s *meta.Partition) error {
	if was := p.states[s.PartitionEpoch]; was != nil {
		if !sameState(was, s) {
			return p.violation("metadata-differs", "node %d has replayed %s, another node %s",
				id(n), formatState(s), formatState(was))
		}
		return nil
	}
	own := *s
	p.states[s.PartitionEpoch] = &own
	if p.current != nil && s.PartitionEpoch < p.current.PartitionEpoch {
		return nil // the node is behind; the others skipped this state because they loaded a snapshot
	}
	old := p.current
	p.current = &own
	x.countChange(old, s)
	if p.followsUnclean && old != nil && s.UncleanEpoch > old.UncleanEpoch {
		x.noteUncleanElection(p, im.TopicByID(p.topic).RemoteLog(p.index))
	}
	switch {
	case old != nil && s.LeaderEpoch < old.LeaderEpoch:
		return p.violation("leader-epoch-fell", "%s after %s", formatState(s), formatState(old))
	case old != nil && s.LeaderEpoch == old.LeaderEpoch && s.Leader != old.Leader:
		return p.violation("leader-without-epoch", "%s after %s", formatState(s), formatState(old))
	case old != nil && s.LeaderEpoch > old.LeaderEpoch && s.PartitionEpoch == old.PartitionEpoch+1 &&
		isOnlyExpansion(old, s):
		return p.violation("leader-epoch-without-election", "%s after %s", formatState(s), formatState(old))
	case s.Leader >= 0 && !slices.Contains(s.ISR, s.Leader):
		return p.violation("leader-outside-isr", "%s", formatState(s))
	case slices.ContainsFunc(s.ISR, func(id int32) bool { return slices.Contains(s.ELR, id) }):
		return p.violation("in-isr-and-elr", "%s", formatState(s))
	case old != nil && s.PartitionEpoch == old.PartitionEpoch+1 && addsFencedBroker(im, old, s):
		return p.violation("fenced-joined-isr", "%s after %s", formatState(s), formatState(old))
	case old != nil && s.PartitionEpoch == old.PartitionEpoch+1 && removesReplicaEarly(old, s):
		return p.violation("replica-removed-early",
			"the replicas are %v after %v: %s", s.Replicas, old.Replicas, formatState(s))
	}
	return x.checkCommitted(p)
}

// removesReplicaEarly reports whether an original replica is removed before all that remain are in sync.
func removesReplicaEarly(old, s *meta.Partition) bool {
	isRemoved := func(id int32) bool { return !slices.Contains(s.Replicas, id) && !slices.Contains(old.Adding, id) }
	isBehind := func(id int32) bool { return !slices.Contains(s.ISR, id) && !slices.Contains(old.ISR, id) }
	return slices.ContainsFunc(old.Replicas, isRemoved) && slices.ContainsFunc(s.Replicas, isBehind)
}

// isOnlyExpansion reports whether the only change is that the ISR has grown. Then the leader
// epoch must stay the same, because otherwise pending requests at the leader fail
// (KAFKA-13790).
func isOnlyExpansion(old, s *meta.Partition) bool {
	return s.Leader == old.Leader && s.Leader >= 0 && len(s.ISR) > len(old.ISR) &&
		slices.Equal(s.Replicas, old.Replicas)
}

// addsFencedBroker reports whether a broker has joined the ISR that is fenced or in controlled
// shutdown (KIP-841).
func addsFencedBroker(im *meta.Image, old, s *meta.Partition) bool {
	return slices.ContainsFunc(s.ISR, func(id int32) bool {
		b := im.Broker(id)
		return !slices.Contains(old.ISR, id) && (b == nil || !b.Active())
	})
}

func sameState(a, b *meta.Partition) bool {
	return a.Leader == b.Leader && a.LeaderEpoch == b.LeaderEpoch && slices.Equal(a.ISR, b.ISR) &&
		slices.Equal(a.ELR, b.ELR) && slices.Equal(a.Replicas, b.Replicas)
}

func formatState(s *meta.Partition) string {
	return fmt.Sprintf("[leader %d, leader epoch %d, partition epoch %d, ISR %v, ELR %v]",
		s.Leader, s.LeaderEpoch, s.PartitionEpoch, s.ISR, s.ELR)
}
