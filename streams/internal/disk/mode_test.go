package disk

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"odradek/streams/internal/core"
)

const testCacheBytes = 256 << 10

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// filler writes numbered keys to one store.
type filler struct {
	*Disk
	t    *testing.T
	keys int
}

func newFiller(t *testing.T) *filler {
	f := &filler{t: t}
	f.open(t.TempDir())
	t.Cleanup(func() { must(t, f.Close()) })
	return f
}

func (f *filler) open(dir string) {
	d, err := Open(dir, testCacheBytes, slog.Default())
	must(f.t, err)
	f.Disk = d
}

func (f *filler) store() core.Store { return f.Store(core.Partition{Topic: "log"}) }

func (f *filler) write(keys, valueBytes int) {
	changes := make([]core.Change, keys)
	for i := range changes {
		changes[i] = core.Change{Key: fmt.Sprint(f.keys), Value: bytes.Repeat([]byte{1}, valueBytes)}
		f.keys++
	}
	must(f.t, f.store().Apply(changes, core.Checkpoint{Position: int64(f.keys)}))
}

func (f *filler) read(times int) {
	for range times {
		_, err := f.store().Get([]byte("0"))
		must(f.t, err)
	}
}

func (f *filler) adapt(onlyRestores bool, want mode) {
	f.t.Helper()
	if must(f.t, f.Adapt(onlyRestores)); f.mode != want {
		f.t.Fatalf("the mode is %s, want %s", f.mode, want)
	}
}

func (f *filler) checkKeys() {
	f.t.Helper()
	found := 0
	must(f.t, f.store().Scan(nil, nil, func(_, _ []byte) bool {
		found++
		return true
	}))
	c, err := f.store().Checkpoint()
	if must(f.t, err); found != f.keys || c.Position != int64(f.keys) {
		f.t.Fatalf("there are %d keys and the position is %d, want %d", found, c.Position, f.keys)
	}
}

func TestOnlyFrequentReadsEnlargeTheBuffers(t *testing.T) {
	f := newFiller(t)
	for range 2 { // the reads are rare among these writes
		f.read(frequentRead * 2 / 3)
		f.writes.Add(readWeight * frequentRead * 10)
		f.adapt(false, small)
	}
	before := f.CacheBytes()
	f.write(10, 1)
	f.read(frequentRead + 10)
	f.adapt(false, large)
	f.checkKeys()
	if before != testCacheBytes/4 || f.CacheBytes() != testCacheBytes {
		t.Errorf("the cache went from %d to %d bytes", before, f.CacheBytes())
	}
}

func TestLargeFilesEnlargeTheBuffersAlsoAfterARestart(t *testing.T) {
	f := newFiller(t)
	for _, want := range []mode{small, large} {
		f.write(largeFiles*2/3, testCacheBytes)
		must(t, f.db.Flush())
		f.adapt(false, want)
	}
	must(t, f.Close())
	f.open(f.dir)
	f.adapt(false, large)
	f.checkKeys()
}

func TestARestoreWithoutALogLosesNothingAtItsEnd(t *testing.T) {
	for name, end := range map[string]func(*filler){
		"the tasks run":      func(f *filler) { f.adapt(false, large) },
		"the instance stops": func(f *filler) { must(f.t, f.Close()); f.open(f.dir) },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFiller(t)
			f.write(1, testCacheBytes)
			f.adapt(true, small)
			f.write(longRestore, testCacheBytes)
			f.adapt(true, restoring)
			f.write(10, 1)
			end(f)
			f.checkKeys()
		})
	}
}

func TestReadsContinueThroughChangesOfTheMode(t *testing.T) {
	f := newFiller(t)
	f.write(1, 1)
	var readers sync.WaitGroup
	var done atomic.Bool
	defer readers.Wait()
	defer done.Store(true)
	readers.Go(func() {
		for !done.Load() {
			if value, err := f.store().Get([]byte("0")); value == nil {
				t.Errorf("the key is missing: %v", err)
				return
			}
		}
	})
	for range 3 {
		f.write(longRestore+1, testCacheBytes)
		f.adapt(true, restoring)
		f.adapt(false, large)
	}
}

func (f *filler) remove(pattern string) {
	files, err := filepath.Glob(filepath.Join(f.dir, pattern))
	if must(f.t, err); len(files) == 0 {
		f.t.Fatalf("no file matches %s", pattern)
	}
	for _, file := range files {
		must(f.t, os.Remove(file))
	}
}

func TestAChangeOfTheModeDoesNotNeedTheLog(t *testing.T) {
	f := newFiller(t)
	must(t, f.reopen(large))
	f.write(10, 1)
	f.remove("*.log")
	must(t, f.reopen(restoring))
	f.checkKeys()
}

// A copy of the open directory is what a killed process leaves.
func TestAKillKeepsTheIDAndAllSyncedWrites(t *testing.T) {
	f := newFiller(t)
	for _, m := range []mode{small, restoring, large} {
		checkCopy := func() {
			dir, copied := t.TempDir(), &filler{t: t, keys: f.keys}
			_, err := vfs.Clone(vfs.Default, vfs.Default, f.dir, dir)
			must(t, err)
			copied.open(dir)
			copied.checkKeys()
			if must(t, copied.Close()); copied.ID != f.ID {
				t.Errorf("%s: the id is %s, want %s", m, copied.ID, f.ID)
			}
		}
		if m == small {
			checkCopy()
		} else {
			must(t, f.reopen(m))
		}
		f.write(10, 1)
		must(t, f.use(f.sync))
		checkCopy()
	}
}

func TestADeletedDatabaseIsNotOpenedAsAnEmptyOne(t *testing.T) {
	f := newFiller(t)
	f.remove("*")
	f.reads.Add(2 * frequentRead)
	if err := f.Adapt(false); err == nil || !strings.Contains(err.Error(), damageAdvice) {
		t.Fatalf("got %v, want advice", err)
	}
	if _, err := f.store().Get([]byte("0")); !errors.Is(err, pebble.ErrClosed) {
		t.Errorf("a later read returns %v", err)
	}
}

func TestASyncOfATableWritesItsBuffer(t *testing.T) {
	name := filepath.Join(t.TempDir(), "1.sst")
	f, err := bufferedFS{vfs.Default}.Create(name, vfs.WriteCategoryUnspecified)
	must(t, err)
	syncTo := func() error {
		_, err := f.SyncTo(1)
		return err
	}
	for i, finish := range []func() error{syncTo, f.SyncData, f.Sync, f.Close} {
		_, err := f.Write([]byte{1})
		must(t, errors.Join(err, finish()))
		if data, err := os.ReadFile(name); len(data) != i+1 {
			t.Errorf("after call %d the file has %d bytes: %v", i, len(data), err)
		}
	}
}
