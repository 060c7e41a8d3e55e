package machine

import (
	"fmt"

	"odradek/node/env"
)

// receiver delivers a message if it is for one part of a machine, and reports whether it was.
type receiver func(env.Message) bool

// AddReceiver lets a part of a machine receive each Message[R], and serve each Request[R, A].
func AddReceiver[R any](m *Machine, part R) {
	m.receivers = append(m.receivers, func(ev env.Message) bool {
		message, is := ev.Body.(Message[R])
		if is {
			message.Receive(part, ev.From)
		}
		return is
	})
}

// versioned is implemented by requests.
type versioned interface{ metadataVersion() int64 }

// deliver passes a message to its receiver, or postpones it.
func (m *Machine) deliver(ev env.Message) {
	if message, is := ev.Body.(Message[*Machine]); is {
		message.Receive(m, ev.From)
		return
	}
	if q, is := ev.Body.(versioned); is && m.MetadataVersion != nil && q.metadataVersion() > m.MetadataVersion() {
		m.postponed = append(m.postponed, ev)
		return
	}
	for _, receive := range m.receivers {
		if receive(ev) {
			return
		}
	}
	panic(fmt.Sprintf("machine %d has no receiver for %T from machine %d", m.Index, ev.Body, ev.From))
}

// deliverLocal delivers the messages of the machine to itself.
func (m *Machine) deliverLocal() {
	for i := 0; i < len(m.localMessages); i++ {
		body := m.localMessages[i]
		m.localMessages[i] = nil
		m.deliver(env.Message{From: m.Index, Body: body})
	}
	m.localMessages = m.localMessages[:0]
}

// DeliverPostponed delivers the requests whose metadata is replayed now, in the order of their arrival.
func (m *Machine) DeliverPostponed() {
	all := m.postponed
	m.postponed = nil
	for _, ev := range all {
		m.deliver(ev)
	}
}
