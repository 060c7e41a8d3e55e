package storage_test

import (
	"testing"

	"odradek/node/env"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

// newIdleDriver returns a driver whose log is closed as idle, with ten batches in a journal that
// continues, and an entry in the manifest.
func newIdleDriver(t *testing.T, seed uint64) (*driver, manifest.IdleLog) {
	t.Helper()
	d := newDriver(seed)
	d.journalConfig.bytes, d.journalConfig.large, d.hasManifest, d.config = 32<<10, 1<<20, true, storage.DefaultConfig()
	must(t, d.reopen(true))
	d.runUntilIdle()
	for range 10 {
		d.appendThree(t, "old")
		d.drained()
		d.runUntilIdle()
	}
	must(t, d.run(d.log.Checkpoint, nil))
	rest, ok := d.log.Idle()
	if !ok || rest.End != 30 || rest.Size == 0 {
		t.Fatalf("%+v %v", rest, ok)
	}
	must(t, d.run(d.log.Close, nil))
	d.manifest.Add(d.now, rest.Entry(logName), d.out)
	d.runUntilIdle()
	return d, rest
}

func (d *driver) reopenFromIdle(t *testing.T) {
	t.Helper()
	d.options.Reopened = true
	must(t, d.run(func(t *env.Task) (err error) {
		if err = d.deleteManifestEntry(t); err == nil {
			d.log, _, err = storage.Open(t, d.options)
		}
		return err
	}, nil))
}

func TestRecordsTruncatedFromAnIdleLogStayRemoved(t *testing.T) {
	for seed := range uint64(20) {
		d, _ := newIdleDriver(t, seed)
		d.reopenFromIdle(t)
		d.truncateAndWait(t, d.log.Truncate, 9)
		d.powerCut()
		d.options.Tasks = d.tasks
		must(t, d.run(func(t *env.Task) error {
			_, err := d.openAll(t)
			return err
		}, nil))
		if d.log.End() != 9 {
			t.Fatalf("seed %d: it ends at %d", seed, d.log.End())
		}
	}
}

func TestAnIdleLogRespondsFromMemory(t *testing.T) {
	d, rest := newIdleDriver(t, 1)
	l := storage.NewIdleLog(rest, &d.config)
	if l.Start() != 0 || l.End() != 30 || l.AckLimit() != 30 || l.HighWatermark() != 30 || l.Size() != rest.Size ||
		l.Epochs().EpochAt(29) != d.epoch || l.Retention().IsDue(d.now) {
		t.Errorf("%+v", rest)
	}
	d.now.Wall += d.config.RetentionMs + 1000
	if !l.Retention().IsDue(d.now) {
		t.Error("retention has nothing to delete")
	}
	must(t, d.run(func(task *env.Task) error {
		if !storage.HasSegmentBytes(task, dir, l.Size()) || storage.HasSegmentBytes(task, dir, l.Size()+1) {
			t.Error("it is another log's directory")
		}
		return nil
	}, nil))
}

func TestADamagedManifestVouchesForNoIdleLog(t *testing.T) {
	d, rest := newIdleDriver(t, 1)
	file, _ := d.disk.Durable("d/" + manifest.FileName)
	if m, ok := manifest.Read(file); !ok || m.Idle[logName].End != rest.End {
		t.Fatalf("%+v %v", m, ok)
	}
	const slots = 128
	for at := range file {
		torn := append([]byte(nil), file[:at]...)
		if m, _ := manifest.Read(torn); len(m.Idle) > 0 {
			t.Fatalf("%d bytes of %d say %+v", at, len(file), m)
		}
		rotten := append([]byte(nil), file...)
		rotten[at] ^= 4
		if m, ok := manifest.Read(rotten); !ok || (at >= slots && len(m.Idle) > 0) {
			t.Fatalf("with byte %d damaged it says %+v, %v", at, m, ok)
		}
	}
}
