package journal

import "odradek/node/env"

// Tail is the result of Read for a file that gets more frames. The simulator reads each journal after each of its
// syncs, and would otherwise spend a tenth of its time on the old frames.
type Tail struct {
	reader reader
	last   frame // zero: there is none
	end    int   // position after it
}

// NewTail reads a file as Read does.
func NewTail(file []byte, dir env.UUID) *Tail {
	t := &Tail{reader: reader{byLog: map[logKey]*Records{}}}
	owner, id, ok := decodeHeader(file)
	if !ok || owner != dir {
		return t
	}
	frames, _ := neededFrames(file[fileHeader:], id)
	for _, f := range frames {
		t.add(file, f)
	}
	return t
}

// add adds a frame of a file.
func (t *Tail) add(file []byte, f frame) {
	t.reader.addFrame(f)
	t.last, t.end = f, cap(file)-cap(f.entries)+len(f.entries)
}

// Advance reads the next frames of a file in which nothing else has changed. It reports false unless that many follow
// the last one and make no frame obsolete. The Tail must not be used then.
func (t *Tail) Advance(file []byte, frames int) bool {
	for range frames {
		f, _, ok := decodeFrame(file[min(t.end, len(file)):])
		if !ok || f.id != t.last.id || f.seq != t.last.seq+1 || f.needed != t.last.needed {
			return false
		}
		t.add(file, f)
	}
	return true
}

// Logs returns what the file holds of each log.
func (t *Tail) Logs() []*Records { return t.reader.logs }
