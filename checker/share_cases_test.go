package checker

import (
	"bytes"
	"fmt"
	"reflect"
	"testing"

	"odradek/models"
)

// shareMember adds the operations of one share session, each of which takes one unit of time. The leader of epoch n
// is node n. The value of a record is its offset, and all have the same key.
type shareMember struct {
	testHistory
	process int32
	epoch   int64
}

func (m shareMember) add(kind Kind, outcome Outcome, at int64, records ...ShareRecord) {
	for i := range records {
		records[i].Value, records[i].Key = Value(records[i].Offset), 1
	}
	op := Op{
		Kind: kind, Outcome: outcome, Process: m.process, TP: tp, Invoke: at, Return: at + 1, Producer: Unknown,
		Membership: Membership{Group: "q", MemberID: fmt.Sprint(m.process)}, Shared: records,
	}
	if kind <= AcknowledgeOp {
		op.Offset, op.Aux1, op.Aux2 = m.epoch, m.epoch, m.epoch
	}
	m.Add(op)
}

func (m shareMember) acquire(at, offset int64, count int16) {
	m.add(AcquireOp, OK, at, ShareRecord{Offset: offset, Count: count})
}

// ack acknowledges offset 0.
func (m shareMember) ack(at int64, action models.AcknowledgeType) {
	m.add(AcknowledgeOp, OK, at, ShareRecord{Type: action})
}

func (m shareMember) in(epoch int64) shareMember { return shareMember{m.testHistory, m.process, epoch} }

// drain says that the group has nothing left, and that offset 0 was not removed.
func (m shareMember) drain() { m.add(DrainedOp, OK, 900, ShareRecord{}) }

// shareCase begins with member a, which has acquired offset 0 at time 10 in epoch 1, with a lock of 100.
type shareCase struct {
	name  string
	group ShareGroup
	play  func(a, b shareMember, isWrong bool)
}

func either[T any](isWrong bool, wrong, right T) T {
	if isWrong {
		return wrong
	}
	return right
}

var shareTable = []shareCase{
	{name: "two-holders", play: func(a, b shareMember, isWrong bool) {
		b.acquire(either[int64](isWrong, 108, 109), 0, 2)
		a.add(AcquireOp, OK, 300)
	}},
	{name: "two-holders", play: func(a, b shareMember, isWrong bool) { // the connection may have ended
		b.acquire(50, 0, 2)
		a.add(AcquireOp, either(isWrong, OK, Indeterminate), 300)
	}},
	{name: "two-holders", play: func(a, b shareMember, isWrong bool) {
		a.ack(90, models.Renew)
		b.in(either[int64](isWrong, 1, 2)).acquire(150, 0, 2)
		a.add(AcquireOp, OK, 300)
	}},
	{name: "two-holders", play: func(a, b shareMember, isWrong bool) { // the renewal of a finished record succeeds
		b.acquire(120, 0, 2)
		b.ack(130, models.Accept)
		a.ack(either[int64](isWrong, 90, 140), models.Renew)
		a.add(AcquireOp, OK, 300)
	}},
	{name: "finished-record-delivered", play: func(a, b shareMember, isWrong bool) {
		a.ack(20, models.Accept)
		b.in(either[int64](isWrong, 2, 0)).acquire(30, 0, 1)
	}},
	{name: "finished-record-delivered", play: func(a, b shareMember, isWrong bool) {
		a.add(AcknowledgeOp, either(isWrong, OK, Indeterminate), 20, ShareRecord{Type: models.Reject})
		b.acquire(30, 0, 2)
	}},
	{name: "finished-record-delivered", play: func(a, b shareMember, isWrong bool) { // to a fetch that was waiting
		a.ack(20, either(isWrong, models.Accept, models.Release))
		b.acquire(20, 0, 2)
	}},
	{name: "fenced-acknowledgement", play: func(a, b shareMember, isWrong bool) {
		b.in(0).acquire(12, 0, 1)
		a.ack(20, models.Accept)
		b.in(0).add(AcknowledgeOp, either(isWrong, OK, Indeterminate), 30, ShareRecord{Type: models.Accept})
		a.drain()
	}},
	{name: "wrong-delivery-count", play: func(a, b shareMember, isWrong bool) {
		b.in(either[int64](isWrong, 1, 2)).acquire(200, 0, 1)
	}},
	{name: "wrong-delivery-count", play: func(a, b shareMember, isWrong bool) {
		a.ack(20, models.Release)
		b.in(2).acquire(200, 0, either[int16](isWrong, 1, 2))
	}},
	{name: "wrong-delivery-count", play: func(a, b shareMember, isWrong bool) {
		a.add(AcquireOp, either(isWrong, Fail, Indeterminate), 150)
		b.acquire(200, 0, 3)
	}},
	{name: "wrong-delivery-count", play: func(a, b shareMember, isWrong bool) {
		for i := range either[int16](isWrong, 3, 2) {
			b.acquire(200*int64(i+1), 0, i+2)
		}
	}},
	{name: "early-retry", group: ShareGroup{Backoff: 20, MaxBackoff: 30}, play: func(a, b shareMember, isWrong bool) {
		a.ack(20, models.Release)
		a.acquire(40, 0, 2)
		a.ack(50, models.Release)
		b.in(2).acquire(either[int64](isWrong, 78, 79), 0, 3)
	}},
	{name: "key-order", group: ShareGroup{KeyOrder: true}, play: func(a, b shareMember, isWrong bool) {
		b.acquire(either[int64](isWrong, 15, 25), 1, 1)
		a.ack(20, models.Accept)
	}},
	{name: "key-order", group: ShareGroup{KeyOrder: true}, play: func(a, b shareMember, isWrong bool) {
		a.acquire(200, 1, 1)
		b.in(either[int64](isWrong, 2, 0)).acquire(300, 0, 1)
	}},
	{name: "key-order", group: ShareGroup{KeyOrder: true}, play: func(a, b shareMember, isWrong bool) {
		a.ack(20, either(isWrong, models.Release, models.Reject))
		b.in(2).acquire(30, 1, 1)
		a.drain()
	}},
	{name: "unfinished-record", play: func(a, b shareMember, isWrong bool) {
		a.acquire(200, 0, 2)
		b.add(AcquireOp, Indeterminate, either[int64](isWrong, 5, 400))
		a.drain()
	}},
	{name: "lost-dead-letter", group: ShareGroup{DeadLetters: true}, play: func(a, b shareMember, isWrong bool) {
		a.ack(20, models.Reject)
		b.add(DeadLettersOp, OK, 800, either(isWrong, nil, []ShareRecord{{}})...)
		a.drain()
	}},
	{name: "false-dead-letter", group: ShareGroup{DeadLetters: true}, play: func(a, b shareMember, isWrong bool) {
		a.ack(20, either(isWrong, models.Accept, models.Reject))
		b.add(DeadLettersOp, OK, 800, ShareRecord{})
	}},
	{name: "failed-read", group: ShareGroup{ReadCommitted: true}, play: func(a, b shareMember, isWrong bool) {
		a.SetTxn(a.produce(9, 20, 21, 2, 2), 7)
		a.complete(a.InvokeTxn(9, 20, 7), 22, either(isWrong, Fail, OK))
		b.acquire(30, 2, 1)
	}},
	{name: "phantom", play: func(a, b shareMember, isWrong bool) { b.acquire(30, either[int64](isWrong, 2, 1), 1) }},
	{name: "inconsistent-offsets", play: func(a, b shareMember, isWrong bool) {
		b.acquire(200, 0, 2)
		b.shared[1].Value = either[Value](isWrong, 1, 0)
	}},
	{name: "porcupine-illegal", play: func(a, b shareMember, isWrong bool) { // a accepts the record of b
		b.acquire(200, 0, 2)
		a.ack(either[int64](isWrong, 210, 230), models.Accept)
		b.ack(220, models.Accept)
		a.drain()
	}},
}

func shareCases() (all []anomalyCase) {
	for _, c := range shareTable {
		c.group.Name, c.group.Lock, c.group.DeliveryLimit = "q", 100, 3
		history := func(isWrong bool) func(testHistory) {
			return func(t testHistory) {
				t.produce(9, 0, 1, 0, 0, 1)
				a := shareMember{t, 1, 1}
				a.acquire(10, 0, 1)
				c.play(a, shareMember{t, 2, 1}, isWrong)
			}
		}
		opts := Options{ShareGroups: []ShareGroup{c.group}}
		all = append(all, anomalyCase{c.name, opts, history(true), history(false)})
	}
	return all
}

func TestShareGroupsHaveTheSameVerdictInAFile(t *testing.T) {
	for _, c := range shareCases() {
		h := testHistory{NewHistory()}
		c.invalid(h)
		h.Annotate(0, OptionsAnnotation, c.opts.String())
		var file bytes.Buffer
		if err := h.WriteLines(&file); err != nil {
			t.Fatal(err)
		}
		read, err := ReadLines(&file)
		if err != nil {
			t.Fatal(err)
		}
		opts, err := read.AnnotatedOptions(Options{})
		want, got := CheckWithPorcupine(h.History, c.opts), CheckWithPorcupine(read, opts)
		if err != nil || got.String() != want.String() || !reflect.DeepEqual(read.shared, h.shared) {
			t.Errorf("%s: %v, and\n%v\ninstead of\n%v", c.name, err, got, want)
		}
	}
}
