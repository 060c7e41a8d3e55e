package rehearsal

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/sim/exemption"
)

// scrub reads all records, so that the log knows all damaged ranges.
func (r *rehearsal) scrub(t *env.Task) error {
	for {
		_, _, ended, err := r.log.Scrubber().Scrub(t, maxBytes)
		if ended || err != nil {
			return err
		}
	}
}

// errNoSource means that the running log does not have the records of a damaged range.
var errNoSource = errors.New("no source for the repair")

// repair replaces the damaged ranges by the batches of the running log.
func (r *rehearsal) repair(t *env.Task) error {
	for attempts := 1; len(r.log.DamagedRanges()) > 0; attempts++ {
		damaged := r.log.DamagedRanges()[0]
		var records []byte
		for b := r.batches[damaged.From]; b != nil && b.BaseOffset() < damaged.To; b = r.batches[b.NextOffset()] {
			records = append(records, b...)
		}
		if len(records) == 0 {
			return errNoSource
		}
		r.note("repair %v", damaged)
		err := r.log.Repairer().Repair(t, damaged, records)
		if errors.Is(err, storage.ErrBusy) {
			err = letOthersWork(t)
		}
		if attempts > maxFiles {
			return fmt.Errorf("the repair of %v makes no progress", damaged)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// letOthersWork waits for as many operations as the creation of a segment and its checkpoint take.
func letOthersWork(t *env.Task) error {
	for range 100 {
		if err := t.Yield(); err != nil {
			return err
		}
	}
	return nil
}

// findAndRepair lets the log find its damaged records and repairs them. It reports false if the replica would copy
// its whole log instead, or has to go on without the records.
func (r *rehearsal) findAndRepair() (isRepaired bool, err error) {
	if r.IsCompacted && r.rng.IntN(2) == 0 {
		r.note("clean")
		_ = r.process.run(r.clean) // it fails if it meets the damage, and must not hide it
	}
	listed := r.expected()
	hasOtherSegments := listed.SegmentsTo > 0 && listed.SegmentsFrom != r.firstBase() // their size says nothing
	// A replay may have added as many bytes as are missing.
	hasSameSize := r.damage.isListed && r.hasListedSize()
	if r.damage.needsScrub || hasSameSize || hasOtherSegments || len(r.log.DamagedRanges()) > 0 {
		r.note("scrub")
		err = r.process.run(r.scrub)
	}
	if err == nil && r.HasReplicas && !r.Exempts(exemption.RepairAfterFlip, r.damage.isFlipped) {
		err = r.process.run(r.repair)
	}
	if storage.IsDamage(err) || errors.Is(err, errNoSource) {
		return false, nil
	}
	return len(r.log.DamagedRanges()) == 0, err
}

// isDistinguishable reports false if restored files have a batch that was truncated later, and the log cannot know
// that: the manifest lacks its leader epoch, or the batch in its place has the same one.
func (r *rehearsal) isDistinguishable() bool {
	var first, original record.Batch
	eachBatch(r.process.disk, r.Dir, func(b record.Batch) {
		if other := r.batches[b.BaseOffset()]; first == nil && other != nil && !hasSameHeader(other, b) &&
			!r.isRewritten(b) && !r.isRewritten(other) {
			first, original = b, other
		}
	})
	return first == nil || (r.HasReplicas && max(first.BaseOffset(), r.maxStart) < r.damage.epochsKnownTo &&
		first.PartitionLeaderEpoch() != original.PartitionLeaderEpoch())
}

// isRewritten reports whether compaction has changed a batch.
func (r *rehearsal) isRewritten(b record.Batch) bool {
	return r.IsCompacted && (b.IsSparse() || b.HasDeleteHorizon())
}

// hasSameHeader reports whether two batches have the same records and leader epoch.
func hasSameHeader(a, b record.Batch) bool {
	return a.CRC() == b.CRC() && a.PartitionLeaderEpoch() == b.PartitionLeaderEpoch()
}
