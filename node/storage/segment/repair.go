package segment

import (
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

const repairSuffix = ".mend" + diskio.TmpSuffix

// Repair gives a sealed segment a new file, with records in place of a damaged range. The range remains damaged from
// the offset end on. If epochs and producers lacked only this range, Repair sets Status.RebuildingState.
//
//	old file: intact | damaged | intact
//	           copied  replaced  copied   -> .mend.tmp, synced -> renamed -> directory synced
func (l *List) Repair(t *env.Task, s *Segment, d Damage, records []byte, end int64) error {
	if err := l.InvalidateSummaries(t, s.Base); err != nil {
		return err
	}
	growth := int64(len(records)) - (d.EndPosition - d.Position)
	if growth != 0 && s.Damaged[len(s.Damaged)-1].Range != d.Range { // after a crash the saved positions would be wrong
		remove := env.Disk{Kind: env.Remove, Path: l.Path(DamageFile)}
		if err := diskio.DoInOrder(t, remove, env.Disk{Kind: env.SyncDir, Path: l.dir.Dir}); err != nil {
			return err
		}
	}
	file, err := s.writeRepairedFile(t, d, records)
	if err != nil {
		return fmt.Errorf("repair segment %d: %w", s.Base, err)
	}
	_, current := l.FindDamage(d.Range) // a full disk may have truncated the log meanwhile
	d.MissingFromState = d.MissingFromState || current.MissingFromState
	old := s.File
	s.File, s.Size = file, s.Size+growth
	s.Replacements++
	if growth != 0 {
		l.recent.dropBefore(s.End)
	}
	s.removeDamage(d.Range, growth)
	if end < d.To {
		at := d.Position + int64(len(records))
		l.AddDamage(s, Damage{record.Range{From: end, To: d.To}, at, at, d.MissingFromState})
	}
	l.dir.RebuildingState = d.MissingFromState && !l.StateIncomplete()
	l.hasDamage = slices.ContainsFunc(l.segments, func(s *Segment) bool { return len(s.Damaged) > 0 })
	t.Do(env.Disk{Kind: env.Close, File: old})
	if err := s.rebuildIndexes(t); !IsCorrupt(err) {
		return err
	}
	return nil
}

// removeDamage removes a damaged range, and moves the later ones by growth bytes.
func (s *Segment) removeDamage(r record.Range, growth int64) {
	s.Damaged = slices.DeleteFunc(s.Damaged, func(x Damage) bool { return x.Range == r })
	for i := range s.Damaged {
		if later := &s.Damaged[i]; later.From >= r.To {
			later.Position, later.EndPosition = later.Position+growth, later.EndPosition+growth
		}
	}
}

// writeRepairedFile durably writes the new file, and gives it the name of the old one. It returns the open file.
func (s *Segment) writeRepairedFile(t *env.Task, d Damage, records []byte) (env.FileID, error) {
	file, tmpPath := t.Out().NewFile(), s.Path(repairSuffix)
	w := fileWriter{task: t, source: s, file: file}
	w.do(env.Disk{Kind: env.Remove, Path: tmpPath})
	w.do(env.Disk{Kind: env.Open, File: file, Path: tmpPath, Flags: env.Create})
	w.copy(0, d.Position)
	w.write(records)
	w.copy(d.EndPosition, s.Size)
	w.do(env.Disk{Kind: env.Sync, File: file})
	if w.err != nil {
		t.Do(env.Disk{Kind: env.Close, File: file}) // it may not be open
		t.Do(env.Disk{Kind: env.Remove, Path: tmpPath})
		return 0, w.err
	}
	w.do(env.Disk{Kind: env.Rename, Path: tmpPath, To: s.Path(LogSuffix)})
	w.do(env.Disk{Kind: env.SyncDir, Path: s.dir.Dir})
	if w.err != nil {
		t.Do(env.Disk{Kind: env.Close, File: file})
	}
	return file, w.err
}

// fileWriter writes the new file of a segment until the first error.
type fileWriter struct {
	task   *env.Task
	source *Segment
	file   env.FileID
	size   int64
	err    error
}

// do carries out a disk operation, unless an earlier one has failed.
func (w *fileWriter) do(d env.Disk) {
	if w.err == nil {
		w.err = w.task.Do(d).Err
	}
}

// write appends bytes to the new file.
func (w *fileWriter) write(b []byte) {
	w.do(env.Disk{Kind: env.Write, File: w.file, Off: w.size, Data: b})
	w.size += int64(len(b))
}

// copy copies bytes of the old file.
func (w *fileWriter) copy(from, to int64) {
	for size := ScanBytes(w.task); w.err == nil && from < to; from += size {
		var b []byte
		b, w.err = w.source.Read(w.task, from, min(size, to-from))
		if w.err == nil {
			w.write(b)
		}
	}
}

// ErrReplaced wraps env.ErrNotExist, because the file of the log is not in its directory any more.
var ErrReplaced = fmt.Errorf("its file was replaced while it was open: %w", env.ErrNotExist)

// CompareWithNamedFile returns ErrReplaced if the file with the name of a segment has another size than the open
// one, and env.ErrNotExist if there is none. Records may be appended meanwhile.
func (s *Segment) CompareWithNamedFile(t *env.Task) error {
	file := s.Path(LogSuffix)
	size, err := diskio.FileSize(t, file)
	switch {
	case err != nil || size == s.Size:
		return err
	case size > s.Size:
		return ErrReplaced
	}
	more, err := s.Read(t, size, 1)
	if err != nil || len(more) == 0 {
		return err // the open file itself was cut short: its records show that
	}
	// A read at the end makes the host write the lazy writes that it has in memory.
	if _, err := s.Read(t, s.Size, 1); err != nil {
		return err
	}
	later, err := diskio.FileSize(t, file)
	if err == nil && later == size {
		return ErrReplaced
	}
	return err
}
