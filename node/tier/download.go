package tier

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
)

// downloadAttempts is how often a block is requested before the download fails, and has to begin again.
const downloadAttempts = 5

// Download copies a backup into an empty local log that begins at its start.
//
// A backup may end inside of transactions. Their outcome is known, but not their later records. They get markers, so
// that they do not stay open for ever.
type Download struct {
	Log *Log // with a Task
	// Append appends batches, and waits until they are stored.
	Append      func(batches []byte) error
	LeaderEpoch int32 // for batches that the backup does not have
	// Offsets gets the committed records. It is nil unless they are group offsets that have to be lowered.
	Offsets Limits

	open map[int64]openTransaction // by producer id
}

// openTransaction is a transaction whose marker was not downloaded yet.
type openTransaction struct {
	producerEpoch int16
	isAborted     bool
}

// Run downloads all records.
func (d *Download) Run() error {
	d.open = map[int64]openTransaction{}
	for next := d.Log.Start; next < d.Log.End(); {
		r, err := d.read(next)
		if err != nil {
			return err
		}
		next = r.End
		d.Log.ReadAhead(next, d.Log.End(), MaxReadAhead)
		if err := d.observe(&r); err != nil {
			return err
		}
		if err := d.Append(r.Batches); err != nil {
			return err
		}
	}
	return d.appendEnd()
}

// read returns the records from an offset on.
func (d *Download) read(from int64) (r Records, err error) {
	err = d.Log.Repeat(func() (err error) {
		r, err = d.Log.Read(from, math.MaxInt64)
		if err == nil && r.End <= from {
			err = ErrDamaged
		}
		return err
	})
	return r, err
}

// Repeat calls a function that reads a Log with a Task, until it succeeds or has had its attempts. It pauses between
// them, because the cache keeps an error for a while.
func (l *Log) Repeat(read func() error) error {
	t := l.Task
	for attempt := 1; ; attempt++ {
		err := read()
		if err == nil || attempt == downloadAttempts || errors.Is(err, env.ErrCancelled) {
			return err
		}
		if err := l.Client.Machine.Sleep(t, cmp.Or(t.Out().Knobs.StorePause, failurePause)); err != nil {
			return err
		}
	}
}

// observe follows the transactions and the group offsets.
func (d *Download) observe(r *Records) error {
	aborted, abortedUntil := r.Aborted, map[int64]int64{} // the offset of the marker, by producer id
	for b := range record.Batches(r.Batches) {
		if err := record.Check(b); err != nil {
			return err
		}
		for ; len(aborted) > 0 && aborted[0].FirstOffset <= b.LastOffset(); aborted = aborted[1:] {
			abortedUntil[aborted[0].ProducerID] = aborted[0].Marker
		}
		id, isAborted := b.ProducerID(), false
		switch {
		case b.IsControl():
			delete(d.open, id)
			continue
		case b.IsTransactional():
			isAborted = d.open[id].isAborted || b.BaseOffset() < abortedUntil[id]
			d.open[id] = openTransaction{b.ProducerEpoch(), isAborted}
		}
		if d.Offsets != nil && !isAborted {
			if err := d.Offsets.observe(b); err != nil {
				return err
			}
		}
	}
	return nil
}

// appendEnd appends the markers of open transactions, and the lowered offsets.
func (d *Download) appendEnd() error {
	var batches []byte
	next, now := d.Log.End(), d.Log.Task.Now().Wall
	add := func(b record.Batch) {
		record.Assign(b, next, d.LeaderEpoch)
		next, batches = b.NextOffset(), append(batches, b...)
	}
	for _, id := range slices.Sorted(maps.Keys(d.open)) {
		outcome := record.Commit
		if d.open[id].isAborted {
			outcome = record.Abort
		}
		marker, err := record.NewMarkerBatch(id, d.open[id].producerEpoch, outcome, 0, now)
		if err != nil {
			return err
		}
		add(marker.Batch)
	}
	if d.Offsets == nil {
		return d.Append(batches)
	}
	for _, r := range d.Offsets.corrections() {
		r.Timestamp = now
		builder := record.NewBuilder(nil)
		builder.Append(r)
		b, err := builder.Build()
		if err != nil {
			return err
		}
		add(b)
	}
	return d.Append(batches)
}
