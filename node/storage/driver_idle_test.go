package storage_test

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
	"odradek/node/storage/recovery"
)

const logName = "topic-0"

// manifestState is the driver's manifest.
type manifestState struct {
	manifest       *manifest.Writer
	manifestFailed bool              // the log directory would go offline
	idleEntry      *manifest.IdleLog // the log's entry when the process began; nil: there was none
}

// openManifest reads the manifest of the previous process.
func (d *driver) openManifest(t *env.Task) error {
	if !d.hasManifest {
		return nil
	}
	d.manifestState = manifestState{manifest: &manifest.Writer{Dir: "d", Tasks: d.tasks, OnFailure: func(err error) {
		d.logf("the manifest failed: %v", err)
		d.manifestFailed = true
	}}}
	return d.manifest.Open(t, func(m *manifest.Manifest, _ bool) {
		if rest, known := m.Idle[logName]; known {
			d.logf("at rest as the manifest has it: [%d, %d]", rest.Start, rest.End)
			d.idleEntry = &rest
		}
	})
}

// deleteManifestEntry removes the log's entry from the manifest.
func (d *driver) deleteManifestEntry(t *env.Task) error {
	if !d.hasManifest {
		return nil
	}
	deleted := false
	d.manifest.ReplaceIdleEntry(t.Now(), manifest.DeletedEntry(logName), func() { deleted = true }, t.Out())
	for !deleted {
		if err := t.Yield(); err != nil {
			return err
		}
	}
	return nil
}

// checkIdleEntry compares an opened log with its entry in the manifest.
func (d *driver) checkIdleEntry() error {
	was, l := d.idleEntry, d.log
	d.idleEntry = nil
	if was != nil && (was.Start != l.Start() || was.End != l.End()) {
		return fmt.Errorf("the manifest has the log at rest, [%d, %d], and it is [%d, %d]",
			was.Start, was.End, l.Start(), l.End())
	}
	return nil
}

// closeIdle closes the log as an idle one, while its journal continues. Then it is opened again,
// or the process crashes.
func (d *driver) closeIdle() error {
	rest, ok := d.log.Idle()
	if !ok || d.manifestFailed {
		d.tasks.Start(d.now, d.out, d.log.Checkpoint, nil)
		return nil
	}
	d.logf("put to rest: [%d, %d], %d bytes", rest.Start, rest.End, rest.Size)
	err := d.run(d.log.Close, nil)
	if err != nil && !errors.Is(err, env.ErrNoSpace) { // with a full disk the next start opens the log
		return fmt.Errorf("close at rest: %w", err)
	}
	if !rest.TopicID.IsZero() && err == nil {
		d.manifest.Add(d.now, rest.Entry(logName), d.out)
	}
	for range d.rng.IntN(20) {
		d.runOne()
	}
	if n := d.rng.IntN(4); n < 2 {
		return d.crashAndReopen(n == 0)
	}
	return d.reopenIdle(rest)
}

func (d *driver) reopenIdle(rest manifest.IdleLog) error {
	d.failures, d.options.Reopened = 0, true
	var report recovery.Report
	err := d.run(func(t *env.Task) (err error) {
		if err := d.deleteManifestEntry(t); err != nil || d.manifestFailed {
			return errors.Join(err, errDied)
		}
		d.log, report, err = storage.Open(t, d.options)
		return err
	}, nil)
	var device *env.IOError
	if errors.Is(err, errDied) || errors.As(err, &device) || errors.Is(err, env.ErrNoSpace) ||
		errors.Is(err, env.ErrSkipped) {
		d.logf("it cannot be opened again: %v", err)
		d.full = false
		d.disk.SetFull(false)
		return d.crashAndReopen(false)
	}
	if err != nil {
		return fmt.Errorf("open again: %w", err)
	}
	d.idleEntry = &rest
	return d.checkOpened(report)
}

// closeManifest ends a clean shutdown: the manifest gets the entry of the closed log.
func (d *driver) closeManifest(closed error) error {
	if !d.hasManifest {
		return nil
	}
	var entries []byte
	if rest, ok := d.log.Idle(); ok && closed == nil && !rest.TopicID.IsZero() {
		entries = rest.Entry(logName)
	}
	err := d.run(func(t *env.Task) error { return d.manifest.Close(t, entries) }, nil)
	if err != nil && !d.deviceErrorSeen {
		return fmt.Errorf("close the manifest: %w", err)
	}
	return nil
}
