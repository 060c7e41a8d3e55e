package storage_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"odradek/node/env"
	"odradek/node/storage"
)

// deleteRecords deletes the records before an offset, and waits for the end.
func (d *driver) deleteRecords(t *testing.T, to int64) {
	t.Helper()
	ended := false
	d.model.maxStart = max(d.model.maxStart, to)
	d.log.Retention().AdvanceStart(d.now, to, d.out, func(_ env.Time, err error, _ *env.Outbox) {
		must(t, err)
		ended = true
	})
	d.runUntilIdle()
	if !ended {
		t.Fatal("AdvanceStart did not end")
	}
	must(t, d.checkOffsets())
}

func TestTheRecoveryPointFileStaysShort(t *testing.T) {
	d := newPlainDriver(t, 1)
	d.fill(t, 400)
	longest := 0
	for to := int64(1); to <= d.log.End(); to++ {
		d.deleteRecords(t, to)
		file, _ := d.disk.Cached(dir + "/recovery-point")
		longest = max(longest, len(file))
	}
	if longest > 5000 {
		t.Fatalf("it had %d bytes", longest)
	}
	d.powerCut()
	must(t, d.reopen(true))
	if d.log.Start() != d.model.end() {
		t.Fatal(d.log.Start())
	}
}

func TestDeletedSegmentsLeaveNoFilesAndNoHandles(t *testing.T) {
	d := newPlainDriver(t, 2)
	d.fill(t, 100)
	d.deleteRecords(t, d.log.End())
	must(t, d.run(d.log.Checkpoint, nil))
	logs := slices.DeleteFunc(d.files(), func(file string) bool { return !strings.HasSuffix(file, ".log") })
	if len(logs) != 1 || len(d.openFiles) > 2 { // the last segment, and the recovery point
		t.Fatal(logs, d.openFiles)
	}
	if d.log.Producers().Len() == 0 {
		t.Fatal("the producers went with the records")
	}
}

func TestALargeJitterDoesNotEndASegmentAfterEachBatch(t *testing.T) {
	d := newPlainDriver(t, 2)
	d.config.SegmentBytes, d.config.SegmentMs, d.config.SegmentJitterMs = 1<<30, 1<<40, 1<<62
	d.fill(t, 20)
	logs := slices.DeleteFunc(d.files(), func(file string) bool { return !strings.HasSuffix(file, ".log") })
	if len(logs) != 1 {
		t.Fatal(logs)
	}
}

func TestRetentionStopsAtTheHighWatermark(t *testing.T) {
	d := newPlainDriver(t, 3)
	d.fill(t, 60)
	d.config.RetentionMs = 1000
	high := d.log.End() / 2
	d.now.Wall += 100_000
	d.log.Retention().Retain(d.now, high, d.out)
	d.runUntilIdle()
	if start := d.log.Start(); start == 0 || start > high {
		t.Fatalf("the start is %d, the high watermark %d", start, high)
	}
}

func TestRetentionBySizeLeavesThatSize(t *testing.T) {
	d := newPlainDriver(t, 4)
	d.fill(t, 60)
	d.config.RetentionBytes = d.log.Size() / 3
	d.log.Retention().Retain(d.now, d.log.End(), d.out)
	d.runUntilIdle()
	must(t, d.run(d.log.Checkpoint, nil))
	if size := d.log.Size(); size < d.config.RetentionBytes || d.log.Start() == 0 {
		t.Fatalf("%d bytes are left of %d, the start is %d", size, d.config.RetentionBytes, d.log.Start())
	}
}

// Unfinished operations of a deleted log must not affect a new log of the same name.
func TestADeletedLogLeavesItsSuccessorAlone(t *testing.T) {
	for seed := range uint64(200) {
		d := newPlainDriver(t, seed)
		for range 10 {
			must(t, d.append())
			d.log.Drained(d.now, d.out)
			d.runOne()
		}
		d.tasks.Start(d.now, d.out, d.log.Checkpoint, nil)
		d.log.Retention().AdvanceStart(d.now, min(1, d.log.Durable()), d.out, func(env.Time, error, *env.Outbox) {})
		for range d.rng.IntN(60) {
			d.runOne()
		}
		must(t, d.run(deleteAtOnce(d.log), nil))
		d.options.TopicID = env.NewUUID(d.rng)
		d.model = newModel()
		report, err := d.openOnce()
		must(t, err)
		if d.log.End() != 0 || !report.FoundTopic.IsZero() {
			t.Fatalf("seed %d: the successor has %d records of topic %v", seed, d.log.End(), report.FoundTopic)
		}
		must(t, d.append())
		d.runUntilIdle()
		want := []string{"00000000000000000000.log", "partition.metadata"}
		if got := d.files(); !slices.Equal(got, want) {
			t.Fatalf("seed %d: %v", seed, got)
		}
		if len(d.openFiles) != 1 {
			t.Fatalf("seed %d: open are %v", seed, d.openFiles)
		}
	}
}

func TestALogThatIsClosedTakesNothing(t *testing.T) {
	d := newPlainDriver(t, 5)
	d.fill(t, 2)
	must(t, d.run(d.log.Close, nil))
	if err := d.log.CheckAppendable(); err == nil {
		t.Fatal("it takes batches")
	}
	err := d.run(func(t *env.Task) error {
		_, err := d.log.Reader().ReadSlow(t, 0, 100, d.log.End(), true)
		return err
	}, nil)
	if err == nil || len(d.openFiles) > 0 {
		t.Fatal(err, d.openFiles)
	}
	var stopped = d.log.StopError()
	d.log.Retention().AdvanceStart(d.now, 1, d.out, func(_ env.Time, err error, _ *env.Outbox) {
		if err != stopped {
			t.Fatal(err)
		}
	})
	if err := d.run(d.log.Checkpoint, nil); err != stopped || storage.ErrBusy == err {
		t.Fatal(err)
	}
}

// From seed 307: the start passed the record with the largest timestamp during the search, which then found none.
func TestTheLargestTimestampIsFoundWhileRecordsAreDeleted(t *testing.T) {
	for seed := range uint64(40) {
		d := newPlainDriver(t, seed)
		d.fill(t, 12)
		d.deleteRecords(t, 1)
		to := d.log.Durable() - 1
		d.model.maxStart = to
		d.log.Retention().AdvanceStart(d.now, to, d.out, ignoreError)
		var found, wasMissing bool
		must(t, d.run(func(task *env.Task) (err error) {
			for i, isDeleted := 0, false; i < 100 && !isDeleted && err == nil; i++ {
				isDeleted = d.log.Start() == to
				_, _, _, found, err = d.log.Reader().MaxTimestamp(task, d.log.End())
				wasMissing = wasMissing || !found
			}
			return err
		}, nil))
		if found && wasMissing { // the last record need not have a timestamp
			t.Errorf("seed %d: for a time no record had the largest timestamp", seed)
		}
	}
}

// From a variant of seed 267: the disk was full during the checkpoint after a roll, and no record followed.
func TestDeletedSegmentsAreRemovedAfterAFailedCheckpoint(t *testing.T) {
	err := eachFailure(func(number int, full bool) (bool, error) {
		if !full {
			return false, nil
		}
		d := newPlainDriver(t, 6)
		d.config.SegmentBytes, d.config.SegmentMs = 1<<30, 1<<40
		d.fill(t, 10)
		d.config.RetentionMs = 1000
		d.now.Wall += 100_000
		d.log.Retention().AdvanceStart(d.now, 1, d.out, ignoreError)
		d.runUntilIdle()
		wasReached := d.failOperation(number, full)
		d.log.Retention().Retain(d.now, d.log.End(), d.out)
		d.runUntilIdle()
		reached := wasReached()
		d.log.Retention().Retain(d.now, d.log.End(), d.out)
		d.runUntilIdle()
		if d.log.StopError() == nil && slices.Contains(d.files(), "00000000000000000000.log") {
			return reached, errors.New("the expired segment is kept")
		}
		return reached, nil
	})
	must(t, err)
}

// From a variant of seed 140 with --share-groups: a full recovery-point was replaced before it had got its name.
func TestManyDeletionsOfRecordsMayRunAtOnce(t *testing.T) {
	for seed := range uint64(10) {
		d := newPlainDriver(t, seed)
		d.fill(t, 12)
		d.model.maxStart = 1
		for range 400 {
			d.log.Retention().AdvanceStart(d.now, 1, d.out, func(_ env.Time, err error, _ *env.Outbox) { must(t, err) })
		}
		d.runUntilIdle()
	}
}

// deleteAtOnce returns a task that deletes a log without a delay.
func deleteAtOnce(l *storage.Log) func(*env.Task) error {
	return func(t *env.Task) error {
		_, err := l.Delete(t, 0)
		return err
	}
}

// A request for an idle partition waits until its log is open.
func TestOpeningALogWithAnEmptyActiveSegmentWritesNothing(t *testing.T) {
	d := newPlainDriver(t, 25)
	d.config.RetentionMs = 1000
	d.appendThree(t, "v")
	d.now.Wall += 1001
	d.log.Retention().Retain(d.now, d.log.End(), d.out)
	d.runUntilIdle()
	must(t, d.run(d.log.Close, nil))

	writes := 0
	d.onOperation = func(op *env.Disk) {
		if op.Kind == env.Write {
			writes++
		}
	}
	_, err := d.openOnce()
	must(t, err)
	if writes > 0 || d.log.Start() != 3 || d.log.End() != 3 {
		t.Errorf("the log is [%d, %d], and was opened with %d writes", d.log.Start(), d.log.End(), writes)
	}
}

// The log is opened with an empty active segment, and a recovery point in the segment before it. Nothing is appended
// that would start a checkpoint.
func TestDeletedRecordsLeaveNoFileAfterAnInterruptedRoll(t *testing.T) {
	deletions := map[string]func(*driver){
		"DeleteRecords": func(d *driver) {
			d.log.Retention().AdvanceStart(d.now, d.log.End(), d.out, func(env.Time, error, *env.Outbox) {})
		},
		"retention": func(d *driver) { d.log.Retention().Retain(d.now, d.log.End(), d.out) },
	}
	for name, deleteAll := range deletions {
		t.Run(name, func(t *testing.T) {
			d := newPlainDriver(t, 25)
			d.config.RetentionMs = 1000
			d.appendThree(t, "v")
			must(t, d.run(d.log.Checkpoint, nil))
			d.appendThree(t, "w")
			d.config.SegmentBytes = d.log.Size()
			must(t, d.append()) // begins a segment
			for len(d.logFiles()) < 2 && d.runOne() {
			}
			d.crash()
			d.now.Wall += 1001
			_, err := d.openOnce()
			must(t, err)
			if files := d.logFiles(); len(files) != 2 || d.log.Start() != 0 || d.log.BytesToRecover() == 0 {
				t.Fatalf("the reopened log starts at %d, and has the files %v with %d bytes to recover",
					d.log.Start(), files, d.log.BytesToRecover())
			}

			deleteAll(d)
			d.runUntilIdle()
			if files := d.logFiles(); len(files) != 1 || d.log.Start() != 6 {
				t.Errorf("the log starts at %d, and has the files %v", d.log.Start(), files)
			}
		})
	}
}
