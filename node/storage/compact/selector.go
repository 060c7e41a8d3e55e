package compact

import (
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
)

// selector decides what stays of each batch. It does no I/O. It gets the dirty batches in order (index), and then
// all batches in order (clean):
//
//	| clean: stays unless the map has its key | dirty: stays if it is the last of its key | later: stays
type selector struct {
	dirty     record.Range // the offsets whose keys are indexed; it ends earlier if the map gets full
	policy    *Policy
	began     int64 // time of the cleaning, in ms
	clock     func() env.Time
	mayPurge  func() bool
	filter    record.Filter
	producers producerInfo

	offsets   *offsetMap
	hashed    []hashedRecord // not yet in offsets
	maxHashed int

	horizon int64 // earliest one of the tombstones and markers that were kept, in ms
	purged  int64 // offset after the last expired one that was removed
}

// maxHashedRecords is how many records are added to the map at a time.
const maxHashedRecords = 128

// index adds the records of a batch to the map, and reports whether it has room for more.
func (s *selector) index(b record.Batch) (more bool, err error) {
	if err := s.producers.verify(b); err != nil {
		return false, err
	}
	if b.IsControl() || s.producers.isAborted(b) {
		return true, nil
	}
	_, err = s.selectRecords(b, func(r record.Keyed) bool {
		if r.Key != nil && r.Offset >= s.dirty.From && r.Offset < s.dirty.To {
			s.hashed = append(s.hashed, hashedRecord{s.offsets.hash(r.Key), r.Offset})
		}
		if len(s.hashed) == s.maxHashed {
			s.indexHashed()
		}
		return false
	})
	s.indexHashed()
	return b.NextOffset() < s.dirty.To, err
}

// indexHashed adds the hashed records to the map. If it gets full, dirty ends there.
func (s *selector) indexHashed() {
	if n := s.offsets.putAll(s.hashed); n < len(s.hashed) {
		s.dirty.To = s.hashed[n].offset
	}
	s.hashed = s.hashed[:0]
}

// selectRecords passes a batch through the filter, and returns how many records it kept.
func (s *selector) selectRecords(b record.Batch, keep func(record.Keyed) bool) (int32, error) {
	kept, err := s.filter.Select(b, keep)
	if err != nil {
		return 0, fmt.Errorf("batch at offset %d: %w", b.BaseOffset(), err)
	}
	return kept, nil
}

// clean returns what stays of a batch: the batch itself, a new one, or nil.
func (s *selector) clean(b record.Batch) (kept record.Batch, err error) {
	switch {
	case b.IsGap():
		return nil, nil
	case b.BaseOffset() >= s.dirty.To:
		return b, nil
	case b.IsControl():
		return s.cleanMarker(b)
	case b.Count() > 0 && !s.isAborted(b) && !s.isReplaced(b):
		kept, err = s.cleanRecords(b)
	}
	if kept == nil && s.producers.needsHeader(b) {
		kept = b.WithoutRecords()
	}
	s.producers.recordBatch(b, kept != nil)
	return kept, err
}

// isAborted reports whether a batch has aborted records. The clean part of the log has none.
func (s *selector) isAborted(b record.Batch) bool {
	return b.NextOffset() > s.dirty.From && s.producers.isAborted(b)
}

// isReplaced reports whether the map alone shows that all records of a batch were replaced.
func (s *selector) isReplaced(b record.Batch) bool {
	isDirty := b.BaseOffset() >= s.dirty.From && b.NextOffset() <= s.dirty.To
	return isDirty && !s.offsets.hasLatest(b.BaseOffset(), b.NextOffset())
}

// isLatest reports whether no indexed record replaces this one. Records without a key are from before
// the topic was compacted. They are removed, as in Kafka.
func (s *selector) isLatest(r record.Keyed) bool {
	switch {
	case r.Offset >= s.dirty.To:
		return true
	case r.Offset >= s.dirty.From:
		return s.offsets.hasLatest(r.Offset, r.Offset+1)
	}
	return r.Key != nil && !s.offsets.has(r.Key)
}

// cleanRecords returns a batch without its replaced records and expired tombstones, or nil if none is
// left.
func (s *selector) cleanRecords(b record.Batch) (record.Batch, error) {
	expired, hasTombstone := s.isExpired(b), false
	count, err := s.selectRecords(b, func(r record.Keyed) bool {
		if !s.isLatest(r) {
			return false
		}
		if r.IsTombstone && expired {
			s.purged = b.NextOffset()
			return false
		}
		hasTombstone = hasTombstone || r.IsTombstone
		return true
	})
	switch {
	case err != nil || count == 0:
		return nil, err
	case hasTombstone && !s.hasHorizon(b):
		return s.filter.Build(s.newHorizon(b))
	case hasTombstone:
		s.horizon = min(s.horizon, b.BaseTimestamp())
	}
	if count == b.Count() {
		return b, nil
	}
	return s.filter.Build(record.NoTimestamp)
}

// cleanMarker returns what stays of a control batch. A marker gets its delete horizon when the last
// batch of its transaction is removed.
func (s *selector) cleanMarker(b record.Batch) (record.Batch, error) {
	if _, _, isMarker := record.ReadMarkerBatch(b); !isMarker {
		return b, nil
	}
	hadBatches, hasBatches := s.producers.recordMarker(b)
	switch {
	case hasBatches || s.producers.needsMarker(b):
		return b, nil
	case hadBatches || !s.hasHorizon(b):
		if _, err := s.selectRecords(b, func(record.Keyed) bool { return true }); err != nil {
			return nil, err
		}
		return s.filter.Build(s.newHorizon(b))
	case s.isExpired(b):
		s.purged = b.NextOffset()
		return nil, nil
	}
	s.horizon = min(s.horizon, b.BaseTimestamp())
	return b, nil
}

// hasHorizon reports whether a batch has a delete horizon that counts. That of a dirty batch does not:
// it may be from another replica, while this one has been serving the deleted records until now.
func (s *selector) hasHorizon(b record.Batch) bool {
	return b.HasDeleteHorizon() && b.NextOffset() <= s.dirty.From
}

// isExpired reports whether the tombstones or the marker of a batch are removed now.
func (s *selector) isExpired(b record.Batch) bool {
	return s.hasHorizon(b) && b.BaseTimestamp() <= s.began && s.mayPurge()
}

// newHorizon returns the delete horizon for a batch, in ms (KIP-534).
func (s *selector) newHorizon(b record.Batch) int64 {
	from := max(s.clock().Wall, 0)
	horizon := from + min(s.policy.DeleteRetentionMs, Never-from)
	s.horizon = min(s.horizon, horizon)
	return horizon
}
