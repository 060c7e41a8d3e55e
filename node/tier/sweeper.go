package tier

import (
	"cmp"
	"time"

	"odradek/node/env"
	"odradek/node/meta"
)

const (
	// listsPerSweep limits the work of one run in each part of a partition's keys.
	listsPerSweep = 16
	// fullSweepPeriod is how often all keys are listed, to find those of requests that took effect late.
	fullSweepPeriod = 24 * time.Hour
)

// Sweeper deletes the objects of a partition that a saved remote log does not need: those that it has dropped, and
// leftovers of failed uploads. The cost of a run does not depend on the number of segments:
//
//	segments   | dropped | in use, checked before          | new, or leftovers |
//	           '-- list -'                          cursor '------ list -------'
//
// The zero value begins with all keys.
type Sweeper struct {
	version  int64  // of the log of the last complete run
	oldest   int64  // the nonce of its first segment
	cursor   string // the name of the last segment that was checked
	nextFull time.Duration
}

// IsDue reports whether Run may find something.
func (s *Sweeper) IsDue(now time.Duration, saved *meta.RemoteLog) bool {
	return saved.Version > s.version || (saved.Version > 0 && now >= s.nextFull)
}

// Run does a part of the work. saved must have a Task.
func (s *Sweeper) Run(saved *Log) error {
	if t := saved.Task; t.Now().Mono >= s.nextFull {
		*s = Sweeper{nextFull: t.Now().Mono + cmp.Or(t.Out().Knobs.FullSweepPeriod, fullSweepPeriod)}
	}
	dir := dirOf(saved.Key)
	if s.cursor != "" && s.oldest != saved.Oldest.Nonce {
		isComplete, err := sweep(saved, dir+segmentsDir, new(string), true)
		if !isComplete {
			return err
		}
	}
	s.oldest = saved.Oldest.Nonce
	isComplete, err := sweep(saved, dir+segmentsDir, &s.cursor, false)
	if !isComplete {
		return err
	}
	for cursor, isComplete := "", false; !isComplete; { // there is one page for hundreds of segments
		isComplete, err = sweep(saved, dir+pagesDir, &cursor, false)
		if err != nil {
			return err
		}
	}
	s.version = saved.Version
	return nil
}

// sweep deletes the objects of a directory after a cursor that are older than a log and not a part of it. It moves the
// cursor. With onlyDropped it ends at the first part of the log.
func sweep(saved *Log, dir string, cursor *string, onlyDropped bool) (isComplete bool, err error) {
	for range listsPerSweep {
		names, isLast, err := saved.Requests.List(saved.Task, dir, *cursor)
		if err != nil {
			return false, err
		}
		var garbage []string
		checked := *cursor
		for _, name := range names {
			n, isOurs := ParseName(name)
			isUsed, err := saved.contains(n)
			if err != nil {
				return false, err
			}
			if (isOurs && n.Version >= saved.Version) || (isUsed && onlyDropped) {
				isLast = true
				break
			}
			if isOurs && !isUsed {
				garbage = append(garbage, name)
			}
			checked = name
		}
		if err := saved.Requests.Delete(saved.Task, dir, garbage); err != nil {
			return false, err
		}
		*cursor = checked
		if isLast {
			return true, nil
		}
	}
	return false, nil
}

// DeleteOlder deletes objects below a directory whose writers had replayed at most this version of the metadata. It
// does a limited amount of work.
func (r Requests) DeleteOlder(t *env.Task, dir string, version int64) error {
	cursor := ""
	for range listsPerSweep {
		names, isLast, err := r.List(t, dir, cursor)
		if err != nil {
			return err
		}
		var garbage []string
		for _, name := range names {
			if n, isOurs := ParseName(name); isOurs && n.Version <= version {
				garbage = append(garbage, name)
			}
			cursor = name
		}
		if err := r.Delete(t, dir, garbage); err != nil || isLast {
			return err
		}
	}
	return nil
}
