package storage_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"odradek/node/env"
	"odradek/node/storage/segment"
)

// newCorruptedLog returns a log with a batch of which one byte was changed while the log was open.
func newCorruptedLog(t *testing.T, at int, bit byte) *damagedLog {
	t.Helper()
	p := newSegmentedLog(t, false)
	for p.openAndScrub() != nil {
		p.powerCut()
	}
	p.damaged = p.model.batches[p.nextMaxTimestamp(7)]
	i := slices.IndexFunc(p.segmentFiles(), func(file string) bool {
		b, _ := p.disk.Cached(dir + "/" + file)
		return bytes.Contains(b, p.damaged)
	})
	file := p.segmentFiles()[i]
	b, _ := p.disk.Cached(dir + "/" + file)
	b = bytes.Clone(b)
	b[bytes.Index(b, p.damaged)+at] ^= bit
	must(t, p.write(file, b))
	return p
}

// nextMaxTimestamp returns the index of the first batch, from one on, whose timestamp is above all
// earlier ones.
func (p *damagedLog) nextMaxTimestamp(from int) int {
	largest := int64(0)
	for i, b := range p.model.batches {
		if i >= from && b.MaxTimestamp() > largest {
			return i
		}
		largest = max(largest, b.MaxTimestamp())
	}
	return -1
}

// readSlow reads at an offset by a task, which may have to load an index first.
func (p *damagedLog) readSlow(offset int64) error {
	return p.run(func(t *env.Task) error {
		_, err := p.log.Reader().ReadSlow(t, offset, 1000, p.log.End(), true)
		return err
	}, nil)
}

func TestBatchesWithAChangedOffsetAreNotServed(t *testing.T) {
	for _, bit := range []byte{1 << 6, 1 << 5} {
		p := newCorruptedLog(t, 7, bit)
		err := p.readSlow(p.damaged.BaseOffset())
		var corrupt *segment.CorruptError
		if !errors.As(err, &corrupt) {
			t.Errorf("bit %d of %d..%d: %v", bit, p.damaged.BaseOffset(), p.damaged.LastOffset(), err)
		}
	}
}

func TestALookupByTimeDoesNotTakeABatchForAnother(t *testing.T) {
	p := newCorruptedLog(t, 7, 1<<6)
	err := p.run(func(t *env.Task) error {
		_, _, _, _, err := p.log.Reader().OffsetForTime(t, p.damaged.MaxTimestamp(), p.log.End())
		return err
	}, nil)
	var corrupt *segment.CorruptError
	if !errors.As(err, &corrupt) {
		t.Error(err)
	}
}

func TestATruncationGoesByNoLengthThatChanged(t *testing.T) {
	p := newCorruptedLog(t, 8, 1<<6) // a gigabyte more
	var failure error
	p.log.Truncate(p.now, p.damaged.NextOffset(), p.out, func(_ env.Time, err error, _ *env.Outbox) { failure = err })
	p.runUntilIdle()
	var corrupt *segment.CorruptError
	if !errors.As(failure, &corrupt) {
		t.Error(failure)
	}
}
