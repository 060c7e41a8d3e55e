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
