package storage_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/manifest"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// newLogWithTransactions returns a closed log of several segments. Two producers take turns, so that a transaction
// is open at each offset. Every second transaction of each is aborted.
func newLogWithTransactions(t *testing.T) *damagedLog {
	t.Helper()
	d := newPlainDriver(t, 12)
	d.config.SegmentBytes, d.config.SegmentMs, d.options.Repairable = 1500, 1<<40, true
	must(t, d.closeCleanly())
	add := func(v record.Validated, err error) {
		must(t, err)
		_, err = d.log.Append(d.now, &v, d.epoch, d.out)
		must(t, err)
		d.model.append(v.Batch)
		d.log.Drained(d.now, d.out)
		d.runUntilIdle()
	}
	for i := range 34 {
		id, epoch := int64(2*(i%2)), int16(i/2)
		if epoch > 0 {
			kind := []record.ControlType{record.Abort, record.Commit}[epoch%2]
			add(record.NewMarkerBatch(id, epoch, kind, 0, d.now.Wall))
		}
		if i >= 32 {
			continue
		}
		b := record.NewBuilder(nil)
		b.ProducerID, b.ProducerEpoch, b.BaseSequence, b.Transactional = id, epoch, 0, true
		b.Append(record.Record{Timestamp: d.now.Wall, Value: make([]byte, 100)})
		batch, err := b.Build()
		must(t, err)
		add(record.Validate(batch, record.DefaultRules(d.now.Wall)))
	}
	must(t, d.run(d.log.Close, nil))
	d.runUntilIdle()
	d.powerCut()
	return &damagedLog{driver: d}
}

// checkCommittedReads reads from each offset as a consumer with read_committed does. It returns how many reads were
// refused, and an error if the result of another one is wrong.
func (d *driver) checkCommittedReads(maxBytes int) (refused int, err error) {
	l := d.log
	err = d.run(func(t *env.Task) error {
		for from := range l.End() {
			var slice storage.Slice
			limit, err := l.Reader().CommittedLimit(from, l.End())
			if err == nil {
				slice, err = l.Reader().ReadSlow(t, from, maxBytes, limit, true)
			}
			if _, isDamaged := errors.AsType[*segment.DamagedError](err); isDamaged {
				refused++
				continue
			}
			if err != nil {
				return err
			}
			listed := l.Reader().AbortedTransactions(from, limit, &slice)
			b, err := fetch(t, slice)
			if err == nil {
				err = d.model.checkSkipped(b, listed)
			}
			if err != nil {
				return fmt.Errorf("read from %d: %w", from, err)
			}
		}
		return nil
	}, nil)
	return refused, err
}

// checkSkipped checks that a consumer skips exactly the aborted batches of a response.
func (m *model) checkSkipped(response []byte, listed []producers.EndedTransaction) error {
	for b, err := range record.Batches(response) {
		if err != nil || b.IsControl() {
			continue
		}
		id, at := b.ProducerID(), b.BaseOffset()
		isAborted := slices.ContainsFunc(m.transactions(), func(t modelTransaction) bool {
			return t.aborted && t.producer == id && t.first <= at && at < t.marker
		})
		isSkipped := slices.ContainsFunc(listed, func(t producers.EndedTransaction) bool {
			return t.ProducerID == id && t.FirstOffset <= at && at < t.Marker
		})
		if isAborted != isSkipped {
			return fmt.Errorf("batch %d is aborted: %v, is skipped: %v", at, isAborted, isSkipped)
		}
	}
	return nil
}

// removeAll removes the files with a suffix.
func (p *damagedLog) removeAll(t *testing.T, suffix string) {
	p.remove(t, slices.DeleteFunc(p.files(), func(name string) bool { return !strings.HasSuffix(name, suffix) })...)
}

// flipMarker turns the first abort marker of the second segment into a commit marker, with a wrong checksum.
func (p *damagedLog) flipMarker(t *testing.T) {
	file := p.segmentFiles()[1]
	data, _ := p.disk.Cached(dir + "/" + file)
	data = slices.Clone(data)
	for b := range record.Batches(data) {
		if kind, _, isMarker := record.ReadMarkerBatch(b); isMarker && kind == record.Abort {
			b[record.HeaderSize+8] ^= 1 // the last byte of its key
			break
		}
	}
	p.overwrite(t, file, data)
}

// Found by the campaign damage-files with transactions: the oldest segment was missing, and so was its index of
// aborted transactions. After the repair all its records counted as committed.
func TestTransactionsAreDerivedAgainAfterARepair(t *testing.T) {
	records := map[string]func(*damagedLog, *testing.T){
		"first segment":  func(p *damagedLog, t *testing.T) { p.remove(t, p.segmentFiles()[0]) },
		"middle segment": func(p *damagedLog, t *testing.T) { p.remove(t, p.segmentFiles()[2]) },
		"empty segment":  func(p *damagedLog, t *testing.T) { p.overwrite(t, p.segmentFiles()[1], nil) },
		"flipped marker": (*damagedLog).flipMarker,
	}
	for name, damage := range records {
		for _, suffix := range []string{".txnindex", ".snapshot", checkpoint.PointFile} {
			for _, restarts := range []bool{false, true} {
				t.Run(fmt.Sprintf("%s, %s, restart %v", name, suffix, restarts), func(t *testing.T) {
					p := newLogWithTransactions(t)
					p.options.Expected = manifest.ExpectedLog{TopicID: p.options.TopicID, End: p.model.end()}
					damage(p, t)
					p.removeAll(t, suffix)
					p.checkTransactionsAroundRepair(t, restarts)
				})
			}
		}
	}
}

func (p *damagedLog) checkTransactionsAroundRepair(t *testing.T, restarts bool) {
	for p.openAndScrub() != nil {
		p.powerCut()
	}
	if restarts {
		must(t, p.run(p.log.Close, nil))
		p.runUntilIdle()
		p.crash()
		_, err := p.openOnce()
		must(t, err)
		must(t, p.scrub())
	}
	refused, err := p.checkCommittedReads(1 << 20)
	if err != nil || refused == 0 || refused == int(p.log.End()) {
		t.Fatalf("before the repair %d reads are refused: %v", refused, err)
	}
	must(t, p.repairAll())
	for range 2 {
		refused, err = p.checkCommittedReads(1 << 20)
		if end := p.log.End(); err != nil || refused > 0 || end != p.model.end() || p.log.StateIncomplete() {
			t.Fatalf("after the repair %d of %d reads are refused: %v", refused, end, err)
		}
		p.runUntilIdle()
		p.powerCut()
		_, err = p.openOnce()
		must(t, err)
	}
}

// The producers at the new end are derived from an older snapshot and the batches after it.
func TestATruncationBehindADamagedMarkerKeepsItsTransactionAborted(t *testing.T) {
	p := newLogWithTransactions(t)
	p.flipMarker(t)
	_, err := p.openOnce()
	must(t, err)
	p.truncateAt(t, p.model.end()/2)
	if !p.log.StateIncomplete() {
		t.Error("the log may be a leader's although its producers lack a marker")
	}
	must(t, p.repairAll())
	if refused, err := p.checkCommittedReads(1 << 20); err != nil || refused > 0 {
		t.Errorf("%d reads are refused: %v", refused, err)
	}
}

// A read that maxBytes cuts short takes its last offset from the index. Found by seed 7912 with transactions.
func TestAWrongOffsetIndexHidesNoAbortedTransaction(t *testing.T) {
	must(t, readWithShiftedIndex(t))
}

// readWithShiftedIndex lowers the offsets of all entries of an index but the last, so that they still ascend.
func readWithShiftedIndex(t *testing.T) error {
	p := newLogWithTransactions(t)
	file := strings.TrimSuffix(p.segmentFiles()[0], ".log") + ".index"
	index, _ := p.disk.Cached(dir + "/" + file)
	index = slices.Clone(index)
	for i := range len(index)/8 - 1 {
		index[8*i+3] = byte(i + 1)
	}
	p.overwrite(t, file, index)
	_, err := p.openOnce()
	must(t, err)
	_, err = p.checkCommittedReads(800)
	return err
}
