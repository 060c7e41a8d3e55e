package manifest

import (
	"encoding/binary"
	"maps"
	"slices"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// FileName is the name of the manifest. It lists the partitions of a log directory that have records,
// and has a storage mark by which the controller recognizes an older copy of the directory:
//
//	slot, slot  each 64 bytes: "ODRMNFT2" | uint64 sequence number | uint56 synced size of the file | uint8 flags |
//	            previous mark, 16 | mark, 16 | uint32 CRC-32C of all before | zeros
//	frame ...   uint32 size | uint32 CRC-32C of the rest | entries
//	entry       uint8 kind | uint16 size of name | name | by kind:
//	  deleted   nothing: the partition was deleted
//	  idle      topic's id, 16 | int64 start, end, base, size, first, latest |
//	            uint16 count of epochs | int32 epoch, int64 start of each
//	  compacted as idle | int64 clean bytes, dirty bytes, oldest dirty, first young, horizon
//	  open      topic's id, 16 | int64 start, end, from, to, bytes
//	  journal   int64 least size of the file | uint64 journal's id, sequence number of a durable frame
//	  unknown   as open: there are records, but none is known to be committed
//	  epoch     as open | int32 leader epoch of the record before end, plus 1
//
// The slot with the higher sequence number is valid, and the last entry of each name. Slots are
// overwritten in place, alternately: that works on a full disk, and a power cut leaves one intact.
const FileName = "odradek-manifest"

// Magic begins the file. Its last character is the version of the format.
const Magic = "ODRMNFT2"

var be = binary.BigEndian

const (
	slotSize   = 64
	firstFrame = 2 * slotSize // position of the first frame
	slotSum    = 8 + 8 + 8 + 32

	flagOutdated = 1 // idle logs may have changed since their entries were written
)

// Manifest is the content of a manifest file.
type Manifest struct {
	StorageMarks [2]env.UUID            // of the directory, the latest last
	Idle         map[string]IdleLog     // exact state of closed logs, by directory name
	Expected     map[string]ExpectedLog // what other logs have at least

	Journals map[string]ExpectedJournal // those in use, by file name

	sequence   uint64
	syncedSize int64 // of the file, when its slot was written
}

// Read reads a manifest file. It reports false if neither slot is intact. If a frame is
// damaged, the entries before it count, but no log is known to be idle any more. If a frame that
// was synced is damaged or missing, the manifest may lack logs, and so it has no storage marks.
func Read(b []byte) (m Manifest, ok bool) {
	m.Idle, m.Expected, m.Journals = map[string]IdleLog{}, map[string]ExpectedLog{}, map[string]ExpectedJournal{}
	outdated := false
	for i := range 2 {
		flags, found := m.readSlot(b[min(i*slotSize, len(b)):])
		if found {
			ok, outdated = true, flags&flagOutdated != 0
		}
	}
	if !ok {
		return m, false
	}
	size := len(b)
	for b = b[min(firstFrame, len(b)):]; len(b) > 0; {
		entries, rest, intact := splitFrame(b)
		if !intact || !m.applyEntries(entries) {
			outdated = true
			break
		}
		b = rest
	}
	if intactSize := int64(size - len(b)); intactSize < m.syncedSize {
		clear(m.StorageMarks[:])
		outdated, m.syncedSize = true, intactSize
	}
	if outdated {
		for _, name := range slices.Sorted(maps.Keys(m.Idle)) {
			m.SetChanged(name)
		}
		for _, name := range slices.Sorted(maps.Keys(m.Journals)) { // a later process may have replaced the file
			m.Journals[name] = ExpectedJournal{Size: m.Journals[name].Size}
		}
	}
	return m, true
}

// HasUnknownEntry reports whether an intact frame of a manifest file has an entry that cannot be read. Only a later
// release writes such an entry.
func HasUnknownEntry(b []byte) bool {
	m, isIntact := Read(b[:min(len(b), firstFrame)])
	for b = b[min(len(b), firstFrame):]; isIntact; {
		var entries []byte
		entries, b, isIntact = splitFrame(b)
		if isIntact && !m.applyEntries(entries) {
			return true
		}
	}
	return false
}

// SetChanged notes that an idle log may have changed since its entry was written.
func (m *Manifest) SetChanged(name string) {
	m.Expected[name] = m.Idle[name].Expected()
	delete(m.Idle, name)
}

// readSlot reads a slot. It reports false if the slot is damaged or older than the one known.
func (m *Manifest) readSlot(b []byte) (flags uint64, ok bool) {
	if len(b) < slotSize || string(b[:len(Magic)]) != Magic || diskio.Checksum(b[:slotSum]) != be.Uint32(b[slotSum:]) {
		return 0, false
	}
	if sequence := be.Uint64(b[8:]); sequence > m.sequence {
		m.sequence, m.syncedSize = sequence, int64(be.Uint64(b[16:])>>8)
		copy(m.StorageMarks[0][:], b[24:])
		copy(m.StorageMarks[1][:], b[40:])
		return be.Uint64(b[16:]), true
	}
	return 0, false
}

// encodeSlot returns a slot with the storage marks and these flags.
func (m *Manifest) encodeSlot(flags uint64) []byte {
	b := be.AppendUint64([]byte(Magic), m.sequence)
	b = be.AppendUint64(b, uint64(m.syncedSize)<<8|flags)
	b = append(append(b, m.StorageMarks[0][:]...), m.StorageMarks[1][:]...)
	b = be.AppendUint32(b, diskio.Checksum(b))
	return append(b, make([]byte, slotSize-len(b))...)
}

// encode returns the content of a new file.
func (m *Manifest) encode() []byte {
	var entries []byte
	for _, name := range slices.Sorted(maps.Keys(m.Idle)) {
		entries = append(entries, m.Idle[name].Entry(name)...)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Expected)) {
		entries = append(entries, m.Expected[name].Entry(name)...)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Journals)) {
		entries = append(entries, m.Journals[name].Entry(name)...)
	}
	frame := appendFrame(nil, entries)
	header := Manifest{StorageMarks: m.StorageMarks, sequence: m.sequence, syncedSize: int64(firstFrame + len(frame))}
	slot := header.encodeSlot(0)
	return slices.Concat(slot, slot, frame)
}

// splitFrame returns the entries of the first frame in b, and the bytes after it. It
// reports false if the frame is damaged.
func splitFrame(b []byte) (content, rest []byte, ok bool) {
	if len(b) < 8 || int64(be.Uint32(b)) > int64(len(b)-8) {
		return nil, nil, false
	}
	end := 8 + int(be.Uint32(b))
	return b[8:end], b[end:], diskio.Checksum(b[8:end]) == be.Uint32(b[4:])
}

func appendFrame(b, content []byte) []byte {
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
		case entryIdle, entryCompacted:
			m.Idle[name], b, ok = decodeIdleLog(b, kind)
		case entryOpen, entryCommitUnknown, entryOpenWithEpoch:
			m.Expected[name], b, ok = decodeExpectedLog(b, kind)
		case entryJournalPosition:
			m.Journals[name], b, ok = decodeExpectedJournal(b)
		default:
			ok = false
		}
		if !ok {
			return false
		}
	}
	return true
}
