package storage

import (
	"math"

	"odradek/node/mutant"
)

// A segment that was cut short looks like one with a torn write. Only another file can show the loss.
// The manifest does so for records that have been committed for a second, and the journal for those that
// it holds. For others there are notes: journal entries without batches that say how far a log is synced.
//
//	a half is released --------------------.
//	records wait for a follower (NoteSynced) +--> note in the next frame --> JournaledLog.DurableEnd

// NoteSynced makes the journal note how far the segments are synced, unless its active half shows that.
func (l *Log) NoteSynced() {
	if j := l.opts.Journal; l.usesJournal() && j.needsNote(l) && !mutant.On("H18") { // H18: only records in the journal are missed
		j.unnoted = append(j.unnoted, l)
	}
}

// needsNote reports whether a log has synced records of which the active half has no trace.
func (j *Journal) needsNote(l *Log) bool {
	return j.state == journalReady && l.status.StopErr == nil && l.status.Truncations == 0 && l.synced > max(l.segments.Start, l.journal.halfEnds[j.activeHalf])
}

// addNotes adds the requested notes to the frame. They take at most half of the free space, so that they
// never fill a journal; further ones are dropped.
func (j *Journal) addNotes() {
	for _, l := range j.unnoted {
		name := dirName(l.opts.Dir)
		if j.needsNote(l) && int64(len(j.frameBuf)+entryHeader+len(name)) <= j.freeBytes()/2 {
			j.frameBuf = journalEntry{kind: entryBatches, name: name, topicID: l.opts.TopicID, durable: l.synced, offset: math.MaxInt64}.appendHead(j.frameBuf, 0)
			j.trackLog(l, l.synced)
		}
	}
	j.unnoted = nil
}
