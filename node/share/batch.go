package share

import (
	"hash/fnv"

	"odradek/node/record"
)

// Key is the hash of a record's key. Keys with the same hash share one order, which costs only parallelism.
type Key uint64

// Values of Key that are not hashes.
const (
	NoRecord Key = iota // compaction has removed it
	NoKey
)

// KeyOf returns the Key for the bytes of a key, which may be nil.
func KeyOf(key []byte) Key {
	if key == nil {
		return NoKey
	}
	h := fnv.New64a()
	_, _ = h.Write(key) // it never fails
	return max(Key(h.Sum64()), NoKey+1)
}

// Batch describes a range of offsets within one batch of the log, or between two.
type Batch struct {
	record.Range
	Data record.Batch // nil: the offsets have no records, or aborted ones
	Keys []Key        // one for each offset; nil: there is no order

	IsMarker bool // it ends a transaction, and so has no records on any replica
}

func (b *Batch) keyAt(offset int64) Key {
	switch {
	case b.Data == nil:
		return NoRecord
	case b.Keys == nil:
		return NoKey
	}
	return b.Keys[offset-b.From]
}

// Log is what a Partition knows of the log.
type Log struct {
	record.Range                           // the offsets that consumers may read
	BatchAt      func(offset int64) *Batch // returns nil if the offset has to be read first
}

// Find is BatchAt, also for offsets that retention has removed.
func (l Log) Find(offset int64) *Batch {
	if offset < l.From {
		return &Batch{Range: record.Range{From: offset, To: l.From}}
	}
	return l.BatchAt(offset)
}
