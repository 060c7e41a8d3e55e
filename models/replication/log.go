package replication

import "slices"

// Log is the log of a replica at the time of a step.
type Log struct {
	Start, End int64
	Durable    int64  // the records below it are synced
	Epochs     Epochs // valid only during the step
	IsLost     bool   // the replica has noticed a loss of storage, and has not released it
}

// Epochs has the leader epochs of a log in ascending order.
type Epochs []EpochStart

// EpochStart is a leader epoch and the offset of its first record.
type EpochStart struct {
	Epoch int32
	Start int64
}

// noEpoch is the epoch of a record that is deleted, or does not exist.
const noEpoch = -1

// epochAt returns the epoch of the record at an offset, or noEpoch.
func (l Log) epochAt(offset int64) int32 {
	for _, x := range slices.Backward(l.Epochs) {
		if x.Start <= offset {
			return x.Epoch
		}
	}
	return noEpoch
}

// epochBefore returns the epoch of the record before an offset, or noEpoch if that is deleted.
func (l Log) epochBefore(offset int64) int32 {
	if offset <= l.Start {
		return noEpoch
	}
	return l.epochAt(offset - 1)
}

// endOf returns the offset after the records of an epoch and of all earlier ones.
func (l Log) endOf(epoch int32) int64 {
	for _, x := range l.Epochs {
		if x.Epoch > epoch {
			return min(x.Start, l.End)
		}
	}
	return l.End
}
