package storage

import (
	"odradek/node/record"
	"odradek/node/storage/epochs"
	"odradek/node/storage/segment"
)

// findWrongEpochs returns the positions of batches whose leader epoch is not between those of
// their neighbours. No CRC covers the epoch, and epochs never descend in a log, so such an epoch
// was damaged on disk.
//
//	epochs:  3 3 [7] 3 4    5 5 [1] 5
func (r *recovery) findWrongEpochs(s *segment.Segment, at, size int64) (positions map[int64]bool, err error) {
	positions = map[int64]bool{}
	before := r.l.epochs.Latest()
	epoch, position := int32(epochs.None), int64(-1) // of the batch whose successor is read next
	err = s.EachHeader(r.t, at, size, func(b record.Batch, at int64) bool {
		next := b.PartitionLeaderEpoch()
		if position >= 0 {
			if epoch < before || epoch > next && next >= before {
				positions[position] = true
			} else {
				before = epoch
			}
		}
		epoch, position = next, at
		return true
	})
	if segment.IsCorrupt(err) {
		err = nil
	}
	return positions, err
}
