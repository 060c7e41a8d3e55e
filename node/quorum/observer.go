package quorum

import (
	"errors"
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
)

// Observer is the metadata log of a node that does not vote. It pulls committed batches from a
// voter and stores them in the same format, so that a Quorum can be opened in its directory when
// the node becomes a voter:
//
//	NextOffset -> pull from a voter -> Append, or Install if it sent a snapshot -> durable -> Owner
type Observer struct {
	options    Options
	tasks      *taskRunner
	log        *metadataLog // has only committed entries
	state      *stateFiles
	applied    *applier
	installing bool // a pulled snapshot is being installed
}

// ErrPulled means that pulled batches are damaged or do not continue this log.
var ErrPulled = errors.New("invalid metadata received")

// OpenObserver reads the log of an observer and passes all of it to the owner. Leading, Following
// and Send of the owner are never called. ErrVoters means that the directory belongs to a voter:
// its log may contain uncommitted entries, and other voters rely on its vote.
func OpenObserver(t *env.Task, options Options) (*Observer, error) {
	if err := makeDir(t, options.Dir); err != nil {
		return nil, err
	}
	state, log, err := readDirectory(t, options)
	if err != nil {
		return nil, err
	}
	o := &Observer{options: options, tasks: newTaskRunner(options), log: log, state: state}
	o.applied = &applier{owner: options.Owner, log: log, tasks: o.tasks}
	if err := log.open(t, o.tasks, options.Rand, o.applyDurable); err != nil {
		return nil, err
	}
	switch {
	case state.hasVoted && state.isOutdated(): // the process ended between PrepareObserving and MakeObserver
		return nil, fmt.Errorf("%w: voter %v lacks entries that it had acknowledged", ErrLost, options.Self)
	case state.hasVoted:
		return nil, fmt.Errorf("%w: %v cannot be opened as an observer, it may have voted", ErrVoters, options.Self)
	}
	if err := log.checkHasCheckpoint(); err != nil {
		return nil, err
	}
	if err := state.repair(t); err != nil {
		return nil, err
	}
	if err := log.readEntries(t); err != nil {
		return nil, err
	}
	state.raiseTerm(log.entries.lastTerm())
	if err := log.mergeHistory(); err != nil {
		return nil, err
	}
	o.applyCheckpoint(t.Now(), t.Out())
	o.applyDurable(t.Now(), t.Out())
	return o, nil
}

// NextOffset returns the offset from which to pull. ok is false if the observer has no checkpoint
// yet and has to pull a snapshot first.
func (o *Observer) NextOffset() (at int64, ok bool) {
	return o.log.entries.endOffset(), o.log.entries.snapshot != nil
}

// Append stores pulled batches. The owner gets them once they are durable. Batches that are
// already stored, and an incomplete one at the end, are skipped. ErrPulled means that there is a
// gap or damage; the batches before it are stored.
func (o *Observer) Append(now env.Time, batches []byte, out *env.Outbox) error {
	if err := o.options.CheckRecord.batches(batches); err != nil {
		return o.tasks.failOnNewerFormat(now, err, out)
	}
	for b, err := range record.Batches(batches) {
		switch {
		case o.tasks.failed != nil:
			return o.tasks.failed
		case o.installing:
			return fmt.Errorf("%w: a snapshot is being installed", ErrBusy)
		case o.log.mustReappend:
			return fmt.Errorf("%w: its disk is full", ErrBusy)
		case errors.Is(err, record.ErrTruncated):
			return nil
		case err == nil && b.NextOffset() <= o.log.entries.endOffset():
			continue
		}
		if err == nil {
			err = o.appendBatch(now, b, out)
		}
		if err != nil {
			return fmt.Errorf("%w: %w", ErrPulled, err)
		}
	}
	return nil
}

// appendBatch stores one batch that continues the log.
func (o *Observer) appendBatch(now env.Time, b record.Batch, out *env.Outbox) error {
	if err := checkBatch(b, uint64(b.PartitionLeaderEpoch())); err != nil {
		return err
	}
	if o.log.entries.snapshot == nil || b.BaseOffset() != o.log.entries.endOffset() {
		return fmt.Errorf("batch %d, expected %d", b.BaseOffset(), o.log.entries.endOffset())
	}
	if err := o.log.checkContinues(b); err != nil {
		return err
	}
	e, err := newEntry(o.log.entries.last()+1, b)
	if err != nil {
		return err
	}
	return o.log.append(now, e, out)
}

// Install replaces the log by a pulled snapshot and passes it to the owner. A snapshot that is not
// ahead of the log is ignored.
func (o *Observer) Install(now env.Time, end int64, epoch int32, file []byte, out *env.Outbox) error {
	if err := o.options.CheckRecord.batches(file); err != nil {
		return o.tasks.failOnNewerFormat(now, err, out)
	}
	c, err := parseCheckpoint(end, epoch, file)
	switch {
	case err != nil:
		return fmt.Errorf("%w: %w", ErrPulled, err)
	case o.tasks.failed != nil:
		return o.tasks.failed
	case o.installing || o.applied.snapshotting:
		return ErrBusy
	case o.log.entries.snapshot != nil && c.offset <= o.log.entries.endOffset():
		return nil
	}
	if err := o.log.history.Compare(&c.history); err != nil {
		return fmt.Errorf("%w: %w", ErrPulled, err)
	}
	o.installing = true
	install := func(t *env.Task) error { return o.log.installCheckpoint(t, c) }
	o.tasks.start(now, out, install, func(now env.Time, out *env.Outbox) {
		o.installing = false
		o.applyCheckpoint(now, out)
	})
	return nil
}

// Voters returns the voters that the log names, as far as it was passed to the owner.
func (o *Observer) Voters() []Voter { return slices.Clone(o.applied.voters) }

// HighWatermark returns the offset after the last record that was passed to the owner.
func (o *Observer) HighWatermark() int64 { return o.applied.highWatermark }

// BytesSinceSnapshot returns the size of the batches since the last snapshot.
func (o *Observer) BytesSinceSnapshot() int64 { return o.applied.bytesSinceSnapshot }

// TakeSnapshot writes a snapshot of the owner's state, see Quorum.TakeSnapshot.
func (o *Observer) TakeSnapshot(now env.Time, out *env.Outbox) error {
	return o.applied.takeSnapshot(now, out, func(env.Time, *env.Outbox) {})
}

// Tick must be called every TickInterval.
func (o *Observer) Tick(now env.Time, out *env.Outbox) {
	o.tasks.retry(now, out)
	o.log.reappend(now, out)
}

// Drained syncs what was appended, see Quorum.Drained.
func (o *Observer) Drained(now env.Time, out *env.Outbox) { o.log.drained(now, out) }

// Close saves and closes the log.
func (o *Observer) Close(t *env.Task) error { return o.log.close(t) }

// applyCheckpoint replaces the state of the owner by that of the checkpoint.
func (o *Observer) applyCheckpoint(now env.Time, out *env.Outbox) {
	o.applied.resetToCheckpoint()
	o.clearOutdatedOnRemoval()
	o.applied.loadSnapshot(now, out)
}

// applyDurable passes the durable batches to the owner. All of them are committed.
func (o *Observer) applyDurable(now env.Time, out *env.Outbox) {
	for o.tasks.failed == nil && !o.installing {
		e := o.log.entries.at(o.applied.index + 1)
		if e == nil || e.batch.NextOffset() > o.log.segments.Durable() {
			return
		}
		records, err := o.applied.advance(e)
		switch {
		case err != nil:
			o.tasks.fail(now, err, out)
		case e.voters != nil:
			o.clearOutdatedOnRemoval()
		case !e.batch.IsControl():
			o.options.Owner.Committed(now, e.batch.BaseOffset(), records, e.batch.PartitionLeaderEpoch(), out)
		}
		o.applied.reportControl(now, e, out)
	}
}
