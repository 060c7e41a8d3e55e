package coordinator_test

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/record"
)

// tally is a small state machine. It adds numbers, some of them in transactions, and reports orders
// to another partition.
type tally struct {
	sum     int64
	staged  map[coordinator.Producer]int64 // sums of open transactions
	orders  map[int64]int64                // by number, until the other partition has confirmed them
	entries int64                          // records and markers so far, which is also the end of the log

	remaining    int64 // numbers that a count request still has to add
	countRequest coordinator.Token
	timers       map[time.Duration]coordinator.Token // requests to respond to at a time
}

func newTally() *tally {
	return &tally{
		staged: map[coordinator.Producer]int64{},
		orders: map[int64]int64{},
		timers: map[time.Duration]coordinator.Token{},
	}
}

// Requests of a tally.
type (
	add struct {
		kmsg.Request
		by []int64
	} // a batch for each number
	stage struct { // in the producer's transaction
		kmsg.Request
		producer coordinator.Producer
		by       int64
	}
	end struct { // the transaction
		kmsg.Request
		coordinator.Marker
	}
	order struct {
		kmsg.Request
		by int64
	} // is added, and told to the other partition
	count struct {
		kmsg.Request
		to int64
	} // adds 1 so many times
	respondAt struct {
		kmsg.Request
		at time.Duration
	} // answered at a time
	read struct{ kmsg.Request }
)

// confirm is the message for an order, and the response to it.
type confirm struct {
	kmsg.Request
	number int64
	seenState
}

// seenState says how many records the tally had written. These must be committed before the message
// or response is sent.
type seenState struct{ entries int64 }

// result is the response to a request: the sum at this time.
type result struct {
	kmsg.Response
	seenState
	sum int64
}

// Kinds of records, in their keys.
const (
	plainKey = iota
	orderKey
	doneKey
)

// entry returns a record: kind and number are the key, by is the value.
func entry(kind byte, number, by int64) coordinator.Record {
	return coordinator.Record{
		Key:   binary.BigEndian.AppendUint64([]byte{kind}, uint64(number)),
		Value: binary.BigEndian.AppendUint64(nil, uint64(by)),
	}
}

func (t *tally) Replay(r coordinator.Record, from coordinator.Origin) error {
	if len(r.Key) != 9 || len(r.Value) != 8 {
		return fmt.Errorf("record %x: %x", r.Key, r.Value)
	}
	t.entries++
	number, by := int64(binary.BigEndian.Uint64(r.Key[1:])), int64(binary.BigEndian.Uint64(r.Value))
	switch {
	case r.Key[0] == doneKey:
		delete(t.orders, number)
	case from.Producer != nil:
		t.staged[*from.Producer] += by
	default:
		t.sum += by
		if r.Key[0] == orderKey {
			t.orders[number] = by
		}
	}
	return nil
}

func (t *tally) ReplayMarker(m coordinator.Marker) error {
	t.entries++
	if m.Type == record.Commit {
		t.sum += t.staged[m.Producer]
	}
	delete(t.staged, m.Producer)
	return nil
}

// write applies a batch and returns it.
func (t *tally) write(b coordinator.Batch) coordinator.Batch {
	for _, r := range b.Records {
		if err := t.Replay(r, coordinator.Origin{Producer: b.Producer}); err != nil {
			panic(err)
		}
	}
	if b.Marker != nil {
		t.ReplayMarker(*b.Marker)
	}
	return b
}

// writeEntry returns a batch with one entry that is in no transaction.
func (t *tally) writeEntry(kind byte, number, by int64) coordinator.Batch {
	return t.write(coordinator.Batch{Records: []coordinator.Record{entry(kind, number, by)}})
}

func (t *tally) reply(to coordinator.Token, out *coordinator.Outcome) {
	out.Responses = append(out.Responses,
		coordinator.Response{To: to, Response: &result{seenState: seenState{t.entries}, sum: t.sum}})
}

func (t *tally) Loaded(_ env.Time, out *coordinator.Outcome) {
	for _, number := range slices.Sorted(maps.Keys(t.orders)) {
		t.sendConfirm(number, out)
	}
}

var otherPartition = coordinator.Partition{Index: 7}

// sendConfirm sends an order to the other partition, which confirms it.
func (t *tally) sendConfirm(number int64, out *coordinator.Outcome) {
	out.Messages = append(out.Messages, coordinator.Message{
		To: otherPartition, Body: &confirm{number: number, seenState: seenState{t.entries}}, Tag: number,
	})
}

func (t *tally) Handle(_ env.Time, req *coordinator.Request, out *coordinator.Outcome) {
	switch x := req.Body.(type) {
	case *add:
		for _, by := range x.by {
			out.Batches = append(out.Batches, t.writeEntry(plainKey, 0, by))
		}
	case *stage:
		out.Batches = append(out.Batches, t.write(coordinator.Batch{
			Producer: &x.producer, Records: []coordinator.Record{entry(plainKey, 0, x.by), entry(plainKey, 0, x.by)}}))
	case *end:
		out.Batches = append(out.Batches, t.write(coordinator.Batch{Marker: &x.Marker}))
	case *order:
		number := t.entries
		out.Batches = append(out.Batches, t.writeEntry(orderKey, number, x.by))
		t.sendConfirm(number, out)
	case *count:
		t.remaining, t.countRequest, out.HasMore = x.to, req.Token, true
		return
	case *respondAt:
		t.timers[x.at] = req.Token
		return
	}
	t.reply(req.Token, out)
}

func (t *tally) HandleMessageResult(_ env.Time, a *coordinator.MessageResult, out *coordinator.Outcome) {
	number := a.Tag.(int64)
	if a.Err != nil {
		t.sendConfirm(number, out)
		return
	}
	if _, open := t.orders[number]; open {
		out.Batches = append(out.Batches, t.writeEntry(doneKey, number, 0))
	}
}

func (t *tally) NextTimer() (at time.Duration, any bool) {
	if len(t.timers) == 0 {
		return 0, false
	}
	return slices.Sorted(maps.Keys(t.timers))[0], true
}

func (t *tally) HandleTimer(now env.Time, out *coordinator.Outcome) {
	if at, any := t.NextTimer(); any && at <= now.Mono {
		t.reply(t.timers[at], out)
		delete(t.timers, at)
	}
	if t.remaining == 0 {
		return
	}
	out.Batches = append(out.Batches, t.writeEntry(plainKey, 0, 1))
	t.remaining--
	if t.remaining == 0 {
		t.reply(t.countRequest, out)
	}
	out.HasMore = t.remaining > 0
}
