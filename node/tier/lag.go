package tier

import (
	"slices"
	"time"
)

// maxChanges is how many samples a Lag keeps apart.
const maxChanges = 32

// Lag measures for how long changes of a log have not been saved in the store. Its owner samples the committed end from
// time to time, so an append costs nothing. An age is too high by up to the time between two samples.
type Lag struct {
	savedEnd int64
	changes  []change // that are not saved, the oldest first
}

// change is the growth of a log between two samples.
type change struct {
	end     int64
	since   time.Duration // the time of the sample before
	version int64         // of metadata that have all of it; -1: it is not uploaded
}

// Observe takes a sample: the log is committed up to an offset, and the metadata with a version have it up to another
// one, which may go back. since is the time of the sample before.
func (l *Lag) Observe(committed, uploaded, version int64, since time.Duration) {
	l.savedEnd = min(l.savedEnd, uploaded)
	l.extend(committed, since)
	for i := range l.changes {
		c := &l.changes[i]
		if c.end > uploaded {
			c.version = -1
		} else if c.version < 0 {
			c.version = version
		}
	}
}

// extend adds a change if the log has grown.
func (l *Lag) extend(end int64, since time.Duration) {
	last := l.savedEnd
	if n := len(l.changes); n > 0 {
		last = l.changes[n-1].end
	}
	if end <= last {
		return
	}
	if len(l.changes) == maxChanges { // the oldest ones stay apart, so that these can be saved
		since = l.changes[maxChanges-1].since
		l.changes = l.changes[:maxChanges-1]
	}
	l.changes = append(l.changes, change{end, since, -1})
}

// Truncate forgets the records from an offset on.
func (l *Lag) Truncate(end int64) {
	l.savedEnd = min(l.savedEnd, end)
	at := slices.IndexFunc(l.changes, func(c change) bool { return c.end > end })
	if at >= 0 {
		l.changes = l.changes[:at+1]
		l.changes[at].end = end
	}
}

// NoteSaved notes that the store has the metadata up to a version.
func (l *Lag) NoteSaved(version int64) {
	for len(l.changes) > 0 && l.changes[0].version >= 0 && l.changes[0].version <= version {
		l.savedEnd, l.changes = l.changes[0].end, l.changes[1:]
	}
}

// SavedEnd returns an offset below which all is saved or deleted.
func (l *Lag) SavedEnd() int64 { return l.savedEnd }

// Age returns the age of the oldest change that is not saved, or 0 if there is none.
func (l *Lag) Age(now time.Duration) time.Duration {
	if len(l.changes) == 0 {
		return 0
	}
	return max(now-l.changes[0].since, time.Millisecond)
}
