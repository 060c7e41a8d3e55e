package storage_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/recovery"
	"odradek/node/storage/segment"
)

// damagedLog is a log in which one bit was flipped on disk.
type damagedLog struct {
	*driver
	damaged record.Batch // the damaged batch, as it was before
}

// newDamagedLog returns a log that is completely on disk, and flips a bit of a batch that is
// followed by others: below the recovery point, or past it.
func newDamagedLog(seed uint64, past bool) (*damagedLog, error) {
	d := newDriver(seed)
	d.journalConfig.bytes = 0
	d.config.FlushMessages, d.config.RetentionMs, d.config.RetentionBytes = 1, -1, -1
	d.options.Repairable = true
	if err := d.reopen(true); err != nil {
		return nil, err
	}
	for range 10 + d.rng.IntN(50) {
		if d.rng.IntN(10) == 0 {
			d.newEpoch()
		}
		if err := d.append(); err != nil {
			return nil, err
		}
		d.log.Drained(d.now, d.out)
		d.runUntilIdle()
	}
	save := d.log.Close
	if past {
		save = d.log.SaveHighWatermark
		d.log.SetHighWatermark(d.log.Durable())
	}
	if err := d.run(save, nil); err != nil {
		return nil, err
	}
	d.runUntilIdle()
	d.powerCut()
	p := &damagedLog{driver: d, damaged: d.model.batches[d.rng.IntN(len(d.model.batches)-1)]}
	return p, p.flipBit(past)
}

func (p *damagedLog) flipBit(past bool) error {
	at := p.rng.IntN(len(p.damaged))
	for past && at >= 12 && at < 16 { // the leader epoch is under no CRC, and nothing else knows it
		at = p.rng.IntN(len(p.damaged))
	}
	for _, file := range p.files() {
		b, _ := p.disk.Cached(dir + "/" + file)
		i := bytes.Index(b, p.damaged)
		if i < 0 || !strings.HasSuffix(file, ".log") {
			continue
		}
		b = bytes.Clone(b)
		b[i+at] ^= 1 << p.rng.IntN(8)
		p.logf("byte %d of the batch at %d of %d has changed", at, p.damaged.BaseOffset(), p.model.end())
		return p.write(file, b)
	}
	return errors.New("the batch is in no file")
}

// write replaces the content of a file of the log.
func (p *damagedLog) write(file string, text []byte) (err error) {
	for _, op := range []env.Disk{
		{Kind: env.Open, File: 99999, Path: dir + "/" + file, Flags: env.Create},
		{Kind: env.Write, File: 99999, Data: text},
		{Kind: env.Sync, File: 99999},
		{Kind: env.Close, File: 99999},
	} {
		err = errors.Join(err, p.disk.Do(&op).Err)
	}
	return err
}

// openAndScrub opens the log and reads all of it.
func (p *damagedLog) openAndScrub() error {
	for {
		p.options.Tasks = p.tasks
		err := p.run(func(t *env.Task) error {
			l, report, err := storage.Open(t, p.options)
			if err == nil && report.HasLoss() {
				err = errors.New("storage is said to be lost")
			}
			p.log = l
			return err
		}, p.crashWithChance(300))
		if err == nil {
			err = p.scrub()
		}
		if !errors.Is(err, errDied) {
			return err
		}
		p.powerCut()
	}
}

// crashWithChance returns a function that returns true once in this many calls, on average.
func (p *damagedLog) crashWithChance(seldom int) func() bool {
	return func() bool { return p.rng.IntN(seldom) == 0 }
}

func (p *damagedLog) scrub() error {
	return p.run(func(t *env.Task) error {
		for range 1000 {
			read, found, ended, err := p.log.Scrubber().Scrub(t, 1+p.rng.Int64N(500))
			p.logf("scrubbed %d bytes: %v", read, found)
			if ended || err != nil {
				return err
			}
		}
		return errors.New("the scrub never ends")
	}, p.crashWithChance(3000))
}

// checkReadable checks that everything except the damaged ranges can be read.
func (p *damagedLog) checkReadable() error {
	damaged := p.log.DamagedRanges()
	return p.run(func(t *env.Task) error {
		for _, b := range p.model.batches {
			inside := slices.ContainsFunc(damaged, func(r record.Range) bool {
				return r.From < b.NextOffset() && b.BaseOffset() < r.To
			})
			slice, err := p.log.Reader().ReadSlow(t, b.BaseOffset(), len(b), p.log.End(), true)
			var refused *segment.DamagedError
			if inside != errors.As(err, &refused) || (err != nil && !inside) {
				return fmt.Errorf("the batch at %d, damaged %v: %w", b.BaseOffset(), damaged, err)
			}
			near, ok, err := p.log.Reader().Read(b.BaseOffset(), len(b), p.log.End(), true)
			if ok && err == nil && !inside && !cmp.Equal(near.Parts, slice.Parts) {
				return fmt.Errorf("what is remembered at %d is %v, and not %v", b.BaseOffset(), near.Parts, slice.Parts)
			}
			if got, err := fetch(t, slice); !inside && (err != nil || !bytes.Equal(got, b)) {
				return fmt.Errorf("wrong bytes at %d, damaged %v: %w", b.BaseOffset(), damaged, err)
			}
		}
		return nil
	}, nil)
}

// repairAll repairs all damaged ranges with the batches of the model, as from another replica.
func (p *damagedLog) repairAll() error {
	for range 200 {
		damaged := p.log.DamagedRanges()
		if len(damaged) == 0 {
			return nil
		}
		var records []byte
		for _, b := range p.model.batches {
			if b.BaseOffset() >= damaged[0].From && b.NextOffset() <= damaged[0].To {
				records = append(records, b...)
			}
		}
		err := p.run(func(t *env.Task) error {
			return p.log.Repairer().Repair(t, damaged[0], records)
		}, p.crashWithChance(40))
		p.logf("mended %v: %v", damaged[0], err)
		switch {
		case errors.Is(err, storage.ErrBusy):
			p.runUntilIdle()
		case errors.Is(err, errDied):
			p.powerCut()
			if p.rng.IntN(2) == 0 {
				p.crash()
			}
			if err := p.openAndScrub(); err != nil {
				return err
			}
		case err != nil:
			return err
		}
	}
	return errors.New("it is never mended")
}

func repairWithSeed(seed uint64, past bool) (err error) {
	p, err := newDamagedLog(seed, past)
	if err == nil {
		err = p.checkRepair()
	}
	if err != nil {
		return fmt.Errorf("seed %d: %w\n  %s", seed, err, strings.Join(p.trace, "\n  "))
	}
	return nil
}

func (p *damagedLog) checkRepair() error {
	if err := p.openAndScrub(); err != nil {
		return err
	}
	damaged, last := p.log.DamagedRanges(), len(p.model.batches)-1
	if p.log.End() != p.model.batches[last].NextOffset() || len(damaged) != 1 ||
		damaged[0].From != p.damaged.BaseOffset() {
		return fmt.Errorf("of [0, %d] these are damaged: %v", p.log.End(), damaged)
	}
	if err := p.checkReadable(); err != nil {
		return err
	}
	if err := p.repairAll(); err != nil {
		return err
	}
	if err := p.scrub(); err != nil && !errors.Is(err, errDied) {
		return err
	}
	if left := p.log.DamagedRanges(); len(left) > 0 || p.log.StateIncomplete() {
		return fmt.Errorf("after all %v is damaged", left)
	}
	if err := p.checkReadable(); err != nil {
		return err
	}
	p.model.mustSurviveCut, p.model.mustSurviveCrash = p.model.end(), p.model.end()
	if err := p.checkOpened(recovery.Report{FoundTopic: p.options.TopicID}); err != nil {
		return err
	}
	if p.rng.IntN(2) == 0 {
		p.crash()
	} else {
		p.powerCut()
	}
	return p.reopen(true)
}

func TestABitFlippedOnDiskIsRepairedFromAnotherReplica(t *testing.T) {
	for seed := range seedCount(150) {
		must(t, repairWithSeed(seed, false))
		must(t, repairWithSeed(seed, true))
	}
}

// loseRecords replaces the last batch of a producer that was damaged by an empty one, and reports
// whether a retry of it counts as a duplicate: at once, and after a restart.
func loseRecords(t *testing.T, seed uint64) (duplicate bool) {
	t.Helper()
	p, err := newDamagedLog(seed, false)
	must(t, err)
	listed := &p.options.Expected // as in the manifest: else a damaged header may cost the rest of its segment
	listed.SegmentsFrom, listed.SegmentsTo, listed.SegmentBytes = p.log.SealedSegments()
	for p.openAndScrub() != nil {
		p.powerCut()
	}
	lost := p.log.DamagedRanges()[0]
	must(t, p.run(func(t *env.Task) error {
		for {
			if err := p.log.Repairer().ReplaceLost(t, lost, lost.To); !errors.Is(err, storage.ErrBusy) {
				return err
			}
			p.runUntilIdle()
		}
	}, nil))
	empty, err := record.EmptyBatch(lost.From, lost.To-1, p.damaged.PartitionLeaderEpoch())
	must(t, err)
	i := slices.IndexFunc(p.model.batches, func(b record.Batch) bool { return b.BaseOffset() == lost.From })
	p.model.batches[i] = empty
	for range 2 {
		if left := p.log.DamagedRanges(); len(left) > 0 || p.log.End() != p.model.end() {
			t.Fatalf("seed %d: %v is damaged in [0, %d]", seed, left, p.log.End())
		}
		must(t, p.checkReadable())
		x, _ := p.log.Producers().Check(p.damaged)
		duplicate = duplicate || x.Duplicate
		p.powerCut()
		_, err = p.openOnce()
		must(t, err)
	}
	return duplicate
}

func TestLostRecordsAreReplacedByEmptyBatches(t *testing.T) {
	for seed := range seedCount(100) {
		if loseRecords(t, seed) {
			t.Fatalf("seed %d: the lost batch is said to be in the log", seed)
		}
	}
}
