package rehearsal

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/compact"
	"odradek/node/storage/loss"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// checkStarted checks the log after a start. It reports false if the log lacks records, and knows that.
func (r *rehearsal) checkStarted() (isWhole bool, err error) {
	if r.log == nil {
		return false, nil
	}
	if err := r.checkClaims(); err != nil {
		return false, err
	}
	if r.report.HasLoss() {
		return false, r.checkLoss()
	}
	isRestarting := !r.IsEligible && r.MaxEnd == math.MaxInt64 // any of the files that it deletes may be left
	if (r.damage.hasSkipped && r.damage.hitsRecords) || (isRestarting && r.reportsDamage()) {
		return false, nil
	}
	if r.damage.hitsRecords {
		if isRepaired, err := r.findAndRepair(); !isRepaired || err != nil {
			return false, err
		}
	}
	if r.damage.isRestored && !r.isDistinguishable() {
		return false, nil
	}
	mayHaveWrongSummaries := r.damage.file != "" || r.process.hadFault || r.maxStart > 0 // deleted files may be back
	if slices.Contains(r.report.Rebuilt, segment.SummaryFile) && !mayHaveWrongSummaries {
		return false, fmt.Errorf("%s does not fit the other files", segment.SummaryFile)
	}
	if r.Exempts(exemption.LostRecoveryPoint, r.damage.hitsPoint && r.log.Start() < r.Start) {
		return false, nil
	}
	return true, r.checkWhole()
}

// reportsDamage reports whether the log lacks records before its end.
func (r *rehearsal) reportsDamage() bool {
	return len(r.log.DamagedRanges()) > 0 || r.damage.hasSkipped || r.log.StateIncomplete()
}

// checkLoss checks that a loss has a cause, and that the next start reports it, too.
func (r *rehearsal) checkLoss() error {
	_, wasFlagged := r.Disk.Cached(r.path(loss.FlagFile))
	if r.IsEligible && !r.damage.hitsRecords && !wasFlagged {
		return fmt.Errorf("no record was lost, but the log reports: %v", r.report)
	}
	r.restart()
	if err := r.start(); err != nil || r.log == nil {
		return err
	}
	if !r.report.HasLoss() {
		return errors.New("the loss is forgotten")
	}
	return r.checkClaims()
}

// checkClaims checks that the log claims nothing about offsets that it does not have. Other records will get them.
func (r *rehearsal) checkClaims() error {
	end := r.log.End()
	if r.log.Synced() > end || r.log.HighWatermark() > end {
		return fmt.Errorf("the log ends at %d, but takes the records below %d to be synced, and %d to be committed",
			end, r.log.Synced(), r.log.HighWatermark())
	}
	file, _ := r.process.disk.Cached(r.path(compact.FileName))
	if len(file) >= 8 && r.damage.file != compact.FileName && int64(binary.BigEndian.Uint64(file)) > end {
		return fmt.Errorf("the log ends at %d, but takes the records below %d to be clean",
			end, binary.BigEndian.Uint64(file))
	}
	return nil
}

// checkWhole checks a log that reports neither a loss nor damage.
func (r *rehearsal) checkWhole() error {
	l := r.log
	switch {
	case r.reportsDamage():
		return fmt.Errorf("the log reports damage: %v %v", l.DamagedRanges(), r.report)
	case l.End() < max(r.Durable, r.Acknowledged) || l.End() > r.MaxEnd:
		return fmt.Errorf("the log ends at %d, outside of %+v", l.End(), r.Bounds)
	case l.Start() < r.Start || (l.Start() > r.maxStart && r.MaxEnd < math.MaxInt64):
		return fmt.Errorf("the log starts at %d, not between %d and %d", l.Start(), r.Start, r.maxStart)
	}
	batches, err := r.readBatches()
	if err != nil {
		return err
	}
	r.work += int64(len(batches) / 4)
	if r.Exempts(exemption.FlippedHeader, r.damage.isFlipped) {
		return nil
	}
	if err := cmp.Or(
		r.CheckBatches(l, batches, r.Committed),
		r.checkAborted(batches),
		r.checkProducers(batches),
	); err != nil {
		return err
	}
	return r.process.run(func(t *env.Task) error { return r.checkLookups(t, batches) })
}

// readBatches returns the batches from the start of the log to its end. They must be intact, follow one another, and be
// those of the running log.
func (r *rehearsal) readBatches() (all []record.Batch, err error) {
	start, next := r.log.Start(), r.log.Start()
	eachBatch(r.process.disk, r.Dir, func(b record.Batch) {
		if err != nil || (b.NextOffset() <= start && len(all) == 0) {
			return
		}
		switch {
		case b.BaseOffset() > next || (b.BaseOffset() < next && len(all) > 0):
			err = fmt.Errorf("the batch at %d follows one that ends at %d", b.BaseOffset(), next)
		case record.Check(b) != nil:
			err = fmt.Errorf("the batch at %d is damaged", b.BaseOffset())
		case !r.isOriginal(b):
			err = fmt.Errorf("the batch at %d is another one than before", b.BaseOffset())
		}
		all, next = append(all, b), b.NextOffset()
	})
	if err == nil && next != r.log.End() {
		err = fmt.Errorf("the log ends at %d, but its batches at %d", r.log.End(), next)
	}
	return all, err
}

// isOriginal reports whether a batch may be the one that the running log has at its offset. Compaction changes batches,
// and those that are not known to be durable may be from before a truncation.
func (r *rehearsal) isOriginal(b record.Batch) bool {
	original := r.batches[b.BaseOffset()]
	switch {
	case original == nil || hasSameHeader(original, b) || record.Check(original) != nil:
		return true
	case r.MaxEnd == math.MaxInt64 && b.BaseOffset() >= r.Durable:
		return true
	case r.damage.isFlipped && original.CRC() == b.CRC():
		return true
	}
	return r.isRewritten(b) || r.isRewritten(original)
}

// checkAborted checks that each aborted transaction that the log lists has its marker. Without it a consumer would skip
// the next transactions of the producer, too.
func (r *rehearsal) checkAborted(batches []record.Batch) error {
	if r.log.Reader().AbortedCount() == 0 {
		return nil
	}
	for _, b := range batches {
		for _, x := range r.log.Reader().AbortedAt(b.LastOffset()) {
			if marker := batchAt(batches, x.Marker); marker != nil && !marker.IsControl() {
				return fmt.Errorf("the log lists the aborted transaction %+v, but has no marker there", x)
			}
		}
	}
	return nil
}

// batchAt returns the batch with an offset, or nil.
func batchAt(batches []record.Batch, offset int64) record.Batch {
	i, _ := slices.BinarySearchFunc(batches, offset, func(b record.Batch, offset int64) int {
		return cmp.Compare(b.LastOffset(), offset)
	})
	if i == len(batches) || batches[i].BaseOffset() > offset {
		return nil
	}
	return batches[i]
}

// checkProducers checks that the log knows the producer of each batch, or that it has expired. If no file is damaged
// and no batch is missing, it must know all that the running log knows, also about deleted records.
func (r *rehearsal) checkProducers(batches []record.Batch) error {
	known := r.log.Producers()
	for _, b := range batches {
		id := b.ProducerID()
		if b.HasProducerID() && b.BaseOffset() >= r.log.Start() && !known.Has(id) && !known.MayHaveExpired(id) {
			return fmt.Errorf("producer %d of the batch at %d is neither known nor expired", id, b.BaseOffset())
		}
	}
	if r.Live == nil || r.damage.file != "" || r.Live.End() != r.log.End() || r.Live.AcksBeforeSync() {
		return nil
	}
	all := known.Describe()
	for _, want := range r.Live.Producers().Describe() {
		isSame := func(got producers.Status) bool {
			return got.ID == want.ID && got.Epoch == want.Epoch && got.LastSequence == want.LastSequence &&
				got.OpenFrom == want.OpenFrom
		}
		if want.LastSequence != record.NoSequence && !slices.ContainsFunc(all, isSame) {
			return fmt.Errorf("the running log has the producer %+v, but this one %+v", want, all)
		}
	}
	return nil
}

// checkLookups reads a random batch, and searches its timestamp.
func (r *rehearsal) checkLookups(t *env.Task, batches []record.Batch) error {
	if len(batches) == 0 {
		return nil
	}
	want, reader, end := world.OneOf(r.rng, batches...), r.log.Reader(), r.log.End()
	slice, err := reader.ReadSlow(t, want.LastOffset(), 1, end, true)
	if err != nil {
		return fmt.Errorf("read offset %d: %w", want.LastOffset(), err)
	}
	if got, err := slice.ReadAll(t); err != nil || !slices.Equal(got, want) {
		return errors.Join(fmt.Errorf("a read of offset %d does not return its batch", want.LastOffset()), err)
	}
	ts := want.MaxTimestamp()
	if want.Count() == 0 || want.BaseOffset() < r.log.Start() || ts < 0 {
		return nil
	}
	byTime := func(a, b record.Batch) int { return cmp.Compare(a.MaxTimestamp(), b.MaxTimestamp()) }
	if r.Exempts(exemption.OlderTimeIndex, strings.HasSuffix(r.damage.file, segment.TimeSuffix) &&
		(r.IsCompacted || !slices.IsSortedFunc(batches, byTime))) {
		return nil
	}
	offset, _, _, found, err := reader.OffsetForTime(t, ts, end)
	if err != nil || !found || offset > want.LastOffset() {
		return errors.Join(fmt.Errorf("the batch at %d has the time %d, but a search finds offset %d",
			want.BaseOffset(), ts, offset), err)
	}
	return nil
}
