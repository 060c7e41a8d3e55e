package storage_test

import (
	"errors"
	"fmt"
	"math/rand/v2"

	"odradek/node/env"
	"odradek/node/storage"
	"odradek/node/storage/journal"
	"odradek/node/storage/loss"
	"odradek/node/storage/recovery"
)

// journalConfig is the configuration of the driver's journal; with 0 bytes there is none.
type journalConfig struct {
	dir          env.UUID
	bytes, large int64
}

func randomJournalConfig(seed uint64) journalConfig {
	rng := rand.New(rand.NewPCG(seed, 3))
	return journalConfig{
		env.NewUUID(rng), pickOne[int64](rng, 0, 4096, 8192, 32768), pickOne[int64](rng, 100, 700, 1<<20),
	}
}

// openAll does what a start of the broker does: it replays and removes the journals, opens the log
// and creates a new journal. Sometimes the log is opened before the journals are removed.
func (d *driver) openAll(t *env.Task) (report recovery.Report, err error) {
	if err := d.openManifest(t); err != nil {
		return report, err
	}
	defer func() {
		if err != nil && d.hasManifest {
			err = errors.Join(err, d.manifest.Close(t, nil))
		}
	}()
	lost, err := d.replay(t)
	if err == nil {
		err = d.deleteManifestEntry(t)
	}
	if err != nil {
		return report, err
	}
	d.options.Reopened = false
	d.journal, d.options.Journal = nil, nil
	d.options.OldJournalEnd = func() int64 { return d.oldJournalEnd }
	if k := d.journalConfig; k.bytes > 0 {
		d.journal = journal.New(journal.Options{
			Dir: "d", ID: k.dir, Shard: 1, MaxBytes: k.bytes, DirectSyncBytes: k.large, Tasks: d.tasks, Rand: d.rng,
			OnFailure: func(_ env.Time, err error, _ *env.Outbox) { d.logf("the journal failed: %v", err) },
		})
		d.options.Journal = d.journal
	}
	d.log, report, err = storage.Open(t, d.options)
	if d.oldJournalEnd > 0 {
		d.removeJournalsLater(t)
	} else if err == nil && d.journal != nil {
		d.journal.Create(t.Now(), t.Out())
	}
	if lost {
		report.Loss = loss.BelowJournal
	}
	return report, err
}

func (d *driver) replay(t *env.Task) (lost bool, err error) {
	var files []string
	for _, e := range t.Do(env.Disk{Kind: env.List, Path: "d"}).Entries {
		if journal.IsFile(e.Name) {
			files = append(files, e.Name)
		}
	}
	contents, err := journal.Load(t, "d", d.journalConfig.dir, files)
	logs, lost := contents.Logs, contents.Damaged
	for _, x := range logs {
		x.InSegments = d.idleEntry != nil
		if x.InSegments {
			continue // what it holds is older
		}
		o := d.options
		o.Journal = nil
		report, err := storage.Replay(t, x, o)
		d.logf("replay %d batches, %d known: %v %v", len(x.Batches), x.DurableEnd, report, err)
		if err != nil {
			return false, err
		}
		lost = lost || report.HasLoss()
	}
	if err != nil {
		return false, err
	}
	d.oldJournalEnd = 0
	if len(logs) == 1 && logs[0].InSegments && len(logs[0].Batches) > 0 && d.rng.IntN(3) > 0 {
		b := logs[0].Batches
		d.oldJournalEnd = b[len(b)-1].NextOffset()
		return lost, nil
	}
	return lost, journal.Remove(t, "d", files)
}

// removeJournalsLater removes the journals of the previous process while the log is in use.
func (d *driver) removeJournalsLater(t *env.Task) {
	turns := d.rng.IntN(300)
	d.logf("the journals of before stay for a while: they hold what is below %d", d.oldJournalEnd)
	d.tasks.Start(t.Now(), t.Out(), func(t *env.Task) error {
		for range turns {
			if err := t.Yield(); err != nil {
				return err
			}
		}
		return journal.Remove(t, "d", []string{"odradek-journal-1"})
	}, func(_ env.Time, err error, _ *env.Outbox) {
		d.logf("the journals of before are gone: %v", err)
		d.oldJournalEnd = 0 // or else the directory is offline
	})
}

// drained ends a group of events, as a shard does.
func (d *driver) drained() {
	d.log.Drained(d.now, d.out)
	if d.journal != nil {
		d.journal.Drained(d.now, d.out)
		if d.oldJournalEnd == 0 {
			d.journal.Create(d.now, d.out)
		}
	}
}

// closeJournal closes the journal after the log. An obsolete journal must have removed its file.
func (d *driver) closeJournal(closed error) error {
	if d.journal == nil {
		return nil
	}
	if d.oldJournalEnd > 0 {
		d.runUntilIdle()
	}
	if err := d.run(d.journal.Close, nil); err != nil && !d.deviceErrorSeen {
		return fmt.Errorf("close the journal: %w", err)
	}
	if _, there := d.disk.Cached("d/odradek-journal-1"); there && closed == nil && !d.deviceErrorSeen && !d.full {
		return errors.New("the journal is still there")
	}
	return nil
}
