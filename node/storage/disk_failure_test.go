package storage_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/epochs"
	"odradek/node/storage/manifest"
)

// errInjected is the error of the operation that failOperation lets fail.
var errInjected = errors.New("injected error")

// failOperation lets one of the next disk operations fail, and returns a function that reports
// whether it was reached. The first operation has number 1. full means that the disk is full during
// this operation, instead of a device error.
func (w *world) failOperation(number int, full bool) (reached func() bool) {
	n := 0
	w.onOperation = func(op *env.Disk) {
		n++
		if full {
			w.disk.SetFull(n == number)
		}
		if full || n != number {
			return
		}
		switch op.Kind {
		case env.Sync, env.SyncDir:
			w.disk.FailNext(faults.EIOSync)
		case env.Write:
			w.disk.FailNext(faults.EIOWrite)
		case env.Read:
			w.disk.FailNext(faults.EIORead)
		}
	}
	w.failWith = func(op *env.Disk) error {
		switch op.Kind {
		case env.Open, env.Truncate, env.Mkdir, env.Rename, env.Remove, env.List:
			if n == number && !full {
				return &env.IOError{Kind: op.Kind, Path: op.Path, Err: errInjected}
			}
		}
		return nil
	}
	return func() bool {
		w.disk.SetFull(false)
		w.onOperation, w.failWith = nil, nil
		return n >= number
	}
}

// eachFailure calls run with each operation of a job failing, once with a device error and once on
// a full disk. run reports whether the job has so many operations.
func eachFailure(run func(number int, full bool) (reached bool, err error)) error {
	for _, full := range []bool{false, true} {
		for number := 1; ; number++ {
			reached, err := run(number, full)
			if err != nil {
				return fmt.Errorf("operation %d, on a full disk: %v: %w", number, full, err)
			}
			if !reached {
				break
			}
		}
	}
	return nil
}

func ignoreError(env.Time, error, *env.Outbox) {}

// writingJobs are jobs that write to the files of a log.
var writingJobs = []struct {
	name string
	run  func(*driver) error
}{
	{"checkpoint", func(d *driver) error {
		d.tasks.Start(d.now, d.out, d.log.Checkpoint, nil)
		return nil
	}},
	{"deletion of records", func(d *driver) error {
		d.model.maxStart = d.log.Durable() - 1
		d.log.Retention().AdvanceStart(d.now, d.model.maxStart, d.out, ignoreError)
		return nil
	}},
	{"retention", func(d *driver) error {
		d.config.RetentionBytes = 800
		d.log.Retention().Retain(d.now, d.log.AckLimit(), d.out)
		return nil
	}},
	{"truncation during a sync", func(d *driver) error {
		d.log.Drained(d.now, d.out)
		to := d.model.batches[len(d.model.batches)-1].BaseOffset()
		d.model.allowTruncation(d.log.Start(), to, false)
		d.log.Truncate(d.now, to, d.out, ignoreError)
		return nil
	}},
	{"full disk during a sync", func(d *driver) error {
		d.log.SetReplicated()
		d.log.Drained(d.now, d.out)
		d.disk.SetFull(true)
		d.config.SegmentBytes = 3000
		for range 6 {
			if err := d.append(); err != nil {
				return err
			}
		}
		return nil
	}},
}

func TestEachWriteOfALogMayFailOnce(t *testing.T) {
	must(t, failWritingJobs(t))
}

// failWritingJobs checks that nothing that a log claims to be durable is lost in a power cut after
// one operation of a job has failed.
func failWritingJobs(t *testing.T) error {
	t.Helper()
	for _, job := range writingJobs {
		for seed := range uint64(3) {
			err := eachFailure(func(number int, full bool) (bool, error) {
				d := newPlainDriver(t, seed)
				reached, err := d.runWithFailure(t, job.run, number, full)
				if err != nil {
					err = fmt.Errorf("%w\n  %s", err, strings.Join(d.trace, "\n  "))
				}
				return reached, err
			})
			if err != nil {
				return fmt.Errorf("%s, seed %d: %w", job.name, seed, err)
			}
		}
	}
	return nil
}

// runWithFailure runs a job on a log whose last records are not synced yet. One operation fails.
// Then it appends more records, cuts the power, and compares the log with the model.
func (d *driver) runWithFailure(
	t *testing.T, job func(*driver) error, number int, full bool,
) (reached bool, err error) {
	d.fill(t, 8)
	for range 3 {
		must(t, d.append())
	}
	d.runUntilIdle()
	reachedYet := d.failOperation(number, full)
	must(t, job(d))
	d.runUntilIdle()
	reached = reachedYet()
	d.model.truncate(d.log.End())
	for range 3 {
		if err := d.checkOffsets(); err != nil {
			return reached, err
		}
		if d.log.StopError() == nil {
			must(t, d.append())
			d.log.Drained(d.now, d.out)
			d.runUntilIdle()
		}
	}
	return reached, d.crashAndReopen(true)
}

func TestEachOperationOfARepairMayFailOnce(t *testing.T) {
	must(t, failRepairs(t))
}

// failRepairs checks that a repair that has succeeded is durable, and that one that has failed can
// be repeated.
func failRepairs(t *testing.T) error {
	t.Helper()
	return eachFailure(func(number int, full bool) (bool, error) {
		p, damaged := newRepairableLog(t)
		where := p.log.DamagedRanges()[0]
		reachedYet := p.failOperation(number, full)
		err := p.run(func(t *env.Task) error { return p.log.Repairer().Repair(t, where, damaged) }, nil)
		p.runUntilIdle()
		reached := reachedYet()
		p.powerCut()
		for p.openAndScrub() != nil {
			p.powerCut()
		}
		if left := p.log.DamagedRanges(); (err == nil && len(left) > 0) || p.log.End() != p.model.end() {
			return reached, fmt.Errorf("after the repair (%w) and a power cut %v is damaged in [0, %d]",
				err, left, p.log.End())
		}
		if err := p.repairAll(); err != nil {
			return reached, err
		}
		return reached, p.checkReadable()
	})
}

// openManifest opens the manifest in a new process, and returns what the previous one left.
func (w *world) openManifest(t *testing.T) (l *manifest.Writer, before manifest.Manifest, known bool) {
	t.Helper()
	l = &manifest.Writer{Dir: "d", Tasks: w.tasks, OnFailure: func(err error) { t.Error(err) }}
	must(t, w.run(func(task *env.Task) error {
		return l.Open(task, func(m *manifest.Manifest, was bool) { before, known = *m, was })
	}, nil))
	w.runUntilIdle()
	return l, before, known
}

// TestEachWriteOfAManifestMayFailOnce checks that an entry is durable once the manifest says so.
func TestEachWriteOfAManifestMayFailOnce(t *testing.T) {
	must(t, eachFailure(func(number int, full bool) (bool, error) {
		w := newWorld(1)
		l, _, _ := w.openManifest(t)
		idle := manifest.IdleLog{TopicID: env.NewUUID(w.rng), End: 7, Epochs: &epochs.Cache{}}
		l.Add(w.now, idle.Entry("idle-0"), w.out)
		w.runUntilIdle()
		var failure error
		l.OnFailure = func(err error) { failure = err }
		replaced, hasMark, mark := false, false, env.NewUUID(w.rng)
		reachedYet := w.failOperation(number, full)
		l.ReplaceIdleEntry(w.now, manifest.ExpectedLog{TopicID: idle.TopicID, End: 8}.Entry("idle-0"), func() {
			replaced = failure == nil
		}, w.out)
		l.SetStorageMark(w.now, env.UUID{}, mark, func(ok bool) { hasMark = ok && failure == nil }, w.out)
		w.runUntilIdle()
		reached := reachedYet()
		w.powerCut()
		_, m, known := w.openManifest(t)
		if _, isIdle := m.Idle["idle-0"]; !known || (replaced && isIdle) || (hasMark && m.StorageMarks[1] != mark) {
			return reached, fmt.Errorf("replaced %v, hasMark %v: %+v", replaced, hasMark, m)
		}
		if !reached && (!replaced || !hasMark) {
			return reached, errors.New("without a failure nothing was written")
		}
		return reached, nil
	}))
}

// After a full disk the recovery point that a checkpoint could not write is written together with
// the next start of the log. Old segments are then deleted while another checkpoint saves them.
func TestACheckpointIgnoresSegmentsThatAreDeletedMeanwhile(t *testing.T) {
	for seed := range uint64(20) {
		d := newPlainDriver(t, seed)
		d.failWith = func(op *env.Disk) error {
			if op.Kind == env.Write && strings.Contains(d.openFiles[op.File], checkpoint.PointFile) {
				return env.ErrNoSpace
			}
			return nil
		}
		d.fill(t, 12)
		d.failWith = nil
		d.tasks.Start(d.now, d.out, d.log.Checkpoint, nil)
		d.log.Retention().AdvanceStart(d.now, d.log.Durable(), d.out, ignoreError)
		d.runUntilIdle()
		if err := d.log.StopError(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}
