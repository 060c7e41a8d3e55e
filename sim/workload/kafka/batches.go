package kafka

import (
	"bytes"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/wholebatch"
	"odradek/node/record"
)

// KeepIntactBatches cuts the records of a response off before the first damaged batch, so that it is fetched again
// until it is repaired. Groups and transactions cannot skip it: it may be a marker, or must be processed exactly once.
// It reports false if that is the first batch, which must contain the offset from.
func KeepIntactBatches(x *kmsg.FetchResponseTopicPartition, from int64) bool {
	size := 0
	for b, err := range record.Batches(x.RecordBatches) {
		if err != nil {
			break // the size limit cut off the last batch
		}
		isNext := b.BaseOffset() == from || (size == 0 && b.BaseOffset() < from && from < b.NextOffset())
		if !isNext || record.Check(b) != nil {
			x.RecordBatches = x.RecordBatches[:size]
			return size > 0
		}
		size, from = size+len(b), b.NextOffset()
	}
	return true
}

// AbortedFilter removes the batches of aborted transactions from a Fetch response, as Kafka's consumer does
// with read_committed: a producer's batches are aborted from the first offset of its aborted transaction up
// to the next abort marker.
type AbortedFilter struct {
	transactions []kmsg.FetchResponseTopicPartitionAbortedTransaction // whose first offset is not reached
	producers    map[int64]bool                                       // by producer id
}

// NewAbortedFilter returns the filter for a partition of a response.
func NewAbortedFilter(x *kmsg.FetchResponseTopicPartition) *AbortedFilter {
	return &AbortedFilter{x.AbortedTransactions, map[int64]bool{}}
}

// Removes reports whether the batch, which comes after all earlier ones, is in an aborted transaction.
func (f *AbortedFilter) Removes(b record.Batch) bool {
	for len(f.transactions) > 0 && f.transactions[0].FirstOffset <= b.LastOffset() {
		f.producers[f.transactions[0].ProducerID] = true
		f.transactions = f.transactions[1:]
	}
	if t, _, isMarker := record.ReadMarkerBatch(b); isMarker && t == record.Abort {
		delete(f.producers, b.ProducerID())
	}
	return b.IsTransactional() && f.producers[b.ProducerID()]
}

// SegmentSummary is what retention depends on.
type SegmentSummary struct {
	File         string
	MaxTimestamp int64 // in ms; -1: none
}

// SummarizeSegment returns the summary of a segment file with its content.
func SummarizeSegment(file string, data []byte) SegmentSummary {
	s := SegmentSummary{file, record.NoTimestamp}
	for b, err := range record.Batches(data) {
		if err != nil {
			break
		}
		s.MaxTimestamp = max(s.MaxTimestamp, b.MaxTimestamp())
	}
	return s
}

// CommittedLog is what a consumer with read_committed gets of a partition.
type CommittedLog struct {
	Partition
	Start, End int64
	Records    []record.Record
	Codecs     *record.Compressor

	LastIdempotent record.Batch // the last batch with a producer id; nil: there is none
}

// LatestByKey returns the last record of each key.
func LatestByKey(records []record.Record) map[string]record.Record {
	latest := map[string]record.Record{}
	for _, r := range records {
		if r.Key != nil {
			latest[string(r.Key)] = r
		}
	}
	return latest
}

// Add adds the records of a response that are not aborted.
func (l *CommittedLog) Add(p *kmsg.FetchResponseTopicPartition) {
	aborted, isAborting := p.AbortedTransactions, map[int64]bool{}
	for b, err := range record.Batches(p.RecordBatches) {
		if err != nil || record.Check(b) != nil {
			return
		}
		for ; len(aborted) > 0 && aborted[0].FirstOffset <= b.LastOffset(); aborted = aborted[1:] {
			isAborting[aborted[0].ProducerID] = true
		}
		if b.IsControl() {
			delete(isAborting, b.ProducerID())
		}
		isVisible := !b.IsControl() && (!b.IsTransactional() || !isAborting[b.ProducerID()])
		for r, err := range wholebatch.Records(b, l.Codecs, 0) {
			if err == nil && isVisible && r.Offset >= l.End {
				l.Records = append(l.Records, r)
			}
		}
		if b.HasProducerID() {
			l.LastIdempotent = b
		}
		l.End = b.NextOffset()
	}
}

// IsSameRecord reports whether two records have the same timestamp, key, value and headers. Null differs from empty.
func IsSameRecord(a, b record.Record) bool {
	isSame := func(x, y []byte) bool { return bytes.Equal(x, y) && (x == nil) == (y == nil) }
	isSameHeader := func(x, y record.Header) bool { return x.Key == y.Key && isSame(x.Value, y.Value) }
	return a.Timestamp == b.Timestamp && isSame(a.Key, b.Key) && isSame(a.Value, b.Value) &&
		slices.EqualFunc(a.Headers, b.Headers, isSameHeader)
}

// BuildBatch returns a batch with the fields of build and these records.
func BuildBatch(build *record.Builder, records []record.Record) record.Batch {
	for _, r := range records {
		build.Append(r)
	}
	b, err := build.Build()
	if err != nil {
		panic("sim: " + err.Error())
	}
	return b
}
