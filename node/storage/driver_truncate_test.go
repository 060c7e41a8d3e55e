package storage_test

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/storage"
	"odradek/node/storage/epochs"
)

// truncate truncates the log and waits for the end, unless the process crashes before.
func (d *driver) truncate() error {
	l, m := d.log, d.model
	from, to, fully := l.Start(), max(l.Start()-3, 0)+d.rng.Int64N(l.End()-l.Start()+6), d.rng.IntN(4) == 0
	if fully {
		to += d.rng.Int64N(100)
	}
	fully = fully || to < from
	d.logf("truncate [%d, %d] at %d, fully: %v", from, l.End(), to, fully)
	m.allowTruncation(from, to, fully)
	cut, ended, failure := l.Truncate, false, error(nil)
	if fully {
		cut = l.TruncateFully
	}
	cut(d.now, to, d.out, func(_ env.Time, err error, _ *env.Outbox) { ended, failure = true, err })
	for !ended {
		if d.rng.IntN(80) == 0 {
			return d.crashAndReopen(d.rng.IntN(2) == 0)
		}
		if !d.runOne() {
			return errors.New("the truncation waits for nothing")
		}
	}
	d.logf("truncated: [%d, %d] %v", l.Start(), l.End(), failure)
	if failure != nil {
		m.truncate(l.End())
		m.checkEmptied(l)
		return d.checkTruncateError(failure)
	}
	return d.checkTruncated(to, fully)
}

// checkTruncateError returns err unless it is one that a truncation may return.
func (d *driver) checkTruncateError(err error) error {
	var device *env.IOError
	if errors.Is(err, storage.ErrTruncating) || errors.Is(err, env.ErrNoSpace) || errors.As(err, &device) ||
		errors.Is(err, storage.ErrStopped) || d.log.StopError() != nil {
		return nil
	}
	return fmt.Errorf("truncate: %w", err)
}

// checkTruncated compares the log with the model after a truncation. Removed records must never
// come back.
func (d *driver) checkTruncated(to int64, fully bool) error {
	l, m := d.log, d.model
	if fully {
		m.batches, m.firstOffset, m.start, m.maxStart, m.producersLost = nil, to, to, to, false
		clear(m.everAppended)
		if l.Start() != to || l.End() != to || l.Producers().Len() != 0 || l.Epochs().Latest() != epochs.None {
			return fmt.Errorf("restarted at %d: [%d, %d], %d producers", to, l.Start(), l.End(), l.Producers().Len())
		}
		return nil
	}
	m.truncate(to)
	m.checkEmptied(l)
	for offset := range m.everAppended {
		if offset >= l.End() {
			delete(m.everAppended, offset)
		}
	}
	if end := max(m.end(), l.Start()); l.End() != end && d.failures == 0 { // a full disk may have taken more
		return fmt.Errorf("truncated at %d the log ends at %d, and not %d", to, l.End(), end)
	}
	return nil
}

// checkEmptied considers that a log without records may have forgotten its producers too.
func (m *model) checkEmptied(l *storage.Log) {
	if l.End() == l.Start() && l.Producers().Len() == 0 {
		m.batches = nil
	}
}

// allowTruncation lowers the offsets that must survive, before a truncation begins. Until it ends
// the log may have all, some or none of the old records.
func (m *model) allowTruncation(start, to int64, fully bool) {
	floor := int64(0)
	for _, b := range m.batches {
		if end := b.NextOffset(); end <= to && end > start && !fully {
			floor = end
		}
	}
	if fully {
		m.start, m.maxStart = min(start, to), max(m.maxStart, to)
	}
	m.mustSurviveCut, m.mustSurviveCrash = min(m.mustSurviveCut, floor), min(m.mustSurviveCrash, floor)
	// the last snapshot with producers of deleted records may be removed
	m.producersLost = m.producersLost || m.maxStart > m.firstOffset
}
