package tier

import (
	"cmp"
	"slices"

	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/storage/decompress"
	"odradek/node/storage/epochs"
)

// Match is the result of a lookup by time. Offset is -1 if there is none.
type Match struct {
	Offset, Timestamp int64
	Epoch             int32
}

// NoMatch is the Match without a record.
var NoMatch = Match{-1, record.NoTimestamp, epochs.None}

// TimeSearch improves the result of a lookup in the local log by the remote records before it.
type TimeSearch struct {
	Offsets record.Range
	// The search is for the first record at or after Timestamp (KIP-79), or with WantsLatest for the first one with
	// the largest timestamp (KIP-734).
	Timestamp   int64
	WantsLatest bool
	Best        Match
	Pacer       *decompress.Pacer
}

// mayImprove reports whether records at the offsets [base, end) with at most this timestamp may be a better match.
func (s *TimeSearch) mayImprove(base, end, timestamp int64) bool {
	switch {
	case end <= s.Offsets.From || base >= s.Offsets.To:
		return false
	case s.WantsLatest:
		return timestamp > s.Best.Timestamp || (timestamp == s.Best.Timestamp && base < s.Best.Offset)
	}
	return timestamp >= s.Timestamp && (s.Best.Offset < 0 || base < s.Best.Offset)
}

// Run searches a log, which must have a Task. It reads only objects and blocks that may have a better match.
func (s *TimeSearch) Run(l *Log) error { return s.visitAll(l, l.Roots()) }

func (s *TimeSearch) visit(l *Log, o *meta.RemoteObject) error {
	if !s.mayImprove(o.Base, o.End, o.MaxTimestamp) {
		return nil
	}
	if o.Level <= 0 {
		return s.visitSegment(l, o)
	}
	objects, err := l.page(o)
	if err != nil {
		return err
	}
	return s.visitAll(l, objects)
}

func (s *TimeSearch) visitAll(l *Log, objects []meta.RemoteObject) error {
	for _, child := range bestFirst(s, objects, func(o meta.RemoteObject) int64 { return o.MaxTimestamp }) {
		if err := s.visit(l, &child); err != nil {
			return err
		}
	}
	return nil
}

// bestFirst returns parts of the log in an order in which usually only one has to be read.
func bestFirst[T any](s *TimeSearch, parts []T, timestamp func(T) int64) []T {
	if !s.WantsLatest {
		return parts
	}
	byTime := func(a, b T) int { return cmp.Compare(timestamp(b), timestamp(a)) }
	return slices.SortedStableFunc(slices.Values(parts), byTime)
}

func (s *TimeSearch) visitSegment(l *Log, segment *meta.RemoteObject) error {
	x, err := l.index(segment)
	if err != nil {
		return err
	}
	for _, b := range bestFirst(s, x.blocks, func(b block) int64 { return b.MaxTimestamp }) {
		if !s.mayImprove(b.Base, b.End, b.MaxTimestamp) {
			continue
		}
		data, err := l.batches(segment, &b)
		if err != nil {
			return err
		}
		for batch, err := range record.Batches(data) {
			if err == nil && s.mayImprove(batch.BaseOffset(), batch.NextOffset(), batch.MaxTimestamp()) {
				err = s.visitBatch(l, batch)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *TimeSearch) visitBatch(l *Log, b record.Batch) error {
	visit := func(x record.TimestampOffset) bool {
		if s.mayImprove(x.Offset, x.Offset+1, x.Timestamp) {
			s.Best = Match{x.Offset, x.Timestamp, b.PartitionLeaderEpoch()}
		}
		return true
	}
	isAborted := func() bool { return false }
	return s.Pacer.Run(l.Task, len(b), isAborted, func(c *record.Compressor) error { return c.EachTimestamp(b, visit) })
}

// EpochEnd is epochs.Cache.EndOffset for an epoch below List.LastEpoch.
func (l *Log) EpochEnd(epoch int32) (found int32, end int64, err error) {
	segment, err := l.search(func(o *meta.RemoteObject) bool { return o.LastEpoch > epoch })
	if segment == nil {
		return epochs.None, epochs.None, err
	}
	x, err := l.index(segment)
	if err != nil {
		return epochs.None, epochs.None, err
	}
	found, end = epochs.Of(x.epochs).EndOffset(epoch, segment.End)
	if end <= l.Start {
		return epoch, l.Start, nil
	}
	if end > segment.Base {
		return found, end, nil
	}
	previous, err := l.segmentAt(end - 1)
	if previous == nil {
		return epochs.None, epochs.None, err
	}
	return min(epoch, previous.LastEpoch), end, nil
}

// StartEpoch returns the leader epoch of the first record, or -1 if only the store knows it.
func StartEpoch(l *meta.RemoteLog) int32 {
	for _, o := range []*meta.RemoteObject{&l.Oldest, &l.List} {
		if l.Start == o.Base || (l.Start < o.End && o.FirstEpoch == o.LastEpoch) {
			return o.FirstEpoch
		}
	}
	return epochs.None
}
