package producers

import (
	"errors"
	"math"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/record"
)

// tester is the common part of *testing.T and *rapid.T.
type tester interface {
	Helper()
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// sent is a batch of an idempotent producer: count records with sequence numbers from first on,
// appended at offset.
type sent struct {
	id     int64
	epoch  int16
	first  int32
	count  int32
	offset int64
	time   int64
}

func (s sent) batch(t tester) record.Batch {
	t.Helper()
	b := record.NewBuilder(nil)
	b.ProducerID, b.ProducerEpoch, b.BaseSequence, b.BaseOffset = s.id, s.epoch, s.first, s.offset
	for range s.count {
		b.Append(record.Record{Timestamp: s.time})
	}
	built, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return built
}

// appends adds batches of two records at the offsets 0, 2, 4, ...
func appends(t tester, p *State, id int64, epoch int16, firsts ...int32) {
	t.Helper()
	for i, first := range firsts {
		p.Update(sent{
			id: id, epoch: epoch, first: first, count: 2, offset: int64(2 * i), time: int64(1000 + i),
		}.batch(t))
	}
}

const (
	outOfOrder = "OUT_OF_ORDER_SEQUENCE_NUMBER"
	fenced     = "INVALID_PRODUCER_EPOCH"
)

// checkBatch returns the result of State.Check for a batch, and the name of its error or "".
func checkBatch(t tester, p *State, s sent) (DuplicateResult, string) {
	t.Helper()
	v, err := p.Check(s.batch(t))
	if err == nil {
		return v, ""
	}
	var refusal *record.ProduceError
	if !errors.As(err, &refusal) {
		t.Fatalf("%T: %v", err, err)
	}
	return v, kerr.TypedErrorForCode(refusal.Code).Message
}

// expect fails unless State.Check returns the error of this name for a batch; "": accepts it as
// new.
func expect(t *testing.T, p *State, s sent, want string) {
	t.Helper()
	if v, got := checkBatch(t, p, s); got != want || v.Duplicate {
		t.Errorf("%+v: %+v %q, want %q", s, v, got, want)
	}
}

func TestAnyOfTheLastFiveBatchesIsADuplicateAtItsOldOffset(t *testing.T) {
	p := New()
	appends(t, p, 7, 0, 0, 2, 4, 6, 8, 10)
	for i := int32(1); i <= 5; i++ {
		v, code := checkBatch(t, p, sent{id: 7, first: 2 * i, count: 2})
		want := DuplicateResult{true, int64(2 * i), int64(2*i + 1), int64(1000 + i)}
		if code != "" || v != want {
			t.Errorf("sequence %d: %+v %s, want %+v", 2*i, v, code, want)
		}
	}
	expect(t, p, sent{id: 7, first: 0, count: 2}, outOfOrder)
}

func TestAPartOfABatchAndMoreThanOneAreNoDuplicates(t *testing.T) {
	p := New()
	appends(t, p, 7, 0, 8, 10)
	for _, s := range []sent{
		{first: 10, count: 1}, {first: 11, count: 1}, {first: 10, count: 3}, {first: 8, count: 4},
	} {
		s.id = 7
		expect(t, p, s, outOfOrder)
	}
}

func TestAGapIsRefusedAndTheNextSequenceIsTaken(t *testing.T) {
	p := New()
	appends(t, p, 7, 0, 0, 2)
	expect(t, p, sent{id: 7, first: 6, count: 2}, outOfOrder)
	expect(t, p, sent{id: 7, first: 4, count: 9}, "")
}

func TestAnUnknownProducerMayBeginAnywhere(t *testing.T) {
	p := New()
	expect(t, p, sent{id: 7, epoch: 3, first: 40, count: 2}, "")
	appends(t, p, 7, 3, 40)
	expect(t, p, sent{id: 7, epoch: 3, first: 42, count: 2}, "")
	expect(t, p, sent{id: 7, epoch: 3, first: 45, count: 2}, outOfOrder)
}

func TestAHigherEpochBeginsAtZeroAndFencesTheLower(t *testing.T) {
	p := New()
	appends(t, p, 7, 0, 0, 2)
	expect(t, p, sent{id: 7, epoch: 5, first: 4, count: 2}, outOfOrder)
	expect(t, p, sent{id: 7, epoch: 5, first: 0, count: 2}, "")
	appends(t, p, 7, 5, 0)
	expect(t, p, sent{id: 7, epoch: 0, first: 4, count: 2}, fenced)
	expect(t, p, sent{id: 7, epoch: 0, first: 2, count: 2}, fenced)
	if v, code := checkBatch(t, p, sent{id: 7, epoch: 5, first: 0, count: 2}); !v.Duplicate || code != "" {
		t.Errorf("%+v %s", v, code)
	}
}

func TestSequencesWrapBetweenBatchesAndWithinOne(t *testing.T) {
	p := New()
	appends(t, p, 1, 0, math.MaxInt32-1)
	expect(t, p, sent{id: 1, first: 0, count: 2}, "")
	expect(t, p, sent{id: 1, first: 1, count: 2}, outOfOrder)
	appends(t, p, 2, 0, math.MaxInt32)
	expect(t, p, sent{id: 2, first: 1, count: 2}, "")
	expect(t, p, sent{id: 2, first: 0, count: 2}, outOfOrder)
	if v, _ := checkBatch(t, p, sent{id: 2, first: math.MaxInt32, count: 2}); !v.Duplicate {
		t.Error("the batch that wraps is not found again")
	}
}

func TestFollowersAcceptAllBatchesOfTheLeader(t *testing.T) {
	p := New()
	appends(t, p, 7, 2, 30)
	appends(t, p, 7, 1, 90) // no place to refuse: it is in the log
	expect(t, p, sent{id: 7, epoch: 1, first: 92, count: 1}, "")
}

func TestBatchesWithoutAProducerAndMarkersLeaveNoState(t *testing.T) {
	p := New()
	b := record.NewBuilder(nil)
	b.Append(record.Record{})
	plain, _ := b.Build()
	b.ProducerID, b.ProducerEpoch, b.Control = 7, 0, true
	marker, _ := b.Build()
	if v, err := p.Check(plain); v != (DuplicateResult{}) || err != nil {
		t.Error(v, err)
	}
	p.Update(plain)
	p.Update(marker)
	if p.Len() != 0 {
		t.Errorf("%d producers", p.Len())
	}
}

func TestOnlyProducersThatAreIdleLongEnoughExpire(t *testing.T) {
	p := New()
	appends(t, p, 1, 0, 0)
	appends(t, p, 2, 0, 0)
	appends(t, p, 3, 0, 0, 2)
	p.byID[2].txn.firstOffset = 0 // its transaction is open
	p.Expire(2000, 1000, &Transactions{}, 0)
	if p.Len() != 2 || p.byID[1] != nil {
		t.Errorf("%d left", p.Len())
	}
	expect(t, p, sent{id: 1, first: 77, count: 1}, "")
	expect(t, p, sent{id: 3, first: 77, count: 1}, outOfOrder)
}

// idempotent returns a batch of one record by an idempotent producer, at an offset.
func idempotent(t *testing.T, id int64, sequence int32, offset int64) record.Batch {
	b := record.NewBuilder(nil)
	b.ProducerID, b.ProducerEpoch, b.BaseSequence, b.BaseOffset = id, 0, sequence, offset
	b.Append(record.Record{Timestamp: 1, Value: []byte("v")})
	batch, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return batch
}

func TestProducersContinueWithTheTruncatedBatch(t *testing.T) {
	uncut, cut := New(), New()
	for i := range int32(3) {
		uncut.Update(idempotent(t, 7, i, int64(10+i)))
	}
	cut.RememberTruncated(uncut, 10) // all three are gone
	if _, err := cut.Check(idempotent(t, 7, 2, 10)); err == nil {
		t.Fatal("a later batch was let through before those that were cut")
	}
	if _, err := cut.Check(idempotent(t, 7, 0, 10)); err != nil {
		t.Fatalf("the first batch that was cut is refused: %v", err)
	}
	again := New()
	again.RememberTruncated(cut, 10) // another cut, before anything came
	if _, err := again.Check(idempotent(t, 7, 2, 10)); err == nil {
		t.Fatal("a second cut forgot it")
	}
}

func TestACutThatTookNothingOfAProducerChangesNothing(t *testing.T) {
	uncut, cut := New(), New()
	uncut.Update(idempotent(t, 7, 4, 3))
	cut.Update(idempotent(t, 7, 4, 3))
	cut.RememberTruncated(uncut, 10)
	if v, err := cut.Check(idempotent(t, 7, 4, 0)); err != nil || !v.Duplicate {
		t.Fatalf("%+v (%v)", v, err)
	}
	if _, err := cut.Check(idempotent(t, 7, 5, 0)); err != nil {
		t.Fatal(err)
	}
}
