package storage_test

import (
	"encoding/binary"
	"slices"
	"testing"
)

// reopenWithLowerEpochAtTheEnd opens a log whose last committed batch begins a leader epoch, and is followed by a batch
// with the epoch before. It reports whether the committed one is kept.
func reopenWithLowerEpochAtTheEnd(t *testing.T, isTorn bool) (isKept bool) {
	d := newPlainDriver(t, 1)
	d.config.SegmentBytes, d.config.SegmentMs = 1<<30, 1<<40
	d.options.Repairable = true
	d.fill(t, 3)
	oldEpoch := d.epoch
	d.newEpoch()
	d.fill(t, 1)
	d.log.SetHighWatermark(d.log.Durable())
	must(t, d.run(d.log.SaveHighWatermark, nil))
	d.runUntilIdle()
	d.powerCut()
	next := slices.Clone(d.model.batches[len(d.model.batches)-1])
	binary.BigEndian.PutUint64(next, uint64(d.model.end()))
	binary.BigEndian.PutUint32(next[12:], uint32(oldEpoch))
	if isTorn {
		next[len(next)-1]++
	}
	file := slices.Max((&damagedLog{driver: d}).segmentFiles())
	whole, _ := d.disk.Cached(dir + "/" + file)
	d.overwrite(t, file, slices.Concat(whole, next))
	report, err := d.openOnce()
	must(t, err)
	return !report.HasLoss() && len(d.log.DamagedRanges()) == 0 && d.log.End() >= d.model.end()
}

// Found by the simulator, in a rehearsal of a power cut.
func TestATornHeaderDoesNotTakeTheSyncedBatchBeforeItAlong(t *testing.T) {
	if !reopenWithLowerEpochAtTheEnd(t, true) {
		t.Error("the synced batch is lost")
	}
}

func TestABatchWithAHigherEpochThanItsIntactSuccessorIsDamaged(t *testing.T) {
	if reopenWithLowerEpochAtTheEnd(t, false) {
		t.Error("the batch is kept")
	}
}
