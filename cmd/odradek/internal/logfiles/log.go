package logfiles

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/internal/wholebatch"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
)

// Log is the directory of a partition.
type Log struct {
	segments  []string       // paths, oldest first
	start     int64          // records before it were deleted
	committed map[int64]bool // first offsets of the committed transactions
}

// Open reads a directory once. It returns an error if a batch is damaged. An incomplete batch at the end is ignored: a
// crash has interrupted its write.
func Open(dir string) (*Log, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	l := &Log{committed: map[int64]bool{}}
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), ".log") {
			l.segments = append(l.segments, filepath.Join(dir, e.Name()))
		}
	}
	if len(l.segments) == 0 {
		return nil, fmt.Errorf("%s has no .log files", dir)
	}
	point, _ := os.ReadFile(filepath.Join(dir, checkpoint.PointFile)) // without it all records count
	l.start, _ = checkpoint.SyncedOffsets(point)
	open := transactions{}
	for b, err := range l.batches() {
		if err != nil {
			return nil, err
		}
		first := open.firstOffset(b)
		if kind, _, isMarker := record.ReadMarkerBatch(b); isMarker && kind == record.Commit {
			l.committed[first] = true
		}
	}
	return l, nil
}

// transactions has the first offsets of the open transactions, by producer id.
type transactions map[int64]int64

// firstOffset returns where the transaction of the next batch began; -1 if it belongs to none.
func (open transactions) firstOffset(b record.Batch) int64 {
	if !b.IsTransactional() {
		return -1
	}
	first, isOpen := open[b.ProducerID()]
	if !isOpen {
		first = b.BaseOffset()
		open[b.ProducerID()] = first
	}
	if b.IsControl() {
		delete(open, b.ProducerID())
	}
	return first
}

// Start returns the first offset that the directory has, and that is not deleted.
func (l *Log) Start() int64 {
	base, _ := strconv.ParseInt(strings.TrimSuffix(filepath.Base(l.segments[0]), ".log"), 10, 64) // 0 for other names
	return max(l.start, base)
}

// Records returns the records with their keys, values, headers and timestamps. It ends at the first error.
func (l *Log) Records() iter.Seq2[*kgo.Record, error] {
	return func(yield func(*kgo.Record, error) bool) {
		open, codecs := transactions{}, record.NewCompressor()
		for b, err := range l.batches() {
			if err != nil {
				yield(nil, err)
				return
			}
			if first := open.firstOffset(b); b.IsControl() || (first >= 0 && !l.committed[first]) {
				continue
			}
			for r, err := range wholebatch.Records(b, codecs, 0) {
				if err != nil {
					yield(nil, fmt.Errorf("batch at offset %d: %w", b.BaseOffset(), err))
					return
				}
				if r.Offset >= l.start && !yield(ClientRecord(r), nil) {
					return
				}
			}
		}
	}
}

// ClientRecord returns a stored record as one that can be produced.
func ClientRecord(r record.Record) *kgo.Record {
	out := &kgo.Record{Key: r.Key, Value: r.Value, Timestamp: time.UnixMilli(r.Timestamp)}
	for _, h := range r.Headers {
		out.Headers = append(out.Headers, kgo.RecordHeader{Key: h.Key, Value: h.Value})
	}
	return out
}

var errStopped = errors.New("the iteration was stopped")

// batches returns the batches of all segments. It ends at the first error.
func (l *Log) batches() iter.Seq2[record.Batch, error] {
	return func(yield func(record.Batch, error) bool) {
		next := int64(0)
		visit := func(b record.Batch, _ int64) error {
			if err := record.Check(b); err != nil {
				return err
			}
			if b.BaseOffset() < next { // an interrupted compaction leaves segments that overlap
				return nil
			}
			next = b.NextOffset()
			if !yield(b, nil) {
				return errStopped
			}
			return nil
		}
		for i, name := range l.segments {
			trailing, err := ScanBatches(name, math.MaxInt64, visit)
			if errors.Is(err, errStopped) {
				return
			}
			isTorn := trailing > 0 && (err == nil || trailing < record.HeaderSize)
			if isTorn && i == len(l.segments)-1 {
				return
			}
			if isTorn {
				err = io.ErrUnexpectedEOF
			} else if errors.Is(err, kerr.CorruptMessage) {
				err = errors.New("impossible size or format of a batch") // not the text of Kafka's tool
			}
			if err != nil {
				yield(nil, fmt.Errorf("%s is damaged at offset %d: %w. Use the directory of another replica",
					name, next, err))
				return
			}
		}
	}
}
