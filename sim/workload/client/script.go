package client

import (
	"iter"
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
				panic(value)
			}
		}()
		s.yield = yield
		body(s)
		s.IsDone = true
	})
	e.scripts = append(slices.DeleteFunc(e.scripts, func(old *Script) bool { return old.IsDone }), s)
	s.Resume()
	return s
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

// Sleep waits for a random time of at most longest.
func (s *Script) Sleep(longest time.Duration) {
	s.w.After(s.w.RandomDuration(longest/2, longest), s.Resume)
	s.Suspend()
}

// Call sends a request to the node with an index, and waits for the response or an error.
func (s *Script) Call(c *Client, node int, req kmsg.Request) (resp kmsg.Response, err error) {
	c.Send(node, req, false, func(got kmsg.Response, failure error) {
		resp, err = got, failure
		s.Resume()
	})
	s.Suspend()
	return resp, err
}
