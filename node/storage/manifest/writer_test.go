package manifest_test

import (
	"slices"
	"testing"

	"odradek/faults"
	"odradek/internal/disktest"
	"odradek/node/env"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/manifest"
)

// open opens the manifest in a new process, and returns what the previous one left.
func open(t *testing.T, p *disktest.Process) (w *manifest.Writer, before manifest.Manifest, known bool) {
	t.Helper()
	w = &manifest.Writer{Dir: disktest.Dir, Tasks: p.Tasks, OnFailure: func(err error) { t.Error(err) }}
	p.Run(t, func(task *env.Task) error {
		return w.Open(task, func(m *manifest.Manifest, readable bool) { before, known = *m, readable })
	})
	return w, before, known
}

func TestAFullDiskDoesNotKeepAManifestFromBeingTrue(t *testing.T) {
	p := disktest.New()
	w, _, known := open(t, p)
	if known {
		t.Fatal("there was no manifest")
	}
	idle := manifest.IdleLog{TopicID: env.NewUUID(p.Rand), End: 7, Epochs: &epochs.Cache{}}
	w.Add(p.Now, idle.Entry("idle-0"), p.Out)
	p.RunUntilIdle()

	p.Disk.SetFull(true)
	opened, hasMark := false, false
	old, mark := env.NewUUID(p.Rand), env.NewUUID(p.Rand)
	entry := manifest.ExpectedLog{TopicID: idle.TopicID, End: 7}.Entry("idle-0")
	w.ReplaceIdleEntry(p.Now, entry, func() { opened = true }, p.Out)
	w.SetStorageMark(p.Now, old, mark, func(ok bool) { hasMark = ok }, p.Out)
	p.RunUntilIdle()
	p.PowerCut()
	w, m, known := open(t, p)
	if !opened || !hasMark || !known || len(m.Idle) > 0 || m.Expected["idle-0"].End != 7 ||
		m.StorageMarks != [2]env.UUID{old, mark} {
		t.Fatalf("opened %v, hasMark %v, %v: %+v", opened, hasMark, known, m)
	}

	p.Disk.SetFull(false)
	w.Add(p.Now, idle.Entry("idle-0"), p.Out)
	p.RunUntilIdle()
	p.PowerCut()
	_, m, _ = open(t, p)
	if m.Idle["idle-0"].End != 7 || m.StorageMarks[1] != mark {
		t.Fatalf("with room again: %+v", m)
	}
}

// restoredManifestGetsMark restores a manifest under its writer, which then has to rewrite it. It reports
// whether the next start would take the directory for current.
func restoredManifestGetsMark(t *testing.T) bool {
	const file = disktest.Dir + "/" + manifest.FileName
	p := disktest.New()
	w, _, _ := open(t, p)
	w.OnFailure = func(err error) { t.Log(err) }
	old, _ := p.Disk.Durable(file)
	old, mark := slices.Clone(old), env.NewUUID(p.Rand)
	w.SetStorageMark(p.Now, env.UUID{}, mark, func(bool) {}, p.Out)
	p.RunUntilIdle()
	p.Run(t, func(t *env.Task) error { return diskio.ReplaceFile(t, file, old) })
	for range 2 {
		w.Add(p.Now, slices.Repeat(manifest.DeletedEntry("topic-0"), 10_000), p.Out)
		p.RunUntilIdle()
	}
	p.PowerCut()
	_, m, _ := open(t, p)
	return m.StorageMarks[1] == mark
}

func TestARestoredManifestDoesNotGetTheCurrentMark(t *testing.T) {
	if restoredManifestGetsMark(t) {
		t.Fatal("it has the mark")
	}
}

func TestAStorageMarkIsNotDurableAfterAnIOError(t *testing.T) {
	for _, kind := range []faults.Kind{faults.EIOWrite, faults.EIOSync} {
		p := disktest.New()
		w, _, _ := open(t, p)
		hasFailed := false
		w.OnFailure = func(error) { hasFailed = true }
		var results []bool
		p.Disk.FailNext(kind)
		w.SetStorageMark(p.Now, env.UUID{}, env.NewUUID(p.Rand), func(ok bool) { results = append(results, ok) }, p.Out)
		p.RunUntilIdle()
		if !hasFailed || !slices.Equal(results, []bool{false}) {
			t.Errorf("%v: the directory failed: %v, the mark is durable: %v", kind, hasFailed, results)
		}
	}
}

// Otherwise a partition could disappear together with its entry, and the replica would stay in the ISR.
func TestAManifestThatLacksSyncedEntriesHasNoStorageMark(t *testing.T) {
	p := disktest.New()
	w, _, _ := open(t, p)
	mark := env.NewUUID(p.Rand)
	w.SetStorageMark(p.Now, env.UUID{}, mark, func(bool) {}, p.Out)
	for _, name := range []string{"first-0", "second-0"} {
		p.RunUntilIdle()
		w.Add(p.Now, manifest.ExpectedLog{TopicID: mark, End: 7}.Entry(name), p.Out)
	}
	p.RunUntilIdle()
	whole, _ := p.Disk.Durable(disktest.Dir + "/" + manifest.FileName)
	hasMark := func(file []byte) bool {
		m, _ := manifest.Read(file)
		return m.StorageMarks[1] == mark
	}
	if !hasMark(whole) || !hasMark(append(slices.Clone(whole), "a torn frame"...)) {
		t.Fatal("a complete manifest has no mark")
	}
	const slots = 128
	for at := slots; at < len(whole); at++ {
		flipped := slices.Clone(whole)
		flipped[at] ^= 1
		if hasMark(whole[:at]) || hasMark(flipped) {
			t.Fatalf("the manifest has its mark although it is cut or changed at byte %d of %d", at, len(whole))
		}
	}
}
