package workload

import (
	"iter"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/world"
)

// script is a client that is written as straight-line code. It is a coroutine: it runs only inside an event of the
// world, until it waits for a response or for some time.
type script struct {
	w      *world.World
	yield  func(struct{}) bool
	next   func() (struct{}, bool)
	stop   func()
	isDone bool
}

// scriptStopped is the value of the panic that ends a script which waits at the end of its run.
type scriptStopped struct{}

// startScript runs body until it first waits.
func (e *environment) startScript(body func(*script)) *script {
	s := &script{w: e.w}
	s.next, s.stop = iter.Pull(func(yield func(struct{}) bool) {
		defer func() {
			if value := recover(); value != nil && value != (scriptStopped{}) {
				panic(value)
			}
		}()
		s.yield = yield
		body(s)
		s.isDone = true
	})
	e.scripts = append(slices.DeleteFunc(e.scripts, func(old *script) bool { return old.isDone }), s)
	s.resume()
	return s
}

func (s *script) resume() { s.next() }

func (s *script) suspend() {
	if !s.yield(struct{}{}) {
		panic(scriptStopped{})
	}
}

// sleep waits for a random time of at most longest.
func (s *script) sleep(longest time.Duration) {
	s.w.After(s.w.RandomDuration(longest/2, longest), s.resume)
	s.suspend()
}

// call sends a request to the node with an index, and waits for the response or an error.
func (s *script) call(c *client, node int, req kmsg.Request) (resp kmsg.Response, err error) {
	c.send(node, req, false, func(got kmsg.Response, failure error) {
		resp, err = got, failure
		s.resume()
	})
	s.suspend()
	return resp, err
}
