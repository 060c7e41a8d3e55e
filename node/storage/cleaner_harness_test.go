package storage_test

import (
	"errors"

	"odradek/internal/wholebatch"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/compact"
	"odradek/node/storage/producers"
	"odradek/node/storage/recovery"
	"odradek/node/storage/segment"
)

// failer is a *testing.T or a *rapid.T.
type failer interface {
	Helper()
	Fatalf(string, ...any)
}

// compactedLog is a log with cleanup.policy=compact on a disk of its own.
type compactedLog struct {
	*world
	t        failer
	config   storage.Config
	log      *storage.Log
	epoch    int32
	mapKeys  int64 // that fit into the cleaner's map
	cleaning bool
	cleanErr error
	stats    compact.Stats
}

// sharedCompressor saves the tests from creating the codecs again and again.
var sharedCompressor = record.NewCompressor()

func newCompactedLog(t failer, seed uint64) *compactedLog {
	c := &compactedLog{world: newWorld(seed), t: t, config: storage.DefaultConfig(), mapKeys: 1000}
	c.config.Compact, c.config.MinDirtyRatio, c.config.DeleteRetentionMs = true, 0, 1000
	c.config.SegmentBytes, c.config.IndexInterval, c.config.RetentionMs = 1, 100, -1
	c.open()
	return c
}

func (*compactedLog) LogAdvanced(env.Time, *env.Outbox)      {}
func (*compactedLog) LogFailed(env.Time, error, *env.Outbox) {}
func (*compactedLog) Throttle(int) bool                      { return false }
func (*compactedLog) MayPurge() bool                         { return true }
func (*compactedLog) IsCancelled() bool                      { return false }

func (c *compactedLog) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatalf("%v", err)
	}
}

// openTask opens the log. It fails if records were lost.
func (c *compactedLog) openTask(t *env.Task) (err error) {
	var report recovery.Report
	c.log, report, err = storage.Open(t, storage.Options{
		Dir: dir, Config: &c.config, Owner: c, Tasks: c.tasks, Rand: c.rng, IndexCache: segment.NewIndexCache(50),
		Summarize: true,
	})
	c.cleaning = false
	if report.HasLoss() || len(report.Damaged) > 0 || report.Skipped.To > 0 {
		return errors.New(report.String())
	}
	return err
}

func (c *compactedLog) open() { c.must(c.run(c.openTask, nil)) }

// append appends a batch and waits until it is durable. A cleaning goes on meanwhile.
func (c *compactedLog) append(b record.Batch) {
	record.Assign(b, c.log.End(), c.epoch)
	c.follow(b)
}

func (c *compactedLog) follow(b record.Batch) {
	c.must(c.log.AppendFollower(c.now, b, c.out))
	c.log.Drained(c.now, c.out)
	for c.log.Durable() < c.log.End() && c.runOne() {
		c.log.Drained(c.now, c.out)
	}
}

// put commits one batch with keys and values in turn. The value "" is a tombstone.
func (c *compactedLog) put(pairs ...string) {
	builder := record.NewBuilder(nil)
	for i := 0; i < len(pairs); i += 2 {
		builder.Append(record.Record{
			Timestamp: c.now.Wall, Key: []byte(pairs[i]), Value: append([]byte(nil), pairs[i+1]...),
		})
	}
	b, err := builder.Build()
	c.must(err)
	c.append(b)
	c.log.SetHighWatermark(c.log.End())
}

// startCleaning starts a cleaning unless one is running.
func (c *compactedLog) startCleaning() {
	if c.cleaning {
		return
	}
	c.cleaning = true
	c.tasks.Start(c.now, c.out, func(t *env.Task) (err error) {
		c.stats, err = c.log.Clean(t, compact.Options{
			MapBytes:    48 * c.mapKeys,
			LoadFactor:  0.5,
			BufferBytes: 200,
			MayRoll:     true,
			Compressor:  sharedCompressor,
			Owner:       c,
		})
		return err
	}, func(_ env.Time, err error, _ *env.Outbox) { c.cleaning, c.cleanErr = false, err })
}

// clean runs a whole cleaning, and returns its error.
func (c *compactedLog) clean() error {
	c.runUntilIdle()
	c.startCleaning()
	c.runUntilIdle()
	if c.cleaning {
		c.t.Fatalf("the cleaning waits for ever")
	}
	return c.cleanErr
}

// cleanAll cleans until nothing is due.
func (c *compactedLog) cleanAll() {
	for range c.log.End() + 3 {
		c.must(c.clean())
		if !c.log.Backlog(c.now.Wall).IsDue(c.now.Wall, &c.config.Policy, true) {
			return
		}
	}
	c.t.Fatalf("the cleaner makes no progress: %+v", c.log.Backlog(c.now.Wall))
}

// fetched is the response to a fetch.
type fetched struct {
	batches []record.Batch
	aborted []producers.EndedTransaction
	purgeID uint64
}

// fetch reads the batches of one segment.
func (c *compactedLog) fetch(from, limit int64) (f fetched) {
	c.must(c.run(func(t *env.Task) error {
		slice, err := c.log.Reader().ReadSlow(t, from, 1<<20, limit, true)
		if err != nil {
			return err
		}
		f.aborted, f.purgeID = c.log.Reader().AbortedTransactions(from, limit, &slice), c.log.PurgeID(from)
		data, err := fetch(t, slice)
		for b := range record.Batches(data) {
			f.batches, err = append(f.batches, b), errors.Join(err, record.Check(b))
		}
		return err
	}, nil))
	return f
}

// fetchAll reads the log up to an offset, and checks that the batches tile it.
func (c *compactedLog) fetchAll(limit int64) (all []fetched) {
	for at := c.log.Start(); at < limit; {
		f := c.fetch(at, limit)
		if len(f.batches) == 0 {
			c.t.Fatalf("no batch at offset %d", at)
		}
		for i, b := range f.batches {
			if b.BaseOffset() > at || b.NextOffset() <= at || (i > 0 && b.BaseOffset() != at) {
				c.t.Fatalf("offsets %d to %d where %d should be", b.BaseOffset(), b.LastOffset(), at)
			}
			at = b.NextOffset()
		}
		all = append(all, f)
	}
	return all
}

// expect compares the records of the log with a text such as "a=1 b= ".
func (c *compactedLog) expect(want string) {
	c.t.Helper()
	got := ""
	for _, f := range c.fetchAll(c.log.End()) {
		for _, b := range f.batches {
			for r := range wholebatch.Records(b, sharedCompressor, 0) {
				got += string(r.Key) + "=" + string(r.Value) + " "
			}
		}
	}
	if got != want {
		c.t.Fatalf("the log has %q, want %q", got, want)
	}
}
