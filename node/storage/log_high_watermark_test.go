package storage_test

import (
	"slices"
	"testing"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/loss"
	"odradek/node/storage/producers"
)

// newLogOfTenBatches returns a driver whose log has ten batches in one segment.
func newLogOfTenBatches(t *testing.T, seed uint64) *driver {
	d := newPlainDriver(t, seed)
	d.config.SegmentBytes = 1 << 20
	d.fill(t, 10)
	return d
}

func (d *driver) saveHighWatermark(t *testing.T, offset int64) {
	t.Helper()
	d.log.SetHighWatermark(offset)
	must(t, d.run(d.log.SaveHighWatermark, nil))
}

func TestTheHighWatermarkSurvivesAHardRestart(t *testing.T) {
	d := newLogOfTenBatches(t, 40)
	if d.log.HighWatermark() != 0 || d.log.HighWatermarkUnsaved() {
		t.Fatal(d.log.HighWatermark())
	}
	d.saveHighWatermark(t, 3)
	d.log.SetHighWatermark(5)
	if !d.log.HighWatermarkUnsaved() {
		t.Fatal("5 is saved by itself")
	}
	d.powerCut()
	report, err := d.openOnce()
	must(t, err)
	if d.log.HighWatermark() != 3 || report.HasLoss() {
		t.Fatal(d.log.HighWatermark(), report)
	}
	d.log.SetHighWatermark(5)
	must(t, d.run(d.log.Close, nil))
	d.runUntilIdle()
	d.crash()
	if _, err = d.openOnce(); err != nil || d.log.HighWatermark() != 5 {
		t.Fatal(d.log.HighWatermark(), err)
	}
}

func TestRecordedHighWatermarkIsDurable(t *testing.T) {
	d := newLogOfTenBatches(t, 41)
	end := d.log.End()
	must(t, d.append())
	d.runUntilIdle() // written, not synced
	d.saveHighWatermark(t, d.log.End())
	d.powerCut()
	report, err := d.openOnce()
	must(t, err)
	if report.HasLoss() || d.log.HighWatermark() != end {
		t.Fatal(report, d.log.HighWatermark(), end)
	}
}

// The recovery point is at the beginning. Without the high watermark the missing records would be taken
// for a torn write.
func TestALogThatEndsBelowItsHighWatermarkLostStorage(t *testing.T) {
	d := newLogOfTenBatches(t, 42)
	d.saveHighWatermark(t, d.log.End())
	d.crash()
	file := "00000000000000000000.log"
	whole, _ := d.disk.Cached(dir + "/" + file)
	d.overwrite(t, file, whole[:len(whole)-3])
	report, err := d.openOnce()
	must(t, err)
	if !report.HasLoss() || d.log.HighWatermark() > d.log.End() {
		t.Fatal(report, d.log.HighWatermark(), d.log.End())
	}
}

func TestATruncationTakesTheRecordedHighWatermarkBack(t *testing.T) {
	d := newLogOfTenBatches(t, 43)
	d.saveHighWatermark(t, d.log.End())
	var failure error
	to := d.log.End() / 2
	d.log.Truncate(d.now, to, d.out, func(_ env.Time, err error, _ *env.Outbox) { failure = err })
	d.runUntilIdle()
	must(t, failure)
	d.powerCut()
	report, err := d.openOnce()
	must(t, err)
	if report.HasLoss() || d.log.End() > to || d.log.HighWatermark() != d.log.End() {
		t.Fatal(report, d.log.HighWatermark(), d.log.End())
	}
}

func TestRestartingALogCreatesItsDirectory(t *testing.T) {
	d := newPlainDriver(t, 44)
	var failure error
	d.log.TruncateFully(d.now, 7, d.out, func(_ env.Time, err error, _ *env.Outbox) { failure = err })
	d.runUntilIdle()
	must(t, failure)
	d.powerCut()
	if _, err := d.openOnce(); err != nil || d.log.Start() != 7 || d.log.End() != 7 {
		t.Fatal(d.log.Start(), d.log.End(), err)
	}
}

// newLogInsideBatch returns a log that starts at offset 7, inside a batch with the offsets 5 to 8.
func newLogInsideBatch(t *testing.T, seed uint64) (d *driver, batch record.Batch) {
	d = newPlainDriver(t, seed)
	var failure error
	d.log.TruncateFully(d.now, 7, d.out, func(_ env.Time, err error, _ *env.Outbox) { failure = err })
	d.runUntilIdle()
	must(t, failure)
	b := record.NewBuilder(nil)
	for range 4 {
		b.Append(record.Record{Timestamp: 1, Value: []byte("x")})
	}
	batch, err := b.Build()
	must(t, err)
	record.Assign(batch, 5, 0)
	must(t, d.log.AppendFollower(d.now, batch, d.out))
	d.log.Drained(d.now, d.out)
	d.runUntilIdle()
	return d, batch
}

func TestALogMayBeginInsideItsFirstBatch(t *testing.T) {
	d, batch := newLogInsideBatch(t, 45)
	for range 2 {
		if d.log.Start() != 7 || d.log.End() != 9 || d.log.Durable() != 9 {
			t.Fatal(d.log.Start(), d.log.End(), d.log.Durable())
		}
		var slice storage.Slice
		must(t, d.run(func(t *env.Task) (err error) {
			slice, err = d.log.Reader().ReadSlow(t, 7, 1000, 9, true)
			return err
		}, nil))
		if slice.Size != len(batch) {
			t.Fatalf("%+v", slice)
		}
		d.powerCut()
		report, err := d.openOnce()
		must(t, err)
		if report.HasLoss() {
			t.Fatal(report)
		}
	}
}

// Regression, seed 1591: recovery deleted the batch.
func TestOfALogThatBeginsInsideABatchMoreMayBeDeleted(t *testing.T) {
	d, _ := newLogInsideBatch(t, 46)
	var failure error
	d.log.Retention().AdvanceStart(d.now, 8, d.out, func(_ env.Time, err error, _ *env.Outbox) { failure = err })
	d.runUntilIdle()
	must(t, failure)
	d.powerCut()
	if report, err := d.openOnce(); err != nil || report.HasLoss() || d.log.Start() != 8 || d.log.End() != 9 {
		t.Fatal(report, err, d.log.Start(), d.log.End())
	}
}

// Regression, seeds 50171 and 50835: a replica that starts after deleted records must know their
// producers. Otherwise it accepts a duplicate when it becomes leader.
func TestARestartedLogKeepsTheGivenProducers(t *testing.T) {
	d := newPlainDriver(t, 47)
	b := record.NewBuilder(nil)
	b.ProducerID, b.ProducerEpoch, b.BaseSequence = 9, 0, 4
	b.Append(record.Record{Timestamp: 1, Value: []byte("x")})
	batch, err := b.Build()
	must(t, err)
	record.Assign(batch, 6, 0)
	known := producers.New()
	known.Update(batch)
	var failure error
	d.log.RestartAt(d.now, 7, known.Before(7), d.out, func(_ env.Time, err error, _ *env.Outbox) { failure = err })
	d.runUntilIdle()
	must(t, failure)
	for range 2 {
		if v, err := d.log.Producers().Check(batch); err != nil || !v.Duplicate || v.BaseOffset != 6 {
			t.Fatal(v, err)
		}
		d.powerCut()
		if _, err := d.openOnce(); err != nil || d.log.Start() != 7 {
			t.Fatal(d.log.Start(), err)
		}
	}
}

// A broker may crash again before it has reported the loss.
func TestALossIsReportedAtEveryStartUntilItIsForgiven(t *testing.T) {
	d := newLogOfTenBatches(t, 43)
	d.saveHighWatermark(t, d.log.End())
	d.crash()
	file := "00000000000000000000.log"
	whole, _ := d.disk.Cached(dir + "/" + file)
	d.overwrite(t, file, whole[:len(whole)-3])
	for range 3 {
		report, err := d.openOnce()
		must(t, err)
		if !report.HasLoss() || !slices.Contains(d.files(), loss.FlagFile) {
			t.Fatal(report)
		}
		d.powerCut()
	}
	_, err := d.openOnce()
	must(t, err)
	must(t, d.run(d.log.ClearLossFlag, nil))
	d.powerCut()
	if report, err := d.openOnce(); err != nil || report.HasLoss() || slices.Contains(d.files(), loss.FlagFile) {
		t.Fatal(report, err)
	}
}
