package storage_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/producers"
	"odradek/sim/invariant"
)

// cleanerModel does random things to a compacted log while cleanings run, and compares it with the
// original.
type cleanerModel struct {
	*compactedLog
	original    invariant.OriginalLog
	batches     []record.Batch // as they were appended
	committedAt []int64        // by offset, in ms
}

func TestACompactedLogHasTheLastValueOfEachKey(t *testing.T) { checkCleanerModel(t) }

func checkCleanerModel(t testing.TB) {
	rapid.Check(t, func(t *rapid.T) {
		m := &cleanerModel{compactedLog: newCompactedLog(t, rapid.Uint64().Draw(t, "seed"))}
		m.config.SegmentBytes = rapid.SampledFrom([]int64{400, 150, 1000}).Draw(t, "segment bytes")
		m.mapKeys = rapid.SampledFrom([]int64{100, 2, 5}).Draw(t, "keys in the map")
		t.Repeat(map[string]func(*rapid.T){
			"append": m.appendSome, "append and commit": func(t *rapid.T) { m.appendSome(t); m.commit(m.log.End()) },
			"clean": m.cleanSome, "clean all": m.cleanCompletely, "crash": m.crashWhileCleaning,
			"full disk": m.cleanOnFullDisk,
			"truncate":  m.changeLeader, "delete": m.deleteRecords, "copy": m.continueOnCopy,
			"read": m.readWhileCleaning,
			"wait": func(*rapid.T) { m.now.Wall += 600 },
		})
		m.commit(m.log.End())
		m.cleanCompletely(t)
	})
}

// producerStates returns the producers after the batches below an offset.
func (m *cleanerModel) producerStates(end int64) []producers.Status {
	all := producers.New()
	for _, b := range m.batches {
		if b.BaseOffset() < end {
			all.Update(b)
		}
	}
	return all.Describe()
}

// appendSome appends batches without a producer, of the idempotent producer 0, and of the
// transactional ones 1 and 2.
func (m *cleanerModel) appendSome(t *rapid.T) {
	for range rapid.IntRange(1, 12).Draw(t, "batches") {
		p := producers.Status{ID: m.rng.Int64N(4) - 1, LastSequence: -1, OpenFrom: -1}
		for _, known := range m.producerStates(m.log.End()) {
			if known.ID == p.ID {
				p = known
			}
		}
		b := m.randomBatch(p)
		m.append(b)
		m.batches = append(m.batches, b)
	}
}

func (m *cleanerModel) randomBatch(p producers.Status) record.Batch {
	if p.OpenFrom >= 0 && m.rng.IntN(3) > 0 { // each marker of producer 2 begins an epoch
		v, err := record.NewMarkerBatch(p.ID, p.Epoch+int16(p.ID-1), record.ControlType(m.rng.IntN(2)), 0, m.now.Wall)
		m.must(err)
		return v.Batch
	}
	builder := record.NewBuilder(sharedCompressor)
	builder.Codec = []record.Codec{record.None, record.Snappy}[m.rng.IntN(2)]
	if p.ID >= 0 {
		builder.ProducerID = p.ID
		builder.ProducerEpoch = p.Epoch
		builder.BaseSequence = p.LastSequence + 1
		builder.Transactional = p.ID > 0
	}
	for range 1 + m.rng.IntN(4) { // two of the keys are those of markers
		r := record.Record{
			Timestamp: m.now.Wall - m.rng.Int64N(3000), Key: []byte{0, 0, 0, byte(m.rng.Int64N(6) + m.log.End()/16)},
		}
		if m.rng.IntN(3) > 0 {
			r.Value = fmt.Append(nil, m.rng.Uint32())
		}
		builder.Append(r)
	}
	b, err := builder.Build()
	m.must(err)
	return b
}

func (m *cleanerModel) commit(end int64) {
	for _, b := range m.batches {
		if b.BaseOffset() == m.original.End() && b.NextOffset() <= end {
			m.original.Add(b)
			m.committedAt = append(m.committedAt, slices.Repeat([]int64{m.now.Wall}, int(b.Count()))...)
		}
	}
	m.log.SetHighWatermark(m.original.End())
}

// cleanSome lets a cleaning take some steps.
func (m *cleanerModel) cleanSome(*rapid.T) {
	m.startCleaning()
	for n := m.rng.IntN(300); n > 0 && m.runOne(); n-- {
	}
	if err := m.cleanErr; !errors.Is(err, storage.ErrBusy) && !errors.Is(err, env.ErrNoSpace) {
		m.must(err)
	}
	m.rehearse()
}

func (m *cleanerModel) cleanCompletely(*rapid.T) {
	m.cleanAll()
	m.check()
	m.checkNothingIsLeft()
}

// crashWhileCleaning ends the process, and again during the recovery. Sometimes it deletes the files
// of a kind that can be derived from the records.
func (m *cleanerModel) crashWhileCleaning(t *rapid.T) {
	m.cleanSome(t)
	ends := []func(){m.crash, m.powerCut}
	ends[m.rng.IntN(2)]()
	if err := m.run(m.openTask, func() bool { return m.rng.IntN(30) == 0 }); err != errDied {
		m.must(err)
	}
	ends[m.rng.IntN(2)]()
	suffixes := []string{"none", "none", "cleaner-checkpoint", "index", "epoch-checkpoint"}
	suffix := rapid.SampledFrom(suffixes).Draw(t, "deleted")
	for _, path := range m.disk.Paths() {
		if strings.HasSuffix(path, suffix) {
			m.must(m.disk.Do(&env.Disk{Kind: env.Remove, Path: path}).Err)
		}
	}
	m.open()
	m.commit(0)
	m.check()
}

func (m *cleanerModel) cleanOnFullDisk(t *rapid.T) {
	m.cleanSome(t)
	m.disk.SetFull(true)
	m.runUntilIdle()
	m.disk.SetFull(false)
	m.must(m.log.StopError())
	m.check()
}

// await runs a function of the log until it calls back.
func (c *compactedLog) await(
	start func(env.Time, int64, *env.Outbox, func(env.Time, error, *env.Outbox)), offset int64,
) {
	err := errDied
	start(c.now, offset, c.out, func(_ env.Time, result error, _ *env.Outbox) { err = result })
	for err == errDied && c.runOne() {
	}
	c.must(err)
}

// changeLeader truncates what is not committed, and begins a leader epoch.
func (m *cleanerModel) changeLeader(*rapid.T) {
	m.epoch++
	if m.original.End() > m.log.Start() {
		m.await(m.log.Truncate, m.original.End())
		m.batches = slices.DeleteFunc(m.batches, func(b record.Batch) bool {
			return b.BaseOffset() >= m.original.End()
		})
	}
}

func (m *cleanerModel) deleteRecords(*rapid.T) {
	if m.rng.IntN(4) == 0 {
		m.await(m.log.Retention().AdvanceStart, m.rng.Int64N(m.original.End()/2+1))
	}
}

// continueOnCopy replaces the log by that of a follower which had some of the original batches, and
// has fetched the rest.
func (m *cleanerModel) continueOnCopy(*rapid.T) {
	m.runUntilIdle()
	if m.log.Start() > 0 {
		return
	}
	follower := newCompactedLog(m.t, m.rng.Uint64())
	follower.config, follower.now, follower.epoch, follower.mapKeys = m.config, m.now, m.epoch, m.mapKeys
	if n := m.rng.IntN(len(m.batches) + 1); n > 0 && m.log.PurgeID(m.batches[n-1].NextOffset()) == 0 {
		for _, b := range m.batches[:n] {
			follower.follow(b)
		}
	}
	for follower.log.End() < m.log.End() {
		for _, b := range m.fetch(follower.log.End(), m.log.End()).batches {
			follower.follow(b)
		}
	}
	m.compactedLog = follower
	m.commit(0)
	m.check()
}

// readWhileCleaning checks that reads and lookups do not fail because of a swap.
func (m *cleanerModel) readWhileCleaning(*rapid.T) {
	for m.startCleaning(); m.cleaning; m.runOne() {
		m.checkReadCommitted(m.fetchAll(m.log.LastStable(m.original.End())))
		m.lookUpTimes(m.now.Wall)
	}
}
