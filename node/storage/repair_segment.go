package storage

import (
	"cmp"
	"errors"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// replaceSegment repairs a segment, and then what was derived from its records.
func (l *Log) replaceSegment(t *env.Task, s *segment.Segment, d segment.Damage, records []byte, end int64) error {
	if err := l.segments.Repair(t, s, d, records, end); err != nil {
		return err
	}
	save := l.segments.SaveDamage
	if l.status.RebuildingState {
		save = l.rebuildState
	}
	err := save(t)
	if err != nil && !errors.Is(err, env.ErrNoSpace) {
		return err
	}
	return cmp.Or(l.resolveUncertain(t), err)
}

// rebuildState derives epochs and producers from the records again, now that none is missing.
// Nothing is appended meanwhile.
func (l *Log) rebuildState(t *env.Task) error {
	l.status.Truncations++
	defer func() { l.endTruncation(t.Now(), t.Out()) }()
	for l.status.RebuildingState {
		if err := t.Await(func() bool {
			return l.status.StopErr != nil || l.status.Truncations == 1 && l.written == l.end && !l.segments.IsCreating()
		}); err != nil {
			return err
		}
		if l.status.StopErr != nil {
			return l.status.StopErr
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
	generation := l.status.Generation
	rebuilt := l.epochs.Clone()
	rebuilt.TruncateFromEnd(l.segments.StateCompleteBelow)
	for _, s := range l.segments.Snapshot() {
		if s.End <= l.segments.StateCompleteBelow {
			continue
		}
		err := s.EachHeader(t, 0, s.Size, func(b record.Batch, _ int64) bool {
			if b.BaseOffset() >= l.segments.StateCompleteBelow {
				rebuilt.Assign(b.PartitionLeaderEpoch(), b.BaseOffset())
			}
			return true
		})
		if err != nil && !segment.IsCorrupt(err) {
			return err
		}
	}
	p, from, err := l.producersAt(t, l.end)
	if err == nil && generation == l.status.Generation {
		l.epochs, l.status.RebuildingState = rebuilt, false
		l.setProducers(p, from)
	}
	return err
}
