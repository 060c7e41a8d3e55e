package storage_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"odradek/node/env"
	"odradek/node/storage"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/loss"
	"odradek/node/storage/manifest"
	"odradek/node/storage/segment"
)

// remove deletes files of a closed log, as an operator might.
func (p *damagedLog) remove(t *testing.T, files ...string) {
	t.Helper()
	for _, file := range files {
		must(t, p.disk.Do(&env.Disk{Kind: env.Remove, Path: dir + "/" + file}).Err)
	}
	must(t, p.disk.Do(&env.Disk{Kind: env.SyncDir, Path: dir}).Err)
}

func TestALogWithoutSegmentsIsEmptyAtItsRecordedStart(t *testing.T) {
	p := newSegmentedLog(t, false)
	p.remove(t, p.segmentFiles()...)
	report, err := p.openOnce()
	must(t, err)
	if !report.HasLoss() || p.log.Start() != 0 || p.log.End() != 0 {
		t.Fatalf("the log is [%d, %d], report %+v", p.log.Start(), p.log.End(), report)
	}
}

func TestMissingOldestSegmentsAreADamagedRange(t *testing.T) {
	p := newSegmentedLog(t, false)
	p.remove(t, p.segmentFiles()[:2]...)
	p.checkRepairedOnce(t)
	if p.log.Start() != 0 {
		t.Fatalf("the log starts at %d", p.log.Start())
	}
}

// Found by seed 74000455. The next start took the empty segment for an unsynced one, and removed all later ones.
func TestAnInterruptedStartRemembersThatTheOldestSegmentIsMissing(t *testing.T) {
	p := newSegmentedLog(t, false)
	first := p.segmentFiles()[0]
	p.remove(t, first, checkpoint.PointFile)
	hasCreatedIt := func() bool { return p.segmentFiles()[0] == first }
	open := func(task *env.Task) error {
		p.options.Tasks = p.tasks
		_, _, err := storage.Open(task, p.options)
		return err
	}
	if err := p.run(open, hasCreatedIt); err == nil {
		t.Fatal("the start was not interrupted")
	}
	p.crash()
	report, err := p.openOnce()
	if err != nil || p.log.End() != p.model.end() || len(p.log.DamagedRanges()) != 1 {
		t.Fatalf("the log ends at %d instead of %d: %+v %v", p.log.End(), p.model.end(), report, err)
	}
}

func TestTheFirstSegmentThatTheManifestDoesNotCoverIsMissedAtTheStart(t *testing.T) {
	p := newSegmentedLog(t, false)
	files := p.segmentFiles()
	first, _ := p.disk.Cached(dir + "/" + files[0])
	second, _ := segment.ParseFileName(files[1], segment.LogSuffix)
	p.options.Expected = manifest.ExpectedLog{
		TopicID: p.options.TopicID, End: second, SegmentsTo: second, SegmentBytes: int64(len(first)),
	}
	p.remove(t, files[1])
	report, err := p.openOnce()
	if err != nil || len(report.Damaged) != 1 || report.Damaged[0].From != second {
		t.Fatalf("%+v %v", report, err)
	}
}

func TestAMissingDirectoryIsStorageLoss(t *testing.T) {
	p := newSegmentedLog(t, false)
	must(t, p.disk.Do(&env.Disk{Kind: env.Remove, Path: dir}).Err)
	for range 2 { // also after a crash, until the cluster no longer counts on the log
		p.options.Expected = manifest.ExpectedLog{TopicID: p.options.TopicID, End: p.model.end()}
		report, err := p.openOnce()
		must(t, err)
		if !report.HasLoss() || p.log.End() != 0 {
			t.Fatalf("the log ends at %d, report %+v", p.log.End(), report)
		}
		p.runUntilIdle()
		p.powerCut()
		p.options.Expected = manifest.ExpectedLog{}
	}
}

// Found by the simulator (files, seed 1179): the manifest did not yet list any record as committed.
func TestAMissingFirstSegmentOfANewLogIsStorageLoss(t *testing.T) {
	d := newPlainDriver(t, 3)
	d.fill(t, 3)
	d.crash()
	for _, file := range d.files() {
		if file != "partition.metadata" {
			must(t, d.disk.Do(&env.Disk{Kind: env.Remove, Path: dir + "/" + file}).Err)
		}
	}
	d.options.Expected = manifest.ExpectedLog{TopicID: d.options.TopicID, CommitUnknown: true}
	if report, err := d.openOnce(); err != nil || !report.HasLoss() {
		t.Fatalf("%+v %v", report, err)
	}
}

func TestAnOlderCopyOfALogIsStorageLoss(t *testing.T) {
	p := newSegmentedLog(t, false)
	p.options.Expected = manifest.ExpectedLog{TopicID: p.options.TopicID, End: p.model.end()}
	report, err := p.openOnce()
	must(t, err)
	if report.HasLoss() {
		t.Fatalf("nothing is lost: %+v", report)
	}
	must(t, p.run(p.log.Close, nil))
	p.options.Expected.End++
	report, err = p.openOnce()
	if err != nil || !report.HasLoss() {
		t.Fatalf("%+v %v", report, err)
	}
}

// An older copy may contain records that were truncated later, and replaced by others.
func TestAnOlderCopyOfALogDoesNotTakeItsRecordsForCommitted(t *testing.T) {
	p := newSegmentedLog(t, false)
	p.options.Expected = manifest.ExpectedLog{TopicID: p.options.TopicID, End: p.model.end() + 1}
	report, err := p.openOnce()
	must(t, err)
	if !report.HasLoss() || p.log.HighWatermark() > 0 {
		t.Fatalf("all below %d is committed, report %+v", p.log.HighWatermark(), report)
	}
}

// truncateFileToZeros gives a file the content that it has after another program truncated it
// while the broker continued to append: zeros, and then the later records.
func (p *damagedLog) truncateFileToZeros(t *testing.T, file string, zeros int) {
	t.Helper()
	b, _ := p.disk.Cached(dir + "/" + file)
	b = bytes.Clone(b)
	clear(b[:min(zeros, len(b))])
	p.overwrite(t, file, b)
}

func TestAnEmptiedFileIsADamagedRangeAndNoReasonToStop(t *testing.T) {
	for _, past := range []bool{false, true} {
		for zeros := range 2000 {
			if zeros%97 != 0 {
				continue
			}
			p := newSegmentedLog(t, past)
			files := p.segmentFiles()
			p.truncateFileToZeros(t, files[len(files)-1-zeros%2], zeros+1)
			report, err := p.openOnce()
			if err != nil {
				t.Fatalf("%d zeros: %v", zeros+1, err)
			}
			if report.HasLoss() {
				continue // it was cut, and follows another replica
			}
			must(t, p.scrub())
			must(t, p.checkReadable())
			must(t, p.repairAll())
			must(t, p.checkReadable())
			if p.log.End() != p.model.end() {
				t.Fatalf("%d zeros: the log ends at %d, report %v", zeros+1, p.log.End(), report)
			}
		}
	}
}

func TestASealedSegmentThatLostItsEndIsRepaired(t *testing.T) {
	for part := range 10 {
		p := newSegmentedLog(t, false)
		must(t, p.run(func(task *env.Task) (err error) {
			p.log, _, err = storage.Open(task, p.options)
			return err
		}, nil))
		held := manifest.ExpectedLog{TopicID: p.options.TopicID, End: p.model.end()}
		held.SegmentsFrom, held.SegmentsTo, held.SegmentBytes = p.log.SealedSegments()
		must(t, p.run(p.log.Close, nil))
		p.options.Expected = held
		file := p.segmentFiles()[1]
		b, _ := p.disk.Cached(dir + "/" + file)
		p.overwrite(t, file, bytes.Clone(b[:len(b)*part/10]))
		p.checkRepairedOnce(t)
	}
}

// The cleaner rolls a log, so that its recovery point lies in an empty segment. That file alone may be missing
// without a loss. Found by the simulator (truncate-tail, seeds 59024019 and 59024107).
func TestRecordsMissingWithTheEmptyLastSegmentAreStorageLoss(t *testing.T) {
	for name, cut := range map[string]struct {
		segments int // removed before the empty one
		keep     func(data []byte) int
		isLoss   bool
	}{
		"no record":             {0, func(data []byte) int { return len(data) }, false},
		"the last byte":         {0, func(data []byte) int { return len(data) - 1 }, true},
		"most of a header":      {0, func([]byte) int { return 18 }, true},
		"all bytes of a file":   {0, func([]byte) int { return 0 }, true},
		"a whole segment":       {1, func(data []byte) int { return len(data) }, true},
		"one and half segments": {1, func(data []byte) int { return len(data) / 2 }, true},
	} {
		t.Run(name, func(t *testing.T) {
			p := newLogWithEmptyLastSegment(t)
			files := p.segmentFiles()
			last := len(files) - 2 - cut.segments
			p.remove(t, files[last+1:]...)
			data, _ := p.disk.Cached(dir + "/" + files[last])
			p.overwrite(t, files[last], bytes.Clone(data[:cut.keep(data)]))
			for range 2 { // also after a crash
				report, err := p.openOnce()
				must(t, err)
				if isShort := p.log.End() < p.model.end(); report.HasLoss() != cut.isLoss || isShort != cut.isLoss {
					t.Fatalf("the log ends at %d of %d, report %+v", p.log.End(), p.model.end(), report)
				}
				must(t, p.scrub())
				if damaged := p.log.DamagedRanges(); len(damaged) > 0 {
					t.Fatalf("these records are damaged: %v", damaged)
				}
				p.runUntilIdle()
				p.powerCut()
			}
		})
	}
}

// newLogWithEmptyLastSegment returns a closed log whose recovery point is the base of an empty segment.
func newLogWithEmptyLastSegment(t *testing.T) *damagedLog {
	t.Helper()
	p := newSegmentedLog(t, false)
	empty := dir + "/" + segment.FileName(p.model.end(), segment.LogSuffix)
	must(t, p.run(func(task *env.Task) error { return diskio.ReplaceFile(task, empty, nil) }, nil))
	_, err := p.openOnce()
	must(t, err)
	must(t, p.run(p.log.Checkpoint, nil))
	must(t, p.run(p.log.Close, nil))
	p.runUntilIdle()
	p.powerCut()
	return p
}

func TestTheManifestKnowsTheStartWhereTheRecoveryPointIsMissing(t *testing.T) {
	for _, start := range []int64{0, 3, 40} {
		for _, oldest := range []int{0, 1} {
			p := newSegmentedLog(t, false)
			must(t, p.run(func(task *env.Task) (err error) {
				p.log, _, err = storage.Open(task, p.options)
				return err
			}, nil))
			p.log.Retention().AdvanceStart(p.now, start, p.out, func(env.Time, error, *env.Outbox) {})
			p.runUntilIdle()
			must(t, p.run(p.log.Close, nil))
			p.remove(t, append(p.segmentFiles()[:oldest], checkpoint.PointFile)...)
			p.options.Expected = manifest.ExpectedLog{TopicID: p.options.TopicID, Start: start, End: p.model.end()}
			report, err := p.openOnce()
			must(t, err)
			if p.log.Start() != start || p.log.End() != p.model.end() || len(report.Damaged) != oldest {
				t.Errorf("start %d, %d segments missing: the log is [%d, %d], report %v",
					start, oldest, p.log.Start(), p.log.End(), report)
			}
		}
	}
}

// Retention has deleted the oldest segment, and the node has crashed before the manifest said so.
func TestAnOldManifestAndAMissingRecoveryPointCostNoLaterSegment(t *testing.T) {
	p := newSegmentedLog(t, false)
	p.remove(t, p.segmentFiles()[0], checkpoint.PointFile)
	listed := p.model.batches[0].NextOffset()
	p.options.Expected = manifest.ExpectedLog{TopicID: p.options.TopicID, Start: listed, End: listed}
	report, err := p.openOnce()
	must(t, err)
	if p.log.End() != p.model.end() {
		t.Errorf("the log ends at %d and not at %d, report %v", p.log.End(), p.model.end(), report)
	}
}

// Regression, seed 386 of the files campaign: after a power cut a follower deleted committed records,
// because its leader's directory was an older copy.
func TestRecordsInTheManifestAreCommitted(t *testing.T) {
	p := newSegmentedLog(t, false)
	p.options.Expected = manifest.ExpectedLog{TopicID: p.options.TopicID, End: p.model.end() - 1}
	_, err := p.openOnce()
	must(t, err)
	if p.log.HighWatermark() < p.options.Expected.End {
		t.Fatalf("all below %d is committed, and the log takes only %d for that",
			p.options.Expected.End, p.log.HighWatermark())
	}
}

// A log that crashed before its first checkpoint is not in the manifest either. Any start other than 0
// is recorded before there are records.
func TestANewLogStartsAtZero(t *testing.T) {
	p := newSegmentedLog(t, false)
	p.remove(t, p.segmentFiles()[0], checkpoint.PointFile)
	report, err := p.openOnce()
	must(t, err)
	if p.log.Start() != 0 || p.log.End() != p.model.end() || len(report.Damaged) != 1 {
		t.Errorf("the log is [%d, %d], report %v", p.log.Start(), p.log.End(), report)
	}
}

func TestALostLogRecoversAlthoughItsDirectoryVanishesAgain(t *testing.T) {
	p := newSegmentedLog(t, false)
	p.remove(t, p.segmentFiles()...)
	if report, err := p.openOnce(); err != nil || !report.HasLoss() {
		t.Fatalf("%+v %v", report, err)
	}
	must(t, p.disk.Do(&env.Disk{Kind: env.Remove, Path: dir}).Err)
	must(t, p.run(p.log.ClearLossFlag, nil))
	p.model = newModel()
	p.fill(t, 3)
	p.powerCut()
	if report, err := p.openOnce(); err != nil || report.HasLoss() || p.log.End() != p.model.end() {
		t.Fatalf("it ends at %d: %+v %v", p.log.End(), report, err)
	}
}

// A replica has lost records and copies them again. Found by the campaign damage-files.
func TestACheckpointSyncsRecordsBelowTheEndBeforeALoss(t *testing.T) {
	if n := unsyncedAfterRefill(t); n > 0 {
		t.Fatalf("%d bytes are not durable", n)
	}
}

// unsyncedAfterRefill returns how many bytes of a segment that was emptied are not durable after an
// append and a checkpoint.
func unsyncedAfterRefill(t *testing.T) int {
	const file = "00000000000000000000.log"
	d := newPlainDriver(t, 5)
	d.config.SegmentBytes = 1 << 20
	d.fill(t, 8)
	batches, err := d.readAllBatches()
	must(t, err)
	must(t, d.closeCleanly())
	d.crash()
	d.overwrite(t, file, nil)
	_, err = d.openOnce()
	must(t, err)
	must(t, d.log.AppendFollower(d.now, batches[0], d.out))
	d.runUntilIdle()
	must(t, d.run(d.log.Checkpoint, nil))
	durable, _ := d.disk.Durable(dir + "/" + file)
	return len(batches[0]) - len(durable)
}

// The log must not begin at 0 again unnoticed. Found by the campaign damage-files.
func TestAMissingDirectoryIsStorageLossAlsoAfterAllRecordsWereDeleted(t *testing.T) {
	d := newPlainDriver(t, 1)
	d.crash()
	d.options.Expected = manifest.ExpectedLog{TopicID: d.options.TopicID, Start: 279, End: 279}
	if report, err := d.openOnce(); err != nil || !report.HasLoss() {
		t.Fatalf("the log ends at %d: %+v, %v", d.log.End(), report, err)
	}
}

// Found by the campaign damage-files: intact batches of later epochs were taken for damaged.
func TestAnOlderCopyOfTheLeaderEpochsIsRebuilt(t *testing.T) {
	if got, want := epochAfterRestore(t); got != want {
		t.Fatalf("the last epoch is %d instead of %d", got, want)
	}
}

func epochAfterRestore(t *testing.T) (got, want int32) {
	d := newPlainDriver(t, 5)
	d.fill(t, 3)
	old := d.log.Epochs().Encode()
	d.newEpoch()
	d.fill(t, 3)
	want = d.log.Epochs().Latest()
	must(t, d.closeCleanly())
	d.crash()
	d.overwrite(t, "leader-epoch-checkpoint", old)
	_, err := d.openOnce()
	must(t, err)
	return d.log.Epochs().Latest(), want
}

// readAfterRestoredTail restores a segment as it was before a truncation. The records that have replaced
// its tail are in the next segment. It returns an error unless readers get only these.
func readAfterRestoredTail(t *testing.T, inManifest bool) error {
	const first = "d/topic-0/00000000000000000000.log"
	s := newJournalHarness(t, 1, 1, 8192, 0)
	s.config.SegmentBytes = 1000
	b := s.logs[0]
	for range 2 {
		must(t, s.append(b, 50))
	}
	s.drainAll()
	old := slices.Concat(b.batches...)
	b.log.Truncate(s.now, 1, s.out, func(_ env.Time, err error, _ *env.Outbox) { must(t, err) })
	s.drainAll()
	b.batches = b.batches[:1]
	must(t, s.append(b, 900))
	s.drainAll()
	must(t, s.run(b.log.Close, nil))
	if x := &b.opts.Expected; inManifest {
		x.SegmentsFrom, x.SegmentsTo, x.SegmentBytes = b.log.SealedSegments()
	}
	must(t, s.run(func(t *env.Task) error { return diskio.ReplaceFile(t, first, old) }, nil))
	s.powerCut()
	must(t, s.start())
	return s.checkSurvived()
}

func TestTruncatedRecordsDoNotComeBackWithARestoredSegment(t *testing.T) {
	must(t, readAfterRestoredTail(t, true))
	must(t, readAfterRestoredTail(t, false)) // the manifest was restored, too
}

// Found by the default seeds: a full disk, a failed sync and a power cut, one after the other.
func TestARevivedSegmentHidesNoRecords(t *testing.T) {
	if n := lostToRevivedSegment(t); n != 0 {
		t.Fatalf("%d durable records are lost", n)
	}
}

func lostToRevivedSegment(t *testing.T) int64 {
	d := newPlainDriver(t, 5)
	d.config.SegmentBytes = 1 << 20
	d.fill(t, 3)
	must(t, d.closeCleanly())
	point := d.log.End()
	d.fill(t, 3)
	end := d.log.Durable()
	d.powerCut()
	d.overwrite(t, fmt.Sprintf("%020d.log", point), nil)
	_, err := d.openOnce()
	must(t, err)
	return end - d.log.End()
}

func TestACopyWithAnotherLeaderEpochThanTheManifestIsStorageLoss(t *testing.T) {
	p := newSegmentedLog(t, true)
	p.options.Expected = manifest.ExpectedLog{TopicID: p.options.TopicID, End: p.model.end(), NextEpoch: p.epoch + 2}
	report, err := p.openOnce()
	must(t, err)
	if report.Loss != loss.OtherEpoch || p.log.HighWatermark() > 0 {
		t.Fatalf("all below %d is committed, report %+v", p.log.HighWatermark(), report)
	}
}

func TestBytesBetweenScannedSegmentsTakeNoRecordsWithThem(t *testing.T) {
	p := newSegmentedLog(t, false)
	p.remove(t, checkpoint.PointFile)
	file := p.segmentFiles()[0]
	whole, _ := p.disk.Cached(dir + "/" + file)
	p.overwrite(t, file, slices.Concat(whole, []byte("truncated")))
	report, err := p.openOnce()
	must(t, err)
	left, _ := p.disk.Durable(dir + "/" + file)
	if report.HasLoss() || p.log.End() != p.model.end() || len(left) != len(whole) {
		t.Fatalf("the log ends at %d, %d bytes of %d are left, report %+v", p.log.End(), len(left), len(whole), report)
	}
}

func TestAnUnreadableListOfDamagedRangesIsIgnored(t *testing.T) {
	p := newSegmentedLog(t, false)
	p.overwrite(t, segment.DamageFile, []byte("rotten!"))
	report, err := p.openOnce()
	must(t, err)
	if len(report.Damaged) > 0 || !slices.Equal(report.Rebuilt, []string{segment.DamageFile}) {
		t.Fatalf("%+v", report)
	}
}

// A damaged recovery-point file may have only an older point, in a segment that the cleaner has since joined with the
// one before.
func TestAnOlderPointInsideAJoinedSegmentLosesNoRecords(t *testing.T) {
	p := newLogWithEmptyLastSegment(t)
	files := p.segmentFiles()
	before, joined := files[len(files)-2], files[len(files)-1]
	content := func(name string) []byte {
		data, _ := p.disk.Cached(dir + "/" + name)
		return bytes.Clone(data)
	}
	oldPoint := content("recovery-point")
	_, err := p.openOnce()
	must(t, err)
	p.appendThree(t, "v")
	end := p.log.End()
	must(t, p.run(p.log.Close, nil))
	p.runUntilIdle()
	p.powerCut()

	p.overwrite(t, before, append(content(before), content(joined)...))
	p.remove(t, joined)
	empty := dir + "/" + segment.FileName(end, segment.LogSuffix)
	must(t, p.run(func(task *env.Task) error { return diskio.ReplaceFile(task, empty, nil) }, nil))
	p.overwrite(t, "recovery-point", oldPoint)
	report, err := p.openOnce()
	must(t, err)
	if report.HasLoss() || p.log.End() != end {
		t.Errorf("the log ends at %d of %d, report %+v", p.log.End(), end, report)
	}
}
