package host

import (
	"errors"
	"runtime"
	"strings"
	"testing"

	"odradek/node/env"
)

// hungFixture is a disk with one worker for each of the directories "a" and "ab". Writes in "a" hang until release.
type hungFixture struct {
	*diskFixture
	files   *memoryFileSystem
	dir     *logDir
	file    env.FileID // "a/f"
	hanging env.OpID   // a write to it
	release func()
}

func newHungFixture(t *testing.T) *hungFixture {
	m, box := newMemoryFileSystem("a", "ab"), newMailbox()
	dirs, other := newLogDirs(Config{FileSystem: m, Dirs: []string{"a", "ab"}, MaxDescriptors: 4}.withDefaults())
	f := &hungFixture{files: m, dir: dirs[0]}
	f.diskFixture = &diskFixture{t: t, disk: newDisk(other, box, 1, dirs...), box: box, out: env.NewOutbox(0)}
	entered, released := make(chan struct{}), make(chan struct{})
	m.onCall = func(call, name string) error {
		if call == "write*1" && strings.HasPrefix(name, "a/") {
			close(entered)
			<-released
		}
		return nil
	}
	f.release = func() { close(released) }
	f.file = f.open("a/f")
	f.hanging = f.submit(write(f.file, 0, "late"))[0]
	receive(t, entered)
	return f
}

func TestADirectoryThatHangsDelaysNoOther(t *testing.T) {
	f := newHungFixture(t)
	defer f.disk.stop(testTimeout)
	defer f.release()
	x, y := f.open("ab/x"), f.open("ab/y") // more than may be open
	rename := env.Disk{Kind: env.Rename, Path: "ab/x", To: "ab/z"}
	expect(t, outcomes(f.run(write(x, 0, "x"), write(y, 0, "y"), syncOf(x), rename)), "ok ok ok ok")
	for check := range stallChecks + 1 {
		if got := f.disk.checkStall(f.dir); got != (check == stallChecks) {
			t.Errorf("check %d: stalled is %v", check, got)
		}
	}
}

func TestOperationsOfAnAbandonedDirectoryFailOnceAndWithoutACall(t *testing.T) {
	f := newHungFixture(t)
	queued := f.submit(syncOf(f.file), env.Disk{Kind: env.Remove, Path: "a/f"},
		env.Disk{Kind: env.Mkdir, Path: "ab/d", After: f.hanging})
	f.dir.isAbandoned.Store(true)
	f.disk.abandon(f.dir)
	for range 1 + len(queued) {
		done, want := f.next(), env.ErrAbandoned
		if done.Op == queued[2] {
			want = env.ErrSkipped
		}
		if !errors.Is(done.Err, want) {
			t.Errorf("%v: %v", done.Kind, done.Err)
		}
	}
	if f.disk.pin(f.file) != nil || f.dir.lateCalls.Load() != 1 {
		t.Error("a response can read the file, or requests can reuse the memory of the write")
	}

	f.release()
	for f.dir.lateCalls.Load() > 0 {
		runtime.Gosched()
	}
	expect(t, outcomes(f.run(write(f.file, 4, "next"), env.Disk{Kind: env.Close, File: f.file})), "io ok")
	if !f.disk.stop(testTimeout) {
		t.Error("the disk does not stop")
	}
	expect(t, strings.Join(f.files.history(), ", "), "open a/f, write*1 a/f")
}

func TestADiskStopsWhileAnAbandonedCallHangs(t *testing.T) {
	f := newHungFixture(t)
	f.dir.isAbandoned.Store(true)
	f.disk.abandon(f.dir)
	if !f.disk.stop(testTimeout) {
		t.Error("the disk does not stop")
	}
	f.release()
}
