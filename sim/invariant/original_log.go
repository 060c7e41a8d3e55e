package invariant

import (
	"fmt"
	"reflect"
	"slices"

	"odradek/internal/wholebatch"
	"odradek/node/record"
)

// OriginalLog is the committed part of a log as it was produced. It judges compacted copies, and shares
// no code with the cleaner. The zero value is an empty log.
type OriginalLog struct {
	Records []OriginalRecord // by offset, from 0 on

	checksums  map[int64]uint32  // of the batches, by base offset
	latest     map[string]int64  // by key: offset of the last visible record
	open       map[int64][]int64 // by producer id: offsets of the open transaction
	compressor *record.Compressor
}

// OriginalRecord is a record or a marker of an OriginalLog.
type OriginalRecord struct {
	record.Record
	LeaderEpoch int32
	ProducerID  int64
	IsMarker    bool
	IsVisible   bool // to read_committed: it is in no transaction, or in a committed one
	IsAborted   bool
}

// End returns the offset after the last record.
func (o *OriginalLog) End() int64 { return int64(len(o.Records)) }

// Add adds the next batch, which must be intact and not compacted.
func (o *OriginalLog) Add(b record.Batch) {
	if o.latest == nil {
		o.checksums = map[int64]uint32{}
		o.latest = map[string]int64{}
		o.open = map[int64][]int64{}
		o.compressor = record.NewCompressor()
	}
	id := b.ProducerID()
	o.checksums[b.BaseOffset()] = b.CRC()
	for r := range wholebatch.Records(slices.Clone(b), o.compressor, 0) {
		o.Records = append(o.Records,
			OriginalRecord{Record: r, LeaderEpoch: b.PartitionLeaderEpoch(), ProducerID: id, IsMarker: b.IsControl()})
		switch kind, _, isMarker := record.ReadMarkerBatch(b); {
		case isMarker:
			o.decide(kind == record.Commit, o.open[id]...)
			delete(o.open, id)
		case b.IsTransactional():
			o.open[id] = append(o.open[id], r.Offset)
		default:
			o.decide(true, r.Offset)
		}
	}
}

// decide makes records visible or aborted.
func (o *OriginalLog) decide(visible bool, offsets ...int64) {
	for _, offset := range offsets {
		r := &o.Records[offset]
		r.IsVisible, r.IsAborted = visible, !visible
		if visible {
			o.latest[string(r.Key)] = max(o.latest[string(r.Key)], offset)
		}
	}
}

// IsReplaced reports whether a later visible record has the same key as the one at an offset.
func (o *OriginalLog) IsReplaced(offset int64) bool {
	return o.latest[string(o.Records[offset].Key)] > offset
}

// CompactedCopy checks the batches of a copy of an OriginalLog, in order. A record may be missing only
// if it is
//
//	aborted, without a key, or replaced by a later visible record
//	a tombstone, and the copy has no earlier record of its key
//	a marker, and the copy has no batch of its transaction
//
// So a reader gets the same last value for each key from the copy, at whichever offset it begins.
type CompactedCopy struct {
	Removed int     // records that are aborted or replaced
	Purged  []int64 // offsets of the other missing records: tombstones and markers

	IgnoresEpochs bool // leader epochs may differ from those of the original

	original *OriginalLog
	start    int64
	keys     map[string]bool // of the visible records so far
	open     map[int64]bool  // producers with a batch since their last marker
}

// NewCopy returns the checker for a copy whose records before start do not count.
func (o *OriginalLog) NewCopy(start int64) *CompactedCopy {
	return &CompactedCopy{original: o, start: start, keys: map[string]bool{}, open: map[int64]bool{}}
}

// Check checks the next batch. It must be intact, and end within the original.
func (c *CompactedCopy) Check(b record.Batch) error {
	isSame, present := c.original.checksums[b.BaseOffset()] == b.CRC(), []int64(nil)
	if !isSame {
		var err error
		present, err = c.compareRecords(b)
		if err != nil {
			return err
		}
	}
	for offset := max(b.BaseOffset(), c.start); offset < b.NextOffset(); offset++ {
		r := &c.original.Records[offset]
		switch _, has := slices.BinarySearch(present, offset); {
		case r.LeaderEpoch != b.PartitionLeaderEpoch() && !c.IgnoresEpochs:
			return fmt.Errorf("offset %d has leader epoch %d instead of %d",
				offset, b.PartitionLeaderEpoch(), r.LeaderEpoch)
		case !has && !isSame:
			if err := c.checkMissing(r); err != nil {
				return err
			}
		case r.IsVisible:
			c.keys[string(r.Key)] = true
		}
	}
	if b.IsTransactional() && b.NextOffset() > c.start {
		c.open[b.ProducerID()] = !b.IsControl()
	}
	return nil
}

// compareRecords returns the offsets of a batch's records, or an error if one is not the original.
func (c *CompactedCopy) compareRecords(b record.Batch) (offsets []int64, err error) {
	for r, err := range wholebatch.Records(b, c.original.compressor, 0) {
		if err != nil {
			return nil, err
		}
		want := c.original.Records[r.Offset]
		if !reflect.DeepEqual(r, want.Record) || b.ProducerID() != want.ProducerID {
			return nil, fmt.Errorf("offset %d has %+v instead of %+v", r.Offset, r, want)
		}
		offsets = append(offsets, r.Offset)
	}
	return offsets, nil
}

// checkMissing returns an error unless the copy may lack a record.
func (c *CompactedCopy) checkMissing(r *OriginalRecord) error {
	switch {
	case r.IsMarker && c.open[r.ProducerID]:
		return fmt.Errorf("the marker at offset %d is missing, but its transaction has a batch", r.Offset)
	case r.IsMarker:
	case r.IsAborted, r.Key == nil, r.IsVisible && c.original.IsReplaced(r.Offset):
		c.Removed++
		return nil
	case r.Value != nil || !r.IsVisible:
		return fmt.Errorf("offset %d with key %q is missing, but is neither replaced nor aborted", r.Offset, r.Key)
	case c.keys[string(r.Key)]:
		return fmt.Errorf("the tombstone at offset %d is missing, but key %q has an earlier record", r.Offset, r.Key)
	}
	c.Purged = append(c.Purged, r.Offset)
	return nil
}
