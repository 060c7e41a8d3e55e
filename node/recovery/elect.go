package recovery

import (
	"fmt"
	"math"
	"slices"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/storage"
	"odradek/node/storage/epochs"
)

// Outcome says what a recovery makes of a partition.
type Outcome int

// The outcomes.
const (
	// InSync means that a replica survives which was in sync, according to the metadata.
	InSync Outcome = iota
	// MayLackRecords means that the best surviving replica is not known to have been in sync.
	MayLackRecords
	// Offline means that no intact replica survives. The partition gets no leader.
	Offline
	// Restored means that no replica survives. The partition has what the object store has, which may be nothing.
	Restored
)

// Partition is the outcome for one partition.
type Partition struct {
	Topic   string
	Index   int32
	Outcome Outcome
	Remote  meta.RemoteLog
	// MissedStart is a log start that a new member of the ISR has missed, or 0. The records before it come back.
	MissedStart int64
	// Missing are the records of a restored partition that the store should have, and lacks.
	Missing []meta.RemoteDamage
}

// elect rewrites the record of a partition. Its ISR becomes the most complete surviving replicas; the controller
// makes one of them the leader when its broker is back. The ISR of the metadata is not used for that: it may be
// stale.
func (d *decision) elect(r *meta.PartitionRecord) error {
	key := meta.PartitionKey{Topic: r.TopicID, Index: r.PartitionID}
	topic := d.image.TopicByID(r.TopicID).Name
	r.Replicas = slices.Clone(r.Replicas)
	r.Directories = append(slices.Clone(r.Directories), make([]env.UUID, len(r.Replicas))...)[:len(r.Replicas)]
	replicas := append(slices.Clone(d.logs.byPartition[key]), d.emptyReplicas(r, d.logs.byPartition[key])...)
	best := mostComplete(replicas)
	outcome := Partition{
		Topic: topic, Index: r.PartitionID, Outcome: d.outcome(r, best), Remote: d.remoteLogOf(key),
		MissedStart: missedStart(r, best, replicas),
	}
	d.plan.Partitions = append(d.plan.Partitions, outcome)

	epoch := max(r.LeaderEpoch, outcome.Remote.List.LastEpoch)
	for _, x := range replicas {
		epoch = max(epoch, x.LastEpoch)
	}
	d.isStale = d.isStale || epoch > r.LeaderEpoch
	if max(epoch, r.PartitionEpoch) > math.MaxInt32-2*EpochMargin {
		return fmt.Errorf("%s has the epoch %d, which cannot be raised: "+
			"a log of it is damaged; move it out of its log directory",
			logdir.DirName(topic, r.PartitionID), max(epoch, r.PartitionEpoch))
	}
	r.LeaderEpoch = epoch + EpochMargin
	r.Leader, r.PartitionEpoch = meta.NoLeader, r.PartitionEpoch+EpochMargin
	if len(best) == 0 && d.Restore {
		d.restore(r, &d.plan.Partitions[len(d.plan.Partitions)-1])
		return nil
	}
	if len(best) == 0 && len(r.Replicas) == 1 {
		return nil // its only replica may come back
	}
	r.ISR, r.ELR, r.LastKnownELR, r.LeaderRecoveryState = nil, nil, nil, 0
	if len(best) > 0 {
		r.UncleanEpoch = r.LeaderEpoch // a replica that was not surveyed may have more, and has to truncate
		setISR(r, best)
	}
	return nil
}

// emptyReplicas returns the replicas on surveyed brokers that have no files because they never had a record. They
// count if they were in sync, or if all replicas were surveyed.
func (d *decision) emptyReplicas(r *meta.PartitionRecord, withFiles []replica) (all []replica) {
	hasAll := !slices.ContainsFunc(r.Replicas, func(id int32) bool { return d.keptDir(r, id) == nil })
	for _, id := range r.Replicas {
		dir := d.keptDir(r, id)
		hasFiles := slices.ContainsFunc(withFiles, func(x replica) bool { return x.node == id })
		if dir != nil && !hasFiles && (hasAll || wasEligible(r, id)) {
			all = append(all, replica{id, dir, storage.LogSummary{LastEpoch: epochs.None}})
		}
	}
	return all
}

// keptDir returns the log directory of a replica if it was surveyed and has not been replaced, or else nil.
func (d *decision) keptDir(r *meta.PartitionRecord, id int32) *LogDir {
	s, b := d.surveyOf(id), d.image.Broker(id)
	if s == nil {
		return nil
	}
	if dir := s.dir(r.Directories[slices.Index(r.Replicas, id)]); dir != nil {
		return dir
	}
	isMissing := func(dir env.UUID) bool { return s.dir(dir) == nil }
	if b == nil || len(b.LogDirs) == 0 || slices.ContainsFunc(b.LogDirs, isMissing) {
		return nil
	}
	return s.dir(b.LogDirs[0]) // the broker has not reported which one it uses, and has kept them all
}

func wasEligible(r *meta.PartitionRecord, id int32) bool {
	return slices.Contains(r.ISR, id) || slices.Contains(r.ELR, id)
}

// outcome returns what is known of the best replicas of a partition.
func (d *decision) outcome(r *meta.PartitionRecord, best []replica) Outcome {
	if len(best) == 0 || (best[0].HasLostSynced && len(r.Replicas) > 1) {
		return Offline
	}
	for _, x := range best {
		b := d.image.Broker(x.node)
		isCurrent := b != nil && (b.StorageMark.IsZero() || slices.Contains(x.dir.StorageMarks[:], b.StorageMark))
		if isCurrent && wasEligible(r, x.node) && x.LastEpoch <= r.LeaderEpoch && !x.HasLostSynced {
			return InSync
		}
	}
	return MayLackRecords
}

// missedStart returns the highest start of all replicas if one of the best begins before it and was not in sync, or
// else 0. DeleteRecords does not wait for such a replica. It is elected all the same: its end may be committed.
func missedStart(r *meta.PartitionRecord, best, all []replica) int64 {
	start := highestStart(all)
	if slices.ContainsFunc(best, func(x replica) bool { return x.Start < start && !wasEligible(r, x.node) }) {
		return start
	}
	return 0
}

// setISR makes the best replicas the ISR. If the metadata assign none of them, they missed a reassignment, and the
// first one becomes an additional replica.
func setISR(r *meta.PartitionRecord, best []replica) {
	if !slices.ContainsFunc(best, func(x replica) bool { return slices.Contains(r.Replicas, x.node) }) {
		r.Replicas, r.Directories = append(r.Replicas, best[0].node), append(r.Directories, env.UUID{})
	}
	for i, id := range r.Replicas {
		if at := slices.IndexFunc(best, func(x replica) bool { return x.node == id }); at >= 0 {
			r.ISR, r.Directories[i] = append(r.ISR, id), best[at].dir.ID
		}
	}
}
