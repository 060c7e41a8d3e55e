package storage_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"odradek/internal/wholebatch"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/epochs"
)

// truncateAndWait truncates and waits for the end.
func (d *driver) truncateAndWait(
	t *testing.T, cut func(env.Time, int64, *env.Outbox, func(env.Time, error, *env.Outbox)), to int64,
) {
	t.Helper()
	ended := false
	cut(d.now, to, d.out, func(_ env.Time, err error, _ *env.Outbox) {
		ended = true
		must(t, err)
	})
	d.runUntilIdle()
	if !ended {
		t.Fatal("it does not end")
	}
}

// appendThree appends a batch of three records.
func (d *driver) appendThree(t *testing.T, value string) {
	t.Helper()
	b := record.NewBuilder(nil)
	for range 3 {
		b.Append(record.Record{Timestamp: d.now.Wall, Value: []byte(value)})
	}
	batch, err := b.Build()
	must(t, err)
	record.Assign(batch, d.log.End(), d.epoch)
	must(t, d.log.AppendFollower(d.now, batch, d.out))
	d.log.Drained(d.now, d.out)
	d.runUntilIdle()
}

func (d *driver) logFiles() (names []string) {
	for _, p := range d.files() {
		if strings.HasSuffix(p, ".log") {
			names = append(names, p)
		}
	}
	return names
}

func TestATruncatedSuffixStaysRemovedAfterAPowerCut(t *testing.T) {
	for seed := range uint64(30) {
		d := newPlainDriver(t, seed)
		for range 10 {
			d.appendThree(t, "old")
		}
		must(t, d.run(d.log.Checkpoint, nil))
		d.truncateAndWait(t, d.log.Truncate, 9)
		d.appendThree(t, "new")
		d.powerCut()
		report, err := d.openOnce()
		must(t, err)
		if d.log.End() != 12 || report.HasLoss() {
			t.Fatalf("seed %d: the end is %d, %+v", seed, d.log.End(), report)
		}
		all, err := d.readAllBatches()
		must(t, err)
		for r, err := range wholebatch.Records(all[len(all)-1], nil, 0) {
			must(t, err)
			if string(r.Value) != "new" {
				t.Fatalf("seed %d: %q is back at %d", seed, r.Value, r.Offset)
			}
		}
	}
}

// Regression, seed 716162: all snapshots were above the new end, and the records below it were deleted
// before the next snapshot.
func TestProducersOutliveACutAndTheirRecords(t *testing.T) {
	d, last := newLogWithOldProducer(t)
	d.truncateAndWait(t, d.log.Truncate, 45)
	d.truncateAndWait(t, d.log.Retention().AdvanceStart, 45)
	d.checkProducerKnown(t, last)
}

// Found by seed 65430081: the log remembered only batches that were truncated, and had deleted the one before them.
func TestAProducerOutlivesTheTruncationOfAllItsRememberedBatches(t *testing.T) {
	for _, kept := range []int64{0, 1} { // records that are neither deleted nor truncated
		d := newPlainDriver(t, 2)
		follow := func(id int64, sequence int32) record.Batch {
			b := idempotent(t, id, sequence, d.log.End())
			must(t, d.log.AppendFollower(d.now, b, d.out))
			d.log.Drained(d.now, d.out)
			d.runUntilIdle()
			return b
		}
		last := follow(7, 0)
		d.config.SegmentBytes = d.log.Size()
		follow(8, 0) // begins a segment
		d.config.SegmentBytes = 1 << 20
		checkpointBatches := func(from int32) {
			for i := range int32(5) {
				follow(7, from+i)
				must(t, d.run(d.log.Checkpoint, nil))
			}
		}
		checkpointBatches(1)
		d.truncateAndWait(t, d.log.Retention().AdvanceStart, 1)
		checkpointBatches(6)
		if files := d.logFiles(); len(files) != 1 {
			t.Fatalf("the segments are %v", files)
		}
		d.truncateAndWait(t, d.log.Truncate, 1+kept)
		d.checkProducerKnown(t, last)
	}
}

// The disk may have space for a recovery point, but not for a snapshot.
func TestALogIsNotCutWhileADiskHasNoRoomForItsProducers(t *testing.T) {
	d, last := newLogWithOldProducer(t)
	d.truncateAndWait(t, d.log.Retention().AdvanceStart, 45)
	end := d.log.End()
	d.onOperation = func(op *env.Disk) { d.disk.SetFull(strings.Contains(op.Path, ".snapshot")) }
	d.log.Truncate(d.now, 50, d.out, func(_ env.Time, err error, _ *env.Outbox) {
		if !errors.Is(err, env.ErrNoSpace) || d.log.End() != end {
			t.Errorf("it is cut at %d: %v", d.log.End(), err)
		}
	})
	d.runUntilIdle()
	d.onOperation = nil
	d.disk.SetFull(false)
	d.truncateAndWait(t, d.log.Truncate, 50)
	d.checkProducerKnown(t, last)
}

// Other files may take the space that the truncation frees.
func TestALogThatAFullDiskLeavesEmptyKnowsItsProducers(t *testing.T) {
	d, last := newLogWithOldProducer(t)
	known := d.log.Producers().Before(10)
	d.truncateAndWait(t, func(now env.Time, to int64, out *env.Outbox, done func(env.Time, error, *env.Outbox)) {
		d.log.RestartAt(now, to, known, out, done)
	}, 300)
	d.appendThree(t, "v")
	d.onOperation = func(op *env.Disk) {
		if op.Kind == env.Remove {
			d.disk.SetFull(true)
		}
	}
	d.log.Truncate(d.now, 300, d.out, func(_ env.Time, err error, _ *env.Outbox) {
		if !errors.Is(err, env.ErrNoSpace) || d.log.End() != 300 {
			t.Errorf("it is cut at %d: %v", d.log.End(), err)
		}
	})
	d.runUntilIdle()
	d.onOperation = nil
	d.disk.SetFull(false)
	d.truncateAndWait(t, d.log.Truncate, 300)
	d.appendThree(t, "w")
	must(t, d.run(d.log.Checkpoint, nil))
	d.checkProducerKnown(t, last)
}

// newLogWithOldProducer returns a log of at least 200 records, and the only batch of a producer,
// which is the first in the log. The producer snapshots are at the end of the log.
func newLogWithOldProducer(t *testing.T) (d *driver, last record.Batch) {
	d = newPlainDriver(t, 2)
	follow := func(id int64, sequence int32) record.Batch {
		b := idempotent(t, id, sequence, d.log.End())
		must(t, d.log.AppendFollower(d.now, b, d.out))
		d.log.Drained(d.now, d.out)
		d.runUntilIdle()
		return b
	}
	last = follow(7, 4)
	for d.log.End() < 200 {
		for range 50 {
			follow(8, int32(d.log.End()))
		}
		must(t, d.run(d.log.Checkpoint, nil))
	}
	return d, last
}

// checkProducerKnown checks that the producer of a batch is known, now and after a power cut.
func (d *driver) checkProducerKnown(t *testing.T, last record.Batch) {
	t.Helper()
	for range 2 {
		if v, err := d.log.Producers().Check(last); err != nil || !v.Duplicate {
			t.Fatalf("the producer is forgotten: %+v, %v", v, err)
		}
		d.powerCut()
		_, err := d.openOnce()
		must(t, err)
	}
}

func TestABatchIsTruncatedAsAWhole(t *testing.T) {
	d := newPlainDriver(t, 1)
	for range 3 {
		d.appendThree(t, "v")
	}
	d.truncateAndWait(t, d.log.Truncate, 7)
	if d.log.End() != 6 || d.log.Durable() != 6 {
		t.Fatalf("the end is %d, %d of it durable", d.log.End(), d.log.Durable())
	}
	d.truncateAndWait(t, d.log.Truncate, 6)
	if d.log.End() != 6 {
		t.Fatalf("truncating at the end moved it to %d", d.log.End())
	}
}

// From seed 9000713: the segment had its new end, and still the largest timestamp of the removed records.
func TestTheLargestTimestampIsFoundDuringATruncation(t *testing.T) {
	for seed := range uint64(20) {
		d := newPlainDriver(t, seed)
		d.config.SegmentBytes = 1 << 20
		for range 3 {
			d.now.Wall += 10
			d.appendThree(t, "v")
		}
		isDone := false
		d.log.Truncate(d.now, 6, d.out, func(env.Time, error, *env.Outbox) { isDone = true })
		must(t, d.run(func(task *env.Task) error {
			for !isDone {
				offset, _, _, found, err := d.log.Reader().MaxTimestamp(task, 6)
				if err != nil || !found {
					return fmt.Errorf("seed %d: offset %d, error %v", seed, offset, err)
				}
			}
			return nil
		}, nil))
	}
}

// A fetch response that refers to a range of the file may still be being sent.
func TestBytesThatWereCutAreNotWrittenOver(t *testing.T) {
	d := newPlainDriver(t, 2)
	d.config.SegmentBytes = 1 << 20
	for range 4 {
		d.appendThree(t, "v")
	}
	d.truncateAndWait(t, d.log.Truncate, 6)
	d.appendThree(t, "w")
	if logs := d.logFiles(); !slices.Equal(logs, []string{"00000000000000000000.log", "00000000000000000006.log"}) {
		t.Fatal(logs)
	}
}

func TestAnEmptiedLogBeginsAtTheGivenOffset(t *testing.T) {
	d := newPlainDriver(t, 3)
	for range 10 {
		d.appendThree(t, "old")
	}
	must(t, d.run(d.log.Checkpoint, nil))
	d.truncateAndWait(t, d.log.TruncateFully, 500)
	logs := d.logFiles()
	if len(logs) > 0 || d.log.Start() != 500 || d.log.End() != 500 || d.log.Epochs().Latest() != epochs.None {
		t.Fatal(logs, d.log.Start(), d.log.End(), d.log.Epochs().Latest())
	}
	d.powerCut()
	_, err := d.openOnce()
	must(t, err)
	if d.log.Start() != 500 || d.log.End() != 500 {
		t.Fatalf("after a power cut it is [%d, %d]", d.log.Start(), d.log.End())
	}
	d.appendThree(t, "new")
	d.powerCut()
	_, err = d.openOnce()
	must(t, err)
	if d.log.Start() != 500 || d.log.End() != 503 {
		t.Fatalf("with a batch it is [%d, %d]", d.log.Start(), d.log.End())
	}
}

func TestALogThatNeverHeldAnythingRemembersWhereItBegins(t *testing.T) {
	d := newPlainDriver(t, 6)
	d.truncateAndWait(t, d.log.TruncateFully, 500)
	d.powerCut()
	_, err := d.openOnce()
	must(t, err)
	if d.log.Start() != 500 || d.log.End() != 500 {
		t.Fatalf("after a power cut it is [%d, %d]", d.log.Start(), d.log.End())
	}
	d.appendThree(t, "new")
	if d.log.End() != 503 {
		t.Fatal(d.log.End())
	}
}

func TestATruncationBelowTheStartEmptiesTheLog(t *testing.T) {
	d := newPlainDriver(t, 4)
	for range 10 {
		d.appendThree(t, "v")
	}
	d.log.Retention().AdvanceStart(d.now, 20, d.out, func(_ env.Time, err error, _ *env.Outbox) { must(t, err) })
	d.runUntilIdle()
	d.truncateAndWait(t, d.log.Truncate, 12)
	if d.log.Start() != 12 || d.log.End() != 12 || len(d.logFiles()) > 0 {
		t.Fatal(d.log.Start(), d.log.End(), d.logFiles())
	}
}

func TestNothingIsTakenWhileTheLogIsCut(t *testing.T) {
	d := newPlainDriver(t, 5)
	d.appendThree(t, "v")
	d.log.Truncate(d.now, 0, d.out, func(env.Time, error, *env.Outbox) {})
	if d.log.CheckAppendable() == nil {
		t.Fatal("it takes more")
	}
	refused := error(nil)
	d.log.TruncateFully(d.now, 9, d.out, func(_ env.Time, err error, _ *env.Outbox) { refused = err })
	d.runUntilIdle()
	if refused == nil || d.log.CheckAppendable() != nil || d.log.End() != 0 {
		t.Fatal(refused, d.log.CheckAppendable(), d.log.End())
	}
}

// Regression, seed 1564 of the files campaign: the log waited forever for its disk.
func TestASegmentMadeDuringATruncationThatFailsIsDurable(t *testing.T) {
	d := newPlainDriver(t, 3)
	d.fill(t, 5)
	must(t, d.run(d.log.Checkpoint, nil))
	d.config.SegmentBytes = 1
	must(t, d.append())
	d.log.Drained(d.now, d.out)
	late := d.withholdSyncDirs()
	d.runUntilIdle()
	failure := error(nil)
	d.disk.SetFull(true)
	d.log.Truncate(d.now, 1, d.out, func(_ env.Time, err error, _ *env.Outbox) { failure = err })
	d.runUntilIdle()
	d.pending = append(d.pending, late...)
	d.runUntilIdle()
	d.disk.SetFull(false)
	for range 3 {
		d.log.Drained(d.now, d.out)
		d.runUntilIdle()
	}
	if !errors.Is(failure, env.ErrNoSpace) || d.log.Durable() != d.log.End() {
		t.Errorf("durable up to %d of %d; the truncation: %v", d.log.Durable(), d.log.End(), failure)
	}
}

// idempotent returns a batch of one record by an idempotent producer, at an offset.
func idempotent(t *testing.T, id int64, sequence int32, offset int64) record.Batch {
	b := record.NewBuilder(nil)
	b.ProducerID, b.ProducerEpoch, b.BaseSequence, b.BaseOffset = id, 0, sequence, offset
	b.Append(record.Record{Timestamp: 1, Value: []byte("v")})
	batch, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return batch
}

// Found by seed 1399: OffsetForLeaderEpoch then knew neither the leader's epoch nor the end of the one before.
func TestALeaderKeepsItsEpochIfAFullDiskRefusesItsFirstRecords(t *testing.T) {
	d := newPlainDriver(t, 1)
	d.appendThree(t, "stored")
	d.newEpoch()
	d.disk.SetFull(true)
	must(t, d.append())
	d.log.Drained(d.now, d.out)
	d.runUntilIdle()
	if epoch, end := d.log.Epochs().EndOffset(d.epoch, d.log.End()); epoch != d.epoch || end != 3 {
		t.Errorf("epoch %d gives epoch %d and offset %d", d.epoch, epoch, end)
	}
}

// The page cache takes the records of the failed sync for clean, so no later sync would store them.
func TestAFailedSyncOfACheckpointStopsALogThatWasTruncatedMeanwhile(t *testing.T) {
	d := newPlainDriver(t, 1)
	d.appendThree(t, "stored")
	d.tasks.Start(d.now, d.out, d.log.Checkpoint, nil)
	for len(d.completions) == 0 || d.completions[0].Kind != env.Sync {
		if !d.deliverCompletion() && !d.execute() {
			t.Fatal("the checkpoint syncs nothing")
		}
	}
	failed := d.completions[0]
	failed.Err, d.completions = &env.IOError{Kind: env.Sync, Err: errors.New("EIO")}, d.completions[1:]

	d.disk.SetFull(true)
	must(t, d.append())
	d.runUntilIdle()
	d.disk.SetFull(false)
	must(t, d.log.StopError())

	d.completions = append(d.completions, failed)
	d.runUntilIdle()
	if d.log.StopError() == nil {
		t.Error("the log accepts further records")
	}
}
