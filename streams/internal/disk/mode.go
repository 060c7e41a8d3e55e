package disk

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// mode is a set of options of the database. Pebble cannot change them while it is open.
//
//	small --> large <--> restoring          small --> restoring
type mode string

const (
	small     mode = "small"     // small buffers, for state that is small and rarely read from the disk
	large     mode = "large"     // all buffers
	restoring mode = "restoring" // files are merged afterwards, in fewer passes
)

// hasLog reports whether the mode has a write-ahead log. The others write a table instead of syncing
// the log, which would cause too many compactions of large state.
func (m mode) hasLog() bool { return m == large }

// These numbers decide when the mode changes. Sizes are multiples of the cacheBytes of Open.
const (
	largeFiles   = 16     // the size of the files from which state is large
	longRestore  = 2      // what a restore writes before it gets its own mode
	readWeight   = 10     // the writes for each read, below which reads are frequent
	frequentRead = 50_000 // the number of frequent reads that end the small mode
)

// CacheBytes returns how much memory the cache above the disk should use now.
func (d *Disk) CacheBytes() int {
	if d.mode == small {
		return d.cacheBytes / 4
	}
	return d.cacheBytes
}

// Adapt changes the mode if the use since the last call needs another. onlyRestores says that the
// next writes only restore state. For a change the database is closed, and concurrent reads wait.
// After a restore that lasts until its files are merged. After an error the disk can only be closed.
func (d *Disk) Adapt(onlyRestores bool) error {
	next := d.nextMode(onlyRestores)
	if next == d.mode {
		return nil
	}
	d.log.Debug("the state directory changes its mode", "from", d.mode, "to", next)
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.reopen(next); err != nil {
		return fmt.Errorf("open state directory %s again: %w: %s", d.dir, err, damageAdvice)
	}
	return nil
}

// reopen keeps all state or fails. A deleted database or write-ahead log must not look like an
// empty one, because the worker continues without a restore.
func (d *Disk) reopen(m mode) (err error) {
	err = errors.Join(d.db.Flush(), d.db.Close())
	if d.db, d.mode = nil, m; err == nil {
		o := d.options()
		o.ErrorIfNotExists = true
		d.db, err = pebble.Open(d.dir, o)
	}
	return err
}

func (d *Disk) nextMode(onlyRestores bool) mode {
	written := d.writtenBytes.Swap(0)
	if d.restoredBytes += written; !onlyRestores {
		d.restoredBytes = 0
	}
	switch {
	case d.restoredBytes > longRestore*int64(d.cacheBytes):
		return restoring
	case d.mode != small || d.hasFrequentReads() || d.hasLargeFiles(written):
		return large
	}
	return small
}

// hasFrequentReads compares reads with writes. Earlier writes do not outweigh later reads.
func (d *Disk) hasFrequentReads() bool {
	d.excessReads = max(0, d.excessReads+readWeight*d.reads.Swap(0)-d.writes.Swap(0))
	return d.excessReads > readWeight*frequentRead
}

// hasLargeFiles looks at the files only when they may have grown by cacheBytes.
func (d *Disk) hasLargeFiles(written int64) bool {
	if d.bytesUntilLook -= written; d.bytesUntilLook > 0 {
		return false
	}
	d.bytesUntilLook = int64(d.cacheBytes)
	return d.db.Metrics().Total().TablesSize > largeFiles*int64(d.cacheBytes)
}

func (d *Disk) options() *pebble.Options {
	o, memTable, blocks := d.largeOptions(), d.cacheBytes, d.cacheBytes
	switch d.mode {
	case small: // more files are merged at once, because each is smaller
		memTable, blocks, o.L0CompactionThreshold = memTable/4, blocks/16, 40
		o.Levels[0].BlockSize, o.Levels[0].IndexBlockSize, o.Levels[2].Compression = 8<<10, 8<<10, nil
		for level := range o.TargetFileSizes {
			o.TargetFileSizes[level] = 2 << 20 // the writer of a file keeps its filter in memory
		}
	case restoring:
		blocks, o.Levels[0].BlockSize = blocks/16, 32<<10
		o.L0CompactionThreshold, o.L0CompactionFileThreshold = 160, 20_000
	case large:
	}
	o.DisableWAL = !d.mode.hasLog()
	memTable = min(max(memTable, 1<<20), 256<<20)
	o.MemTableSize, o.CacheSize = uint64(memTable), int64(blocks+2*memTable) // pebble subtracts the memtables
	return o
}

func (d *Disk) largeOptions() *pebble.Options {
	log := logger{d.log}
	o := &pebble.Options{
		FS: bufferedFS{vfs.Default}, Lock: d.lock, Logger: log, FormatMajorVersion: pebble.FormatVirtualSSTables,
		L0CompactionThreshold: 8, L0StopWritesThreshold: 200, LBaseMaxBytes: 256 << 20,
		EventListener: &pebble.EventListener{DataCorruption: log.dataCorruption, BackgroundError: log.backgroundError},
	}
	// A level inherits the options of the one above. The first two are rewritten too often for
	// compression to pay.
	o.Levels[0] = pebble.LevelOptions{FilterPolicy: bloom.FilterPolicy(10), IndexBlockSize: 64 << 10,
		Compression: func() *sstable.CompressionProfile { return sstable.NoCompression }}
	o.Levels[2].Compression = func() *sstable.CompressionProfile { return sstable.SnappyCompression }
	o.TargetFileSizes[0] = 8 << 20
	// Windows delete as many keys as they add, and the scans for expired keys start after the
	// deleted ones. Extra compactions for deletions and reads would gain nothing.
	o.Experimental.TombstoneDenseCompactionThreshold, o.Experimental.ReadSamplingMultiplier = 2, -1
	return o
}
