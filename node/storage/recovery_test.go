package storage_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/recovery"
)

// newPlainDriver returns a driver with segments of a few batches, no journal, and otherwise the
// default configuration.
func newPlainDriver(t *testing.T, seed uint64) *driver {
	t.Helper()
	return openPlainDriver(t, seed, false)
}

func openPlainDriver(t *testing.T, seed uint64, summarize bool) *driver {
	t.Helper()
	d := newDriver(seed)
	d.journalConfig.bytes, d.isPlain, d.options.Summarize = 0, true, summarize
	d.config = storage.DefaultConfig()
	d.config.SegmentBytes, d.config.IndexInterval = 700, 100
	must(t, d.reopen(true))
	return d
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fill appends batches and makes them durable.
func (d *driver) fill(t *testing.T, batches int) {
	t.Helper()
	for range batches {
		must(t, d.append())
		d.log.Drained(d.now, d.out)
		d.runUntilIdle()
		must(t, d.checkOffsets())
	}
}

func (d *driver) files() []string {
	var names []string
	for _, p := range d.disk.Paths() {
		if name, ok := strings.CutPrefix(p, dir+"/"); ok {
			names = append(names, name)
		}
	}
	return names
}

// overwrite durably replaces the content of a file.
func (d *driver) overwrite(t *testing.T, file string, text []byte) {
	t.Helper()
	for _, op := range []env.Disk{
		{Kind: env.Open, File: 99999, Path: dir + "/" + file, Flags: env.Create},
		{Kind: env.Truncate, File: 99999},
		{Kind: env.Write, File: 99999, Data: text},
		{Kind: env.Sync, File: 99999},
		{Kind: env.Close, File: 99999},
	} {
		must(t, d.disk.Do(&op).Err)
	}
}

// openOnce opens the log once, and returns any error.
func (d *driver) openOnce() (report recovery.Report, err error) {
	d.options.Tasks = d.tasks
	err = d.run(func(t *env.Task) (err error) {
		d.log, report, err = storage.Open(t, d.options)
		return err
	}, nil)
	return report, err
}

func TestAnUnreadableFileFailsTheOpeningAndChangesNothing(t *testing.T) {
	failures := 0
	for at := range 120 {
		d := newPlainDriver(t, 1)
		d.fill(t, 12)
		d.crash()
		steps := 0
		d.options.Tasks = d.tasks
		err := d.run(func(t *env.Task) (err error) {
			_, _, err = storage.Open(t, d.options)
			return err
		}, func() bool {
			steps++
			if steps == at {
				d.disk.FailNext(faults.EIORead)
			}
			return false
		})
		var device *env.IOError
		if d.deviceErrorSeen != (err != nil) || (err != nil && !errors.As(err, &device)) {
			t.Fatalf("a read that fails after %d steps: %v", at, err)
		}
		if err == nil {
			continue
		}
		failures++
		d.runUntilIdle()
		if len(d.openFiles) > 0 {
			t.Fatalf("still open: %v", d.openFiles)
		}
		must(t, d.reopen(true))
	}
	if failures < 10 {
		t.Fatalf("only %d openings failed", failures)
	}
}

// After a failed sync the page cache holds data that the disk does not, and considers it clean. So
// recovery has to write again what it reads.
func TestRecoverySyncsTheRecordsItKeeps(t *testing.T) {
	d := newPlainDriver(t, 2)
	d.config.SegmentBytes = 1 << 20
	d.fill(t, 3)
	must(t, d.append())
	d.runUntilIdle()
	d.disk.FailNext(faults.EIOSync)
	d.log.Drained(d.now, d.out)
	d.runUntilIdle()
	end := d.log.End()
	if d.log.StopError() == nil || d.log.Durable() == end {
		t.Fatal("the sync did not fail")
	}
	d.crash()
	must(t, d.reopen(true))
	if d.log.Durable() != end {
		t.Fatalf("recovery kept %d of %d", d.log.Durable(), end)
	}
	d.powerCut()
	must(t, d.reopen(true))
	if d.log.End() != end {
		t.Fatalf("after a power cut %d of %d are left", d.log.End(), end)
	}
}

func TestRecoveryWritesSmallBatchesTogether(t *testing.T) {
	d := newPlainDriver(t, 2)
	d.config.SegmentBytes = 1 << 20
	d.fill(t, 50)
	d.crash()
	var written []int64
	d.onOperation = func(op *env.Disk) {
		if op.Kind == env.Write && strings.HasSuffix(d.openFiles[op.File], ".log") {
			written = append(written, int64(len(op.Data)))
		}
	}
	must(t, d.reopen(true))
	if len(written) != 1 || written[0] != d.log.Size() {
		t.Errorf("a log of %d bytes was written in pieces of %v", d.log.Size(), written)
	}
}

func TestFilesOfHalfDoneWorkAreSweptAway(t *testing.T) {
	d := newPlainDriver(t, 3)
	d.fill(t, 5)
	must(t, d.closeCleanly())
	before := d.files()
	for _, file := range []string{
		"00000000000000009999.index", "00000000000000009999.timeindex", "leader-epoch-checkpoint.tmp",
		"00000000000000000003.snapshot.tmp", "00000000000000009999.snapshot",
	} {
		d.overwrite(t, file, []byte("left over"))
	}
	must(t, d.closeCleanly())
	if after := d.files(); !slices.Equal(before, after) {
		t.Fatalf("%v became %v", before, after)
	}
}

func TestDamagedFilesAreDerivedAnew(t *testing.T) {
	for _, suffix := range []string{
		".index", ".timeindex", ".snapshot", "recovery-point", "leader-epoch-checkpoint", "partition.metadata",
	} {
		d := newPlainDriver(t, 4)
		d.fill(t, 12)
		must(t, d.closeCleanly())
		d.runUntilIdle()
		d.crash()
		for _, file := range d.files() {
			if strings.HasSuffix(file, suffix) {
				d.overwrite(t, file, []byte("rotten!"))
			}
		}
		if err := d.reopen(true); err != nil { // which compares it with the model
			t.Errorf("%s: %v", suffix, err)
			continue
		}
		for range 20 {
			must(t, d.checkTimeLookup())
			must(t, d.checkRead())
		}
	}
}

func TestBytesMissingBelowTheRecoveryPointAreStorageLoss(t *testing.T) {
	d := newPlainDriver(t, 5)
	d.config.SegmentBytes = 1 << 20
	d.fill(t, 8)
	must(t, d.closeCleanly())
	d.crash()
	whole, _ := d.disk.Cached(dir + "/00000000000000000000.log")
	d.overwrite(t, "00000000000000000000.log", whole[:len(whole)-1])
	report, err := d.openOnce()
	must(t, err)
	last := d.model.batches[len(d.model.batches)-1]
	if !report.HasLoss() || d.log.End() != last.BaseOffset() {
		t.Fatalf("%+v, the end is %d", report, d.log.End())
	}
	found, err := d.readAllBatches()
	must(t, err)
	if len(found) != len(d.model.batches)-1 {
		t.Fatalf("%d batches of %d are left", len(found), len(d.model.batches)-1)
	}
}

func TestAMissingSegmentIsStorageLossAndTakesNoOtherWithIt(t *testing.T) {
	d := newPlainDriver(t, 6)
	d.fill(t, 12)
	must(t, d.closeCleanly())
	d.crash()
	var logs []string
	for _, file := range d.files() {
		if strings.HasSuffix(file, ".log") {
			logs = append(logs, file)
		}
	}
	kept, _ := d.disk.Cached(dir + "/" + logs[len(logs)-2])
	d.disk.Do(&env.Disk{Kind: env.Remove, Path: dir + "/" + logs[len(logs)-1]})
	report, err := d.openOnce()
	must(t, err)
	if left, _ := d.disk.Cached(dir + "/" + logs[len(logs)-2]); !report.HasLoss() || len(left) != len(kept) {
		t.Fatalf("%+v, %d bytes of %d are left", report, len(left), len(kept))
	}
}

func TestADirectoryOfAnotherTopicIsRefused(t *testing.T) {
	d := newPlainDriver(t, 7)
	d.fill(t, 2)
	must(t, d.closeCleanly())
	d.crash()
	d.options.TopicID = env.NewUUID(d.rng)
	if _, err := d.openOnce(); !errors.Is(err, recovery.ErrOtherTopic) {
		t.Fatal(err)
	}
	d.runUntilIdle()
	if len(d.openFiles) > 0 {
		t.Fatal(d.openFiles)
	}
}

// openAsOtherTopic opens a log with records for another topic, after its partition.metadata was
// emptied. The manifest still has the old topic.
func openAsOtherTopic(t *testing.T) error {
	t.Helper()
	d := newPlainDriver(t, 7)
	d.fill(t, 2)
	must(t, d.closeCleanly())
	d.crash()
	d.overwrite(t, "partition.metadata", nil)
	d.options.PreviousTopic, d.options.TopicID = d.options.TopicID, env.NewUUID(d.rng)
	_, err := d.openOnce()
	return err
}

func TestTheManifestHasTheTopicOfADamagedDirectory(t *testing.T) {
	if err := openAsOtherTopic(t); !errors.Is(err, recovery.ErrOtherTopic) {
		t.Fatal(err)
	}
}

// adoptedRecords returns how many records of a new log another topic of the same name takes for its
// own, after a power cut at some step of the log's creation.
func adoptedRecords(t *testing.T) (records int64) {
	t.Helper()
	for seed := range uint64(400) {
		d := newPlainDriver(t, seed)
		must(t, d.append())
		d.log.Drained(d.now, d.out)
		for range seed % 40 {
			d.runOne()
		}
		if seed%3 == 0 { // the next process appends more
			d.crash()
			if _, err := d.openOnce(); err != nil {
				t.Fatal(err)
			}
			must(t, d.append())
			d.log.Drained(d.now, d.out)
			for range seed / 3 % 40 {
				d.runOne()
			}
		}
		d.powerCut()
		d.options.TopicID = env.NewUUID(d.rng)
		if _, err := d.openOnce(); err == nil {
			records += d.log.End()
		} else if !errors.Is(err, recovery.ErrOtherTopic) {
			t.Fatal(err)
		}
	}
	return records
}

func TestATopicDoesNotAdoptRecordsOfAnother(t *testing.T) {
	if n := adoptedRecords(t); n > 0 {
		t.Fatalf("%d records", n)
	}
}

func TestATornLastBatchIsCutOff(t *testing.T) {
	d := newPlainDriver(t, 8)
	d.config.SegmentBytes = 1 << 20
	d.fill(t, 4)
	d.crash()
	whole, _ := d.disk.Cached(dir + "/00000000000000000000.log")
	d.overwrite(t, "00000000000000000000.log", whole[:len(whole)-3])
	report, err := d.openOnce()
	must(t, err)
	last := d.model.batches[len(d.model.batches)-1]
	if report.HasLoss() || report.TruncatedBytes != int64(len(last))-3 || d.log.End() != last.BaseOffset() {
		t.Fatalf("%+v, the end is %d", report, d.log.End())
	}
	if left, _ := d.disk.Durable(dir + "/00000000000000000000.log"); len(left) != len(whole)-len(last) {
		t.Fatalf("%d bytes are left", len(left))
	}
}

func TestAnEmptyDirectoryIsAnEmptyLogAndMakesNothing(t *testing.T) {
	d := newPlainDriver(t, 9)
	if d.log.End() != 0 || len(d.files()) > 0 {
		t.Fatal(d.log.End(), d.files())
	}
	b := record.NewBuilder(nil)
	b.Append(record.Record{Timestamp: 1})
	batch, err := b.Build()
	must(t, err)
	record.Assign(batch, 5, 0)
	if err := d.log.AppendFollower(d.now, batch, d.out); !errors.Is(err, storage.ErrGap) {
		t.Fatal(err)
	}
}

// Regression, seed 63000257: a power cut kept only the second file of a new log, and the start reported a loss.
func TestANewLogCreatesItsSecondSegmentWhenTheFirstIsDurable(t *testing.T) {
	d := newPlainDriver(t, 3)
	d.config.SegmentBytes = 1
	must(t, d.append())
	must(t, d.append())
	d.log.Drained(d.now, d.out)
	late := d.withholdSyncDirs()
	d.runUntilIdle()
	if files := d.logFiles(); len(files) != 1 {
		t.Errorf("before its directory is synced, the log has the files %v", files)
	}

	d.pending = append(d.pending, late...)
	for range 3 {
		d.log.Drained(d.now, d.out)
		d.runUntilIdle()
	}
	if files := d.logFiles(); len(files) != 2 || d.log.Durable() != d.log.End() {
		t.Errorf("the log has the files %v, and is durable up to %d of %d", files, d.log.Durable(), d.log.End())
	}
}
