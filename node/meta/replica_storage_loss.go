package meta

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/probe"
)

// recordStorageLoss records that a restarted broker has lost the storage of its replica, if
// it has. A committed record survives as long as one member of ISR or ELR keeps its
// storage. A replica that may have lost it must therefore be in neither.
func (s *partitionState) recordStorageLoss(reg *RegisterBrokerRecord, old *Broker, untrustedDirs []env.UUID) {
	if slices.Contains(reg.MissingDirs, s.dirOf(reg.BrokerID)) {
		return // see relocateMissingReplicas
	}
	if s.hasKeptStorage(reg, old, untrustedDirs) {
		return
	}
	probe.When(slices.Contains(s.elr, reg.BrokerID), "meta: a member of the ELR returns without its storage")
	s.lostReplicas = append(s.lostReplicas, reg.BrokerID)
	at := slices.Index(s.replicas, reg.BrokerID)
	if at < len(s.dirs) && !isUnknownDir(s.dirs[at]) && !slices.Contains(reg.LogDirs, s.dirs[at]) {
		s.dirs = slices.Clone(s.dirs)
		s.dirs[at] = newBroker(reg).defaultDir() // where the new replica will be
	}
}

// hasKeptStorage reports whether the log directory of the broker's replica exists and is
// trusted. A broker with several directories reports late which one it uses. Until then, all
// directories that the broker had must exist and be trusted.
//
// A partition with a single replica does not need a trusted directory: no other replica has more
// records.
func (s *partitionState) hasKeptStorage(reg *RegisterBrokerRecord, old *Broker, untrustedDirs []env.UUID) bool {
	if len(s.replicas) == 1 {
		untrustedDirs = nil
	}
	trusted := func(dir env.UUID) bool {
		return slices.Contains(reg.LogDirs, dir) && !slices.Contains(untrustedDirs, dir)
	}
	at := slices.Index(s.replicas, reg.BrokerID)
	if at < len(s.dirs) && !isUnknownDir(s.dirs[at]) {
		return trusted(s.dirs[at])
	}
	return old != nil && !slices.ContainsFunc(old.LogDirs, func(dir env.UUID) bool { return !trusted(dir) })
}

// ReplicaLost decides on a broker's report that its replica of a partition lacks
// acknowledged records: the log had to be truncated below them when it was loaded. Kafka
// has no such request. The broker does not serve the partition before the response. The
// replica leaves the ISR and ELR and does not lead. It returns as a follower, by
// AlterPartition.
//
// The leader epoch always increases, even if the replica was in neither. Thus the fetches
// of the lost replica, and a pending AlterPartition that would add it to the ISR, no longer
// count. If no other replica is known to have all committed records, the partition has no
// leader until an unclean election (ElectLeaders, or unclean.leader.election.enable), as in
// Kafka. Other replicas may still have a part of the records.
//
// Errors: STALE_BROKER_EPOCH, UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION,
// NOT_LEADER_OR_FOLLOWER (the broker has no replica); nil: done.
func (c *Controller) ReplicaLost(broker int32, epoch int64, topic env.UUID, partition int32) ([]Record, *kerr.Error) {
	t, p, err := c.findReplica(broker, epoch, topic, partition)
	if err != nil {
		return nil, err
	}
	return c.removeLostReplica(t, p, broker), nil
}

// findReplica returns the partition of which a broker reports something, after checking
// that it has a replica.
func (c *Controller) findReplica(
	broker int32, epoch int64, topic env.UUID, partition int32,
) (*Topic, *Partition, *kerr.Error) {
	b, t := c.image.Broker(broker), c.image.TopicByID(topic)
	switch {
	case b == nil || b.Epoch != epoch:
		return nil, nil, kerr.StaleBrokerEpoch
	case t == nil:
		return nil, nil, kerr.UnknownTopicID
	}
	p := t.Partition(partition)
	switch {
	case p == nil:
		return nil, nil, kerr.UnknownTopicOrPartition
	case !slices.Contains(p.Replicas, broker):
		return nil, nil, kerr.NotLeaderForPartition
	}
	return t, p, nil
}

// removeLostReplica returns the records that remove a broker's replica from ISR, ELR and
// leadership.
func (c *Controller) removeLostReplica(t *Topic, p *Partition, broker int32) []Record {
	d := c.draft()
	next := stateOf(p)
	probe.When(p.Leader == broker, "meta: a leader is removed because it has lost records")
	next.lostReplicas, next.newLeaderEpoch = []int32{broker}, true
	d.changeWithAvailableISR(t, p, next)
	return d.records
}

// ReplicaDamaged decides on a broker's report that its replica has damaged records, which
// it can repair from other replicas. The replica leaves the ISR only while another
// available one is there; otherwise the partition would have no leader although no record
// is lost. Errors: as ReplicaLost, and ELIGIBLE_LEADERS_NOT_AVAILABLE.
func (c *Controller) ReplicaDamaged(
	broker int32, epoch int64, topic env.UUID, partition int32,
) ([]Record, *kerr.Error) {
	t := c.image.TopicByID(topic)
	if t != nil && t.Partition(partition) != nil {
		p, d := t.Partition(partition), c.draft()
		if !slices.ContainsFunc(p.ISR, func(id int32) bool { return id != broker && d.isAvailable(stateOf(p), id) }) {
			return nil, kerr.EligibleLeadersNotAvailable
		}
	}
	return c.ReplicaLost(broker, epoch, topic, partition)
}

// RenewLeaderEpoch decides on a leader's report that its log may have become shorter. As after a
// restart, it goes on in a new leader epoch, so that followers and consumers can detect the
// truncation. Errors: as ReplicaLost; NOT_LEADER_OR_FOLLOWER also if the broker does not lead.
func (c *Controller) RenewLeaderEpoch(
	broker int32, epoch int64, topic env.UUID, partition int32,
) ([]Record, *kerr.Error) {
	t, p, err := c.findReplica(broker, epoch, topic, partition)
	switch {
	case err != nil:
		return nil, err
	case p.Leader != broker:
		return nil, kerr.NotLeaderForPartition
	}
	d, next := c.draft(), stateOf(p)
	next.newLeaderEpoch = true
	d.changeWithAvailableISR(t, p, next)
	return d.records, nil
}

// LeaderLost decides on a broker's report that a partition's leader lacks committed
// records. A member of the ISR or ELR has all of them, so its report is trusted, and the
// leader leaves both. Reports of other replicas are refused: their records may be those
// that an unclean election discarded.
func (c *Controller) LeaderLost(
	broker int32, epoch int64, topic env.UUID, partition, leader int32,
) ([]Record, *kerr.Error) {
	t, p, err := c.findReplica(broker, epoch, topic, partition)
	switch {
	case err != nil:
		return nil, err
	case p.Leader != leader || leader == broker || !slices.Contains(slices.Concat(p.ISR, p.ELR), broker):
		return nil, kerr.NotLeaderForPartition
	}
	return c.removeLostReplica(t, p, leader), nil
}
