package core

import (
	"errors"
	"fmt"
	"time"
)

// Partition names a partition of a topic.
type Partition struct {
	Topic string
	Index int32
}

func (p Partition) String() string { return fmt.Sprintf("%s-%d", p.Topic, p.Index) }

// Header is a header of a record.
type Header struct {
	Key   string
	Value []byte
}

// Record is an encoded record. A nil key or value is Kafka's null.
type Record struct {
	Key, Value []byte
	Headers    []Header
	Time       int64 // in milliseconds since 1970
	Offset     int64
}

// Output is a record to produce.
type Output struct {
	To Partition
	Record
}

// Batch is the next committed records of a partition.
type Batch struct {
	From    Partition
	Records []Record
	Next    int64 // the offset after the records and transaction markers; 0 if there are none
	End     int64 // the last stable offset
}

// Offsets has an offset for each of some partitions.
type Offsets map[Partition]int64

// Commit is a committed offset.
type Commit struct {
	Offset   int64
	Metadata string
}

// Commits has a Commit for each of some partitions.
type Commits map[Partition]Commit

// ErrUnstable means that an open transaction contains offsets of the group.
var ErrUnstable = errors.New("a transaction of the previous owner is open")

// Client is a member of the application's group. It is not used again after an error other than
// ErrUnstable.
type Client interface {
	// Committed returns the offsets of the group, for those partitions that have one.
	Committed([]Partition) (Commits, error)
	// Bounds returns log start offsets and high watermarks.
	Bounds([]Partition) (starts, ends Offsets, err error)
	// Ends returns high watermarks, or none if a leader is not available.
	Ends([]Partition) (Offsets, error)
	// NextOffset returns an offset such that Poll returns nothing from the given one up to it.
	NextOffset(p Partition, offset int64) (int64, error)

	// Consume adds a partition to those that Poll reads, and StopConsuming removes it.
	Consume(p Partition, offset int64)
	StopConsuming(Partition)
	// SetPaused suspends or resumes the reading of a partition.
	SetPaused(p Partition, paused bool)
	// Poll returns records. If there are none, it waits for at most the given time.
	Poll(wait time.Duration) ([]Batch, error)

	// Produce sends records, and begins a transaction if necessary. It does not keep the slice,
	// but may use keys and values until Flush returns. Tasks call it concurrently.
	Produce([]Output) error
	// Flush waits for all acknowledgements. For each call of Produce, it returns the offset after
	// the last record. The highest one counts for a partition.
	Flush() (Offsets, error)
	// Commit commits offsets and ends the transaction. It fails if the group may have given a
	// task of this member to another one.
	Commit(Commits) error

	// Purge deletes the records before the offsets, if it can.
	Purge(Offsets)
	// Rebalance requests a new assignment.
	Rebalance()
}

// Checkpoint describes the prefix of a changelog partition that a Store contains.
type Checkpoint struct {
	TopicID  [16]byte // changes when the application is reset
	Position int64    // the next offset to apply
	Saved    int64    // wall-clock time in milliseconds
}

// Change is a new value of a key in a Store. A nil value deletes.
type Change struct {
	Key   string
	Value []byte
}

// Disk has the local copies of changelog partitions.
type Disk interface {
	Store(changelog Partition) Store
}

// View reads an ordered map.
type View interface {
	// Get returns a copy of the value, or nil.
	Get(key []byte) ([]byte, error)
	// Scan visits the keys in [from, to) in order, until visit returns false. A nil to is no
	// limit. The arguments of visit are valid during the call, and it must not use the disk.
	Scan(from, to []byte, visit func(key, value []byte) bool) error
}

// Store is an ordered map. A crash may undo the latest calls that change it, but no part of
// one. Different stores may be used concurrently.
type Store interface {
	View
	// Snapshot calls read with a view that later changes do not affect.
	Snapshot(read func(View) error) error
	// Apply writes changes in their order, and the checkpoint.
	Apply([]Change, Checkpoint) error
	// DeleteRange removes the keys in [from, to).
	DeleteRange(from, to []byte) error
	// Checkpoint returns the last one applied, or zero.
	Checkpoint() (Checkpoint, error)
	// Clear removes all keys and the checkpoint.
	Clear() error
}

// Host provides the clock and the processors.
type Host interface {
	Now() time.Time
	// Parallel calls do(0) to do(n-1), perhaps concurrently, and waits for them.
	Parallel(n int, do func(i int))
}
