package segment

import (
	"cmp"
	"iter"
	"path"
	"slices"
	"sort"

	"odradek/node/env"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/epochs"
)

// Options say where the segments of a log are. The values behind the pointers may change between steps; this
// package only reads them.
type Options struct {
	Dir           string
	TopicID       env.UUID
	IndexInterval *int64            // index.interval.bytes; may be nil if no index is loaded
	Point         *checkpoint.Point // the recovery point on disk: the index files below it are complete
	Cache         *IndexCache       // of the shard; nil: indexes stay in memory
	Repairable    bool              // other replicas may have the records that are damaged here

	// For the batches that cover holes, see EachCovering.
	Epochs *epochs.Cache
	Purged *int64 // of compact.Point
}

// directory is what the segments of a log share.
type directory struct {
	Status
	Options
	rebuildLogged   bool // the rebuild of an index was logged
	hasWrongSummary bool // see ErrWrongSummary
}

// List is the segments of a log. Only its methods add and remove them.
//
// Invariant, once the log is recovered: each segment ends at the base of the next one, and all but the last are
// sealed.
type List struct {
	Start              int64 // first offset that can be read; segments that end before it are deleted
	StateCompleteBelow int64 // while StateIncomplete: epochs and producers are correct below

	segments []*Segment
	recent   batchRing
	dir      directory

	summarizedEnd int64 // the SummaryFile has no segment from here on; 0: there is no such file

	hasDamage     bool // some segment may have damaged ranges
	writingDamage bool // the DamageFile is being written
	damageWritten bool // the DamageFile has the current ranges
}

// NewList returns an empty list.
func NewList(o Options) *List { return &List{dir: directory{Options: o}} }

// Status returns the status of the log, which the caller may change.
func (l *List) Status() *Status { return &l.dir.Status }

// Path returns the path of a file in the log's directory.
func (l *List) Path(name string) string { return path.Join(l.dir.Dir, name) }

// Len returns the number of segments.
func (l *List) Len() int { return len(l.segments) }

// All iterates over the segments, oldest first. A loop that pauses while other tasks may change the list needs
// Snapshot instead.
func (l *List) All() iter.Seq[*Segment] { return slices.Values(l.segments) }

// Tail returns the newest segments: those that end at or after an offset. Its cost depends only on their number. The
// result must not be changed, or be used after a pause.
func (l *List) Tail(offset int64) []*Segment {
	i := len(l.segments)
	for i > 0 && l.segments[i-1].End >= offset {
		i--
	}
	return l.segments[i:]
}

// Snapshot returns the segments as they are now, oldest first. Some may be Removed after a pause.
func (l *List) Snapshot() []*Segment { return slices.Clone(l.segments) }

// First returns the oldest segment, or nil.
func (l *List) First() *Segment { return l.index(0) }

// Active returns the segment that records are appended to (Kafka's active segment), or nil.
func (l *List) Active() *Segment { return l.index(len(l.segments) - 1) }

// Next returns the segment after s, or nil.
func (l *List) Next(s *Segment) *Segment { return l.index(l.countUpTo(s.Base)) }

// Before returns the last segment that begins before an offset, or nil.
func (l *List) Before(offset int64) *Segment { return l.index(l.countUpTo(offset-1) - 1) }

// At returns the last segment that begins at or before an offset, or else the active one.
func (l *List) At(offset int64) *Segment { return cmp.Or(l.index(l.countUpTo(offset)-1), l.Active()) }

// Has reports whether a segment begins at an offset.
func (l *List) Has(base int64) bool {
	s := l.At(base)
	return s != nil && s.Base == base
}

// countUpTo returns how many segments begin at or before an offset.
func (l *List) countUpTo(offset int64) int {
	return sort.Search(len(l.segments), func(i int) bool { return l.segments[i].Base > offset })
}

// index returns the i-th segment, or nil.
func (l *List) index(i int) *Segment {
	if i < 0 || i >= len(l.segments) {
		return nil
	}
	return l.segments[i]
}

// Size returns the size of all segments in bytes.
func (l *List) Size() (bytes int64) {
	for _, s := range l.segments {
		bytes += s.Size
	}
	return bytes
}

// BytesToRecover returns how many bytes a recovery would read: those past the recovery point.
func (l *List) BytesToRecover() (bytes int64) {
	p := l.dir.Point
	for _, s := range slices.Backward(l.segments) {
		if s.Base < p.Offset {
			return bytes + max(s.Size-p.Position, 0)
		}
		bytes += s.Size
		if s.Base == p.Offset {
			break
		}
	}
	return bytes
}

// SegmentsToRecover returns how many segments begin after the recovery point.
func (l *List) SegmentsToRecover() int { return len(l.segments) - l.countUpTo(l.dir.Point.Offset) }

// SealedSegments returns the range in which the sealed segments begin that do not change any more, and their total
// size in bytes.
func (l *List) SealedSegments() (from, to, bytes int64) {
	if len(l.segments) == 0 || l.hasDamage {
		return 0, 0, 0
	}
	from, to = l.First().Base, l.First().Base
	for _, s := range l.segments {
		if !s.Sealed || s.End > l.dir.Point.Offset {
			break
		}
		to, bytes = s.End, bytes+s.Size
	}
	return from, to, bytes
}

// FirstCreating returns the oldest segment whose creation is not durable yet, or nil.
func (l *List) FirstCreating() *Segment {
	for _, s := range l.Tail(l.dir.Point.Offset) { // no checkpoint begins during a creation
		if s.PendingCreates > 0 {
			return s
		}
	}
	return nil
}

// IsCreating reports whether the creation of some segment is not durable yet.
func (l *List) IsCreating() bool { return l.FirstCreating() != nil }

// WrittenEnd returns how far the written records reach from an offset without a gap.
func (l *List) WrittenEnd(from int64) int64 {
	return l.contiguousEnd(from, func(s *Segment) int64 { return s.Written })
}

// DurableEnd returns how far the records that are durable in the segments reach from an offset without a gap.
func (l *List) DurableEnd(from int64) int64 { return l.contiguousEnd(from, (*Segment).durableEnd) }

// contiguousEnd returns how far the segments reach from an offset without a gap, if each is complete up to the
// offset that to returns.
func (l *List) contiguousEnd(from int64, to func(*Segment) int64) int64 {
	at := from
	for _, s := range l.Tail(from) {
		at = max(at, to(s))
		if to(s) < s.End {
			break
		}
	}
	return at
}

// Backward iterates like All, newest first.
func (l *List) Backward() iter.Seq2[int, *Segment] { return slices.Backward(l.segments) }
