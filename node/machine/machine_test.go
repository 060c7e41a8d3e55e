package machine_test

import (
	"testing"
	"time"

	"odradek/node/env"
	"odradek/node/machine"
)

// counter is a machine that adds up numbers.
type counter struct {
	machine.Machine
	sum    int
	events int
}

func (c *counter) Step(now env.Time, ev env.Event, out *env.Outbox) { c.Run(c, now, ev, out) }
func (c *counter) Event(env.Event)                                  { c.events++ }

// add is a request, answered with the sum.
type add struct{ N int }

func (q add) Serve(c *counter, _ int, reply func(int)) {
	c.sum += q.N
	reply(c.sum)
}

// note is a message.
type note struct{ N int }

func (n note) Receive(c *counter, from int) { c.sum += 100*from + n.N }

func newCounter(index int) *counter {
	c := &counter{}
	c.Index = index
	machine.AddReceiver(&c.Machine, c)
	return c
}

// exchange delivers messages between two machines until there are none.
func exchange(a, b *counter, first *env.Outbox) {
	from, to := a, b
	for sent := first.Take(); len(sent) > 0; from, to = to, from {
		out := env.NewOutbox(to.Index)
		for _, e := range sent {
			to.Step(env.Time{}, env.Message{From: from.Index, Body: e.(env.Send).Body}, out)
		}
		sent = out.Take()
	}
}

func TestRequestsBetweenMachinesGetOneReply(t *testing.T) {
	a, b := newCounter(1), newCounter(2)
	var got []int
	a.Out = env.NewOutbox(1)
	for _, n := range []int{5, 7} {
		machine.SendRequest(&a.Machine, 2, 0, add{n}, func(sum int) { got = append(got, sum) })
	}
	exchange(a, b, a.Out)
	if len(got) != 2 || got[0] != 5 || got[1] != 12 || a.sum != 0 {
		t.Errorf("responses %v, own sum %d", got, a.sum)
	}
}

func TestARequestToTheSenderItselfIsServedAtOnce(t *testing.T) {
	a, got := newCounter(1), 0
	machine.SendPeerRequest(a, 1, 0, add{5}, func(sum int) { got = sum })
	if got != 5 {
		t.Error(got)
	}
}

func TestAMessageToTheSenderItselfIsTakenAtTheEndOfTheStep(t *testing.T) {
	a, out, fired := newCounter(1), env.NewOutbox(1), 0
	a.Out = out
	a.SendMessage(1, note{5})
	a.Every(time.Second, func() {
		fired++
		a.SendMessage(1, note{7})
		if a.sum != 105 {
			t.Errorf("sum before the timer: %d", a.sum)
		}
	})
	a.Step(env.Time{Mono: time.Second}, env.Drained{}, out)
	if a.sum != 212 || fired != 1 || a.events != 1 {
		t.Errorf("sum %d, fired %d times, %d events", a.sum, fired, a.events)
	}
	if got := out.Take(); len(got) != 1 || got[0] != (env.WakeAt{At: 2 * time.Second}) {
		t.Errorf("%+v", got)
	}
}

func TestARequestWaitsForItsMetadata(t *testing.T) {
	a, b, replayed := newCounter(1), newCounter(2), int64(6)
	b.MetadataVersion = func() int64 { return replayed }
	a.Out = env.NewOutbox(1)
	machine.SendRequest(&a.Machine, 2, 8, add{1000}, func(int) {})
	machine.SendRequest(&a.Machine, 2, 7, add{20}, func(int) {})
	a.SendMessage(2, note{5})
	exchange(a, b, a.Out)
	b.Out = env.NewOutbox(2)
	for _, want := range []int{105, 125, 1125, 1125} {
		b.DeliverPostponed()
		if b.sum != want {
			t.Errorf("at version %d the sum is %d, not %d", replayed, b.sum, want)
		}
		replayed++
	}
}

func TestAMessageWithoutAReceiverPanics(t *testing.T) {
	defer func() {
		if got, want := recover(), "machine 1 has no receiver for string from machine 2"; got != want {
			t.Errorf("got %v, want %q", got, want)
		}
	}()
	newCounter(1).Step(env.Time{}, env.Message{From: 2, Body: "text"}, env.NewOutbox(1))
}
