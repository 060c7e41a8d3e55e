//go:build interop

package interop

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"odradek/node/record"
)

// handmadeLog is a log with empty batches, as compaction leaves them.
type handmadeLog struct {
	segments map[int64][]byte // by base offset
	base     int64            // of the last segment
	end      int64
	sequence int32   // the next one of the only producer
	open     []int64 // offsets of the records in the open transaction

	visible map[string][]int64 // offsets of the records that consumers get, by isolation level
}

const (
	readCommitted   = "read_committed"
	readUncommitted = "read_uncommitted"

	handmadeProducer = 7_000_000
)

// buildLog returns the log that the words of a layout describe:
//
//	records:3      a batch of three records
//	txn:3          the same in a transaction
//	commit, abort  a marker
//	gap:100        an empty batch that covers 100 offsets
//	purged:100     the same with a delete horizon
//	emptied:100    the same with a producer id
//	roll           a new segment
func buildLog(t *testing.T, layout string) *handmadeLog {
	l := &handmadeLog{segments: map[int64][]byte{}, visible: map[string][]int64{}}
	for word := range strings.FieldsSeq(layout) {
		kind, number, _ := strings.Cut(word, ":")
		if kind == "roll" {
			l.base = l.end
			l.segments[l.base] = nil
			continue
		}
		count, _ := strconv.ParseInt(number, 10, 64) // markers have none
		b, err := l.nextBatch(kind, count)
		must(t, err)
		record.Assign(b, l.end, 0)
		l.segments[l.base], l.end = append(l.segments[l.base], b...), b.NextOffset()
	}
	return l
}

func (l *handmadeLog) nextBatch(kind string, count int64) (record.Batch, error) {
	switch kind {
	case "records", "txn":
		return l.dataBatch(count, kind == "txn")
	case "gap":
		return record.Gap{To: count, MaxTimestamp: time.Now().UnixMilli(), Horizon: record.NoTimestamp}.Batch(), nil
	case "purged":
		return record.Gap{To: count, MaxTimestamp: record.NoTimestamp, Horizon: time.Now().UnixMilli()}.Batch(), nil
	case "emptied":
		b := record.NewBuilder(nil)
		b.ProducerID, b.ProducerEpoch, b.BaseSequence = handmadeProducer+l.end, 0, 0
		b.AppendAt(int32(count-1), record.Record{Timestamp: time.Now().UnixMilli()})
		full, err := b.Build()
		return full.WithoutRecords(), err
	case "commit":
		l.visible[readCommitted] = append(l.visible[readCommitted], l.open...)
		return l.marker(record.Commit)
	case "abort":
		return l.marker(record.Abort)
	}
	return nil, fmt.Errorf("unknown word %q in a layout", kind)
}

func (l *handmadeLog) dataBatch(count int64, transactional bool) (record.Batch, error) {
	b := record.NewBuilder(nil)
	var offsets []int64
	for offset := l.end; offset < l.end+count; offset++ {
		b.Append(record.Record{
			Timestamp: time.Now().UnixMilli(), Key: fmt.Append(nil, offset), Value: valueText(uint64(offset)),
		})
		offsets = append(offsets, offset)
	}
	l.visible[readUncommitted] = append(l.visible[readUncommitted], offsets...)
	if transactional {
		b.Transactional, b.ProducerID, b.ProducerEpoch, b.BaseSequence = true, handmadeProducer, 0, l.sequence
		l.sequence += int32(count)
		l.open = append(l.open, offsets...)
	} else {
		l.visible[readCommitted] = append(l.visible[readCommitted], offsets...)
	}
	return b.Build()
}

func (l *handmadeLog) marker(result record.ControlType) (record.Batch, error) {
	l.open = nil
	marker, err := record.NewMarkerBatch(handmadeProducer, 0, result, 0, time.Now().UnixMilli())
	return marker.Batch, err
}

// install replaces the files of a partition of a stopped broker.
func (l *handmadeLog) install(t *testing.T, s *server, partition string) {
	for _, path := range append(files(t, s, partition, "0*"), files(t, s, partition, "recovery-point")...) {
		must(t, os.Remove(path))
	}
	for base, data := range l.segments {
		must(t, os.WriteFile(filepath.Join(s.data, partition, fmt.Sprintf("%020d.log", base)), data, 0o644))
	}
}
