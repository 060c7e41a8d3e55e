package storage

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

const repairSuffix = ".mend" + diskio.TmpSuffix

// replaceSegment gives a segment a new file, with records in place of a damaged range. The range
// remains damaged from the offset end on.
func (l *Log) replaceSegment(t *env.Task, s *segment, d damagedRange, records []byte, end int64) error {
	growth := int64(len(records)) - (d.endPosition - d.position)
	if growth != 0 && s.damaged[len(s.damaged)-1].Range != d.Range { // after a crash the saved positions would be wrong
		if err := diskio.DoInOrder(t, env.Disk{Kind: env.Remove, Path: l.path(damageFile)}, env.Disk{Kind: env.SyncDir, Path: l.opts.Dir}); err != nil {
			return err
		}
	}
	file, path := t.Out().NewFile(), l.path(fileName(s.base, repairSuffix))
	if err := l.writeReplacement(t, s, d, records, file, path); err != nil {
		t.Do(env.Disk{Kind: env.Close, File: file}) // it may not be open
		t.Do(env.Disk{Kind: env.Remove, Path: path})
		return err
	}
	for _, op := range []env.Disk{{Kind: env.Rename, Path: path, To: l.path(fileName(s.base, logSuffix))}, {Kind: env.SyncDir, Path: l.opts.Dir}} {
		if done := t.Do(op); done.Err != nil {
			t.Do(env.Disk{Kind: env.Close, File: file})
			return fmt.Errorf("repair segment %d: %w", s.base, done.Err)
		}
	}
	_, current := l.findDamage(d.Range) // a full disk may have truncated the log meanwhile
	d.missingFromState = d.missingFromState || current.missingFromState
	old := s.file
	s.file, s.size = file, s.size+growth
	s.replacements++
	if growth != 0 && !mutant.On("J124") { // J124: later batches are read at their old positions
		l.recent.dropBefore(s.end)
	}
	s.damaged = slices.DeleteFunc(s.damaged, func(x damagedRange) bool { return x.Range == d.Range })
	for i := range s.damaged {
		if later := &s.damaged[i]; later.From >= d.To {
			later.position, later.endPosition = later.position+growth, later.endPosition+growth
		}
	}
	if at := d.position + int64(len(records)); end < d.To {
		l.markDamaged(s, damagedRange{record.Range{From: end, To: d.To}, at, at, d.missingFromState})
	}
	l.rebuildingState = d.missingFromState && !l.StateIncomplete()
	l.hasDamage = slices.ContainsFunc(l.segments, func(s *segment) bool { return len(s.damaged) > 0 })
	t.Do(env.Disk{Kind: env.Close, File: old})
	if err := l.rebuildIndexes(t, s); err != nil && !isCorrupt(err) {
		return err
	}
	save := l.saveDamage
	if l.rebuildingState {
		save = l.rebuildState
	}
	err := save(t)
	if err != nil && !errors.Is(err, env.ErrNoSpace) {
		return err
	}
	return cmp.Or(l.resolveUncertain(t), err)
}

// writeReplacement durably writes the new file.
func (l *Log) writeReplacement(t *env.Task, s *segment, d damagedRange, records []byte, file env.FileID, path string) error {
	w := segmentWriter{log: l, task: t, source: s, file: file}
	w.do(env.Disk{Kind: env.Remove, Path: path})
	w.do(env.Disk{Kind: env.Open, File: file, Path: path, Flags: env.Create})
	w.copy(0, d.position)
	w.write(records)
	w.copy(d.endPosition, s.size)
	if !mutant.On("I5") { // I5: repaired records are lost in a power cut
		w.do(env.Disk{Kind: env.Sync, File: file})
	}
	if w.err != nil {
		return fmt.Errorf("repair segment %d: %w", s.base, w.err)
	}
	return nil
}

// segmentWriter writes the new file of a segment until the first error.
type segmentWriter struct {
	log    *Log
	task   *env.Task
	source *segment
	file   env.FileID
	size   int64
	err    error
}

// do carries out a disk operation, unless an earlier one has failed.
func (w *segmentWriter) do(d env.Disk) {
	if w.err == nil {
		w.err = w.task.Do(d).Err
	}
}

// write appends bytes to the new file.
func (w *segmentWriter) write(b []byte) {
	w.do(env.Disk{Kind: env.Write, File: w.file, Off: w.size, Data: b})
	w.size += int64(len(b))
}

// copy copies bytes of the old file.
func (w *segmentWriter) copy(from, to int64) {
	for size := scanBytes(w.task); w.err == nil && from < to; from += size {
		var b []byte
		if b, w.err = w.log.readBytes(w.task, w.source, from, min(size, to-from)); w.err == nil {
			w.write(b)
		}
	}
}

// rebuildState derives epochs and producers from the records again, now that none is missing.
// Nothing is appended meanwhile.
func (l *Log) rebuildState(t *env.Task) error {
	l.truncations++
	defer func() { l.endTruncation(t.Now(), t.Out()) }()
	for l.rebuildingState {
		if err := t.Await(func() bool {
			return l.stopErr != nil || l.truncations == 1 && l.written == l.end && !l.isCreatingSegment()
		}); err != nil {
			return err
		}
		if l.stopErr != nil {
			return l.stopErr
		}
		if err := l.rebuildStateOnce(t); err != nil {
			return err
		}
	}
	return nil
}

// rebuildStateOnce derives epochs and producers. It discards the result if the log changed
// meanwhile.
func (l *Log) rebuildStateOnce(t *env.Task) error {
	generation := l.generation
	rebuilt := l.epochs.Clone()
	rebuilt.TruncateFromEnd(l.stateCompleteBelow)
	for _, s := range slices.Clone(l.segments) {
		if s.end <= l.stateCompleteBelow {
			continue
		}
		err := l.eachHeader(t, s, 0, s.size, func(b record.Batch, _ int64) bool {
			if b.BaseOffset() >= l.stateCompleteBelow {
				rebuilt.Assign(b.PartitionLeaderEpoch(), b.BaseOffset())
			}
			return true
		})
		if err != nil && !isCorrupt(err) {
			return err
		}
	}
	p, from, err := l.producersAt(t, l.end)
	if err == nil && generation == l.generation {
		l.epochs, l.rebuildingState = rebuilt, false
		l.setProducers(p, from)
	}
	return err
}
