package manifest

import (
	"math"

	"odradek/node/env"
	"odradek/node/storage/compact"
	"odradek/node/storage/epochs"
)

// Kinds of entries.
const (
	entryDeleted = 1
	entryIdle    = 2
	entryOpen    = 3

	entryCommitUnknown   = 5
	entryCompacted       = 6
	entryJournalPosition = 7
	entryOpenWithEpoch   = 8
)

func appendEntryHead(b []byte, kind byte, name string) []byte {
	b = be.AppendUint16(append(b, kind), uint16(len(name)))
	return append(b, name...)
}

func appendInt64s(b []byte, fields ...*int64) []byte {
	for _, x := range fields {
		b = be.AppendUint64(b, uint64(*x))
	}
	return b
}

// readInt64s fills fields and returns the bytes after them. It reports false if b is too short.
func readInt64s(b []byte, fields ...*int64) (rest []byte, ok bool) {
	if len(b) < 8*len(fields) {
		return nil, false
	}
	for i, x := range fields {
		*x = int64(be.Uint64(b[8*i:]))
	}
	return b[8*len(fields):], true
}

// DeletedEntry returns the entry of a deleted log or journal.
func DeletedEntry(name string) []byte { return appendEntryHead(nil, entryDeleted, name) }

// ExpectedLog says what a log must have on disk: the committed records [Start, End). It may have
// more. The sealed segments that begin in [SegmentsFrom, SegmentsTo) have SegmentBytes bytes.
type ExpectedLog struct {
	TopicID                                env.UUID
	Start, End                             int64
	SegmentsFrom, SegmentsTo, SegmentBytes int64

	CommitUnknown bool  // there are records on disk, but none is known to be committed: Start = End
	NextEpoch     int32 // leader epoch of the record before End, plus 1; 0: unknown
}

// HasRecords reports whether the log had records on disk. If its directory is missing, they were
// lost. Deleted records count, because their offsets must not be used again.
func (x ExpectedLog) HasRecords() bool { return x.End > 0 || x.CommitUnknown }

func (x *ExpectedLog) fields() []*int64 {
	return []*int64{&x.Start, &x.End, &x.SegmentsFrom, &x.SegmentsTo, &x.SegmentBytes}
}

// Entry returns the entry of an open log with this directory name.
func (x ExpectedLog) Entry(name string) []byte {
	kind := byte(entryOpen)
	switch {
	case x.CommitUnknown:
		kind = entryCommitUnknown
	case x.NextEpoch > 0:
		kind = entryOpenWithEpoch
	}
	b := append(appendEntryHead(nil, kind, name), x.TopicID[:]...)
	b = appendInt64s(b, x.fields()...)
	if kind == entryOpenWithEpoch {
		b = be.AppendUint32(b, uint32(x.NextEpoch))
	}
	return b
}

func decodeExpectedLog(b []byte, kind byte) (x ExpectedLog, rest []byte, ok bool) {
	if len(b) < len(x.TopicID)+8*len(x.fields()) {
		return x, nil, false
	}
	n := copy(x.TopicID[:], b)
	b, _ = readInt64s(b[n:], x.fields()...)
	x.CommitUnknown = kind == entryCommitUnknown
	switch {
	case kind != entryOpenWithEpoch:
		return x, b, true
	case len(b) < 4:
		return x, nil, false
	}
	x.NextEpoch = int32(be.Uint32(b))
	return x, b[4:], true
}

// IdleLog is the exact state of a closed log that is neither appended to nor read. All of its
// records are committed: the high watermark is its end.
type IdleLog struct {
	TopicID           env.UUID // zero: nothing was ever appended; there may be no directory
	Start, End        int64
	FirstBase         int64 // base offset of the oldest segment
	Size              int64 // of all segments, in bytes
	FirstSize         int64 // of the oldest segment, in bytes
	FirstMaxTimestamp int64 // from which retention counts the age of that segment, in ms; -2: unknown
	Epochs            *epochs.Cache
	Backlog           compact.Backlog // of a compacted log; the owner sets it
}

// MaxEpochs is the number of leader epochs that the entry of an idle log has room for.
const MaxEpochs = math.MaxUint16

func (x *IdleLog) fields() []*int64 {
	return []*int64{&x.Start, &x.End, &x.FirstBase, &x.Size, &x.FirstSize, &x.FirstMaxTimestamp}
}

func (x *IdleLog) backlogFields() []*int64 {
	b := &x.Backlog
	return []*int64{&b.CleanBytes, &b.DirtyBytes, &b.OldestDirty, &b.FirstYoung, &b.Horizon}
}

// Expected returns what an idle log must still have if it may have changed since.
func (x IdleLog) Expected() ExpectedLog {
	return ExpectedLog{
		TopicID: x.TopicID, Start: x.Start, End: x.End,
		SegmentsFrom: x.FirstBase, SegmentsTo: x.End + 1, SegmentBytes: x.Size,
	}
}

// Entry returns the entry of an idle log with this directory name.
func (x IdleLog) Entry(name string) []byte {
	kind := byte(entryIdle)
	if x.Backlog.Known {
		kind = entryCompacted
	}
	b := append(appendEntryHead(nil, kind, name), x.TopicID[:]...)
	b = appendInt64s(b, x.fields()...)
	b = be.AppendUint16(b, uint16(len(x.Epochs.Entries())))
	for _, e := range x.Epochs.Entries() {
		b = be.AppendUint64(be.AppendUint32(b, uint32(e.Epoch)), uint64(e.Start))
	}
	if kind == entryCompacted {
		b = appendInt64s(b, x.backlogFields()...)
	}
	return b
}

func decodeIdleLog(b []byte, kind byte) (x IdleLog, rest []byte, ok bool) {
	n := copy(x.TopicID[:], b)
	b, ok = readInt64s(b[n:], x.fields()...)
	if ok {
		x.Epochs, b, ok = decodeEpochs(b)
	}
	if ok && kind == entryCompacted {
		b, ok = readInt64s(b, x.backlogFields()...)
		x.Backlog.Known = ok
	}
	return x, b, ok
}

func decodeEpochs(b []byte) (_ *epochs.Cache, rest []byte, ok bool) {
	const entrySize = 4 + 8
	if len(b) < 2 || len(b) < 2+entrySize*int(be.Uint16(b)) {
		return nil, nil, false
	}
	entries := make([]epochs.Entry, be.Uint16(b))
	b = b[2:]
	for i := range entries {
		entries[i] = epochs.Entry{Epoch: int32(be.Uint32(b)), Start: int64(be.Uint64(b[4:]))}
		b = b[entrySize:]
	}
	return epochs.Of(entries), b, true
}

// ExpectedJournal is what the manifest says about a journal in use.
type ExpectedJournal struct {
	Size     int64           // least size of the file, in bytes
	Position JournalPosition // of a durable frame; zero: none is known
}

// JournalPosition identifies a frame among those of all journals, by the journal's id and the
// frame's sequence number.
type JournalPosition struct{ ID, Sequence uint64 }

// Reaches reports whether a journal whose last frame is p has had the frame expected. If not, its file
// is an older copy.
func (p JournalPosition) Reaches(expected JournalPosition) bool {
	return expected.Sequence == 0 || (p.ID == expected.ID && p.Sequence >= expected.Sequence)
}

// Entry returns the entry of a journal with this file name.
func (x ExpectedJournal) Entry(name string) []byte {
	b := be.AppendUint64(appendEntryHead(nil, entryJournalPosition, name), uint64(x.Size))
	return be.AppendUint64(be.AppendUint64(b, x.Position.ID), x.Position.Sequence)
}

func decodeExpectedJournal(b []byte) (x ExpectedJournal, rest []byte, ok bool) {
	if len(b) < 24 {
		return x, nil, false
	}
	return ExpectedJournal{int64(be.Uint64(b)), JournalPosition{be.Uint64(b[8:]), be.Uint64(b[16:])}}, b[24:], true
}
