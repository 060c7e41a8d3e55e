package disk

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Disk is an open state directory.
type Disk struct {
	// ID identifies the instance. It stays the same as long as the directory exists.
	ID string

	db       *pebble.DB
	lock     *pebble.Lock
	unsynced atomic.Bool
	closing  chan struct{}
	synced   chan error // the result of syncPeriodically
}

// Open opens or creates a state directory. The database uses about three times cacheBytes.
func Open(dir string, cacheBytes int, log *slog.Logger) (*Disk, error) {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return nil, fmt.Errorf("state directory: %w", err)
	}
	lock, err := pebble.LockDirectory(dir, vfs.Default)
	if err != nil {
		return nil, fmt.Errorf("lock state directory %s: %w: each instance needs its own Options.Dir", dir, err)
	}
	d := &Disk{lock: lock, closing: make(chan struct{}), synced: make(chan error, 1)}
	if d.db, err = pebble.Open(dir, options(lock, cacheBytes, log)); err != nil {
		return nil, errors.Join(fmt.Errorf("open state directory %s: %w: %s", dir, err, damageAdvice), lock.Close())
	}
	go func() { d.synced <- d.syncPeriodically() }()
	if err := d.loadID(); err != nil {
		return nil, errors.Join(fmt.Errorf("state directory %s: %w", dir, err), d.Close())
	}
	return d, nil
}

const damageAdvice = "if the state directory is damaged, delete it; the state is restored from the changelogs"

func options(lock *pebble.Lock, cacheBytes int, log *slog.Logger) *pebble.Options {
	memTable := min(max(cacheBytes, 1<<20), 256<<20)
	o := &pebble.Options{
		Lock: lock, Logger: logger{log}, FormatMajorVersion: pebble.FormatVirtualSSTables,
		MemTableSize:          uint64(memTable),
		CacheSize:             int64(cacheBytes + 2*memTable), // pebble subtracts the memtables
		L0CompactionThreshold: 8, L0StopWritesThreshold: 64,
		// By default pebble ends the process. The read that found the damage returns an error.
		EventListener: &pebble.EventListener{DataCorruption: func(info pebble.DataCorruptionInfo) {
			log.Error("a file cannot be read: "+damageAdvice, "file", info.Path)
		}},
	}
	// A level inherits the options of the one above. The first two are rewritten too often for
	// compression to pay.
	o.Levels[0] = pebble.LevelOptions{FilterPolicy: bloom.FilterPolicy(10), IndexBlockSize: 64 << 10,
		Compression: func() *sstable.CompressionProfile { return sstable.NoCompression }}
	o.Levels[2].Compression = func() *sstable.CompressionProfile { return sstable.SnappyCompression }
	o.TargetFileSizes[0], o.LBaseMaxBytes = 8<<20, 256<<20
	// Windows delete as many keys as they add, and the scans for expired keys start after the
	// deleted ones. Extra compactions for deletions and reads would gain nothing.
	o.Experimental.TombstoneDenseCompactionThreshold, o.Experimental.ReadSamplingMultiplier = 2, -1
	return o
}

func (d *Disk) loadID() error {
	id, err := d.get([]byte("id"))
	if err == nil && id == nil {
		id = []byte(rand.Text())
		err = d.db.Set([]byte("id"), id, pebble.Sync)
	}
	d.ID = string(id)
	return err
}

func (d *Disk) get(key []byte) ([]byte, error) {
	value, closer, err := d.db.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return bytes.Clone(value), closer.Close()
}

func (d *Disk) syncPeriodically() (err error) {
	for ticks := time.Tick(time.Second); err == nil; {
		select {
		case <-d.closing:
			return nil
		case <-ticks:
		}
		if d.unsynced.Swap(false) {
			err = d.db.LogData(nil, pebble.Sync)
		}
	}
	return err
}

// Close syncs and closes the database. No store may be in use.
func (d *Disk) Close() error {
	close(d.closing)
	return errors.Join(<-d.synced, d.db.Close(), d.lock.Close())
}

// logger is a pebble.Logger.
type logger struct{ log *slog.Logger }

func (l logger) Infof(format string, args ...any)  { l.log.Debug(fmt.Sprintf(format, args...)) }
func (l logger) Errorf(format string, args ...any) { l.log.Error(fmt.Sprintf(format, args...)) }

// Fatalf must not return. Pebble calls it when it cannot write its log.
func (l logger) Fatalf(format string, args ...any) {
	l.log.Error("the state directory cannot be written, so the process ends: check its disk", "error", fmt.Sprintf(format, args...))
	os.Exit(1)
}
