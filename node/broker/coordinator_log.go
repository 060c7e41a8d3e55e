package broker

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/replicas"
)

// coordinatorLog adapts the log of a replica to coordinator.Log.
type coordinatorLog struct{ r *replicas.Replica }

func (l coordinatorLog) Start() int64        { return l.r.Log().Start() }
func (l coordinatorLog) End() int64          { return l.r.Log().End() }
func (l coordinatorLog) Rules() record.Rules { return l.r.Rules(false) }

func (l coordinatorLog) HighWatermark() int64 { return l.r.Partition().HighWatermark() }

func (l coordinatorLog) Prune(before int64) { replicas.Prune(l.r, before) }

func (l coordinatorLog) Read(t *env.Task, from, end int64, maxBytes int) ([]byte, error) {
	l.r.KeepTombstones()
	slice, err := l.r.Log().Reader().ReadSlow(t, from, maxBytes, end, true)
	if err != nil {
		return nil, err
	}
	return slice.ReadAll(t)
}

func (l coordinatorLog) CheckAppend() error {
	if l.r.IsFull() {
		return kerr.KafkaStorageError
	}
	return l.r.Partition().CheckAppend(partition.AcksAll)
}

func (l coordinatorLog) Append(v *record.Validated) (last int64, err error) {
	a, err := l.r.Append(v, partition.AcksAll)
	return a.LastOffset, err
}

// acksLeader waits for this node only.
const acksLeader = 1

func (l coordinatorLog) AwaitDurable(last int64, w coordinator.Waiter) {
	l.r.Partition().AwaitAcks(last, acksLeader, w)
}

func (l coordinatorLog) AwaitCommitted(last int64, w coordinator.Waiter) {
	l.r.Partition().AwaitAcks(last, partition.AcksAll, w)
}

// maxBatchBytes returns the size of the largest batch that can be appended to the log of a replica.
func maxBatchBytes(r *replicas.Replica) int {
	topic := r.Config()
	return int(min(int64(topic.MaxMessageBytes), topic.SegmentBytes))
}
