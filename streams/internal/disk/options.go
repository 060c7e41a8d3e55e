package disk

import (
	"log/slog"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

func options(lock *pebble.Lock, cacheBytes int, to *slog.Logger) *pebble.Options {
	log, memTable := logger{to}, min(max(cacheBytes, 1<<20), 256<<20)
	o := &pebble.Options{
		FS: bufferedFS{vfs.Default}, Lock: lock, Logger: log, FormatMajorVersion: pebble.FormatVirtualSSTables,
		MemTableSize: uint64(memTable), CacheSize: int64(cacheBytes + 2*memTable), // pebble subtracts the memtables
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
