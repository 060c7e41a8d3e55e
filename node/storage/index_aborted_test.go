package storage_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/producers"
)

// newLogWithAborted returns a log of several segments, each with aborted transactions.
func newLogWithAborted(t *testing.T) *driver {
	t.Helper()
	d := newPlainDriver(t, 12)
	d.config.SegmentBytes = 1000
	for i := range int32(20) {
		b := record.NewBuilder(nil)
		b.ProducerID, b.ProducerEpoch, b.BaseSequence, b.Transactional = 7, int16(i), 0, true
		b.Append(record.Record{Timestamp: d.now.Wall, Value: make([]byte, 100)})
		batch, err := b.Build()
		must(t, err)
		v, err := record.Validate(batch, record.DefaultRules(d.now.Wall))
		must(t, err)
		marker, err := record.NewMarkerBatch(7, int16(i+1), record.Abort, 0, d.now.Wall)
		must(t, err)
		for _, v := range []*record.Validated{&v, &marker} {
			_, err = d.log.Append(d.now, v, d.epoch, d.out)
			must(t, err)
			d.model.append(v.Batch)
		}
		d.log.Drained(d.now, d.out)
		d.runUntilIdle()
	}
	return d
}

// abortedTransactions returns the aborted transactions that a consumer of the whole log gets.
func (d *driver) abortedTransactions(t *testing.T) (all []producers.EndedTransaction) {
	t.Helper()
	must(t, d.run(func(t *env.Task) error {
		for at := int64(0); at < d.log.End(); {
			slice, err := d.log.Reader().ReadSlow(t, at, 1<<20, d.log.End(), true)
			if err != nil {
				return err
			}
			b, err := fetch(t, slice)
			if err != nil {
				return err
			}
			all = append(all, d.log.Reader().AbortedTransactions(at, d.log.End(), &slice)...)
			for b := range record.Batches(b) {
				at = b.NextOffset()
			}
		}
		return nil
	}, nil))
	return all
}

// deleteAbortedIndex stops the log, deletes one of its .txnindex files and opens it again.
func deleteAbortedIndex(t *testing.T) *driver {
	t.Helper()
	d := newLogWithAborted(t)
	must(t, d.closeCleanly())
	d.runUntilIdle()
	d.crash()
	deleted := 0
	for _, name := range d.files() {
		if strings.HasSuffix(name, ".txnindex") && deleted == 0 {
			must(t, d.disk.Do(&env.Disk{Kind: env.Remove, Path: dir + "/" + name}).Err)
			deleted++
		}
	}
	if deleted == 0 {
		t.Fatal("there is no .txnindex file")
	}
	_, err := d.openOnce()
	must(t, err)
	return d
}

func TestAMissingIndexDoesNotCommitAbortedRecords(t *testing.T) {
	d := deleteAbortedIndex(t)
	if all := d.abortedTransactions(t); len(all) != 20 {
		t.Fatalf("%d aborted transactions are left of 20", len(all))
	}
	must(t, d.closeCleanly())
	if all := d.abortedTransactions(t); len(all) != 20 {
		t.Fatalf("%d aborted transactions are left of 20 after another start", len(all))
	}
}

func TestAFlippedBitInAnIndexChangesNoTransaction(t *testing.T) {
	d := newLogWithAborted(t)
	must(t, d.closeCleanly())
	want := d.abortedTransactions(t)
	d.crash()
	d.disk.Flip(8*9, func(path string) bool { return strings.HasSuffix(path, ".txnindex") }) // of the producer id
	_, err := d.openOnce()
	must(t, err)
	if have := d.abortedTransactions(t); !slices.Equal(have, want) {
		t.Fatalf("the aborted transactions are %v, want %v", have, want)
	}
}

func TestTheLastStableOffsetFollowsATruncatedLog(t *testing.T) {
	d := newLogWithAborted(t)
	must(t, d.closeCleanly())
	d.truncateAndWait(t, d.log.Truncate, d.log.End()-10)
	d.log.SetHighWatermark(d.log.End())
	if got := d.log.LastStable(d.log.End()); got != d.log.End() {
		t.Errorf("the last stable offset is %d, all records below %d are committed", got, d.log.End())
	}
}

func TestAnUndecidedTransactionOutlivesItsProducerAndARestart(t *testing.T) {
	d := newLogWithAborted(t)
	marker := d.log.End() - 1
	d.log.SetHighWatermark(marker)
	d.log.Producers().Expire(d.now.Wall, 0, &producers.Transactions{}, marker) // as Kafka does
	must(t, d.run(d.log.Close, nil))
	d.crash()
	_, err := d.openOnce()
	must(t, err)
	if got := d.log.LastStable(marker); got != marker-1 {
		t.Errorf("the last stable offset is %d, but the marker at %d is not committed", got, marker)
	}
}

func TestAProducerDoesNotExpireWhileItsTransactionIsUndecided(t *testing.T) {
	d := newLogWithAborted(t)
	marker := d.log.End() - 1
	d.log.SetHighWatermark(marker - 1) // the transaction begins here, so the saved offsets do not show it
	for range 2 {
		d.log.ExpireProducers(d.now.Wall, 0)
		must(t, d.run(d.log.Close, nil))
		d.crash()
		_, err := d.openOnce()
		must(t, err)
		if got := d.log.LastStable(marker); got != marker-1 || !d.log.Producers().Has(7) {
			t.Fatalf("the last stable offset is %d, but the marker at %d is not committed", got, marker)
		}
	}
	for _, highWatermark := range []int64{marker, marker + 1} {
		d.log.SetHighWatermark(highWatermark)
		d.log.ExpireProducers(d.now.Wall, 0)
		if got := d.log.Producers().Has(7); got != (highWatermark == marker) {
			t.Errorf("with the high watermark %d and the marker at %d, the producer is known: %v",
				highWatermark, marker, got)
		}
	}
}

func TestACrashDuringACheckpointKeepsTheAbortedTransactions(t *testing.T) {
	d := newLogWithAborted(t)
	d.crash()
	points, _ := d.disk.Cached(dir + "/" + checkpoint.PointFile)
	must(t, d.run(func(t *env.Task) error { // only the first slot: the snapshots are newer
		return diskio.ReplaceFile(t, dir+"/"+checkpoint.PointFile, points[:48])
	}, nil))
	_, err := d.openOnce()
	must(t, err)
	if all := d.abortedTransactions(t); len(all) != 20 {
		t.Fatalf("there are %d aborted transactions instead of 20", len(all))
	}
}

// Found by seed 4482: a consumer with read_committed got the records without their aborted transactions.
func TestAReadFailsIfItsRecordsAreDeletedMeanwhile(t *testing.T) {
	d := newPlainDriver(t, 1)
	d.appendThree(t, "deleted")
	var result error
	d.tasks.Start(d.now, d.out, func(task *env.Task) error {
		_, result = d.log.Reader().ReadSlow(task, 0, 1<<20, 3, true)
		return nil
	}, nil)
	d.collectOutput()
	read := d.pending
	d.pending = nil
	d.log.Retention().AdvanceStart(d.now, 3, d.out, ignoreError)
	d.runUntilIdle()
	d.pending = read
	d.runUntilIdle()
	if _, isOutside := errors.AsType[*storage.OffsetError](result); !isOutside {
		t.Errorf("the log starts at %d, and a read at 0 returns %v", d.log.Start(), result)
	}
}
