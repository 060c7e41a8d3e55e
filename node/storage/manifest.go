package storage

import (
	"maps"
	"slices"

	"odradek/node/env"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
)

// ManifestFile is the name of the manifest. It lists the partitions of a log directory that have records,
// and has a storage mark by which the controller recognizes an older copy of the directory:
//
//	slot, slot  each 64 bytes: "ODRMNFT2" | uint64 sequence number | uint64 flags |
//	            previous mark, 16 | mark, 16 | uint32 CRC-32C of all before | zeros
//	frame ...   uint32 size | uint32 CRC-32C of the rest | entries
//	entry       uint8 kind | uint16 size of name | name | by kind:
//	  deleted   nothing: the partition was deleted
//	  idle      topic's id, 16 | int64 start, end, base, size, first, latest |
//	            uint16 count of epochs | int32 epoch, int64 start of each
//	  compacted as idle | int64 clean bytes, dirty bytes, oldest dirty, first young, horizon
//	  open      topic's id, 16 | int64 start, end, from, to, bytes
//	  journal   int64 least size of the file
//	  position  as journal | uint64 journal's id, sequence number of a durable frame
//	  unknown   as open: there are records, but none is known to be committed
//	  epoch     as open | int32 leader epoch of the record before end, plus 1; only when the upgrade is finalized
//
// The slot with the higher sequence number is valid, and the last entry of each name. Slots are
// overwritten in place, alternately: that works on a full disk, and a power cut leaves one intact.
const ManifestFile = "odradek-manifest"

const (
	manifestMagic  = "ODRMNFT2"
	manifestSlot   = 64
	manifestFrames = 2 * manifestSlot // position of the first frame
	slotSum        = 8 + 8 + 8 + 32

	flagOutdated = 1 // idle logs may have changed since their entries were written
)

// Kinds of entries.
const (
	entryDeleted = 1
	entryIdle    = 2
	entryOpen    = 3

	entryJournal         = 4
	entryCommitUnknown   = 5
	entryCompacted       = 6
	entryJournalPosition = 7
	entryOpenWithEpoch   = 8
)

// Manifest is the content of a manifest file.
type Manifest struct {
	StorageMarks [2]env.UUID            // of the directory, the latest last
	Idle         map[string]IdleLog     // exact state of closed logs, by directory name
	Expected     map[string]ExpectedLog // what other logs have at least

	Journals map[string]ExpectedJournal // those in use, by file name

	sequence uint64
}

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
func (h ExpectedLog) HasRecords() bool { return h.End > 0 || h.CommitUnknown }

// Expected returns what an idle log must still have if it may have changed since.
func (r IdleLog) Expected() ExpectedLog {
	return ExpectedLog{TopicID: r.TopicID, Start: r.Start, End: r.End, SegmentsFrom: r.FirstBase, SegmentsTo: r.End + 1, SegmentBytes: r.Size}
}

// ReadManifest reads a manifest file. It reports false if neither slot is intact. If a frame is
// damaged, the entries before it count, but no log is known to be idle any more.
func ReadManifest(b []byte) (m Manifest, ok bool) {
	m = Manifest{Idle: map[string]IdleLog{}, Expected: map[string]ExpectedLog{}, Journals: map[string]ExpectedJournal{}}
	outdated := false
	for i := range 2 {
		flags, found := m.readSlot(b[min(i*manifestSlot, len(b)):])
		if found {
			ok, outdated = true, flags&flagOutdated != 0
		}
	}
	if !ok {
		return m, false
	}
	for b = b[min(manifestFrames, len(b)):]; len(b) > 0; {
		entries, rest, intact := splitManifestFrame(b)
		if !intact || !m.applyEntries(entries) {
			outdated = true
			break
		}
		b = rest
	}
	if outdated {
		for _, name := range slices.Sorted(maps.Keys(m.Idle)) {
			m.MarkChanged(name)
		}
		for _, name := range slices.Sorted(maps.Keys(m.Journals)) { // a later process may have replaced the file
			m.Journals[name] = ExpectedJournal{Size: m.Journals[name].Size}
		}
	}
	return m, true
}

// MarkChanged notes that an idle log may have changed since its entry was written.
func (m *Manifest) MarkChanged(name string) {
	m.Expected[name] = m.Idle[name].Expected()
	delete(m.Idle, name)
}

// readSlot reads a slot. It reports false if the slot is damaged or older than the one known.
func (m *Manifest) readSlot(b []byte) (flags uint64, ok bool) {
	if len(b) < manifestSlot || string(b[:8]) != manifestMagic || diskio.Checksum(b[:slotSum]) != be.Uint32(b[slotSum:]) {
		return 0, false
	}
	if sequence := be.Uint64(b[8:]); sequence > m.sequence {
		m.sequence = sequence
		copy(m.StorageMarks[0][:], b[24:])
		copy(m.StorageMarks[1][:], b[40:])
		return be.Uint64(b[16:]), true
	}
	return 0, false
}

// encodeSlot returns a slot with the storage marks and these flags.
func (m *Manifest) encodeSlot(flags uint64) []byte {
	b := be.AppendUint64([]byte(manifestMagic), m.sequence)
	b = be.AppendUint64(b, flags)
	b = append(append(b, m.StorageMarks[0][:]...), m.StorageMarks[1][:]...)
	b = be.AppendUint32(b, diskio.Checksum(b))
	return append(b, make([]byte, manifestSlot-len(b))...)
}

// encode returns the content of a new file.
func (m *Manifest) encode() []byte {
	var entries []byte
	for _, name := range slices.Sorted(maps.Keys(m.Idle)) {
		entries = m.Idle[name].appendTo(entries, name)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Expected)) {
		entries = append(entries, m.Expected[name].ManifestEntry(name)...)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Journals)) {
		entries = append(entries, m.Journals[name].manifestEntry(name)...)
	}
	b := m.encodeSlot(0)
	return appendManifestFrame(append(b, b...), entries)
}

// splitManifestFrame returns the entries of the first frame in b, and the bytes after it. It
// reports false if the frame is damaged.
func splitManifestFrame(b []byte) (content, rest []byte, ok bool) {
	if len(b) < 8 || int64(be.Uint32(b)) > int64(len(b)-8) {
		return nil, nil, false
	}
	end := 8 + int(be.Uint32(b))
	return b[8:end], b[end:], diskio.Checksum(b[8:end]) == be.Uint32(b[4:])
}

func appendManifestFrame(b, content []byte) []byte {
	b = be.AppendUint32(b, uint32(len(content)))
	b = be.AppendUint32(b, diskio.Checksum(content))
	return append(b, content...)
}

// applyEntries applies the entries of a frame. It reports false if they are damaged.
func (m *Manifest) applyEntries(b []byte) bool {
	for len(b) > 0 {
		if len(b) < 3 || len(b) < 3+int(be.Uint16(b[1:])) {
			return false
		}
		kind, name := b[0], string(b[3:3+int(be.Uint16(b[1:]))])
		b = b[3+len(name):]
		delete(m.Idle, name)
		delete(m.Expected, name)
		delete(m.Journals, name)
		ok := true
		switch kind {
		case entryDeleted:
		case entryIdle:
			m.Idle[name], b, ok = decodeIdleLog(b)
		case entryCompacted:
			m.Idle[name], b, ok = decodeCompactedLog(b)
		case entryOpen, entryCommitUnknown, entryOpenWithEpoch:
			m.Expected[name], b, ok = decodeExpectedLog(b, kind)
		case entryJournal, entryJournalPosition:
			m.Journals[name], b, ok = decodeExpectedJournal(b, kind)
		default:
			ok = false
		}
		if !ok {
			return false
		}
	}
	return true
}

func appendEntryHead(b []byte, kind byte, name string) []byte {
	b = be.AppendUint16(append(b, kind), uint16(len(name)))
	return append(b, name...)
}

// DeletedEntry returns the manifest entry of a deleted log or journal.
func DeletedEntry(name string) []byte { return appendEntryHead(nil, entryDeleted, name) }

const expectedLogSize = 16 + 5*8

// ManifestEntry returns the manifest entry of an open log.
func (h ExpectedLog) ManifestEntry(name string) []byte {
	kind := byte(entryOpen)
	switch {
	case h.CommitUnknown:
		kind = entryCommitUnknown
	case h.NextEpoch > 0:
		kind = entryOpenWithEpoch
	}
	b := append(appendEntryHead(nil, kind, name), h.TopicID[:]...)
	for _, x := range []int64{h.Start, h.End, h.SegmentsFrom, h.SegmentsTo, h.SegmentBytes} {
		b = be.AppendUint64(b, uint64(x))
	}
	if kind == entryOpenWithEpoch {
		b = be.AppendUint32(b, uint32(h.NextEpoch))
	}
	return b
}

func decodeExpectedLog(b []byte, kind byte) (h ExpectedLog, rest []byte, ok bool) {
	if len(b) < expectedLogSize {
		return h, nil, false
	}
	copy(h.TopicID[:], b)
	for i, x := range []*int64{&h.Start, &h.End, &h.SegmentsFrom, &h.SegmentsTo, &h.SegmentBytes} {
		*x = int64(be.Uint64(b[16+8*i:]))
	}
	h.CommitUnknown, b = kind == entryCommitUnknown, b[expectedLogSize:]
	switch {
	case kind != entryOpenWithEpoch:
		return h, b, true
	case len(b) < 4:
		return h, nil, false
	}
	h.NextEpoch = int32(be.Uint32(b))
	return h, b[4:], true
}

const idleLogSize = 16 + 6*8 + 2

// ManifestEntry returns the manifest entry of an idle log.
func (r IdleLog) ManifestEntry(name string) []byte { return r.appendTo(nil, name) }

func (r IdleLog) appendTo(b []byte, name string) []byte {
	if r.Backlog.Known {
		return appendInt64s(r.appendFields(appendEntryHead(b, entryCompacted, name)), r.Backlog.fields())
	}
	return r.appendFields(appendEntryHead(b, entryIdle, name))
}

func (r IdleLog) appendFields(b []byte) []byte {
	b = append(b, r.TopicID[:]...)
	for _, x := range []int64{r.Start, r.End, r.FirstBase, r.Size, r.FirstSize, r.FirstMaxTimestamp} {
		b = be.AppendUint64(b, uint64(x))
	}
	b = be.AppendUint16(b, uint16(len(r.Epochs.Entries())))
	for _, x := range r.Epochs.Entries() {
		b = be.AppendUint64(be.AppendUint32(b, uint32(x.Epoch)), uint64(x.Start))
	}
	return b
}

func decodeIdleLog(b []byte) (r IdleLog, rest []byte, ok bool) {
	if len(b) < idleLogSize {
		return r, nil, false
	}
	copy(r.TopicID[:], b)
	for i, x := range []*int64{&r.Start, &r.End, &r.FirstBase, &r.Size, &r.FirstSize, &r.FirstMaxTimestamp} {
		*x = int64(be.Uint64(b[16+8*i:]))
	}
	n := int(be.Uint16(b[idleLogSize-2:]))
	if b = b[idleLogSize:]; len(b) < 12*n {
		return r, nil, false
	}
	entries := make([]epochs.Entry, n)
	r.Epochs = epochs.Of(entries)
	for i := range n {
		entries[i] = epochs.Entry{Epoch: int32(be.Uint32(b[12*i:])), Start: int64(be.Uint64(b[12*i+4:]))}
	}
	return r, b[12*n:], true
}

func decodeCompactedLog(b []byte) (r IdleLog, rest []byte, ok bool) {
	r, b, ok = decodeIdleLog(b)
	fields := r.Backlog.fields()
	if !ok || len(b) < 8*len(fields) {
		return r, nil, false
	}
	readInt64s(b, fields)
	r.Backlog.Known = true
	return r, b[8*len(fields):], true
}
