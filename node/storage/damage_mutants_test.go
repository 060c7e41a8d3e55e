//go:build mutants

package storage_test

import (
	"testing"

	"odradek/node/mutant"
)

func enableMutant(t *testing.T, id string) {
	t.Helper()
	must(t, mutant.Enable(id))
	t.Cleanup(func() { mutant.Enable("") })
}

func TestMutantB14FollowsADamagedIndex(t *testing.T) {
	d := newLogWithWrongIndex(t)
	enableMutant(t, "B14")
	for range 100 {
		if d.checkRead() != nil || d.checkTimeLookup() != nil {
			return
		}
	}
	t.Fatal("all reads are right")
}

func TestMutantB30TakesALossForACleanStart(t *testing.T) {
	d := newPlainDriver(t, 5)
	d.config.SegmentBytes = 1 << 20
	d.fill(t, 8)
	must(t, d.closeCleanly())
	d.crash()
	file := "00000000000000000000.log"
	whole, _ := d.disk.Cached(dir + "/" + file)
	d.overwrite(t, file, whole[:len(whole)-1])
	enableMutant(t, "B30")
	if report, err := d.openOnce(); err != nil || report.HasLoss() || d.log.End() == d.model.end() {
		t.Fatalf("%+v %v", report, err)
	}
}

func TestMutantH14SkipsASync(t *testing.T) {
	enableMutant(t, "H14")
	if unsyncedAfterRefill(t) == 0 {
		t.Fatal("all records are durable")
	}
}

func TestMutantH16TrustsOldEpochs(t *testing.T) {
	enableMutant(t, "H16")
	if got, want := epochAfterRestore(t); got == want {
		t.Fatal("the epochs are right")
	}
}

func TestMutantH17BeginsInARevivedSegment(t *testing.T) {
	enableMutant(t, "H17")
	if lostToRevivedSegment(t) == 0 {
		t.Fatal("no records are lost")
	}
}

func TestMutantH18ForgetsReleasedRecords(t *testing.T) {
	enableMutant(t, "H18")
	if missesReleasedRecord(t) {
		t.Fatal("the loss is noticed")
	}
}

func TestMutantH22KeepsTruncatedRecords(t *testing.T) {
	enableMutant(t, "H22")
	if readAfterRestoredTail(t, true) == nil || readAfterRestoredTail(t, false) == nil {
		t.Fatal("the log has the right records")
	}
}

func TestMutantB38AdoptsADamagedDirectory(t *testing.T) {
	enableMutant(t, "B38")
	if err := openAsOtherTopic(t); err != nil {
		t.Fatal(err)
	}
}

func TestMutantB37AdoptsRecordsOfAnotherTopic(t *testing.T) {
	enableMutant(t, "B37")
	if adoptedRecords(t) == 0 {
		t.Fatal("no records are adopted")
	}
}
