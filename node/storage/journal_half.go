package storage

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/segment"
)

// journalHalf is one of the two halves of a journal. Its phases:
//
//	free --other half is full--> active --full--> syncing its segments --> released --a durable frame says so--> free
//	                                                    '--> blocked, if a log has stopped
type journalHalf struct {
	area
	nextArea    area  // the area that the half gets when it is free again, because the journal has grown; zero: unchanged
	nextFrame   int64 // position of the next frame
	firstSeq    uint64
	activeSince time.Duration
	phase       halfPhase
	logs        []*Log // logs with records in the half
}

// area is a part of the journal's file.
type area struct{ start, end int64 }

// halfPhase is the phase of a journalHalf.
type halfPhase uint8

const (
	phaseFree halfPhase = iota
	phaseActive
	phaseSyncing
	phaseBlocked  // a log has stopped: its last records may be in this half only
	phaseReleased // its records are in the segments, but a replay would still read them
)

// freeBytes returns how many bytes of entries fit into the active half. It reserves space for a
// frame without entries after them.
func (j *Journal) freeBytes() int64 {
	h := &j.halves[j.activeHalf]
	return max(h.end-h.nextFrame-2*frameHeader, 0)
}

// switchIfFull makes the other half active if entries of this size do not fit and the other half
// is free.
func (j *Journal) switchIfFull(now env.Time, size int64, out *env.Outbox) {
	other := &j.halves[1-j.activeHalf]
	if size <= j.freeBytes() || other.phase != phaseFree {
		return
	}
	full := j.activeHalf
	j.activeHalf = 1 - full
	if now.Mono-j.halves[full].activeSince < cmp.Or(out.Knobs.JournalFillTime, minFillTime) {
		j.grow(now, out)
	}
	other.nextFrame, other.firstSeq, other.activeSince, other.phase = other.start, j.nextSeq, now.Mono, phaseActive
	j.startRelease(now, full, out)
}

// startRelease syncs the segments that have the records of a half, and then releases the half.
func (j *Journal) startRelease(now env.Time, i int, out *env.Outbox) {
	h := &j.halves[i]
	h.phase = phaseSyncing
	j.tasks++
	j.opts.Tasks.Start(now, out, func(t *env.Task) error { return j.release(t, i) }, func(now env.Time, err error, out *env.Outbox) {
		j.tasks--
		if err != nil { // the log has reported the failure
			h.phase = phaseBlocked
			return
		}
		h.phase = phaseReleased
		j.neededSeq = j.halves[1-i].firstSeq
		for _, l := range h.logs {
			l.NoteSynced()
		}
	})
}

// DiscardJournaled gives up the records that the journal has of a stopped log, so that its half
// can be released for the other logs. The manifest must already know what the log had, so that the
// loss is noticed.
func (l *Log) DiscardJournaled(now env.Time, out *env.Outbox) {
	j := l.opts.Journal
	if j == nil {
		return
	}
	l.journal.halfEnds = [2]int64{}
	for i := range j.halves {
		if j.halves[i].phase == phaseBlocked && j.state == journalReady {
			j.startRelease(now, i, out)
		}
	}
}

// Stop ends the use of the journal, because its directory is offline.
func (j *Journal) Stop() { j.state = journalFailed }

// trackLog notes that the active half has records of a log up to an offset.
func (j *Journal) trackLog(l *Log, end int64) {
	if h := &j.halves[j.activeHalf]; l.journal.halfEnds[j.activeHalf] == 0 {
		h.logs = append(h.logs, l)
	}
	l.journal.halfEnds[j.activeHalf] = max(l.journal.halfEnds[j.activeHalf], end)
}

// needsStatusFrame reports whether a frame has to be written only to record neededSeq. The
// released half becomes free once that frame is durable.
func (j *Journal) needsStatusFrame() bool {
	h := &j.halves[j.activeHalf]
	return j.durableNeededSeq < j.neededSeq && h.end-h.nextFrame >= frameHeader
}

// freeHalf frees the released half once a durable frame says that its frames are obsolete.
func (j *Journal) freeHalf() {
	i := 1 - j.activeHalf
	h := &j.halves[i]
	if h.phase != phaseReleased || j.durableNeededSeq < j.neededSeq {
		return
	}
	h.phase = phaseFree
	for _, l := range h.logs {
		l.journal.halfEnds[i] = 0
	}
	h.logs = nil
	if h.nextArea != (area{}) {
		h.area, h.nextArea = h.nextArea, area{}
	}
	j.useSpareArea()
}

// maxParallelReleases is how many logs are synced at a time to release a half, so that appends are
// not delayed.
const maxParallelReleases = 4

// release syncs the segments with the records of a half. It returns an error if a log has stopped:
// the journal may then have the only copy of acknowledged records.
func (j *Journal) release(t *env.Task, i int) error {
	if mutant.On("B28") { // B28: the half is reused before the segments are synced
		return nil
	}
	for remaining := j.halves[i].logs; len(remaining) > 0; {
		var unreleased []*Log
		for group := range slices.Chunk(remaining, cmp.Or(t.Out().Knobs.JournalReleases, maxParallelReleases)) {
			if err := syncLogs(t, group, i); err != nil {
				return err
			}
			for _, l := range group {
				if !l.isReleased(i) {
					unreleased = append(unreleased, l)
				}
			}
		}
		if remaining = unreleased; len(remaining) == 0 {
			break
		}
		if err := t.Await(func() bool { return slices.ContainsFunc(remaining, (*Log).canSync) }); err != nil {
			return err
		}
		if err := t.Yield(); err != nil {
			return err
		}
	}
	return nil
}

// canSync reports whether a sync of the segments can succeed, or the log has stopped.
func (l *Log) canSync() bool { return !l.journal.syncBlocked || l.status.StopErr != nil }

// isReleased reports whether the segments hold all of the log's records in a half.
func (l *Log) isReleased(half int) bool {
	return l.journal.halfEnds[half] <= l.segments.DurableEnd(l.synced)
}

// releaseSync is a sync of a segment that is in flight to release a half.
type releaseSync struct {
	log        *Log
	segment    *segment.Segment
	end        int64
	generation int
}

// syncLogs syncs the segments of several logs at the same time.
func syncLogs(t *env.Task, logs []*Log, half int) error {
	var ops []env.Disk
	var syncs []releaseSync
	for _, l := range logs {
		if l.isReleased(half) {
			continue
		}
		if l.status.StopErr != nil {
			return fmt.Errorf("release half of the journal: %w", l.status.StopErr)
		}
		for s := range l.segments.All() {
			if !l.journal.syncBlocked && s.Synced < s.End && s.Base < l.journal.halfEnds[half] {
				ops = append(ops, env.Disk{Kind: env.Sync, File: s.File})
				syncs = append(syncs, releaseSync{l, s, s.End, l.status.Generation})
			}
		}
	}
	for i, done := range t.DoAll(ops) {
		y := syncs[i]
		if y.generation != y.log.status.Generation {
			y.log.checkStaleSync(t.Now(), y.segment, done.Err, t.Out())
			continue
		}
		if done.Err != nil {
			y.log.fail(t.Now(), done.Err, t.Out())
			continue
		}
		y.segment.Synced = max(y.segment.Synced, min(y.end, y.segment.End)) // the segment may be shorter now
	}
	for _, l := range logs {
		if l.status.StopErr == nil && l.status.Truncations == 0 {
			l.advance(t.Now(), t.Out())
		}
	}
	return nil
}
