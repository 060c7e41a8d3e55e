package client

import (
	"errors"
	"time"
)

// LastFetches is the time in which the last fetches of the final read end, and idle logs are closed.
const LastFetches = 600 * time.Millisecond

// InSyncTimeout is how long it may take after the faults until all replicas are in sync.
const InSyncTimeout = 120 * time.Second

// LateRequestTime is how long after the faults a request with an unknown outcome may take effect.
const LateRequestTime = 3 * time.Second

// Limits of the phases of a run, in virtual time.
const (
	SetupTimeout = 30 * time.Second
	PhaseTimeout = 300 * time.Second
)

// Phases are what the clients of one workload do in a run, in this order. Each may be nil. Those that return an
// error run the world until they are done; the error says what did not finish in time. Wrong responses go to the
// history, or to Env.ReportError.
type Phases struct {
	Setup   func() error  // creates topics
	Start   func()        // starts the clients, which work until Env.Stopped is set
	IsIdle  func() bool   // reports whether all writes have an outcome; it is called after every event
	Pending func() string // describes the writes that have none; required with isIdle

	BeforeRestart func() error // the faults have ended, and all replicas are in sync
	Resume        func()       // after the restart and in each round of a long run: the clients write again
	Finish        func() error // lets the clients end
	Check         func() error // reads and checks what was written
	CheckStable   func() error // leaders and ISRs no longer change
}

// ErrorUnless returns nil if ok is true, and an error with the text otherwise.
func ErrorUnless(ok bool, text string) error {
	if ok {
		return nil
	}
	return errors.New(text)
}
