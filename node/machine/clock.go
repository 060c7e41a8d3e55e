package machine

import (
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

// A machine does not trust the wall clock of its system. Run corrects the time of each step by what the controller has
// learned from the clocks of other nodes (node/controller/clock):
//
//	system clock --.
//	                +--> Now.Wall, the time to store; Now.Earliest(), the time by which things expire
//	ClusterTime ---'
//
// Clocks are compared by their offsets: the wall clock minus the monotonic clock of this process, in ms. An offset
// stays the same until its clock jumps.

// ClockTolerance is by how many ms two clocks may differ and still agree.
const ClockTolerance = 2000

// ClocksAgree reports whether two offsets are within ClockTolerance.
func ClocksAgree(a, b int64) bool { return max(a-b, b-a) <= ClockTolerance }

// UnknownOffset is ClusterTime.Earliest while too few clocks were read. Nothing expires then.
const UnknownOffset = math.MinInt64 / 2

// ClusterTime is the range of offsets in which the true time lies. The zero value trusts the system clock.
type ClusterTime struct {
	IsSet            bool
	MayBeBehind      bool // see env.Time
	Earliest, Latest int64
}

// Receive corrects the time from now on.
func (c ClusterTime) Receive(m *Machine, _ int) {
	m.clusterTime, m.Now = c, c.correct(env.Time{Mono: m.Now.Mono, Wall: m.systemClock})
}

// correct returns the time of a step. The system clock is more exact than an offset, so it is used where they agree.
func (c ClusterTime) correct(system env.Time) env.Time {
	if !c.IsSet {
		return system
	}
	mono := system.Mono.Milliseconds()
	own, now, earliest := system.Wall-mono, system, system.Wall
	if !ClocksAgree(own, c.Latest) {
		now.Wall = mono + c.Latest
	}
	if !ClocksAgree(own, c.Earliest) {
		earliest = max(mono+c.Earliest-ClockTolerance, 0)
	}
	now.Uncertainty, now.MayBeBehind = max(now.Wall-earliest, 0), c.MayBeBehind
	return now
}

// SystemClock returns the uncorrected wall clock of the current step, in ms since the Unix epoch.
func (m *Machine) SystemClock() int64 { return m.systemClock }

// ClockTimeout is how long a response with a clock may take, and so the largest error of a ClockReading.
const ClockTimeout = time.Second

// ClockRequest lets a machine read the system clock of the node at an address. Machine 0 can connect to controllers,
// shards to brokers.
type ClockRequest struct{ Address string }

// ClockReading is the result of a ClockRequest.
type ClockReading struct {
	HasClock bool  // false: the node has not responded with its time
	Offset   int64 // the largest that is possible, given the duration of the request
}

// Serve uses a connection of its own, so that a timeout affects no other request.
func (q ClockRequest) Serve(m *Machine, _ int, reply func(ClockReading)) {
	if m.clockLinks == nil {
		m.clockLinks = map[string]*Link{}
	}
	link := m.clockLinks[q.Address]
	if link == nil {
		link = m.NewLink(func() string { return q.Address })
		m.clockLinks[q.Address] = link
	}
	sent := m.Now.Mono
	link.Request(wire.NewClockRequest(), ClockTimeout, func(resp kmsg.Response, err error) {
		if err != nil || m.Now.Mono-sent > ClockTimeout { // the process was paused
			reply(ClockReading{})
			return
		}
		ms, ok := wire.ClockOf(resp)
		reply(ClockReading{HasClock: ok, Offset: ms + 1 - sent.Milliseconds()})
	})
}
