package storage

import (
	"cmp"
	"errors"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
)

// rebuildProducers derives the producer state at the end of the log.
func (l *Log) rebuildProducers(t *env.Task) error {
	p, from, err := l.producersAt(t, l.end)
	if err == nil {
		l.setProducers(p, from)
	}
	return err
}

// producersAt derives the producer state at an offset, from the latest intact snapshot below it
// and the batches after that. from is the offset of the snapshot.
func (l *Log) producersAt(t *env.Task, end int64) (p *Producers, from int64, err error) {
	if p, from, err = l.latestSnapshot(t, end); err != nil {
		return nil, 0, err
	}
	return p, from, l.replayProducers(t, p, from, end)
}

// latestSnapshot returns the latest intact producer snapshot at or below an offset, or an empty
// state at offset 0. It skips one with open transactions whose markers compaction may have removed.
func (l *Log) latestSnapshot(t *env.Task, end int64) (p *Producers, at int64, err error) {
	for _, at := range slices.Backward(slices.Clone(l.snapshots)) {
		if at > end {
			continue
		}
		b, err := ReadFile(t, l.path(fileName(at, snapshotSuffix)))
		if err != nil && !errors.Is(err, env.ErrNotExist) {
			return nil, 0, err
		}
		if p, err := DecodeProducers(b); err == nil && (len(p.open) == 0 || at >= l.cleaner.purged) {
			return p, at, nil
		}
	}
	return NewProducers(), 0, nil
}

// replayProducers applies the batches of a range of offsets, including those below the log's
// start.
func (l *Log) replayProducers(t *env.Task, p *Producers, from, end int64) error {
	for _, s := range slices.Clone(l.segments) {
		if s.end <= from || s.base >= end {
			continue
		}
		at, err := l.positionOf(t, s, from)
		if err == nil {
			var markerErr error
			err = l.eachHeader(t, s, at, s.size, func(b record.Batch, at int64) bool {
				if b.BaseOffset() < from || b.LastOffset() >= end {
					return true
				}
				if b.IsControl() {
					if b, markerErr = l.readMarker(t, s, b, at); markerErr != nil {
						return false
					}
				}
				p.Update(b)
				return true
			})
			err = cmp.Or(err, markerErr)
		}
		if err != nil && !isCorrupt(err) {
			return err
		}
	}
	return nil
}
