package wire

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Part is a piece of a response: bytes, or the place where the records of a partition are inserted.
type Part struct {
	Bytes []byte // nil: records
	Range int    // index of the partition in the order of the response; -1: bytes
}

// Special ids and epochs of fetch sessions (KIP-227).
const (
	NoFetchSession  = 0  // id: there is no session
	FirstFetchEpoch = 0  // epoch: begin a session
	FinalFetchEpoch = -1 // epoch: end the session, and begin none
)

// AppendFetch appends the parts of a Fetch response. The records are not copied; the caller inserts
// them:
//
//	Bytes: size, header, first fields ... length of records 0
//	Range: 0
//	Bytes: tags of partition 0, first fields of partition 1, length of records 1
//	Range: 1
//	...
//	Bytes: the rest
//
// sizes[i] is the length of the records of the i-th partition, counted through all topics in the
// order of the response; -1 is null. Only partitions with records get a range. RecordBatches in
// resp is ignored. All bytes are in one buffer. The version must be 4 or higher.
func AppendFetch(dst []Part, corrID int32, resp *kmsg.FetchResponse, sizes []int) []Part {
	e := fetchEncoder{version: resp.Version, flexible: resp.IsFlexible(), sizes: sizes}
	e.buf = make([]byte, 0, fetchHeaderSize+fetchPartitionSize*len(sizes))
	e.gaps = make([]recordsGap, 0, len(sizes))
	e.buf = appendResponseHeader(e.buf, corrID, e.flexible)
	e.response(resp)
	setSize(e.buf, len(e.buf)+e.recordBytes)
	return e.parts(dst)
}

// Estimates of encoded sizes, in bytes. The buffer grows if they are too small.
const (
	fetchHeaderSize    = 128
	fetchPartitionSize = 96
)

// recordsGap is an offset in the buffer where the records of a partition are inserted.
type recordsGap struct{ at, index int }

// fetchEncoder encodes a Fetch response without its records.
type fetchEncoder struct {
	version       int16
	flexible      bool
	sizes         []int
	nextPartition int          // index of the next partition
	recordBytes   int          // size of all records so far
	buf           []byte       // all encoded bytes
	gaps          []recordsGap // places for the records, in order
}

// parts appends the bytes between the gaps, and the gaps.
func (e *fetchEncoder) parts(dst []Part) []Part {
	from := 0
	for _, c := range e.gaps {
		dst = append(dst, Part{Bytes: e.buf[from:c.at:c.at], Range: -1}, Part{Range: c.index})
		from = c.at
	}
	if from < len(e.buf) {
		dst = append(dst, Part{Bytes: e.buf[from:], Range: -1})
	}
	return dst
}

func (e *fetchEncoder) response(r *kmsg.FetchResponse) {
	e.int32(r.ThrottleMillis)
	if e.version >= 7 {
		e.int16(r.ErrorCode)
		e.int32(r.SessionID)
	}
	e.length(len(r.Topics))
	for i := range r.Topics {
		e.topic(&r.Topics[i])
	}
	if e.flexible {
		e.responseTags(r)
	}
}

func (e *fetchEncoder) topic(t *kmsg.FetchResponseTopic) {
	if e.version <= 12 {
		e.string(t.Topic)
	} else {
		e.buf = append(e.buf, t.TopicID[:]...)
	}
	e.length(len(t.Partitions))
	for i := range t.Partitions {
		e.partition(&t.Partitions[i])
	}
	e.unknownTags(&t.UnknownTags)
}

func (e *fetchEncoder) partition(p *kmsg.FetchResponseTopicPartition) {
	e.int32(p.Partition)
	e.int16(p.ErrorCode)
	e.int64(p.HighWatermark)
	e.int64(p.LastStableOffset)
	if e.version >= 5 {
		e.int64(p.LogStartOffset)
	}
	e.abortedTransactions(p.AbortedTransactions)
	if e.version >= 11 {
		e.int32(p.PreferredReadReplica)
	}
	e.records()
	if e.flexible {
		e.partitionTags(p)
	}
}

// records writes the length of the next partition's records and adds a gap for them.
func (e *fetchEncoder) records() {
	n := e.sizes[e.nextPartition]
	e.length(n)
	if n > 0 {
		e.gaps = append(e.gaps, recordsGap{at: len(e.buf), index: e.nextPartition})
		e.recordBytes += n
	}
	e.nextPartition++
}

func (e *fetchEncoder) abortedTransactions(txns []kmsg.FetchResponseTopicPartitionAbortedTransaction) {
	if txns == nil {
		e.length(-1)
		return
	}
	e.length(len(txns))
	for i := range txns {
		e.int64(txns[i].ProducerID)
		e.int64(txns[i].FirstOffset)
		e.unknownTags(&txns[i].UnknownTags)
	}
}

func (e *fetchEncoder) int16(v int16) { e.buf = kbin.AppendInt16(e.buf, v) }
func (e *fetchEncoder) int32(v int32) { e.buf = kbin.AppendInt32(e.buf, v) }
func (e *fetchEncoder) int64(v int64) { e.buf = kbin.AppendInt64(e.buf, v) }

// length writes a length or count; -1 is null.
func (e *fetchEncoder) length(n int) {
	if e.flexible {
		e.buf = kbin.AppendUvarint(e.buf, uint32(n+1))
	} else {
		e.int32(int32(n))
	}
}

func (e *fetchEncoder) string(s string) {
	if e.flexible {
		e.buf = kbin.AppendCompactString(e.buf, s)
	} else {
		e.buf = kbin.AppendString(e.buf, s)
	}
}
