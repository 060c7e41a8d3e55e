package journal

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"odradek/node/env"
)

// half is one of the two halves of a journal. Its phases:
//
//	free --other half is full--> active --full--> syncing its segments --> released
//	 ^                                                 '--> blocked, if a log   |
//	 |                                                      has stopped         |
//	 '------------------------- a durable frame says so ------------------------'
type half struct {
	area
	nextArea    area  // replaces area when the half is free again, because the journal has grown; zero: none
	nextFrame   int64 // position of the next frame
	firstSeq    uint64
	activeSince time.Duration
	phase       halfPhase
	logs        []*Member // logs with records in the half
}

// area is a part of the journal's file.
type area struct{ start, end int64 }

// halfPhase is the phase of a half.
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
	release := func(t *env.Task) error { return j.release(t, i) }
	j.opts.Tasks.Start(now, out, release, func(now env.Time, err error, out *env.Outbox) {
		j.tasks--
		if err != nil { // the log has reported the failure
			h.phase = phaseBlocked
			return
		}
		h.phase = phaseReleased
		j.neededSeq = j.halves[1-i].firstSeq
		for _, m := range h.logs {
			m.NoteSynced()
		}
	})
}

// trackLog notes that the active half has records of a log up to an offset.
func (j *Journal) trackLog(m *Member, end int64) {
	if h := &j.halves[j.activeHalf]; m.halfEnds[j.activeHalf] == 0 {
		h.logs = append(h.logs, m)
	}
	m.halfEnds[j.activeHalf] = max(m.halfEnds[j.activeHalf], end)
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
	for _, m := range h.logs {
		m.halfEnds[i] = 0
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
	for remaining := j.halves[i].logs; len(remaining) > 0; {
		var unreleased []*Member
		for group := range slices.Chunk(remaining, cmp.Or(t.Out().Knobs.JournalReleases, maxParallelReleases)) {
			if err := syncLogs(t, group, i); err != nil {
				return err
			}
			for _, m := range group {
				if !m.isReleased(i) {
					unreleased = append(unreleased, m)
				}
			}
		}
		remaining = unreleased
		if len(remaining) == 0 {
			break
		}
		if err := t.Await(func() bool { return slices.ContainsFunc(remaining, (*Member).CanSync) }); err != nil {
			return err
		}
		if err := t.Yield(); err != nil {
			return err
		}
	}
	return nil
}

// syncLogs syncs the segments of several logs at the same time, for their records in a half.
func syncLogs(t *env.Task, members []*Member, half int) error {
	var syncs []SegmentSync
	for _, m := range members {
		if m.isReleased(half) {
			continue
		}
		if err := m.log.State().StopError; err != nil {
			return fmt.Errorf("release half of the journal: %w", err)
		}
		if !m.syncBlocked {
			syncs = append(syncs, m.log.SegmentSyncs(m.halfEnds[half])...)
		}
	}
	running := len(syncs)
	for _, s := range syncs {
		t.Fork(s.run, func(error) { running-- })
	}
	if err := t.Await(func() bool { return running == 0 }); err != nil {
		return err
	}
	for _, m := range members {
		if m.log.State().isRunning() {
			m.log.Advance(t.Now(), t.Out())
		}
	}
	return nil
}
