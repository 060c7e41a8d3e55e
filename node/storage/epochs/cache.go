package epochs

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Cache records where each leader epoch begins in a log (Kafka's LeaderEpochFileCache, KIP-101).
//
// Invariant: epochs and their start offsets both ascend.
type Cache struct{ list []Entry }

// Entry is a leader epoch and the offset of its first record.
type Entry struct {
	Epoch int32
	Start int64
}

// None is returned for an unknown epoch or offset.
const None = -1

// Assign records that an epoch begins at an offset, and reports whether that changed anything. It
// removes the entries that contradict the new one: later epochs, and those that begin at or after
// the offset. An epoch that began earlier simply continues: a leader that appended nothing may
// have left an entry at the end, and the next leader may continue the epoch before it. Records
// without an epoch (-1) are ignored.
func (e *Cache) Assign(epoch int32, start int64) (changed bool) {
	if epoch < 0 || start < 0 {
		return false
	}
	n := len(e.list)
	if n > 0 && e.list[n-1].Epoch == epoch && e.list[n-1].Start <= start {
		return false
	}
	for n > 0 && (e.list[n-1].Epoch > epoch || e.list[n-1].Start >= start) {
		n--
	}
	e.list = e.list[:n]
	if n == 0 || e.list[n-1].Epoch != epoch {
		e.list = append(e.list, Entry{epoch, start})
	}
	return true
}

// Latest returns the epoch of the last records, or None.
func (e *Cache) Latest() int32 {
	if len(e.list) == 0 {
		return None
	}
	return e.list[len(e.list)-1].Epoch
}

// StartOf returns the offset where an epoch begins, or None.
func (e *Cache) StartOf(epoch int32) int64 {
	for _, x := range slices.Backward(e.list) {
		if x.Epoch == epoch {
			return x.Start
		}
	}
	return None
}

// EpochAt returns the epoch of the record at an offset, or None.
func (e *Cache) EpochAt(offset int64) int32 {
	for _, x := range slices.Backward(e.list) {
		if x.Start <= offset {
			return x.Epoch
		}
	}
	return None
}

// NextStart returns the first offset after another one where an epoch begins, or limit if none
// begins before that.
func (e *Cache) NextStart(after, limit int64) int64 {
	for _, x := range e.list {
		if x.Start > after {
			return min(x.Start, limit)
		}
	}
	return limit
}

// EndOffset returns the largest known epoch that is not above the requested one, and the offset
// after its last record (logEnd for the latest epoch), as OffsetsForLeaderEpoch needs them. If the
// requested epoch is below all known ones, its records are deleted: the result is that epoch and
// the first known start. Both results are None for an epoch above all known ones.
func (e *Cache) EndOffset(epoch int32, logEnd int64) (found int32, end int64) {
	switch latest := e.Latest(); {
	case epoch == None || len(e.list) == 0 || epoch > latest:
		return None, None
	case epoch == latest:
		return epoch, logEnd
	}
	next := slices.IndexFunc(e.list, func(x Entry) bool { return x.Epoch > epoch })
	if next == 0 {
		return epoch, e.list[0].Start
	}
	return e.list[next-1].Epoch, e.list[next].Start
}

// TruncateFromEnd removes epochs that begin at or after a new end of the log, and reports whether
// there were any.
func (e *Cache) TruncateFromEnd(end int64) bool {
	n := len(e.list)
	for len(e.list) > 0 && e.list[len(e.list)-1].Start >= end {
		e.list = e.list[:len(e.list)-1]
	}
	return len(e.list) != n
}

// TruncateFromStart removes epochs that end at or before a new start of the log, and lets the
// first remaining one begin there. It reports whether anything changed.
func (e *Cache) TruncateFromStart(start int64) bool {
	changed := false
	for len(e.list) > 1 && e.list[1].Start <= start {
		e.list = slices.Delete(e.list, 0, 1)
		changed = true
	}
	if len(e.list) > 0 && e.list[0].Start < start {
		e.list[0].Start = start
		changed = true
	}
	return changed
}

// File is the name of the file with the epochs of a partition.
const File = "leader-epoch-checkpoint"

// Encode returns the content of Kafka's leader-epoch-checkpoint, version 0: lines with the
// version, the number of entries, and then one epoch and its start offset each.
func (e *Cache) Encode() []byte {
	var b strings.Builder
	fmt.Fprintf(&b, "0\n%d\n", len(e.list))
	for _, x := range e.list {
		fmt.Fprintf(&b, "%d %d\n", x.Epoch, x.Start)
	}
	return []byte(b.String())
}

var errEpochs = errors.New("leader epoch checkpoint is damaged")

// Parse reads a leader-epoch-checkpoint. If it returns an error the file is damaged, and the
// epochs can be derived from the records.
func Parse(text []byte) (*Cache, error) {
	lines := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
	if len(lines) < 2 || lines[0] != "0" || lines[1] != strconv.Itoa(len(lines)-2) {
		return nil, fmt.Errorf("%w: wrong version or number of entries", errEpochs)
	}
	if text[len(text)-1] != '\n' { // the beginning of a number is a number, too
		return nil, fmt.Errorf("%w: the last line is incomplete", errEpochs)
	}
	e := &Cache{}
	for _, line := range lines[2:] {
		x, err := parseEpoch(line)
		if err != nil {
			return nil, err
		}
		if n := len(e.list); n > 0 && (e.list[n-1].Epoch >= x.Epoch || e.list[n-1].Start >= x.Start) {
			return nil, fmt.Errorf("%w: line %q does not ascend", errEpochs, line)
		}
		e.list = append(e.list, x)
	}
	return e, nil
}

func parseEpoch(line string) (Entry, error) {
	left, right, _ := strings.Cut(line, " ")
	epoch, err1 := strconv.ParseInt(left, 10, 32)
	start, err2 := strconv.ParseInt(right, 10, 64)
	if err1 != nil || err2 != nil || epoch < 0 || start < 0 {
		return Entry{}, fmt.Errorf("%w: line %q", errEpochs, line)
	}
	return Entry{int32(epoch), start}, nil
}

// CopyBelow returns a copy without the epochs that begin at or after an offset.
func (e *Cache) CopyBelow(end int64) *Cache {
	if e == nil {
		return &Cache{}
	}
	own := e.Clone()
	own.TruncateFromEnd(end)
	return own
}

// Clone returns a copy.
func (e *Cache) Clone() *Cache { return &Cache{slices.Clone(e.list)} }

// Entries returns all epochs, oldest first. The caller must not change them.
func (e *Cache) Entries() []Entry { return e.list }

// Of returns a cache with these entries, which must ascend. It keeps the slice.
func Of(entries []Entry) *Cache { return &Cache{entries} }
