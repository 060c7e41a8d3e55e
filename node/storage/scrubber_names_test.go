package storage_test

import (
	"strings"
	"testing"

	"odradek/node/env"
	"odradek/node/storage"
)

// The real host keeps lazy writes in memory and reads them from there. The file is shorter meanwhile.
func TestTheScrubAcceptsAFileThatLacksOnlyLazyWrites(t *testing.T) {
	d := newDriver(1)
	d.journalConfig.bytes, d.journalConfig.large, d.config = 32<<10, 1<<20, storage.DefaultConfig()
	must(t, d.reopen(true))
	d.runUntilIdle()
	d.appendThree(t, "written")
	d.drained()
	d.runUntilIdle()

	var last *env.Disk // the lazy write that is in memory
	isOpened := false  // reads before that leave it there, as if it had been made after them
	d.onResult = func(op *env.Disk, done *env.DiskDone) {
		switch {
		case op.Lazy:
			last = &env.Disk{File: op.File, Off: op.Off, Len: len(op.Data)}
		case last == nil:
		case op.Kind == env.Open && strings.HasSuffix(op.Path, ".log"):
			done.Size, isOpened = last.Off, true
		case isOpened && op.Kind == env.Read && op.File == last.File && op.Off+int64(op.Len) > last.Off+int64(last.Len):
			last = nil
		}
	}
	d.appendThree(t, "delayed")
	d.drained()
	d.runUntilIdle()
	if last == nil {
		t.Fatal("the write was not lazy")
	}
	must(t, d.run(func(t *env.Task) (err error) {
		for ended := false; !ended && err == nil; {
			_, _, ended, err = d.log.Scrubber().Scrub(t, 1)
		}
		return err
	}, nil))
}
