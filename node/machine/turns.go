package machine

import (
	"odradek/node/env"
	"odradek/node/wire"
)

// turn is a function that waits for its turn, and the API key of the request that it works for.
type turn struct {
	key   int16
	cause *env.Cause
	run   func()
}

// NextTurn lets a machine run the next turn. The machine sends it to itself, so that it comes after the
// events that are waiting.
type NextTurn struct{ Key int16 }

// StepName returns the name of the request.
func (n NextTurn) StepName() string { return wire.KeyName(n.Key) }

// Receive runs the turn.
func (NextTurn) Receive(m *Machine, _ int) {
	next := m.turns[0]
	m.turns[0] = turn{}
	m.turns, m.isTurnScheduled = m.turns[1:], false
	m.Out.For(next.cause, next.run)
	m.scheduleTurn()
}

// TakeTurn runs a function in a later step, after all others that wait. One runs for every pass of the machine's
// events, so many expensive requests delay the other events by only one of them.
func (m *Machine) TakeTurn(key int16, run func()) {
	m.turns = append(m.turns, turn{key, m.Out.Cause, run})
	m.scheduleTurn()
}

// scheduleTurn sends NextTurn if it is needed.
func (m *Machine) scheduleTurn() {
	if !m.isTurnScheduled && len(m.turns) > 0 {
		m.isTurnScheduled = true
		m.Out.Send(m.Index, NextTurn{m.turns[0].key})
	}
}
