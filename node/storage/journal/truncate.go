package journal

import (
	"fmt"

	"odradek/node/env"
)

// All is the offset for Member.Truncate that removes all records of a log.
const All = -1

// Truncate makes sure that no journal, of this or an earlier process, is replayed into the log at or
// after an offset, nor a batch that contains the offset.
func (m *Member) Truncate(t *env.Task, end int64) error {
	keep := max(end, 0)
	isReplayed := func() bool { return m.oldEnd == nil || m.oldEnd() <= keep }
	if err := t.Await(isReplayed); err != nil {
		return err
	}
	j := m.journal
	if j == nil {
		return nil
	}
	mayHaveRecords := max(m.halfEnds[0], m.halfEnds[1]) > keep || (m.reopened && j.state == stateReady)
	if !mayHaveRecords {
		return nil
	}
	for i := range m.halfEnds {
		m.halfEnds[i] = min(m.halfEnds[i], keep) // the removed records need no sync
	}
	return j.writeEntry(t, entry{kind: entryTruncate, name: m.name, topicID: m.topicID, offset: end})
}

// writeEntry durably writes a frame with one entry without batches. Other frames wait meanwhile.
func (j *Journal) writeEntry(t *env.Task, e entry) error {
	j.reservations++
	j.tasks++
	defer func() {
		j.reservations--
		j.tasks--
	}()
	size := int64(entryHeader + len(e.name))
	err := t.Await(func() bool { return j.state != stateReady || (!j.writing && j.ensureRoom(t, size)) })
	if err != nil {
		return err
	}
	if j.state != stateReady {
		return errFailed
	}
	j.beginFrame()
	j.frameBuf = e.appendHead(j.frameBuf, 0)
	return j.writeFrameNow(t)
}

// ensureRoom reports whether entries of this size fit into the journal, and otherwise starts to
// make room.
func (j *Journal) ensureRoom(t *env.Task, size int64) bool {
	j.switchIfFull(t.Now(), size, t.Out())
	if size > j.freeBytes() && j.needsStatusFrame() && !j.writing {
		j.beginFrame()
		j.submitFrame(t.Out())
	}
	return size <= j.freeBytes()
}

// writeFrameNow writes the frame and waits for its sync.
func (j *Journal) writeFrameNow(t *env.Task) error {
	j.writing = true
	defer func() { j.writing = false }()
	for _, d := range []env.Disk{j.finishFrame(), {Kind: env.Sync, File: j.file}} {
		if done := t.Do(d); done.Err != nil {
			if t.Out() != nil {
				j.fail(t.Now(), done.Err, t.Out())
			}
			return fmt.Errorf("journal of %s: %v", j.opts.Dir, done.Err)
		}
	}
	j.frameSynced()
	return nil
}
