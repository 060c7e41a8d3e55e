package storage_test

import (
	"testing"

	"odradek/node/env"
)

// A start that could not be written stays in the next recovery point, which is then ahead of the log.
func TestAFullDiskKeepsTheRecordsOfAFailedDeletion(t *testing.T) {
	d := newPlainDriver(t, 25)
	d.config.RetentionMs = 1000
	d.appendThree(t, "v")
	d.now.Wall += 1001
	d.onOperation = func(op *env.Disk) { d.disk.SetFull(op.Kind == env.Write) }
	d.log.Retention().Retain(d.now, d.log.End(), d.out) // rolls the segment, but cannot write the start
	d.runUntilIdle()
	d.onOperation = nil
	d.disk.SetFull(false)
	must(t, d.run(d.log.Checkpoint, nil))

	d.disk.SetFull(true)
	must(t, d.append())
	d.log.Drained(d.now, d.out)
	d.runUntilIdle()
	if d.log.Start() != 0 || d.log.End() != 3 || d.failures != 1 {
		t.Fatalf("the log is [%d, %d] after %d failures", d.log.Start(), d.log.End(), d.failures)
	}
	if files := d.logFiles(); len(files) != 1 || files[0] != "00000000000000000000.log" {
		t.Errorf("the log starts at 0, but has the files %v", files)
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
			d.now.Wall += 1001
			d.onOperation = func(op *env.Disk) { d.disk.SetFull(op.Kind == env.Write) }
			d.log.Retention().Retain(d.now, d.log.End(), d.out) // rolls the segment, but can write nothing
			d.runUntilIdle()
			d.onOperation = nil
			d.disk.SetFull(false)
			d.powerCut()
			_, err := d.openOnce()
			must(t, err)
			if files := d.logFiles(); len(files) != 2 || d.log.Start() != 0 {
				t.Fatalf("the reopened log starts at %d, and has the files %v", d.log.Start(), files)
			}

			deleteAll(d)
			d.runUntilIdle()
			if files := d.logFiles(); len(files) != 1 || d.log.Start() != 3 {
				t.Errorf("the log starts at %d, and has the files %v", d.log.Start(), files)
			}
		})
	}
}
