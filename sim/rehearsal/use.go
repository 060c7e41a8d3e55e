package rehearsal

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/compact"
	"odradek/node/storage/manifest"
	"odradek/sim/world"
)

// action is work on an open log. It changes the bounds before and after, as its guarantee says.
type action struct {
	name string
	run  func(*env.Task) error
}

// use lets the opened log work, ends the process, and checks the next start. If nothing was damaged before, the files
// may be now; the older copy is then the one from before the work.
func (r *rehearsal) use() error {
	r.adoptLog()
	if r.rng.IntN(8) == 0 {
		return r.closeAndOpen()
	}
	isDamagedLater := r.damage.file == "" && r.rng.IntN(3) > 0
	if isDamagedLater {
		r.Older = r.process.disk.CopyDir(r.rng, r.Dir)
	}
	for range 1 + r.rng.IntN(3) {
		goesOn, err := r.perform(r.drawAction(), !isDamagedLater)
		if err != nil {
			return err
		}
		if !goesOn {
			break
		}
	}
	r.restart()
	if isDamagedLater {
		r.damageFile()
	}
	if err := r.start(); err != nil {
		return err
	}
	_, err := r.checkStarted()
	return err
}

// drawAction returns a random action.
func (r *rehearsal) drawAction() action {
	if r.IsCompacted && r.rng.IntN(2) == 0 {
		return action{"clean", r.cleanTwice}
	}
	return world.OneOf(r.rng,
		action{"append", r.appendBatch}, action{"truncate", r.truncate}, action{"follow", r.followLeader},
		action{"delete", r.deleteRecords}, action{"checkpoint", r.log.Checkpoint})
}

// followLeader does what a follower does for a new leader: it truncates, appends, and notes the high watermark.
func (r *rehearsal) followLeader(t *env.Task) error {
	l := r.log
	r.epoch++
	if err := r.truncate(t); err != nil {
		return err
	}
	for range 1 + r.rng.IntN(6) {
		if err := r.appendBatch(t); err != nil {
			return err
		}
	}
	if r.IsCompacted || l.End() == l.Start() {
		return nil
	}
	l.SetHighWatermark(l.End())
	r.Manifest.Expected[r.name()] = manifest.ExpectedLog{
		TopicID: r.TopicID, Start: l.Start(), End: l.End(), NextEpoch: l.Epochs().EpochAt(l.End()-1) + 1,
	}
	if err := l.Checkpoint(t); !errors.Is(err, storage.ErrBusy) { // the one after a roll may be running
		return err
	}
	return nil
}

// firstEpoch is the leader epoch of the first batch that a rehearsal appends. No run reaches it.
const firstEpoch = 1 << 30

// adoptLog makes the opened log the one with which later starts are compared. All its records are durable.
func (r *rehearsal) adoptLog() {
	l := r.log
	r.Live, r.maxStart, r.epoch = nil, l.Start(), firstEpoch
	r.Manifest.Expected[r.name()] = r.expected()
	delete(r.Manifest.Idle, r.name())
	r.Bounds = Bounds{Start: l.Start(), Durable: l.End(), Acknowledged: l.End(), MaxEnd: l.End()}
	r.damage = damage{file: r.damage.file}
	clear(r.batches)
	eachBatch(r.process.disk, r.Dir, func(b record.Batch) { r.batches[b.BaseOffset()] = slices.Clone(b) })
}

// perform runs an action, in half of the cases with a fault if it may fail. It reports whether the process goes on.
func (r *rehearsal) perform(a action, mayFail bool) (goesOn bool, err error) {
	if !mayFail || r.rng.IntN(2) == 0 {
		r.note("%s", a.name)
		return true, r.process.run(a.run)
	}
	r.process.hadFault = false
	err = r.attempt(a.name, a.run)
	if !r.process.hadFault || errors.Is(err, errStuck) {
		return true, err
	}
	return !errors.Is(err, errEnded) && r.log.CheckAppendable() == nil, nil
}

// appendBatch appends a batch, and waits until it is durable or has failed.
func (r *rehearsal) appendBatch(t *env.Task) error {
	l, base := r.log, r.log.End()
	if r.IsCompacted && base < r.Committed {
		return nil // CheckBatches knows another record at this offset
	}
	builder := record.NewBuilder(nil)
	builder.Append(record.Record{Timestamp: t.Now().Wall, Key: []byte("rehearsal"), Value: []byte{byte(len(r.story))}})
	b, err := builder.Build()
	if err != nil {
		return err
	}
	record.Assign(b, base, r.epoch)
	r.batches[base], r.MaxEnd = b, max(r.MaxEnd, b.NextOffset())
	if err := l.AppendFollower(t.Now(), b, t.Out()); err != nil {
		return err
	}
	l.Drained(t.Now(), t.Out())
	if err := t.Await(func() bool { return l.Durable() > base || l.CheckAppendable() != nil }); err != nil {
		return err
	}
	if l.Durable() <= base {
		return errors.New("the batch was not stored")
	}
	r.Durable = b.NextOffset()
	return nil
}

// await calls a function of the log that takes an offset, and waits for its result.
func await(
	t *env.Task, offset int64, call func(env.Time, int64, *env.Outbox, func(env.Time, error, *env.Outbox)),
) (result error) {
	isDone := false
	call(t.Now(), offset, t.Out(), func(_ env.Time, err error, _ *env.Outbox) { isDone, result = true, err })
	err := t.Await(func() bool { return isDone })
	return errors.Join(err, result)
}

// truncate removes some of the batches that the log does not know to be committed.
func (r *rehearsal) truncate(t *env.Task) error {
	l := r.log
	from := max(l.HighWatermark(), l.Start()+1, r.expected().End, l.Compacted())
	if from >= l.End() {
		return nil
	}
	to := from + r.rng.Int64N(l.End()-from)
	for to < l.End() && r.batches[to] == nil {
		to++
	}
	r.note("at %d", to)
	r.Durable, r.Acknowledged = min(r.Durable, to), min(r.Acknowledged, to)
	if err := await(t, to, l.Truncate); err != nil {
		return err
	}
	r.MaxEnd = l.End()
	maps.DeleteFunc(r.batches, func(base int64, _ record.Batch) bool { return base >= l.End() })
	return nil
}

// deleteRecords moves the start of the log.
func (r *rehearsal) deleteRecords(t *env.Task) error {
	l := r.log
	to := l.Start() + r.rng.Int64N(max(l.HighWatermark()-l.Start(), 0)+1)
	r.note("below %d", to)
	r.maxStart = max(r.maxStart, to)
	if err := await(t, to, l.Retention().AdvanceStart); err != nil {
		return err
	}
	r.Start = to
	return nil
}

// closeAndOpen checks that a log that was closed is opened without writing a checkpoint.
func (r *rehearsal) closeAndOpen() error {
	r.note("close")
	if err := r.process.run(r.log.Close); err != nil {
		return err
	}
	hadFault := r.process.hadFault
	r.process.restart(faults.Crash, r.Knobs)
	r.note("start")
	r.process.checkpoints = 0
	if err := r.process.run(r.open); err != nil {
		return err
	}
	if r.process.checkpoints > 0 && r.damage.file == "" && !hadFault && r.log.End() > r.log.Start() {
		return errors.New("the start writes a checkpoint of a log that was closed")
	}
	_, err := r.checkStarted()
	return err
}

// clean compacts the committed records, long after all delete horizons.
func (r *rehearsal) clean(t *env.Task) error {
	const year = 365 * 24 * 3600 * 1000
	r.process.now.Wall = max(r.process.now.Wall, r.Wall+year)
	if err := t.Yield(); err != nil { // the task gets the new time
		return err
	}
	r.log.SetHighWatermark(max(r.log.HighWatermark(), min(r.Committed, r.log.End())))
	stats, err := r.log.Clean(t, compact.Options{
		MapBytes: math.MaxInt32, LoadFactor: 0.9, BufferBytes: 1000, Compressor: r.Compressor, Owner: owner{},
	})
	r.work += stats.ReadRecords
	return err
}

// cleanTwice sets the delete horizons, and then removes the tombstones and markers. No dirty segment may be left. A
// replica that copies the log must still find the last batch of each producer.
func (r *rehearsal) cleanTwice(t *env.Task) error {
	before, err := r.readBatches()
	if err != nil {
		return err
	}
	lastOffsets := r.lastOffsetsOfProducers(before)
	for range 2 {
		if err := r.clean(t); err != nil {
			return err
		}
	}
	if backlog := r.log.Backlog(t.Now().Wall); backlog.DirtyBytes > 0 {
		return fmt.Errorf("the cleaner makes no progress: %+v", backlog)
	}
	after, err := r.readBatches()
	if err != nil {
		return err
	}
	for _, offset := range lastOffsets {
		if b := batchAt(after, offset); b == nil || !b.HasProducerID() {
			return fmt.Errorf("the batch at %d is removed, although it is the last one of its producer", offset)
		}
	}
	return errors.Join(r.CheckBatches(r.log, after, r.Committed), r.checkAborted(after))
}

// lastOffsetsOfProducers returns the last offsets of those batches that are the last ones of their producers.
func (r *rehearsal) lastOffsetsOfProducers(batches []record.Batch) (offsets []int64) {
	for _, b := range batches {
		last, _ := r.log.Producers().LastOffset(b.ProducerID(), b.ProducerEpoch())
		if b.HasProducerID() && last == b.LastOffset() {
			offsets = append(offsets, last)
		}
	}
	return offsets
}
