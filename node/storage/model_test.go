package storage_test

import (
	"bytes"
	"fmt"
	"slices"

	"odradek/internal/wholebatch"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/producers"
)

// model is what a log must contain: all batches in order, including those below the start.
type model struct {
	batches          []record.Batch
	everAppended     map[int64][]record.Batch // all batches ever appended, by base offset
	start            int64                    // last start that the log reported
	firstOffset      int64                    // where the log began
	maxStart         int64                    // highest start that was requested
	mustSurviveCut   int64                    // below: must survive a power cut
	mustSurviveCrash int64                    // below: must survive a crash of the process
	producersLost    bool                     // the log may have forgotten producers
}

func newModel() *model { return &model{everAppended: map[int64][]record.Batch{}} }

func (m *model) end() int64 {
	if n := len(m.batches); n > 0 {
		return m.batches[n-1].NextOffset()
	}
	return 0
}

func (m *model) append(b record.Batch) {
	b = slices.Clone(b)
	m.batches = append(m.batches, b)
	m.everAppended[b.BaseOffset()] = append(m.everAppended[b.BaseOffset()], b)
}

// retentionLimit returns the offset up to which retention may delete records now. Each of them must
// be older than retention.ms, or have at least retention.bytes after it.
func (m *model) retentionLimit(c storage.Config, now int64) (limit int64) {
	after := int64(0)
	for _, b := range m.batches {
		after += int64(len(b))
	}
	for _, b := range m.batches {
		after -= int64(len(b))
		if b.NextOffset() <= m.start {
			continue
		}
		// also without a timestamp: others in the segment decide
		isExpired := c.RetentionMs >= 0 && now-b.MaxTimestamp() > c.RetentionMs
		if !isExpired && (c.RetentionBytes < 0 || after < c.RetentionBytes) {
			break
		}
		limit = b.NextOffset()
	}
	return limit
}

// truncate removes the batches that reach an offset.
func (m *model) truncate(end int64) {
	for m.end() > end {
		m.batches = m.batches[:len(m.batches)-1]
	}
}

// acceptRestart checks the batches found after a restart, and makes them the model's.
func (m *model) acceptRestart(found []record.Batch, start, end int64) error {
	switch {
	// nothing was durable, not even the start
	case m.mustSurviveCut == 0 && (start > m.maxStart || (start < m.start && m.start == m.firstOffset)):
		m.batches, m.firstOffset, m.start, m.maxStart = nil, start, start, start
	case start > m.mustSurviveCut: // records were deleted before they were synced
		m.batches, m.producersLost = nil, true
	}
	for _, b := range found {
		i, known := slices.BinarySearchFunc(m.batches, b.BaseOffset(), func(x record.Batch, at int64) int {
			return int(x.BaseOffset() - at)
		})
		if known && bytes.Equal(m.batches[i], b) {
			continue
		}
		if b.BaseOffset() < m.mustSurviveCut {
			return fmt.Errorf("the batch at %d has changed", b.BaseOffset())
		}
		if !slices.ContainsFunc(m.everAppended[b.BaseOffset()], func(x record.Batch) bool {
			return bytes.Equal(x, b)
		}) {
			return fmt.Errorf("the batch at %d was never appended", b.BaseOffset())
		}
		m.truncate(b.BaseOffset())
		m.batches = append(m.batches, b)
	}
	m.truncate(end)
	if m.end() != end && end != start {
		return fmt.Errorf("the end is %d, the batches end at %d", end, m.end())
	}
	return nil
}

// producers returns the expected producer state.
func (m *model) producers() *producers.State {
	p := producers.New()
	for _, b := range m.batches {
		p.Update(b)
	}
	return p
}

// lastOfProducer returns the last batches of a producer's newest epoch, at most five.
func (m *model) lastOfProducer(id int64) (all []record.Batch) {
	for _, b := range m.batches {
		if b.ProducerID() != id {
			continue
		}
		if b.IsControl() {
			if n := len(all); n > 0 && all[n-1].ProducerEpoch() != b.ProducerEpoch() {
				all = nil
			}
			continue
		}
		if n := len(all); n > 0 && all[n-1].ProducerEpoch() != b.ProducerEpoch() {
			all = nil
		}
		all = append(all, b)
	}
	return all[max(0, len(all)-5):]
}

// batchesBetween returns the batches that a read finds: from the one that contains an offset up to
// the last below limit.
func (m *model) batchesBetween(from, limit int64) (all []record.Batch) {
	for _, b := range m.batches {
		if b.LastOffset() >= from && b.LastOffset() < limit {
			all = append(all, b)
		}
	}
	return all
}

// timedRecord is the result of a lookup by time.
type timedRecord struct {
	offset, timestamp int64
	epoch             int32
}

var noRecord = timedRecord{-1, -1, -1}

// atTime returns the first record at or after a time.
func (m *model) atTime(ts, limit int64) timedRecord {
	for r := range m.records(limit) {
		if r.timestamp >= ts {
			return r
		}
	}
	return noRecord
}

// maxTimestampRecord returns the first record with the largest timestamp.
func (m *model) maxTimestampRecord(limit int64) timedRecord {
	best := noRecord
	for r := range m.records(limit) {
		if r.timestamp > best.timestamp {
			best = r
		}
	}
	return best
}

func (m *model) records(limit int64) func(func(timedRecord) bool) {
	return func(yield func(timedRecord) bool) {
		for _, b := range m.batches {
			for r, err := range wholebatch.Records(b, nil, 0) {
				if err != nil {
					panic(err)
				}
				in := r.Offset >= m.start && r.Offset < limit
				if in && !yield(timedRecord{r.Offset, r.Timestamp, b.PartitionLeaderEpoch()}) {
					return
				}
			}
		}
	}
}
