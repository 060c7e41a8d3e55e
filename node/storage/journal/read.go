package journal

import (
	"bytes"
	"cmp"
	"errors"
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/manifest"
)

// Records is what the journals hold of one log.
type Records struct {
	Name       string // of the log's directory
	TopicID    env.UUID
	Batches    []record.Batch // ascending; there may be gaps
	DurableEnd int64          // offset below which the log was durable
	InSegments bool           // set by the replay: the log's segments hold all batches
}

// Contents is what the journals of a log directory hold.
type Contents struct {
	Logs       []*Records
	LastFrames map[string]manifest.JournalPosition // by file name
	Damaged    bool                                // synced frames are missing, of unknown logs
}

// Load reads the journals of a log directory.
func Load(t *env.Task, dir string, id env.UUID, files []string) (Contents, error) {
	all := Contents{LastFrames: map[string]manifest.JournalPosition{}}
	for _, name := range files {
		b, err := diskio.ReadFile(t, path.Join(dir, name))
		if errors.Is(err, env.ErrNotExist) {
			continue // it was replayed and removed before
		}
		if err != nil {
			return Contents{}, err
		}
		logs, last, damaged := read(b, id)
		all.Logs = append(all.Logs, logs...)
		all.LastFrames[name] = last
		all.Damaged = all.Damaged || damaged
	}
	return all, nil
}

// Read returns what a journal's file holds of each log, in the order of their first frames.
// It returns nothing for a journal of another log directory or an earlier incarnation of this one.
// lost reports that frames are damaged that had been synced and are still needed.
func Read(file []byte, dir env.UUID) (logs []*Records, lost bool) {
	logs, _, lost = read(file, dir)
	return logs, lost
}

// read is Read, and also returns the position of the last frame.
func read(file []byte, dir env.UUID) (logs []*Records, last manifest.JournalPosition, lost bool) {
	owner, id, ok := decodeHeader(file)
	if !ok {
		return nil, last, len(file) > fileHeader && !isZero(file[fileHeader:])
	}
	if owner != dir {
		return nil, last, false
	}
	frames, lost := neededFrames(file[fileHeader:], id)
	r := reader{byLog: map[logKey]*Records{}}
	for _, f := range frames {
		r.addFrame(f)
		last = manifest.JournalPosition{ID: id, Sequence: f.seq}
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
		lost = lost || (f.seq > next && next <= newest.synced)
		next = f.seq + 1
	}
	return all, lost
}

// reader collects the entries of frames by log.
type reader struct {
	logs  []*Records
	byLog map[logKey]*Records
}

// logKey identifies a log in a journal. A topic that was deleted and created again has
// another id.
type logKey struct {
	topicID env.UUID
	name    string
}

// addFrame adds the entries of a frame to their logs.
func (r *reader) addFrame(f frame) {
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
func (r *reader) logOf(e entry) *Records {
	key := logKey{e.topicID, e.name}
	if r.byLog[key] == nil {
		r.byLog[key] = &Records{Name: e.name, TopicID: e.topicID}
		r.logs = append(r.logs, r.byLog[key])
	}
	return r.byLog[key]
}

// addEntry applies an entry: new batches, or a truncation.
func (x *Records) addEntry(e entry) {
	if e.kind == entryTruncate {
		x.truncate(e.offset)
		return
	}
	x.truncate(e.offset) // removes batches at or after it, in case the frame with a truncation is damaged
	x.DurableEnd = max(x.DurableEnd, e.durable)
	x.Batches = append(x.Batches, e.intactBatches()...)
}

// truncate removes the batches that reach an offset.
func (x *Records) truncate(end int64) {
	x.DurableEnd = max(min(x.DurableEnd, end), 0)
	for n := len(x.Batches); n > 0 && x.Batches[n-1].NextOffset() > end; n-- {
		x.Batches = x.Batches[:n-1]
	}
}
