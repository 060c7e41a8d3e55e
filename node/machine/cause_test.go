package machine_test

import (
	"testing"
	"time"

	"odradek/node/env"
	"odradek/node/machine"
)

// call is a message that calls a function in the receiver.
type call func(*counter)

func (f call) Receive(c *counter, _ int) { f(c) }

// served is a request that calls a function in the receiver before it is answered.
type served func()

func (f served) Serve(_ *counter, _ int, reply func(int)) {
	f()
	reply(0)
}

// panicOf runs two machines, of which the first begins with start, and returns their panic.
func panicOf(start func(*counter)) (reason any) {
	defer func() { reason = recover() }()
	type delivery struct {
		to int
		ev env.Event
	}
	machines, now := []*counter{newCounter(0), newCounter(1)}, env.Time{}
	for queue := []delivery{{0, env.Message{Body: call(start)}}}; len(queue) > 0; queue = queue[1:] {
		to, out := queue[0].to, env.NewOutbox(queue[0].to)
		now.Mono += time.Second
		machines[to].Step(now, queue[0].ev, out)
		for _, e := range out.Take() {
			switch e := e.(type) {
			case env.Send:
				queue = append(queue, delivery{e.To, env.Message{From: to, Body: e.Body}})
			case env.WakeAt:
				queue = append(queue, delivery{to, env.Wake{}})
			case *env.Disk:
				queue = append(queue, delivery{to, &env.DiskDone{OnDone: e.OnDone}})
			}
		}
	}
	return nil
}

func TestAPanicNamesTheRequestAlsoInLaterStepsAndOtherMachines(t *testing.T) {
	cause := &env.Cause{Key: 3, Principal: "User:a", ClientID: "b\n"}
	fail := func() { panic("bug") }
	for name, work := range map[string]func(*counter){
		"at once":  func(*counter) { fail() },
		"timer":    func(c *counter) { c.After(time.Millisecond, fail) },
		"turn":     func(c *counter) { c.TakeTurn(3, fail) },
		"task":     func(c *counter) { c.Start((*env.Task).Yield, func(error) { fail() }) },
		"request":  func(c *counter) { machine.SendRequest(&c.Machine, 1, 0, served(fail), func(int) {}) },
		"response": func(c *counter) { machine.SendRequest(&c.Machine, 1, 0, add{}, func(int) { fail() }) },
		"link":     func(c *counter) { c.NewLink(func() string { return "" }).Ping(time.Hour, func(error) { fail() }) },
	} {
		got := panicOf(func(c *counter) { c.Out.For(cause, func() { work(c) }) })
		if got != `bug (while handling Metadata of principal "User:a", client id "b\n")` {
			t.Errorf("%s: %v", name, got)
		}
		got = panicOf(func(c *counter) {
			c.Out.For(cause, func() {})
			work(c)
		})
		if got != "bug" {
			t.Errorf("%s, after the request: %v", name, got)
		}
	}
}
