package disk

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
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
	d.db, err = pebble.Open(dir, options(lock, cacheBytes, log))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open state directory %s: %w: %s", dir, err, damageAdvice), lock.Close())
	}
	go func() { d.synced <- d.syncPeriodically() }()
	if err := d.loadID(); err != nil {
		return nil, errors.Join(fmt.Errorf("state directory %s: %w", dir, err), d.Close())
	}
	return d, nil
}

const damageAdvice = "if the state directory is damaged, delete it; the state is restored from the changelogs"

func (d *Disk) loadID() error {
	id, err := get(d.db, []byte("id"))
	if err == nil && id == nil {
		id = []byte(rand.Text())
		err = d.db.Set([]byte("id"), id, pebble.Sync)
	}
	d.ID = string(id)
	return err
}

func get(from pebble.Reader, key []byte) ([]byte, error) {
	found, closer, err := from.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	value := bytes.Clone(found)
	return value, closer.Close()
}

// syncInterval limits what must be restored after a crash.
const syncInterval = 5 * time.Second

func (d *Disk) syncPeriodically() (err error) {
	for ticks := time.Tick(syncInterval); err == nil; {
		select {
		case <-d.closing:
			return nil
		case <-ticks:
		}
		if d.unsynced.Swap(false) {
			err = d.sync()
		}
	}
	return err
}

// sync makes all writes durable.
func (d *Disk) sync() error { return d.db.LogData(nil, pebble.Sync) }

// Close syncs and closes the database. No store may be in use.
func (d *Disk) Close() error {
	close(d.closing)
	return errors.Join(<-d.synced, d.sync(), d.db.Close(), d.lock.Close())
}

// logger is a pebble.Logger.
type logger struct{ log *slog.Logger }

func (l logger) Infof(format string, args ...any)  { l.log.Debug(fmt.Sprintf(format, args...)) }
func (l logger) Errorf(format string, args ...any) { l.log.Error(fmt.Sprintf(format, args...)) }

// Fatalf must not return. Pebble calls it when it cannot write its log.
func (l logger) Fatalf(format string, args ...any) {
	l.log.Error("the state directory cannot be written, so the process ends: check its disk",
		"error", fmt.Sprintf(format, args...))
	os.Exit(1)
}

// dataCorruption replaces pebble's default, which ends the process. The read that found the damage
// returns an error.
func (l logger) dataCorruption(info pebble.DataCorruptionInfo) {
	l.log.Error("a file cannot be read: "+damageAdvice, "file", info.Path)
}

// backgroundError treats a full disk as a failed write of the log. Pebble would repeat its flush
// without end.
func (l logger) backgroundError(err error) {
	if errors.Is(err, syscall.ENOSPC) {
		l.Fatalf("%v", err)
	}
	l.Errorf("background error: %v", err)
}
