package storage_test

import (
	"errors"
	"math"
	"slices"
	"strings"
	"testing"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/compact"
)

// In these tests each batch has a segment of its own, unless they set SegmentBytes.

func TestATombstoneStaysUntilItsHorizon(t *testing.T) {
	c := newCompactedLog(t, 1)
	c.put("a", "1", "b", "1")
	c.put("a", "")
	c.put("b", "2")
	for _, wait := range []int64{5000, 999} {
		c.now.Wall += wait
		c.cleanAll()
		c.expect("b=1 a= b=2 ")
	}
	c.now.Wall += 501
	c.cleanAll()
	c.expect("b=1 b=2 ")
}

func TestTheHorizonOfAnotherReplicaDoesNotCount(t *testing.T) {
	leader, follower := newCompactedLog(t, 1), newCompactedLog(t, 2)
	for _, value := range []string{"1", "", "2"} {
		leader.put("a", value)
	}
	leader.cleanAll()
	follower.put("a", "1")
	follower.follow(leader.fetch(1, 2).batches[0])
	follower.put("a", "2")
	follower.now.Wall += 5000
	follower.cleanAll()
	follower.expect("a= a=2 ")
}

func TestDirtyRatioAndLagsDecideWhenALogIsCleaned(t *testing.T) {
	c := newCompactedLog(t, 1)
	c.config.MinDirtyRatio, c.config.MinCompactionLagMs, c.config.MaxCompactionLagMs = 0.6, 100, 500
	after := func(ms int64, want string) {
		t.Helper()
		c.crash()
		c.open()
		c.log.SetHighWatermark(c.log.End())
		c.now.Wall += ms
		c.cleanAll()
		c.expect(want)
	}
	c.put("a", "1", "a", "2")
	c.put("a", "3")
	after(99, "a=1 a=2 a=3 ")
	after(1, "a=2 a=3 ")
	c.put("a", "4")
	after(400, "a=2 a=3 a=4 ") // half of it is dirty
	after(1, "a=3 a=4 ")
	after(100, "a=4 ") // the active segment is rolled
}

func TestRetentionDeletesSegmentsThatCompactionHasEmptied(t *testing.T) {
	retainEmptied(t, func(*compactedLog) {})
	retainEmptied(t, func(c *compactedLog) {
		c.crash()
		c.open()
	})
}

func retainEmptied(t *testing.T, afterCleaning func(*compactedLog)) {
	c := newCompactedLog(t, 1)
	c.put("a", "1")
	c.now.Wall += 200
	c.put("a", "2")
	c.put("b", "1")
	c.cleanAll()
	afterCleaning(c)
	c.config.RetentionMs = 100
	c.log.Retention().Retain(c.now, c.log.End(), c.out)
	c.runUntilIdle()
	if c.log.Start() != 1 {
		t.Fatalf("the log starts at %d", c.log.Start())
	}
}

func TestAPowerCutAtEachStepOfACleaningLosesNothing(t *testing.T) { cutPowerAtEachStep(t, 1) }

func cutPowerAtEachStep(t testing.TB, outcomes int) {
	for steps, ended := 0, false; !ended; steps++ {
		c := newCompactedLog(t, uint64(steps))
		c.put("a", "1", "b", "1")
		c.put("a", "2")
		c.put("c", "1")
		c.runUntilIdle()
		c.config.SegmentBytes = 1000
		c.startCleaning()
		for range steps / outcomes {
			ended = !c.runOne()
		}
		c.powerCut()
		c.open()
		c.log.SetHighWatermark(c.log.End())
		c.cleanAll()
		c.expect("b=1 a=2 c=1 ")
		i := slices.IndexFunc(c.disk.Paths(), func(p string) bool {
			return strings.HasSuffix(p, ".tmp") || strings.HasSuffix(p, ".swap")
		})
		if i >= 0 {
			t.Fatalf("%s is left", c.disk.Paths()[i])
		}
	}
}

func TestASegmentHasAtMost2To31Offsets(t *testing.T) { cleanSparseLog(t) }

func cleanSparseLog(t testing.TB) {
	c := newCompactedLog(t, 1)
	for _, value := range []string{"1", "2", "3"} {
		c.put("a", value)
		c.append(record.Gap{To: math.MaxInt32 - 5, MaxTimestamp: -1, Horizon: -1}.Batch())
	}
	c.config.SegmentBytes = 1000
	c.cleanAll()
	c.expect("a=3 ")
}

func TestCleaningResumesWhereALogWasTruncated(t *testing.T) { truncateCleanedLog(t) }

func truncateCleanedLog(t testing.TB) {
	c := newCompactedLog(t, 1)
	for _, key := range []string{"a", "b", "c"} {
		c.put(key, "1")
	}
	c.cleanAll()
	c.await(c.log.Truncate, 1)
	c.put("a", "2")
	c.put("d", "1")
	c.cleanAll()
	c.expect("a=2 d=1 ")
}

// damageFirstSegment flips a bit in the value of the last record of the first segment.
func (c *compactedLog) damageFirstSegment() {
	c.runUntilIdle()
	const name = "/00000000000000000000.log"
	data, _ := c.disk.Cached(dir + name)
	c.disk.Flip(uint64(8*(len(data)-2)), func(path string) bool { return strings.HasSuffix(path, name) })
}

func TestDamagedRecordsAreNotCleaned(t *testing.T) { cleanDamagedLog(t) }

func cleanDamagedLog(t testing.TB) {
	c := newCompactedLog(t, 1)
	c.put("a", "1", "a", "2")
	c.put("b", "1")
	c.damageFirstSegment()
	if err := c.clean(); !errors.As(err, new(*compact.UncleanableError)) || c.log.StopError() != nil {
		t.Fatalf("the cleaning returned %v, the log has the error %v", err, c.log.StopError())
	}
	c.damageFirstSegment() // flips the bit back
	c.cleanAll()
	c.expect("a=2 b=1 ")
}

func TestARepairDoesNotMixCompactedAndOtherRecords(t *testing.T) { repairCompactedLog(t) }

func repairCompactedLog(t testing.TB) {
	for cleaned := range 2 {
		logs := []*compactedLog{newCompactedLog(t, 1), newCompactedLog(t, 2)}
		for _, c := range logs {
			c.put("a", "1", "b", "1")
			c.put("a", "")
			c.put("c", "1")
		}
		logs[cleaned].cleanAll()
		c, records := logs[0], logs[1].fetch(0, 2).batches[0]
		c.damageFirstSegment()
		err := c.run(func(t *env.Task) error {
			found, err := c.log.Scrubber().ScrubAt(t, 0)
			return errors.Join(err, c.log.Repairer().Repair(t, found[0], records))
		}, nil)
		if !errors.Is(err, storage.ErrRepairMismatch) {
			t.Fatalf("log %d is cleaned, and the repair returned %v", cleaned, err)
		}
	}
}

func TestADamagedIndexDoesNotRemoveCommittedRecords(t *testing.T) { cleanWithWrongIndex(t) }

func cleanWithWrongIndex(t testing.TB) {
	c := newCompactedLog(t, 1)
	for i, kind := range []record.ControlType{record.Commit, record.Abort} {
		builder := record.NewBuilder(nil)
		builder.ProducerID, builder.ProducerEpoch, builder.BaseSequence, builder.Transactional = 7, 0, int32(i), true
		builder.Append(record.Record{Timestamp: c.now.Wall, Key: []byte("a"), Value: []byte("1")})
		b, err := builder.Build()
		c.must(err)
		marker, err := record.NewMarkerBatch(7, 0, kind, 0, c.now.Wall)
		c.must(err)
		c.append(b)
		c.append(marker.Batch)
	}
	c.put("b", "1")
	c.must(c.run(c.log.Close, nil))
	// the first offset, 2, becomes 0
	c.disk.Flip(8*17+1, func(path string) bool { return strings.HasSuffix(path, ".txnindex") })
	// 4 becomes 6: the checksum is the same
	c.disk.Flip(8*33+1, func(path string) bool { return strings.HasSuffix(path, ".txnindex") })
	c.open()
	if err := c.clean(); err == nil || c.fetch(0, 1).batches[0].Count() != 1 {
		t.Fatalf("the cleaning returned %v", err)
	}
}

// The cleaner rolls a log without traffic. Its recovery point then is at the beginning of an empty segment.
func TestALogHasNoBytesToRecoverAfterItsLastSegmentWasCleaned(t *testing.T) {
	c := newCompactedLog(t, 1)
	c.config.MaxCompactionLagMs = 500
	c.put("a", "1", "b", "1")
	c.now.Wall += 1000
	c.cleanAll()
	if n := c.log.BytesToRecover(); n != 0 {
		t.Errorf("%d bytes are past the recovery point, and cause one checkpoint after the other", n)
	}
}
