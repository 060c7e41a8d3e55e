package segment

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"sort"
)

var errIndex = errors.New("index is damaged")

// offsetIndex is the content of a segment's .index file (Kafka's OffsetIndex):
//
//	int32 last offset of a batch, relative to the segment's base | int32 position of the batch
//
// Both ascend. The index is sparse: it has one entry per index.interval.bytes. The first batch has
// none, so that no entry is all zeros.
type offsetIndex struct{ b []byte }

const offsetEntrySize = 8

// Len returns the number of entries.
func (x *offsetIndex) Len() int { return len(x.b) / offsetEntrySize }

// Bytes returns the file's content from an entry on. The caller must not change it.
func (x *offsetIndex) Bytes(from int) []byte { return x.b[from*offsetEntrySize:] }

func (x *offsetIndex) at(i int) (relative, position int32) {
	e := x.b[i*offsetEntrySize:]
	return int32(be.Uint32(e)), int32(be.Uint32(e[4:]))
}

// Append adds an entry above all others. The relative offset and the position must fit an int32;
// the log rolls in time (FitsInt32).
func (x *offsetIndex) Append(relative, position int64) {
	x.b = be.AppendUint32(x.b, uint32(int32(relative)))
	x.b = be.AppendUint32(x.b, uint32(int32(position)))
}

// Lookup returns the position of the last entry at or below a relative offset, or 0 if there is
// none.
func (x *offsetIndex) Lookup(relative int64) int64 {
	i := sort.Search(x.Len(), func(i int) bool {
		r, _ := x.at(i)
		return int64(r) > relative
	})
	if i == 0 {
		return 0
	}
	_, position := x.at(i - 1)
	return int64(position)
}

// firstFrom returns the first entry at or after a position.
func (x *offsetIndex) firstFrom(position int64) (relative, at int64, found bool) {
	i := sort.Search(x.Len(), func(i int) bool {
		_, p := x.at(i)
		return int64(p) >= position
	})
	if i == x.Len() {
		return 0, 0, false
	}
	r, p := x.at(i)
	return int64(r), int64(p), true
}

// last returns the last entry, or -1 and 0 if there is none.
func (x *offsetIndex) last() (relative, position int64) {
	if x.Len() == 0 {
		return -1, 0
	}
	r, p := x.at(x.Len() - 1)
	return int64(r), int64(p)
}

// Truncate removes entries at or above a position.
func (x *offsetIndex) Truncate(position int64) {
	n := sort.Search(x.Len(), func(i int) bool {
		_, p := x.at(i)
		return int64(p) >= position
	})
	x.b = x.b[:n*offsetEntrySize]
}

// parseOffsetIndex reads the .index file of a segment that is size bytes long. It keeps b. Zeros
// at the end are preallocated space and are ignored. If it returns an error the index is damaged
// and has to be rebuilt.
func parseOffsetIndex(b []byte, size int64) (*offsetIndex, error) {
	x := &offsetIndex{trimZeros(b, offsetEntrySize, 0)}
	if len(b)%offsetEntrySize != 0 {
		return nil, fmt.Errorf("%w: its size of %d bytes is not a multiple of the entry size", errIndex, len(b))
	}
	lastR, lastP := int32(-1), int32(0)
	for i := range x.Len() {
		r, p := x.at(i)
		if r <= lastR || p <= lastP || int64(p) >= size {
			return nil, fmt.Errorf("%w: entry %d (offset %d at byte %d of %d) after %d at %d",
				errIndex, i, r, p, size, lastR, lastP)
		}
		lastR, lastP = r, p
	}
	return x, nil
}

// trimZeros removes entries of zeros from the end, but keeps the first least entries.
func trimZeros(b []byte, entry, least int) []byte {
	for n := len(b) - entry; n >= least*entry && len(b)%entry == 0 && !slices.ContainsFunc(b[n:], nonZero); n -= entry {
		b = b[:n]
	}
	return b
}

func nonZero(c byte) bool { return c != 0 }

// FitsInt32 reports whether a relative offset and a position can be stored in an index.
func FitsInt32(relative, position int64) bool {
	return relative <= math.MaxInt32 && position <= math.MaxInt32
}
