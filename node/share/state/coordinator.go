package state

import (
	"container/list"
	"errors"
	"fmt"
	"time"

	"odradek/node/coordinator"
	"odradek/node/env"
)

// Config configures a Coordinator. It is read at each use, so its owner may change it between steps.
type Config struct {
	UpdatesPerSnapshot int           // share.coordinator.snapshot.update.records.per.snapshot
	ColdInterval       time.Duration // share.coordinator.cold.partition.snapshot.interval.ms
	PruneInterval      time.Duration // share.coordinator.state.topic.prune.interval.ms
}

// Cluster is what a Coordinator needs to know about the cluster.
type Cluster interface {
	// HasPartition reports whether a partition exists.
	HasPartition(coordinator.Partition) bool
	// MaxBatchBytes returns the size limit of a batch in the Coordinator's log.
	MaxBatchBytes() int
	// LogEnd returns the end of that log. Batches of earlier steps may not be appended yet.
	LogEnd() int64
}

// Coordinator holds the share partitions of one partition of __share_group_state.
//
// Invariant: a replay of the log from the snapshotOffset of the first in bySnapshot, or from any offset before it,
// results in these share partitions.
type Coordinator struct {
	config  *Config
	cluster Cluster

	partitions map[key]*sharePartition
	bySnapshot list.List // the same, in the order of their last snapshots
	cleanup    cleanup

	now  env.Time             // of the current step
	out  *coordinator.Outcome // of the current step
	room coordinator.Room     // in the last batch of out
}

// sharePartition is the state of a share partition, and where the log has it.
type sharePartition struct {
	key key
	value
	snapshotOffset int64 // the last snapshot is at this offset, or after it
	updates        int   // since that snapshot
	element        *list.Element
}

// New returns an empty Coordinator.
func New(config *Config, cluster Cluster) *Coordinator {
	return &Coordinator{config: config, cluster: cluster, partitions: map[key]*sharePartition{}}
}

// Count returns the number of share partitions.
func (c *Coordinator) Count() int { return len(c.partitions) }

// Replay applies a record of the log. Records of types and versions that this node does not know are skipped.
func (c *Coordinator) Replay(r coordinator.Record, from coordinator.Origin) error {
	e, err := decode(r)
	if errors.Is(err, errNewerFormat) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("state of share group %.200q: %w", e.key.group, err)
	}
	c.apply(e, from.BatchOffset)
	c.cleanup.lastChange = from.BatchOffset
	return nil
}

// ReplayMarker is never called: the log has no transactions.
func (c *Coordinator) ReplayMarker(coordinator.Marker) error { return nil }

// HandleMessageResult is never called: a Coordinator sends no messages.
func (c *Coordinator) HandleMessageResult(env.Time, *coordinator.MessageResult, *coordinator.Outcome) {
}

// apply changes the state by a record. An update whose snapshot is pruned has no effect: a later snapshot or a
// tombstone follows it.
func (c *Coordinator) apply(e entry, offset int64) {
	p := c.partitions[e.key]
	if e.recordType == updateType {
		if p != nil && e.value != nil {
			p.apply(e.value)
			p.updates++
		}
		return
	}
	if p != nil {
		c.bySnapshot.Remove(p.element)
		delete(c.partitions, e.key)
	}
	if e.value != nil {
		p = &sharePartition{key: e.key, value: *e.value, snapshotOffset: offset}
		p.element = c.bySnapshot.PushBack(p)
		c.partitions[e.key] = p
	}
}

// beginStep prepares for store.
func (c *Coordinator) beginStep(now env.Time, out *coordinator.Outcome) {
	c.now, c.out, c.room = now, out, 0
}

// fits reports whether the log takes a record with so many batches.
func (c *Coordinator) fits(k key, batches int) bool {
	size := maxFixedBytes + len(k.group) + batchBytes*batches
	return len(k.group) <= coordinator.MaxStringBytes && size <= int(coordinator.NewRoom(c.cluster.MaxBatchBytes()))
}

// store applies a record and adds it to the outcome of the step. It refuses one that is too large for the log.
func (c *Coordinator) store(e entry) *refusal {
	if !c.fits(e.key, 0) || (e.value != nil && !c.fits(e.key, len(e.value.batches))) {
		return tooLarge
	}
	r := e.encode()
	hasRoom := c.room.Take(r)
	if !hasRoom {
		c.room = coordinator.NewRoom(c.cluster.MaxBatchBytes() - r.Size())
		c.out.Batches = append(c.out.Batches, coordinator.Batch{})
	}
	last := &c.out.Batches[len(c.out.Batches)-1]
	last.Records = append(last.Records, r)
	c.apply(e, c.cluster.LogEnd())
	return nil
}
