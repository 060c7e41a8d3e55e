package client

import (
	"fmt"
	"iter"
	"runtime/debug"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/world"
)

// Script is a client that is written as straight-line code. It is a coroutine: it runs only inside an event of the
// world, until it waits for a response or for some time.
type Script struct {
	w      *world.World
	yield  func(struct{}) bool
	next   func() (struct{}, bool)
	stop   func()
	IsDone bool
}

// scriptStopped is the value of the panic that ends a script which waits at the end of its run.
type scriptStopped struct{}

// StartScript runs body until it first waits.
func (e *Env) StartScript(body func(*Script)) *Script {
	s := &Script{w: e.World}
	s.next, s.stop = iter.Pull(func(yield func(struct{}) bool) {
		defer func() {
			if value := recover(); value != nil && value != (scriptStopped{}) {
				panic(fmt.Sprintf("%v\n%s", value, debug.Stack())) // the caller has another stack
			}
		}()
		s.yield = yield
		body(s)
		s.IsDone = true
	})
	e.scripts = append(slices.DeleteFunc(e.scripts, func(old *Script) bool { return old.IsDone }), s)
	if e.HasEnded {
		s.stop()
	}
	s.Resume()
	return s
}

// RunScript starts a script, and runs the world until it has ended. It returns false after the timeout. A script must
// not call it.
func (e *Env) RunScript(timeout time.Duration, body func(*Script)) bool {
	return e.RunScripts(timeout, 1, func(s *Script, _ int) { body(s) })
}

// RunScripts is like RunScript, for count scripts that run at the same time. Each gets its index.
func (e *Env) RunScripts(timeout time.Duration, count int, body func(s *Script, i int)) bool {
	left := count
	for i := range count {
		e.StartScript(func(s *Script) {
			body(s, i)
			left--
		})
	}
	return e.World.RunUntil(timeout, func() bool { return left == 0 })
}

// StopScripts ends the scripts that wait. It is called at the end of a run.
func (e *Env) StopScripts() {
	for _, s := range e.scripts {
		s.stop()
	}
}

// Resume continues a suspended script, and returns when it waits again or has ended.
func (s *Script) Resume() { s.next() }

// Suspend waits until Resume is called.
func (s *Script) Suspend() {
	if !s.yield(struct{}{}) {
		panic(scriptStopped{})
	}
}

// Sleep waits for a random time between half of longest and longest.
func (s *Script) Sleep(longest time.Duration) { s.SleepBetween(longest/2, longest) }

// SleepBetween waits for a random time between shortest and longest.
func (s *Script) SleepBetween(shortest, longest time.Duration) {
	s.SleepFor(s.w.RandomDuration(shortest, longest))
}

// SleepFor waits for a time.
func (s *Script) SleepFor(d time.Duration) {
	s.w.After(d, s.Resume)
	s.Suspend()
}

// Call sends a request to the node with an index, and waits for the response or an error.
func (s *Script) Call(c *Client, node int, req kmsg.Request) (kmsg.Response, error) {
	return s.CallOn(c.NodeClients[node], req)
}

// CallOn is like Call, for one connection.
func (s *Script) CallOn(c *Conn, req kmsg.Request) (resp kmsg.Response, err error) {
	c.Send(req, false, func(got kmsg.Response, failure error) {
		resp, err = got, failure
		s.Resume()
	})
	s.Suspend()
	return resp, err
}
