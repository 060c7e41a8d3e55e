package machine

import (
	"fmt"

	"odradek/node/env"
)

// Message is an immutable value that one machine of a node sends to another. R is the type that
// receives it: the other machine, or a part of it.
type Message[R any] interface {
	Receive(by R, from int)
}

// Request is a message whose response is an A.
type Request[R, A any] interface {
	// Serve calls reply once, before it returns or in a later step.
	Serve(by R, from int, reply func(A))
}

// Receiver is a type that embeds a Machine. Only such a type can respond to a Request.
type Receiver interface{ Self() *Machine }

// Self returns the machine.
func (m *Machine) Self() *Machine { return m }

// NoVersion is the version of a request that does not depend on metadata.
const NoVersion = -1

// SendRequest sends a request to another machine. done gets the response in a later step. version
// is that of the metadata on which the request is based (see Machine.MetadataVersion).
func SendRequest[R Receiver, A any](m *Machine, to int, version int64, q Request[R, A], done func(A)) {
	if m.pending == nil {
		m.pending = map[uint64]any{}
	}
	m.lastRequest++
	m.pending[m.lastRequest] = done
	m.Out.Send(to, request[R, A]{ID: m.lastRequest, Version: version, Cause: m.Out.Cause, Body: q})
}

// SendPeerRequest is SendRequest for a machine of the sender's type, which may be the sender
// itself. Then the request is served before SendPeerRequest returns.
func SendPeerRequest[R Receiver, A any](by R, to int, version int64, q Request[R, A], done func(A)) {
	if m := by.Self(); to != m.Index {
		SendRequest(m, to, version, q, done)
		return
	}
	q.Serve(by, to, done)
}

// SendMessage sends a message. A message to the machine itself is delivered at the end of the step.
func (m *Machine) SendMessage(to int, message any) {
	if to != m.Index {
		m.Out.Send(to, message)
		return
	}
	m.localMessages = append(m.localMessages, message)
}

// request is a Request with its number.
type request[R Receiver, A any] struct {
	ID      uint64
	Version int64
	Cause   *env.Cause
	Body    Request[R, A]
}

func (q request[R, A]) metadataVersion() int64 { return q.Version }

// StepName returns the name under which the world reports the duration of the receiver's step: that
// of the body, or its type.
func (q request[R, A]) StepName() string {
	if body, ok := q.Body.(interface{ StepName() string }); ok {
		return body.StepName()
	}
	return fmt.Sprintf("message %T", q.Body)
}

// Receive serves the request and sends the response.
func (q request[R, A]) Receive(by R, from int) {
	m, id, cause := by.Self(), q.ID, q.Cause
	m.Out.For(cause, func() {
		q.Body.Serve(by, from, func(a A) { m.Out.Send(from, response[A]{id, cause, a}) })
	})
}

// response is the response to the request with the same number.
type response[A any] struct {
	ID    uint64
	Cause *env.Cause
	Body  A
}

// Receive calls the function that waits for the response.
func (r response[A]) Receive(m *Machine, from int) {
	done, sent := m.pending[r.ID].(func(A))
	if !sent {
		panic(fmt.Sprintf("machine %d got a response from machine %d to request %d, which it did not send",
			m.Index, from, r.ID))
	}
	delete(m.pending, r.ID)
	m.Out.For(r.Cause, func() { done(r.Body) })
}
