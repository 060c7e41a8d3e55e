package storage_test

import (
	"slices"
	"testing"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/manifest"
)

// openManifest opens the manifest in a new process, and returns what the previous one left.
func (w *world) openManifest(t *testing.T) (l *manifest.Writer, before manifest.Manifest, known bool) {
	t.Helper()
	l = &manifest.Writer{Dir: "d", Tasks: w.tasks, OnFailure: func(err error) { t.Error(err) }}
	must(t, w.run(func(task *env.Task) error {
		return l.Open(task, func(m *manifest.Manifest, was bool) { before, known = *m, was })
	}, nil))
	w.runUntilIdle()
	return l, before, known
}

func TestAFullDiskDoesNotKeepAManifestFromBeingTrue(t *testing.T) {
	w := newWorld(1)
	l, _, known := w.openManifest(t)
	if known {
		t.Fatal("there was no manifest")
	}
	idle := manifest.IdleLog{TopicID: env.NewUUID(w.rng), End: 7, Epochs: &epochs.Cache{}}
	l.Add(w.now, idle.Entry("idle-0"), w.out)
	w.runUntilIdle()

	w.disk.SetFull(true)
	opened, marked := false, false
	old, mark := env.NewUUID(w.rng), env.NewUUID(w.rng)
	l.ReplaceIdleEntry(w.now, manifest.ExpectedLog{TopicID: idle.TopicID, End: 7}.Entry("idle-0"), func() { opened = true }, w.out)
	l.SetStorageMark(w.now, old, mark, func(ok bool) { marked = ok }, w.out)
	w.runUntilIdle()
	w.powerCut()
	l, m, known := w.openManifest(t)
	if !opened || !marked || !known || len(m.Idle) > 0 || m.Expected["idle-0"].End != 7 || m.StorageMarks != [2]env.UUID{old, mark} {
		t.Fatalf("opened %v, marked %v, %v: %+v", opened, marked, known, m)
	}

	w.disk.SetFull(false)
	l.Add(w.now, idle.Entry("idle-0"), w.out)
	w.runUntilIdle()
	w.powerCut()
	if _, m, _ = w.openManifest(t); m.Idle["idle-0"].End != 7 || m.StorageMarks[1] != mark {
		t.Fatalf("with room again: %+v", m)
	}
}

// marksRestoredManifest restores a manifest under its writer, which then has to rewrite it. It reports
// whether the next start would take the directory for current.
func marksRestoredManifest(t *testing.T) bool {
	const file = "d/" + manifest.FileName
	w := newWorld(1)
	l, _, _ := w.openManifest(t)
	l.OnFailure = func(err error) { t.Log(err) }
	old, _ := w.disk.Durable(file)
	old, mark := slices.Clone(old), env.NewUUID(w.rng)
	l.SetStorageMark(w.now, env.UUID{}, mark, func(bool) {}, w.out)
	w.runUntilIdle()
	must(t, w.run(func(t *env.Task) error { return diskio.ReplaceFile(t, file, old) }, nil))
	for range 2 {
		l.Add(w.now, slices.Repeat(manifest.DeletedEntry("topic-0"), 10_000), w.out)
		w.runUntilIdle()
	}
	w.powerCut()
	_, m, _ := w.openManifest(t)
	return m.StorageMarks[1] == mark
}

func TestARestoredManifestDoesNotGetTheCurrentMark(t *testing.T) {
	if marksRestoredManifest(t) {
		t.Fatal("it has the mark")
	}
}

func TestAStorageMarkIsNotDurableAfterAnIOError(t *testing.T) {
	for _, kind := range []faults.Kind{faults.EIOWrite, faults.EIOSync} {
		w := newWorld(1)
		l, _, _ := w.openManifest(t)
		hasFailed := false
		l.OnFailure = func(error) { hasFailed = true }
		var results []bool
		w.disk.FailNext(kind)
		l.SetStorageMark(w.now, env.UUID{}, env.NewUUID(w.rng), func(ok bool) { results = append(results, ok) }, w.out)
		w.runUntilIdle()
		if !hasFailed || !slices.Equal(results, []bool{false}) {
			t.Errorf("%v: the directory failed: %v, the mark is durable: %v", kind, hasFailed, results)
		}
	}
}
