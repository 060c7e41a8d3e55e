package disk

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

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
	dir  string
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
	f.Disk, f.dir = d, dir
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

func (f *filler) checkKeys() {
	f.t.Helper()
	found := 0
	must(f.t, f.store().Scan(nil, nil, func(_, _ []byte) bool {
		found++
		return true
	}))
	c, err := f.store().Checkpoint()
	must(f.t, err)
	if found != f.keys || c.Position != int64(f.keys) {
		f.t.Fatalf("there are %d keys and the position is %d, want %d", found, c.Position, f.keys)
	}
}

// A copy of the open directory is what a killed process leaves.
func TestAKillKeepsTheIDAndAllSyncedWrites(t *testing.T) {
	f := newFiller(t)
	for range 2 {
		dir, copied := t.TempDir(), &filler{t: t, keys: f.keys}
		_, err := vfs.Clone(vfs.Default, vfs.Default, f.dir, dir)
		must(t, err)
		copied.open(dir)
		copied.checkKeys()
		must(t, copied.Close())
		if copied.ID != f.ID {
			t.Errorf("the id is %s, want %s", copied.ID, f.ID)
		}
		f.write(10, 1)
		must(t, f.sync())
	}
}

func TestASnapshotDoesNotSeeLaterWrites(t *testing.T) {
	f := newFiller(t)
	must(t, f.store().Snapshot(func(v core.View) error {
		f.write(1, 1)
		value, err := v.Get([]byte("0"))
		if value != nil {
			t.Errorf("the snapshot has %q", value)
		}
		return err
	}))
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
