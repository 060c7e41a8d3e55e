package segment

import (
	"fmt"
	"sort"

	"odradek/node/record"
)

// timeIndex is the content of a segment's .timeindex file (Kafka's TimeIndex):
//
//	int64 timestamp, ms | int32 offset of a record that has it, relative to the segment's base
//
// An entry says that no record up to this offset has a larger timestamp. Both fields ascend. The
// index is sparse.
type timeIndex struct{ b []byte }

const timeEntrySize = 12

// Len returns the number of entries.
func (x *timeIndex) Len() int { return len(x.b) / timeEntrySize }

// Bytes returns the file's content from an entry on. The caller must not change it.
func (x *timeIndex) Bytes(from int) []byte { return x.b[from*timeEntrySize:] }

func (x *timeIndex) at(i int) (timestamp int64, relative int32) {
	e := x.b[i*timeEntrySize:]
	return int64(be.Uint64(e)), int32(be.Uint32(e[8:]))
}

// Last returns the largest timestamp and the relative offset of its record, or NoTimestamp and -1
// if there is none.
func (x *timeIndex) Last() (timestamp, relative int64) {
	if x.Len() == 0 {
		return record.NoTimestamp, -1
	}
	t, r := x.at(x.Len() - 1)
	return t, int64(r)
}

// Append adds an entry if it is above the last one. The relative offset must fit an int32; the log
// rolls in time (FitsInt32).
func (x *timeIndex) Append(timestamp, relative int64) {
	t, r := x.Last()
	if timestamp > t && relative > r {
		x.b = be.AppendUint64(x.b, uint64(timestamp))
		x.b = be.AppendUint32(x.b, uint32(int32(relative)))
	}
}

// Lookup returns the relative offset from which to search for a record with at least this
// timestamp.
func (x *timeIndex) Lookup(timestamp int64) int64 {
	_, relative := x.before(timestamp)
	return max(relative, 0)
}

// before returns the last entry with a smaller timestamp, or NoTimestamp and -1 if there is none.
func (x *timeIndex) before(timestamp int64) (latest, relative int64) {
	i := sort.Search(x.Len(), func(i int) bool {
		t, _ := x.at(i)
		return t >= timestamp
	})
	if i == 0 {
		return record.NoTimestamp, -1
	}
	t, r := x.at(i - 1)
	return t, int64(r)
}

// Truncate removes entries at or above a relative offset.
func (x *timeIndex) Truncate(relative int64) {
	n := sort.Search(x.Len(), func(i int) bool {
		_, r := x.at(i)
		return int64(r) >= relative
	})
	x.b = x.b[:n*timeEntrySize]
}

// parseTimeIndex reads a .timeindex file. It keeps b. Zeros at the end are ignored, except in the
// first entry, which may be a record with timestamp 0. If it returns an error the index is damaged
// and has to be rebuilt.
func parseTimeIndex(b []byte) (*timeIndex, error) {
	x := &timeIndex{trimZeros(b, timeEntrySize, 1)}
	if len(b)%timeEntrySize != 0 {
		return nil, fmt.Errorf("%w: its size of %d bytes is not a multiple of the entry size", errIndex, len(b))
	}
	lastT, lastR := int64(record.NoTimestamp), int32(-1)
	for i := range x.Len() {
		t, r := x.at(i)
		if t <= lastT || r <= lastR {
			return nil, fmt.Errorf("%w: entry %d (time %d at offset %d) after %d at %d",
				errIndex, i, t, r, lastT, lastR)
		}
		lastT, lastR = t, r
	}
	return x, nil
}
