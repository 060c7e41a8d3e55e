package host

import (
	"errors"
	"os"
	"runtime"
	"syscall"
	"testing"

	"odradek/node/env"
)

// Each sequence of four changes is submitted at once, with the syncs, as a machine does. The cache has room for one
// file, so that a write to the other file closes it.
func TestASyncCoversAllChangesThatWereSubmittedBeforeIt(t *testing.T) {
	const write, lazyWrite, truncate, evict, sync, kinds, length = 0, 1, 2, 3, 4, 5, 4
	for sequence := range kinds * kinds * kinds * kinds {
		m := newMemoryFileSystem("d")
		m.canReserve = true
		b := &diskFixture{t: t, box: newMailbox(), out: env.NewOutbox(0)}
		b.disk = newDisk(newFileCache(m, 1), b.box, 2)
		file, other, want := b.open("d/file.tmp"), b.open("d/other"), ""
		var ops []env.Disk
		for i, rest := 0, sequence; i < length; i, rest = i+1, rest/kinds {
			switch kind, data := rest%kinds, []byte{'a' + byte(i), '.'}; kind {
			case write, lazyWrite:
				op := env.Disk{Kind: env.Write, File: file, Off: int64(len(want)), Data: data, Lazy: kind == lazyWrite}
				ops, want = append(ops, op), want+string(data)
			case truncate:
				want = want[:len(want)/2]
				ops = append(ops, env.Disk{Kind: env.Truncate, File: file, Off: int64(len(want))})
			case evict:
				b.run(append(ops, env.Disk{Kind: env.Nop})...)
				b.run(env.Disk{Kind: env.Write, File: other, Data: data})
				ops = nil
			case sync:
				ops = append(ops, env.Disk{Kind: env.Sync, File: file})
			}
		}
		synced := b.submit(append(ops, env.Disk{Kind: env.Sync, File: file})...)[len(ops)]
		renamed := b.submit(env.Disk{Kind: env.Rename, Path: "d/file.tmp", To: "d/file", After: synced})[0]
		last := b.submit(env.Disk{Kind: env.SyncDir, Path: "d", After: renamed})[0]
		for done := b.next(); done.Op != last; done = b.next() {
			if done.Err != nil {
				t.Fatal(done.Err)
			}
		}
		left := m.powerCut().files["d/file"]
		if !b.disk.stop(testTimeout) || left == nil || string(left.cached) != want {
			t.Fatalf("a power cut leaves %q instead of %q after %q", left.cachedOrNil(), want, m.history())
		}
	}
}

func TestTheSyncOfARealFileReachesTheKernel(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux is known to refuse a sync of this device")
	}
	f, _, err := osFileSystem{}.Open(os.DevNull, env.Existing)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(f.Sync(), f.Close()); !errors.Is(err, syscall.EINVAL) {
		t.Fatalf("the sync of %s has returned %v", os.DevNull, err)
	}
}
