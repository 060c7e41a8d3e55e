package segment

import (
	"math"

	"odradek/node/env"
	"odradek/node/record"
)

// TimestampUnknown is returned for a timestamp that is only in the files of a segment.
const TimestampUnknown = -2

// AppendTimesFile is the name of the file in which retention notes the age of records without a usable timestamp.
const AppendTimesFile = "append-times"

// TimestampOf returns the largest timestamp of a batch with the offset delta of its last record, as
// Kafka's followers do.
func TimestampOf(b record.Batch) record.TimestampOffset {
	return record.TimestampOffset{Timestamp: b.MaxTimestamp(), Offset: int64(b.LastOffsetDelta())}
}

// observeTimestamp notes the largest timestamp of a batch. That of an empty batch stays out of the
// time index, whose entries refer to records.
func (s *Summary) observeTimestamp(b record.Batch, timestamp int64) {
	switch {
	case b.Count() == 0:
		s.emptyTimestamp = max(s.emptyTimestamp, timestamp)
	case timestamp > record.NoTimestamp:
		s.maxTimestamp.Observe(timestamp, b.LastOffset()-s.Base) // as in Kafka, the offset of the batch's last record
	}
}

// FirstTimestamp returns the largest timestamp of the first batch in ms, or -1 if there is none or it was not read.
func (s *Summary) FirstTimestamp() int64 { return s.firstTimestamp }

// MaxTimestamp returns the largest timestamp of a record in ms, -1 if there is none, or TimestampUnknown.
func (s *Segment) MaxTimestamp() int64 {
	if s.offsetIndex == nil && !s.maxTimestampKnown {
		return TimestampUnknown
	}
	return s.maxTimestamp.Timestamp
}

// NextReaching returns the first segment that ends after an offset and may have a record with at least this timestamp,
// or nil.
func (l *List) NextReaching(offset, timestamp int64) *Segment {
	for _, s := range l.segments[max(l.countUpTo(offset)-1, 0):] {
		largest := s.MaxTimestamp()
		if s.End > offset && (largest >= timestamp || largest == TimestampUnknown) {
			return s
		}
	}
	return nil
}

// OldestTimestamp returns the timestamp of the first batch in ms, math.MaxInt64 if there is none, or
// TimestampUnknown.
func (s *Summary) OldestTimestamp() int64 {
	switch {
	case s.firstTimestamp >= 0:
		return s.firstTimestamp
	case s.firstTimestampRead || s.Size == 0:
		return math.MaxInt64
	}
	return TimestampUnknown
}

// LatestTimestamp returns the largest timestamp, or TimestampUnknown.
func (s *Segment) LatestTimestamp() int64 {
	if s.IsHole() {
		return s.adopted.Timestamp
	}
	if s.MaxTimestamp() == TimestampUnknown {
		return TimestampUnknown
	}
	if s.maxTimestamp.Timestamp < 0 && s.emptyTimestamp > 0 {
		return s.emptyTimestamp
	}
	return s.maxTimestamp.Timestamp
}

// LoadOldestTimestamp reads the first batch if OldestTimestamp is unknown.
func (s *Segment) LoadOldestTimestamp(t *env.Task) error {
	if s.OldestTimestamp() != TimestampUnknown || s.Written == s.Base {
		return nil
	}
	return s.EachHeader(t, 0, s.Size, func(b record.Batch, _ int64) bool {
		s.firstTimestamp, s.firstTimestampRead = b.MaxTimestamp(), true
		return false
	})
}

// ReadFirstTimestamp reads FirstTimestamp from the file.
func (s *Segment) ReadFirstTimestamp(t *env.Task) error {
	return s.EachHeader(t, 0, s.Size, func(b record.Batch, _ int64) bool {
		s.firstTimestamp = b.MaxTimestamp()
		return false
	})
}
