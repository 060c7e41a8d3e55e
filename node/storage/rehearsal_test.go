package storage_test

import (
	"math"
	"math/rand/v2"
	"testing"

	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/journal"
	"odradek/node/storage/manifest"
	"odradek/sim/exemption"
	"odradek/sim/rehearsal"
)

// describe returns a log for a rehearsal. That adds what the models lack: damaged files, repairs, and an error at any
// operation of a start, a truncation or a cleaning.
func (w *world) describe(l *storage.Log) rehearsal.Log {
	file, _ := w.disk.Durable("d/" + manifest.FileName)
	listed, _ := manifest.Read(file)
	x := rehearsal.Log{
		Disk: w.disk, Dir: dir, Manifest: listed, HasReplicas: true, Knobs: w.out.Knobs, Wall: w.now.Wall,
		Bounds:       rehearsal.Bounds{MaxEnd: math.MaxInt64},
		CheckBatches: func(*storage.Log, []record.Batch, int64) error { return nil },
		Exempts:      new(exemption.Set).Exempts,
	}
	if l.CheckAppendable() == nil {
		x.IsEligible = true
		x.Bounds = rehearsal.Bounds{Start: l.Start(), Durable: l.Durable(), Acknowledged: l.AckLimit(), MaxEnd: l.End()}
	}
	return x
}

// secondCompressor is for rehearsals, because a suspended cleaning is using the sharedCompressor.
var secondCompressor = record.NewCompressor()

// rehearse rehearses a start in the middle of a cleaning.
func (m *cleanerModel) rehearse() {
	x := m.describe(m.log)
	x.IsCompacted, x.Committed, x.Compressor = true, m.original.End(), secondCompressor
	x.CheckBatches = func(l *storage.Log, batches []record.Batch, committed int64) error {
		checker := m.original.NewCopy(max(l.Start(), m.log.Start()))
		for _, b := range batches {
			if b.NextOffset() > committed {
				break
			}
			if err := checker.Check(b); err != nil {
				return err
			}
		}
		return nil
	}
	m.must(rehearsal.Run(rand.New(rand.NewPCG(uint64(m.now.Wall), uint64(m.log.Size()))), x).Err)
}

// rehearse rehearses a start with the journal and the manifest.
func (d *driver) rehearse(rng *rand.Rand) error {
	x := d.describe(d.log)
	x.TopicID = d.options.TopicID
	file, _ := d.disk.Durable("d/odradek-journal-1")
	logs, _ := journal.Read(file, d.journalConfig.dir)
	for _, records := range logs {
		x.Journaled = append(x.Journaled, *records)
	}
	return rehearsal.Run(rng, x).Err
}

func TestAStartAfterAnyStepFindsTheRecordsOrReportsTheirLoss(t *testing.T) {
	for seed := range seedCount(*randomSeeds / 10) {
		d, rng := newDriver(seed), rand.New(rand.NewPCG(seed, 4))
		d.afterStep = func() error {
			if rng.IntN(4) > 0 {
				return nil
			}
			return d.rehearse(rng)
		}
		if err := d.runSteps(randomSteps); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}
