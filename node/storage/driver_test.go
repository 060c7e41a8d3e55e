package storage_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/journal"
	"odradek/node/storage/recovery"
	"odradek/node/storage/segment"
)

const dir = "d/topic-0"

// driver runs random operations on a log, with crashes and disk errors, and compares the log with
// the model.
type driver struct {
	*world
	model         *model
	config        storage.Config
	options       storage.Options
	log           *storage.Log
	failures      int
	full          bool
	epoch         int32
	trace         []string
	codecs        *record.Compressor
	journalConfig journalConfig
	journal       *journal.Journal // nil: no journal
	oldJournalEnd int64            // end of the records in the previous process's journal; 0: it is removed
	hasManifest   bool             // the log directory has a manifest
	isPlain       bool             // only the test sets the high watermark
	inspects      bool             // each start is compared with storage.InspectLogs
	afterStep     func() error     // may be nil
	manifestState
}

func newDriver(seed uint64) *driver {
	d := &driver{
		world:         newWorld(seed),
		model:         newModel(),
		codecs:        record.NewCompressor(),
		journalConfig: randomJournalConfig(seed),
	}
	c := storage.DefaultConfig()
	c.SegmentBytes = pickOne[int64](d.rng, 300, 1000, 4000, 1<<20)
	c.IndexInterval = pickOne[int64](d.rng, 0, 100, 500, 4096)
	c.MaxIndexBytes = pickOne[int64](d.rng, 24, 120, 10<<20)
	c.SegmentMs = pickOne[int64](d.rng, 50, 10_000, c.SegmentMs)
	c.RetentionMs = pickOne[int64](d.rng, -1, -1, 300, 10_000)
	c.RetentionBytes = pickOne[int64](d.rng, -1, -1, 500, 5000)
	c.FlushMessages = pickOne[int64](d.rng, 1, 1, 1, 4)
	d.config = c
	d.options = storage.Options{Dir: dir, TopicID: env.NewUUID(d.rng), Config: &d.config, Owner: d, Rand: d.rng}
	d.options.Summarize = true
	if seed%2 == 1 {
		d.options.IndexCache = segment.NewIndexCache(40)
	}
	d.logf("segments of %d bytes, %d ms; index each %d bytes, at most %d; retention %d ms, %d bytes; sync each %d",
		c.SegmentBytes, c.SegmentMs, c.IndexInterval, c.MaxIndexBytes, c.RetentionMs, c.RetentionBytes, c.FlushMessages)
	d.logf("a journal of %d bytes, batches of less than %d", d.journalConfig.bytes, d.journalConfig.large)
	return d
}

func pickOne[T any](rng *rand.Rand, all ...T) T { return all[rng.IntN(len(all))] }

func (d *driver) logf(format string, args ...any) {
	d.trace = append(d.trace, fmt.Sprintf(format, args...))
}

// LogAdvanced does nothing. The driver is the log's owner.
func (d *driver) LogAdvanced(env.Time, *env.Outbox) {}

// LogFailed counts the failures.
func (d *driver) LogFailed(_ env.Time, err error, _ *env.Outbox) {
	d.failures++
	d.logf("the log failed: %v", err)
}

func (d *driver) acksBeforeSync() bool { return d.config.FlushMessages > 1 }

// runSteps runs random steps.
func (d *driver) runSteps(steps int) error {
	defer func() { d.tasks.Discard() }()
	d.hasManifest = true
	if err := d.reopen(true); err != nil {
		return err
	}
	for range steps {
		err := d.step()
		if err == nil {
			err = d.checkOffsets()
		}
		if err == nil && d.afterStep != nil {
			err = d.afterStep()
		}
		if err != nil {
			return fmt.Errorf("%w\n  %s", err, strings.Join(d.trace, "\n  "))
		}
	}
	return nil
}

func (d *driver) step() error {
	d.now.Wall += d.rng.Int64N(20)
	switch n := d.rng.IntN(1000); {
	case n < 270:
		return d.append()
	case n < 300:
		return d.endTransaction()
	case n < 310:
		return d.closeIdle()
	case n < 640:
		for range 1 + d.rng.IntN(8) {
			d.runOne()
		}
	case n < 800:
		d.drained()
	case n < 830:
		d.advanceStart()
	case n < 845:
		d.log.Retention().Retain(d.now, d.log.AckLimit(), d.out)
	case n < 865:
		d.tasks.Start(d.now, d.out, d.log.Checkpoint, nil)
	case n < 905:
		return d.checkRead()
	case n < 930:
		return d.checkTimeLookup()
	case n < 940:
		d.full = !d.full && d.rng.IntN(2) == 0
		d.disk.SetFull(d.full)
		d.logf("the disk is full: %v", d.full)
	case n < 943:
		kind := pickOne(d.rng, faults.EIOSync, faults.EIOWrite)
		d.disk.FailNext(kind)
		d.logf("%v is to come", kind)
	case n < 950:
		d.newEpoch()
	case n < 960:
		return d.closeCleanly()
	case n < 972:
		return d.crashAndReopen(false)
	case n < 990:
		return d.crashAndReopen(true)
	case n < 994:
		return d.truncate()
	default:
		d.runUntilIdle()
	}
	return nil
}

func (d *driver) append() error {
	b, err := d.randomBatch()
	if err != nil {
		return err
	}
	if d.rng.IntN(5) == 0 {
		return d.appendAsFollower(b)
	}
	rules := record.DefaultRules(d.now.Wall)
	if d.rng.IntN(5) == 0 {
		rules.TimestampType = record.LogAppendTime
	}
	v, err := record.Validate(b, rules)
	if err != nil {
		return err
	}
	failures := d.failures
	end := d.log.End()
	base, err := d.log.Append(d.now, &v, d.epoch, d.out)
	if err != nil {
		return d.checkAppendError(err)
	}
	if failures != d.failures || base != end {
		return fmt.Errorf("appended at %d, the end was %d", base, end)
	}
	d.model.append(v.Batch)
	d.logf("append %d..%d, %d bytes, time %d, producer %d",
		base, v.Batch.LastOffset(), len(v.Batch), v.Batch.MaxTimestamp(), v.Batch.ProducerID())
	return nil
}

// appendAsFollower appends a batch that has its offsets from the leader.
func (d *driver) appendAsFollower(b record.Batch) error {
	record.Assign(b, d.log.End(), d.epoch)
	if err := d.log.AppendFollower(d.now, b, d.out); err != nil {
		return d.checkAppendError(err)
	}
	d.model.append(b)
	d.logf("follow %d..%d, %d bytes, time %d, producer %d",
		b.BaseOffset(), b.LastOffset(), len(b), b.MaxTimestamp(), b.ProducerID())
	return nil
}

func (d *driver) checkAppendError(err error) error {
	if (errors.Is(err, storage.ErrTruncating) && d.failures > 0) ||
		(errors.Is(err, storage.ErrStopped) && d.deviceErrorSeen) {
		return nil
	}
	return err
}

// randomBatch returns the next batch of a random producer.
func (d *driver) randomBatch() (record.Batch, error) {
	b := record.NewBuilder(d.codecs)
	b.Codec = record.Codec(d.rng.IntN(5))
	if id := d.rng.Int64N(6); id < 4 {
		b.ProducerID, b.ProducerEpoch, b.BaseSequence = id, 0, pickOne(d.rng, int32(0), 0, 1<<31-3)
		if epoch, next, known := d.model.nextOfProducer(id); known {
			b.ProducerEpoch, b.BaseSequence = epoch, next
			if d.rng.IntN(20) == 0 && !isTransactional(id) {
				b.ProducerEpoch, b.BaseSequence = b.ProducerEpoch+1, 0
			}
		}
		b.Transactional = isTransactional(id)
	}
	for range 1 + d.rng.IntN(4) {
		value := make([]byte, pickOne(d.rng, 0, 10, 100, 700))
		for i := range value {
			value[i] = byte(d.rng.IntN(30))
		}
		at := d.now.Wall + d.rng.Int64N(200) - 100
		if d.rng.IntN(30) == 0 {
			at = record.NoTimestamp
		}
		b.Append(record.Record{Timestamp: at, Value: value})
	}
	return b.Build()
}

// newEpoch begins a new leader epoch at the end of the log.
func (d *driver) newEpoch() {
	d.epoch += 1 + d.rng.Int32N(2)
	d.logf("epoch %d at %d", d.epoch, d.log.End())
	d.log.Epochs().Assign(d.epoch, d.log.End())
}

// advanceStart deletes the records before a random offset.
func (d *driver) advanceStart() {
	to := d.log.Start() + d.rng.Int64N(d.log.AckLimit()-d.log.Start()+1)
	d.model.maxStart = max(d.model.maxStart, to)
	d.logf("delete the records before %d", to)
	log := d.log
	log.Retention().AdvanceStart(d.now, to, d.out, func(_ env.Time, err error, _ *env.Outbox) {
		d.logf("deleted the records before %d: %v", to, err)
		if err == nil && log.Start() < to {
			panic("AdvanceStart is done too early")
		}
	})
}

// checkOffsets compares the log's offsets with the model.
func (d *driver) checkOffsets() error {
	l, m := d.log, d.model
	m.maxStart = max(m.maxStart, min(m.retentionLimit(d.config, d.now.Wall), l.AckLimit()))
	if l.Start() < m.start || l.Start() > m.maxStart {
		return fmt.Errorf("the start is %d, after %d, and %d was asked for", l.Start(), m.start, m.maxStart)
	}
	m.start = l.Start()
	if end := l.End(); end < m.end() && d.failures > 0 {
		d.logf("the log was cut at %d", end)
		m.truncate(end)
	}
	if end := max(m.end(), m.start); l.End() != end {
		return fmt.Errorf("the end is %d, and not %d", l.End(), end)
	}
	if promised := max(l.AckLimit(), l.Durable()); promised > m.firstOffset {
		m.mustSurviveCrash = max(m.mustSurviveCrash, promised)
		if d.acksBeforeSync() {
			promised = l.Durable()
		}
		m.mustSurviveCut = max(m.mustSurviveCut, promised)
	}
	if l.Durable() > l.Written() || l.Written() > l.End() || l.End() < m.mustSurviveCrash {
		return fmt.Errorf("start %d, durable %d, written %d, end %d; acknowledged %d",
			l.Start(), l.Durable(), l.Written(), l.End(), m.mustSurviveCrash)
	}
	if l.StopError() != nil && !d.deviceErrorSeen {
		return fmt.Errorf("the log has stopped: %w", l.StopError())
	}
	if err := d.checkLastStable(); err != nil {
		return err
	}
	return d.checkRetry()
}

// checkRetry checks that a recent batch of a producer is recognized as a duplicate.
func (d *driver) checkRetry() error {
	id := d.rng.Int64N(4)
	last := d.model.lastOfProducer(id)
	if len(last) == 0 || d.failures > 0 || d.model.producersLost { // after a failure the state may be incomplete
		return nil
	}
	b := last[d.rng.IntN(len(last))]
	v, err := d.log.Producers().Check(b)
	if err != nil || !v.Duplicate || v.BaseOffset != b.BaseOffset() || v.LastOffset != b.LastOffset() {
		return fmt.Errorf("a retry of the batch at %d is judged %+v %v", b.BaseOffset(), v, err)
	}
	return nil
}

func (d *driver) closeCleanly() error {
	d.logf("close")
	var end, start int64
	err := d.run(func(t *env.Task) error {
		err := d.log.Close(t)
		end, start = d.log.End(), d.log.Start()
		return err
	}, nil)
	if err != nil && !d.deviceErrorSeen && !errors.Is(err, env.ErrNoSpace) {
		return fmt.Errorf("close: %w", err)
	}
	if err := d.closeJournal(err); err != nil {
		return err
	}
	if err := d.closeManifest(err); err != nil {
		return err
	}
	d.runUntilIdle()
	if end < d.model.end() && d.failures > 0 {
		d.model.truncate(end)
	}
	if err == nil {
		d.model.start, d.model.maxStart = start, max(d.model.maxStart, start)
		if end > d.model.firstOffset {
			d.model.mustSurviveCut, d.model.mustSurviveCrash = end, end
		}
	}
	if len(d.openFiles) > 0 {
		return fmt.Errorf("after the close these files are open: %v", d.openFiles)
	}
	return d.reopen(d.rng.IntN(3) == 0)
}

// crashAndReopen ends the process, with power also the power, and opens the log again.
func (d *driver) crashAndReopen(power bool) error {
	if power {
		d.logf("power cut, %d acknowledged", d.model.mustSurviveCut)
		d.powerCut()
		d.model.mustSurviveCrash = d.model.mustSurviveCut
	} else {
		d.logf("crash, %d acknowledged, %d in the page cache", d.model.mustSurviveCut, d.model.mustSurviveCrash)
		d.crash()
	}
	return d.reopen(false)
}

// reopen opens the log. The process may crash meanwhile, unless sheltered is set.
func (d *driver) reopen(sheltered bool) error {
	for {
		power := false
		crash := func() bool {
			power = d.rng.IntN(2) == 0
			return !sheltered && d.rng.IntN(400) == 0
		}
		d.failures, d.deviceErrorSeen = 0, false
		d.options.Tasks = d.tasks
		var report recovery.Report
		err := d.run(func(t *env.Task) (err error) {
			report, err = d.inspectAndOpen(t)
			return err
		}, crash)
		switch {
		case errors.Is(err, errDied) && power:
			d.logf("power cut while it is opened")
			d.powerCut()
			d.model.mustSurviveCrash = d.model.mustSurviveCut
		case errors.Is(err, errDied):
			d.logf("crash while it is opened")
			d.crash()
		case err != nil && d.isExpectedOpenError(err):
			d.logf("opening failed: %v", err)
			d.full = false
			d.disk.SetFull(false)
		case err != nil:
			return fmt.Errorf("open: %w", err)
		default:
			return d.checkOpened(report)
		}
	}
}

// isExpectedOpenError reports whether opening the log failed because of an injected error or a
// full disk. No file may stay open then.
func (d *driver) isExpectedOpenError(err error) bool {
	var device *env.IOError
	d.runUntilIdle()
	return len(d.openFiles) == 0 &&
		(errors.As(err, &device) || errors.Is(err, env.ErrNoSpace) || errors.Is(err, env.ErrSkipped))
}

// checkOpened compares the log with the model after a restart.
func (d *driver) checkOpened(report recovery.Report) error {
	l, m := d.log, d.model
	d.logf("opened: [%d, %d], cut %d, recovered %d, %v",
		l.Start(), l.End(), report.TruncatedBytes, report.RecoveredBytes, report)
	if err := d.checkIdleEntry(); err != nil {
		return err
	}
	if report.HasLoss() {
		return errors.New("it says that storage was lost")
	}
	if id := report.FoundTopic; l.End() > 0 && !d.full && id != d.options.TopicID {
		return fmt.Errorf("the topic's id is %v, and not %v", id, d.options.TopicID)
	}
	if l.End() < m.mustSurviveCrash || l.Durable() != l.End() || l.Written() != l.End() {
		return fmt.Errorf("end %d, written %d, durable %d; %d must be there",
			l.End(), l.Written(), l.Durable(), m.mustSurviveCrash)
	}
	found, err := d.readAllBatches()
	if err != nil {
		return err
	}
	if err := m.acceptRestart(found, l.Start(), l.End()); err != nil {
		return err
	}
	if got, want := comparableEntries(l.Producers()), comparableEntries(m.producers()); !m.producersLost &&
		!bytes.Equal(got, want) {
		return fmt.Errorf("the producers are\n%x and not\n%x", got, want)
	}
	for _, b := range m.batchesBetween(l.Start(), l.End()) {
		for _, at := range []int64{max(b.BaseOffset(), l.Start()), b.LastOffset()} {
			if got := l.Epochs().EpochAt(at); got != b.PartitionLeaderEpoch() {
				return fmt.Errorf("the epoch at %d is %d, and not %d", at, got, b.PartitionLeaderEpoch())
			}
		}
	}
	d.newEpoch()
	return d.checkOffsets()
}

// readAllBatches reads the whole log.
func (d *driver) readAllBatches() (found []record.Batch, err error) {
	err = d.run(func(t *env.Task) error {
		for at := d.log.Start(); at < d.log.End(); {
			slice, err := d.log.Reader().ReadSlow(t, at, 1<<20, d.log.End(), true)
			if err != nil {
				return fmt.Errorf("read at %d: %w", at, err)
			}
			b, err := fetch(t, slice)
			if err != nil {
				return fmt.Errorf("read at %d: %w", at, err)
			}
			if len(b) == 0 {
				return fmt.Errorf("nothing to read at %d, the end is %d", at, d.log.End())
			}
			for b, err := range record.Batches(b) {
				if err != nil || record.Check(b) != nil {
					return fmt.Errorf("at %d: %w", at, errors.Join(err, record.Check(b)))
				}
				if b.BaseOffset() > at || b.LastOffset() < at {
					return fmt.Errorf("at %d there is %d..%d", at, b.BaseOffset(), b.LastOffset())
				}
				found, at = append(found, b), b.NextOffset()
			}
		}
		return nil
	}, nil)
	return found, err
}

// fetch reads the bytes of a slice from its files.
func fetch(t *env.Task, slice storage.Slice) (b []byte, err error) {
	for _, p := range slice.Parts {
		done := t.Do(env.Disk{Kind: env.Read, File: p.File, Off: p.Off, Len: p.Len})
		if done.Err != nil {
			return nil, done.Err
		}
		b = append(b, done.Data...)
	}
	return b, nil
}
