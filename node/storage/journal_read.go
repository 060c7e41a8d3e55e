package storage

import (
	"bytes"
	"cmp"
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
)

// JournaledLog is what the journals hold of one log.
type JournaledLog struct {
	Name       string // of the log's directory
	TopicID    env.UUID
	Batches    []record.Batch // ascending; there may be gaps
	DurableEnd int64          // offset below which the log was durable
	InSegments bool           // after Replay: the log's segments hold all batches
}

// ReadJournal returns what a journal's file holds of each log, in the order of their first frames.
// It returns nothing for a journal of another log directory or an earlier incarnation of this one.
// lost reports that frames are damaged that had been synced and are still needed.
func ReadJournal(file []byte, dir env.UUID) (logs []*JournaledLog, lost bool) {
	logs, _, lost = readJournal(file, dir)
	return logs, lost
}

// readJournal is ReadJournal, and also returns the position of the last frame.
func readJournal(file []byte, dir env.UUID) (logs []*JournaledLog, last JournalPosition, lost bool) {
	owner, id, ok := decodeHeader(file)
	if !ok {
		return nil, last, len(file) > journalHeader && !isZero(file[journalHeader:])
	}
	if owner != dir {
		return nil, last, false
	}
	frames, lost := neededFrames(file[journalHeader:], id)
	r := journalReader{byLog: map[journaledLogKey]*JournaledLog{}}
	for _, f := range frames {
		r.addFrame(f)
		last = JournalPosition{id, f.seq}
	}
	return r.logs, last, lost
}

func isZero(b []byte) bool { return len(bytes.Trim(b, "\x00")) == 0 }

// neededFrames returns the frames that the newest one calls needed, in order, and whether a synced
// one is missing.
func neededFrames(b []byte, id uint64) (all []frame, lost bool) {
	all = findFrames(b, id)
	slices.SortStableFunc(all, func(a, b frame) int { return cmp.Compare(a.seq, b.seq) })
	if len(all) == 0 {
		return nil, false
	}
	newest := all[len(all)-1]
	all = slices.DeleteFunc(all, func(f frame) bool { return f.seq < newest.needed })
	next := newest.needed
	for _, f := range all {
		lost = lost || f.seq > next && next <= newest.synced
		next = f.seq + 1
	}
	return all, lost
}

// journalReader collects the entries of frames by log.
type journalReader struct {
	logs  []*JournaledLog
	byLog map[journaledLogKey]*JournaledLog
}

// journaledLogKey identifies a log in a journal. A topic that was deleted and created again has
// another id.
type journaledLogKey struct {
	topicID env.UUID
	name    string
}

// addFrame adds the entries of a frame to their logs.
func (r *journalReader) addFrame(f frame) {
	for b := f.entries; len(b) > 0; {
		e, rest, ok := decodeEntry(b)
		if !ok {
			return
		}
		r.logOf(e).addEntry(e)
		b = rest
	}
}

// logOf returns the log of an entry, and creates it for the first one.
func (r *journalReader) logOf(e journalEntry) *JournaledLog {
	key := journaledLogKey{e.topicID, e.name}
	if r.byLog[key] == nil {
		r.byLog[key] = &JournaledLog{Name: e.name, TopicID: e.topicID}
		r.logs = append(r.logs, r.byLog[key])
	}
	return r.byLog[key]
}

// addEntry applies an entry: new batches, or a truncation.
func (x *JournaledLog) addEntry(e journalEntry) {
	if e.kind == entryTruncate {
		x.truncate(e.offset)
		return
	}
	x.truncate(e.offset) // removes batches at or after it, in case the frame with a truncation is damaged
	x.DurableEnd = max(x.DurableEnd, e.durable)
	x.Batches = append(x.Batches, e.intactBatches()...)
}

// truncate removes the batches that reach an offset.
func (x *JournaledLog) truncate(end int64) {
	x.DurableEnd = max(min(x.DurableEnd, end), 0)
	if mutant.On("B27") { // B27: truncated or deleted records come back
		return
	}
	for n := len(x.Batches); n > 0 && x.Batches[n-1].NextOffset() > end; n-- {
		x.Batches = x.Batches[:n-1]
	}
}
