package journal

import "math"

// A segment that was cut short looks like one with a torn write. Only another file can show the loss.
// The manifest does so for records that have been committed for a second, and the journal for those that
// it holds. For others there are notes: journal entries without batches that say how far a log is synced.
//
//	a half is released --------------------.
//	records wait for a follower (NoteSynced) +--> note in the next frame --> Records.DurableEnd

// NoteSynced makes the journal note how far the segments are synced, unless its active half shows that.
func (m *Member) NoteSynced() {
	j := m.journal
	if j == nil {
		return
	}
	if log := m.log.State(); !log.AcksBeforeSync && j.needsNote(m, log) {
		j.unnoted = append(j.unnoted, m)
	}
}

// needsNote reports whether a log has synced records of which the active half has no trace.
func (j *Journal) needsNote(m *Member, log LogState) bool {
	return j.state == stateReady && log.isRunning() && log.Synced > max(log.Start, m.halfEnds[j.activeHalf])
}

// addNotes adds the requested notes to the frame. They take at most half of the free space, so that they
// never fill a journal; further ones are dropped.
func (j *Journal) addNotes() {
	for _, m := range j.unnoted {
		log := m.log.State()
		if j.needsNote(m, log) && int64(len(j.frameBuf)+entryHeader+len(m.name)) <= j.freeBytes()/2 {
			note := entry{
				kind: entryBatches, name: m.name, topicID: m.topicID, durable: log.Synced, offset: math.MaxInt64,
			}
			j.frameBuf = note.appendHead(j.frameBuf, 0)
			j.trackLog(m, log.Synced)
		}
	}
	j.unnoted = nil
}
