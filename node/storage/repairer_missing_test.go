package storage_test

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
)

// newSegmentedLog returns a closed log of several segments, all of them on disk.
func newSegmentedLog(t *testing.T, past bool) *damagedLog {
	t.Helper()
	d := newPlainDriver(t, 3)
	d.config.SegmentBytes, d.config.SegmentMs = 2000, 1<<40
	d.options.Repairable = true
	d.fill(t, 30)
	save := d.log.Close
	if past {
		save = d.log.SaveHighWatermark
		d.log.SetHighWatermark(d.log.Durable())
	}
	must(t, d.run(save, nil))
	d.runUntilIdle()
	d.powerCut()
	return &damagedLog{driver: d}
}

// segmentFiles returns the names of the .log files.
func (p *damagedLog) segmentFiles() []string {
	return slices.DeleteFunc(p.files(), func(name string) bool { return !strings.HasSuffix(name, ".log") })
}

// checkRepairedOnce opens the log, expects one damaged range, repairs it and reads everything.
func (p *damagedLog) checkRepairedOnce(t *testing.T) {
	t.Helper()
	for p.openAndScrub() != nil {
		p.powerCut()
	}
	if damaged := p.log.DamagedRanges(); len(damaged) != 1 || p.log.End() != p.model.end() {
		t.Fatalf("of [0, %d] these are damaged: %v", p.log.End(), damaged)
	}
	must(t, p.checkReadable())
	must(t, p.repairAll())
	must(t, p.checkReadable())
	if left := p.log.DamagedRanges(); len(left) > 0 {
		t.Fatal(left)
	}
}

func TestAMissingSegmentIsRepaired(t *testing.T) {
	p := newSegmentedLog(t, false)
	must(t, p.disk.Do(&env.Disk{Kind: env.Remove, Path: dir + "/" + p.segmentFiles()[2]}).Err)
	must(t, p.disk.Do(&env.Disk{Kind: env.SyncDir, Path: dir}).Err)
	p.checkRepairedOnce(t)
}

// Found by the simulator (files, seed 1305): the other replica had only the first of the records.
func TestARangeIsRepairedInParts(t *testing.T) {
	p := newSegmentedLog(t, false)
	must(t, p.disk.Do(&env.Disk{Kind: env.Remove, Path: dir + "/" + p.segmentFiles()[2]}).Err)
	must(t, p.disk.Do(&env.Disk{Kind: env.SyncDir, Path: dir}).Err)
	for p.openAndScrub() != nil {
		p.powerCut()
	}
	all := p.log.DamagedRanges()[0]
	first := p.model.batches[slices.IndexFunc(p.model.batches, func(b record.Batch) bool {
		return b.BaseOffset() == all.From
	})]
	must(t, p.run(func(t *env.Task) error { return p.log.Repairer().Repair(t, all, first) }, nil))
	if rest := p.log.DamagedRanges(); !slices.Equal(rest, []record.Range{{From: first.NextOffset(), To: all.To}}) {
		t.Fatalf("of %v these are damaged: %v", all, rest)
	}
	must(t, p.checkReadable())
	must(t, p.repairAll())
	must(t, p.checkReadable())
}

func TestASegmentThatLostItsEndIsRepaired(t *testing.T) {
	p := newSegmentedLog(t, false)
	file := p.segmentFiles()[1]
	b, _ := p.disk.Cached(dir + "/" + file)
	p.overwrite(t, file, bytes.Clone(b[:len(b)/2]))
	p.checkRepairedOnce(t)
}

// newRepairableLog returns an open log with one damaged batch between others.
func newRepairableLog(t *testing.T) (p *damagedLog, damaged record.Batch) {
	t.Helper()
	p = newSegmentedLog(t, false)
	p.damaged = p.model.batches[7]
	must(t, p.flipBit(false))
	for p.openAndScrub() != nil {
		p.powerCut()
	}
	return p, p.damaged
}

func TestRecordsThatDoNotFitAreRefused(t *testing.T) {
	p, damagedBatch := newRepairableLog(t)
	where := p.log.DamagedRanges()[0]
	another := bytes.Clone(damagedBatch)
	another[15]++ // its leader epoch
	for _, records := range [][]byte{
		nil, p.model.batches[6], damagedBatch[:len(damagedBatch)-1], another,
		append(bytes.Clone(damagedBatch), p.model.batches[8]...),
	} {
		err := p.run(func(t *env.Task) error { return p.log.Repairer().Repair(t, where, records) }, nil)
		if !errors.Is(err, storage.ErrRepairMismatch) {
			t.Errorf("%d bytes: %v", len(records), err)
		}
	}
	must(t, p.run(func(t *env.Task) error { return p.log.Repairer().Repair(t, where, damagedBatch) }, nil))
	must(t, p.checkReadable())
}

func TestATruncationBelowADamagedRangeTakesItAlong(t *testing.T) {
	p, damagedBatch := newRepairableLog(t)
	p.truncateAt(t, damagedBatch.BaseOffset())
	if damaged := p.log.DamagedRanges(); len(damaged) > 0 || p.log.End() != damagedBatch.BaseOffset() {
		t.Fatalf("the end is %d, and %v is damaged", p.log.End(), damaged)
	}
	must(t, p.append())
	p.log.Drained(p.now, p.out)
	p.runUntilIdle()
	must(t, p.checkReadable())
}

func TestATruncationBehindADamagedRangeLeavesIt(t *testing.T) {
	p, damagedBatch := newRepairableLog(t)
	p.truncateAt(t, damagedBatch.NextOffset())
	damaged := p.log.DamagedRanges()
	if len(damaged) != 1 || p.log.End() != damagedBatch.NextOffset() {
		t.Fatalf("the end is %d, and %v is damaged", p.log.End(), damaged)
	}
	must(t, p.append())
	p.log.Drained(p.now, p.out)
	p.runUntilIdle()
	must(t, p.repairAll())
	must(t, p.checkReadable())
}

func (p *damagedLog) truncateAt(t *testing.T, offset int64) {
	t.Helper()
	var failure error
	p.log.Truncate(p.now, offset, p.out, func(_ env.Time, err error, _ *env.Outbox) { failure = err })
	p.runUntilIdle()
	must(t, failure)
	p.model.truncate(offset)
}

// Found by seed 143 of the campaign damage-files: no batch followed, so that the range was never recorded.
func TestTheLastRecordsOfAnOpenLogAreRepaired(t *testing.T) {
	p := newSegmentedLog(t, false)
	_, err := p.openOnce()
	must(t, err)
	files := p.segmentFiles()
	p.overwrite(t, files[len(files)-1], nil)
	must(t, p.run(func(t *env.Task) error {
		_, err := p.log.Scrubber().ScrubAt(t, p.log.End()-1)
		return err
	}, nil))
	if damaged := p.log.DamagedRanges(); len(damaged) != 1 || damaged[0].To != p.log.End() {
		t.Fatalf("of [0, %d) these are damaged: %v", p.log.End(), damaged)
	}
	must(t, p.checkReadable())
	must(t, p.repairAll())
	must(t, p.checkReadable())
}

func TestALookupByTimeDoesNotSkipAMissingSegment(t *testing.T) {
	p := newSegmentedLog(t, false)
	must(t, p.disk.Do(&env.Disk{Kind: env.Remove, Path: dir + "/" + p.segmentFiles()[2]}).Err)
	must(t, p.disk.Do(&env.Disk{Kind: env.SyncDir, Path: dir}).Err)
	must(t, p.openAndScrub())
	search := func(t *env.Task) error {
		_, _, _, _, err := p.log.Reader().OffsetForTime(t, 1<<60, p.log.End())
		return err
	}
	if p.run(search, nil) == nil {
		t.Error("it says that there is no such record")
	}
	must(t, p.repairAll())
	must(t, p.run(search, nil))
}
