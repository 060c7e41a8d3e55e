package quorum

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
)

// Observer is the metadata log of a node that does not vote. It pulls committed batches from a
// voter and stores them in the same format, so that a Quorum can be opened in its directory when
// the node becomes a voter:
//
//	NextOffset -> pull from a voter -> Append, or Install if it sent a snapshot -> durable -> Owner
type Observer struct{ quorum *Quorum }

// ErrPulled means that pulled batches are damaged or do not continue this log.
var ErrPulled = errors.New("invalid metadata received")

// OpenObserver reads the log of an observer and passes all of it to the owner. Leading, Following
// and Send of the owner are never called. ErrVoters means that the directory belongs to a voter:
// its log may contain uncommitted entries, and other voters rely on its vote.
func OpenObserver(t *env.Task, o Options) (*Observer, error) {
	q := newQuorum(o)
	q.isObserver = true
	if err := makeDir(t, o.Dir); err != nil {
		return nil, err
	}
	hasVoted, err := q.readStateAndCheckpoint(t)
	if err != nil {
		return nil, err
	}
	if err := q.openLog(t); err != nil {
		return nil, err
	}
	switch {
	case hasVoted && q.Outdated(): // the process ended between PrepareObserving and MakeObserver
		return nil, fmt.Errorf("%w: voter %v lacks entries that it had acknowledged", ErrLost, o.Self)
	case hasVoted:
		return nil, fmt.Errorf("%w: %v cannot be opened as an observer, it may have voted", ErrVoters, o.Self)
	case q.entries.snapshot == nil && q.log.End() > 0:
		return nil, fmt.Errorf("%w: no checkpoint for a log of %d records", ErrLost, q.log.End())
	}
	if err := q.repairStateFiles(t); err != nil {
		return nil, err
	}
	if err := q.readLog(t); err != nil {
		return nil, err
	}
	if err := q.checkOpened(); err != nil {
		return nil, err
	}
	q.loadSnapshot(t.Now(), t.Out())
	q.resetToCheckpoint()
	q.applyDurable(t.Now(), t.Out())
	return &Observer{q}, nil
}

// NextOffset returns the offset from which to pull. ok is false if the observer has no checkpoint
// yet and has to pull a snapshot first.
func (o *Observer) NextOffset() (at int64, ok bool) {
	return o.quorum.entries.endOffset(), o.quorum.entries.snapshot != nil
}

// Append stores pulled batches. The owner gets them once they are durable. Batches that are
// already stored, and an incomplete one at the end, are skipped. ErrPulled means that there is a
// gap or damage; the batches before it are stored.
func (o *Observer) Append(now env.Time, batches []byte, out *env.Outbox) error {
	q := o.quorum
	if q.stopsAtNewer(now, batches, out) {
		return q.failed
	}
	for b, err := range record.Batches(batches) {
		switch {
		case q.failed != nil:
			return q.failed
		case q.busy:
			return fmt.Errorf("%w: a snapshot is being installed", ErrBusy)
		case q.mustReappend:
			return fmt.Errorf("%w: its disk is full", ErrBusy)
		case errors.Is(err, record.ErrTruncated):
			return nil
		case err == nil && b.NextOffset() <= q.entries.endOffset():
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
	q := o.quorum
	if err := checkBatch(b, uint64(b.PartitionLeaderEpoch())); err != nil {
		return err
	}
	if q.entries.snapshot == nil || b.BaseOffset() != q.entries.endOffset() {
		return fmt.Errorf("batch %d, expected %d", b.BaseOffset(), q.entries.endOffset())
	}
	if err := o.checkContinues(b); err != nil {
		return err
	}
	e, err := newEntry(q.entries.last()+1, b)
	if err != nil {
		return err
	}
	if err := q.log.AppendFollower(now, b, out); err != nil {
		return err
	}
	q.entries.list = append(q.entries.list, e)
	return nil
}

// checkContinues returns ErrDivergedLog if a batch at the end offset of the log is from another log. It also
// protects against voters of the first release, which do not compare positions.
func (o *Observer) checkContinues(b record.Batch) error {
	q, e := o.quorum, epochOf(b)
	term, _ := q.entries.Term(q.entries.last())
	last := int32(term)
	if e.Number < last || (e.Number > last && e.Checksum == 0) {
		return fmt.Errorf("%w: epoch %d continues at offset %d, where epoch %d ends", ErrDivergedLog, e.Number, e.Start, last)
	}
	return q.history.checkEpoch(e)
}

// Install replaces the log by a pulled snapshot and passes it to the owner. A snapshot that is not
// ahead of the log is ignored.
func (o *Observer) Install(now env.Time, end int64, epoch int32, file []byte, out *env.Outbox) error {
	q := o.quorum
	if q.stopsAtNewer(now, file, out) {
		return q.failed
	}
	c, err := parseCheckpoint(end, epoch, file)
	switch {
	case err != nil:
		return fmt.Errorf("%w: %w", ErrPulled, err)
	case q.failed != nil:
		return q.failed
	case q.busy || q.snapshotting:
		return ErrBusy
	case q.entries.snapshot != nil && c.offset <= q.entries.endOffset():
		return nil
	}
	if err := q.history.Compare(&c.history); err != nil {
		return fmt.Errorf("%w: %w", ErrPulled, err)
	}
	q.busy = true
	q.startTask(now, out, func(t *env.Task) error { return q.installCheckpoint(t, c) }, func(now env.Time, out *env.Outbox) {
		q.busy = false
		q.resetToCheckpoint()
		q.loadSnapshot(now, out)
	})
	return nil
}

// Voters returns the voters that the log names, as far as it was passed to the owner.
func (o *Observer) Voters() []Voter { return o.quorum.Voters() }

// HighWatermark returns the offset after the last record that was passed to the owner.
func (o *Observer) HighWatermark() int64 { return o.quorum.highWatermark }

// BytesSinceSnapshot returns the size of the batches since the last snapshot.
func (o *Observer) BytesSinceSnapshot() int64 { return o.quorum.bytesSinceSnapshot }

// TakeSnapshot writes a snapshot of the owner's state, see Quorum.TakeSnapshot.
func (o *Observer) TakeSnapshot(now env.Time, out *env.Outbox) error {
	return o.quorum.TakeSnapshot(now, out)
}

// Tick must be called every TickInterval.
func (o *Observer) Tick(now env.Time, out *env.Outbox) { o.quorum.retryAfterFullDisk(now, out) }

// Drained syncs what was appended, see Quorum.Drained.
func (o *Observer) Drained(now env.Time, out *env.Outbox) { o.quorum.Drained(now, out) }

// Close saves and closes the log.
func (o *Observer) Close(t *env.Task) error { return o.quorum.Close(t) }

// resetToCheckpoint sets the applied position to the end of the checkpoint.
func (q *Quorum) resetToCheckpoint() {
	q.applied, _ = q.entries.base()
	q.highWatermark, q.bytesSinceSnapshot = q.entries.startOffset(), 0
	if c := q.entries.snapshot; c != nil {
		q.voters = c.voters
		q.clearOutdatedOnRemoval(c.index, c.voters)
	}
}

// applyDurable passes the durable batches of an observer to the owner. All of them are committed.
func (q *Quorum) applyDurable(now env.Time, out *env.Outbox) {
	for q.failed == nil && !q.busy {
		e := q.entries.at(q.applied + 1)
		if e == nil || e.batch.NextOffset() > q.log.Durable() {
			return
		}
		q.applyEntry(now, e, out)
	}
}
