package storage

import "odradek/node/mutant"

// ExpectedJournal is what the manifest says about a journal in use.
type ExpectedJournal struct {
	Size     int64           // least size of the file, in bytes
	Position JournalPosition // of a durable frame; zero: none is known
}

// JournalPosition identifies a frame among those of all journals.
type JournalPosition struct{ id, seq uint64 }

// Reaches reports whether a journal whose last frame is p has had the frame expected. If not, its file
// is an older copy.
func (p JournalPosition) Reaches(expected JournalPosition) bool {
	return expected.seq == 0 || p.id == expected.id && p.seq >= expected.seq || mutant.On("H19") // H19: an older copy is replayed
}

// ManifestUpdate returns the journal's entry for the manifest, or nil if no frame has become durable
// since the last call.
func (j *Journal) ManifestUpdate() []byte {
	if j.state != journalReady || j.listedSeq == j.syncedSeq {
		return nil
	}
	j.listedSeq = j.syncedSeq
	return j.manifestEntry()
}

func (j *Journal) manifestEntry() []byte {
	return ExpectedJournal{initialEnd(j.opts.MaxBytes), JournalPosition{j.id, j.syncedSeq}}.manifestEntry(dirName(j.path()))
}

func (x ExpectedJournal) manifestEntry(name string) []byte {
	b := be.AppendUint64(appendEntryHead(nil, entryJournalPosition, name), uint64(x.Size))
	return be.AppendUint64(be.AppendUint64(b, x.Position.id), x.Position.seq)
}

func decodeExpectedJournal(b []byte, kind byte) (x ExpectedJournal, rest []byte, ok bool) {
	switch {
	case kind == entryJournal && len(b) >= 8: // of an earlier version
		return ExpectedJournal{Size: int64(be.Uint64(b))}, b[8:], true
	case len(b) >= 24:
		return ExpectedJournal{int64(be.Uint64(b)), JournalPosition{be.Uint64(b[8:]), be.Uint64(b[16:])}}, b[24:], true
	}
	return x, nil, false
}
