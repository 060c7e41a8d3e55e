package storage_test

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"

	"odradek/node/env"
	"odradek/node/storage/segment"
)

// newSummarizedLog returns a closed log with many segments, which the manifest knows.
func newSummarizedLog(t *testing.T, batches int) *damagedLog {
	t.Helper()
	d := openPlainDriver(t, 5, true)
	d.config.SegmentBytes, d.options.Repairable, d.isPlain = 1, true, false
	d.fill(t, batches)
	p := &damagedLog{driver: d}
	p.closeAndList(t)
	return p
}

func (p *damagedLog) closeAndList(t *testing.T) {
	t.Helper()
	must(t, p.run(p.log.Close, nil))
	listed := &p.options.Expected
	listed.SegmentsFrom, listed.SegmentsTo, listed.SegmentBytes = p.log.SealedSegments()
}

// summaries returns the content of the file, or nil.
func (d *driver) summaries() []byte {
	b, _ := d.disk.Cached(dir + "/" + segment.SummaryFile)
	return bytes.Clone(b)
}

// expectRejected opens the log, expects that it has removed its summaries, and reads it.
func (p *damagedLog) expectRejected(t *testing.T) {
	t.Helper()
	report, err := p.openOnce()
	must(t, err)
	if !slices.Contains(report.Rebuilt, segment.SummaryFile) || report.HasLoss() || p.log.HasUncheckedSizes() {
		t.Fatalf("the summaries were used: %v", report)
	}
	must(t, p.checkReadable())
}

func TestAStartAndALookupTouchFewFilesOfALongLog(t *testing.T) {
	p := newSummarizedLog(t, 100)
	touched := 0
	p.onResult = func(op *env.Disk, done *env.DiskDone) {
		if op.Kind == env.Open && strings.HasSuffix(op.Path, segment.LogSuffix) {
			touched++
		}
		for _, e := range done.Entries {
			if e.Size > 0 && strings.HasSuffix(e.Name, segment.LogSuffix) {
				touched++
			}
		}
	}
	size := p.log.Size()
	_, err := p.openOnce()
	must(t, err)
	must(t, p.run(func(task *env.Task) error {
		want := p.model.maxTimestampRecord(p.log.End())
		offset, timestamp, _, _, err := p.log.Reader().MaxTimestamp(task, p.log.End())
		byTime, _, _, _, timeErr := p.log.Reader().OffsetForTime(task, timestamp, p.log.End())
		if offset != want.offset || byTime != want.offset {
			t.Errorf("found offsets %d and %d, want %d", offset, byTime, want.offset)
		}
		return errors.Join(err, timeErr)
	}, nil))
	if touched > 6 || p.log.Size() != size {
		t.Errorf("touched %d segments; the log has %d bytes, want %d", touched, p.log.Size(), size)
	}
	must(t, p.run(p.log.CheckSizes, nil))
	if touched < 100 || p.log.HasUncheckedSizes() {
		t.Errorf("only %d segments were checked", touched)
	}
}

func TestAStartNoticesAMissingSegmentThatHasASummary(t *testing.T) {
	for i := range 9 {
		p := newSummarizedLog(t, 10)
		p.remove(t, p.segmentFiles()[i])
		report, err := p.openOnce()
		must(t, err)
		if len(report.Damaged) != 1 || report.Damaged[0].From != p.model.batches[i].BaseOffset() {
			t.Errorf("without segment %d: %v", i, report)
		}
	}
}

func TestASegmentOfAnotherSizeThanItsSummaryIsNotRead(t *testing.T) {
	for name, notice := range map[string]func(*damagedLog) error{
		"read":  func(p *damagedLog) error { return p.readSlow(p.model.batches[3].BaseOffset()) },
		"check": func(p *damagedLog) error { return p.run(p.log.CheckSizes, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			p := newSummarizedLog(t, 10)
			b := p.model.batches[3]
			p.overwrite(t, p.segmentFiles()[3], b[:len(b)-1])
			_, err := p.openOnce()
			must(t, err)
			if err := notice(p); !errors.Is(err, segment.ErrWrongSummary) {
				t.Fatal(err)
			}
			must(t, p.run(p.log.CloseWithoutSaving, nil))
			report, err := p.openOnce()
			if err != nil || len(report.Damaged) != 1 {
				t.Fatal(report, err)
			}
			must(t, p.repairAll())
			must(t, p.checkReadable())
		})
	}
}

func TestDamagedSummariesAreNotUsed(t *testing.T) {
	p := newSummarizedLog(t, 5)
	intact := p.summaries()
	if len(intact) == 0 {
		t.Fatal("no summaries were written")
	}
	for i := range intact {
		flipped := bytes.Clone(intact)
		flipped[i] ^= 1
		for _, content := range [][]byte{flipped, intact[:i]} {
			p.overwrite(t, segment.SummaryFile, content)
			p.expectRejected(t)
			p.crash()
		}
	}
}

// Their timestamps could make retention delete new records.
func TestSummariesOfAnotherTopicAreNotUsed(t *testing.T) {
	p := newSummarizedLog(t, 5)
	p.remove(t, "partition.metadata")
	p.options.TopicID = env.NewUUID(p.rng)
	p.expectRejected(t)
}

func TestADirectoryInThePlaceOfTheSummariesIsRemoved(t *testing.T) {
	p := newSummarizedLog(t, 5)
	p.remove(t, segment.SummaryFile)
	must(t, p.disk.Do(&env.Disk{Kind: env.Mkdir, Path: dir + "/" + segment.SummaryFile}).Err)
	p.expectRejected(t)
}

func TestSummariesFromBeforeATruncationAreNotUsed(t *testing.T) {
	d := openPlainDriver(t, 6, true)
	d.config.SegmentBytes, d.isPlain = 1, false
	appendTen := func() { // always with the same offsets and sizes
		d.newEpoch()
		d.now.Wall += 1000
		for range 10 {
			d.appendThree(t, "v")
		}
	}
	appendTen()
	old := d.summaries()
	d.truncateAndWait(t, d.log.Truncate, 6)
	if d.summaries() != nil {
		t.Fatal("the truncation has left the summaries")
	}
	appendTen()
	must(t, d.run(d.log.Close, nil))
	d.overwrite(t, segment.SummaryFile, old)
	report, err := d.openOnce()
	if err != nil || !slices.Contains(report.Rebuilt, segment.SummaryFile) {
		t.Fatal(report, err)
	}
}
