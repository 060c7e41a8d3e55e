package workload

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Limits of the phases of a run, in virtual time.
const (
	setupTimeout = 30 * time.Second
	phaseTimeout = 300 * time.Second
)

// phases are what the clients of one workload do in a run, in this order. Each may be nil. Those that return an
// error run the world until they are done; the error says what did not finish in time. Wrong responses go to the
// history, or to environment.reportError.
type phases struct {
	setup   func() error  // creates topics
	start   func()        // starts the clients, which work until environment.stopped is set
	isIdle  func() bool   // reports whether all writes have an outcome; it is called after every event
	pending func() string // describes the writes that have none; required with isIdle

	beforeRestart func() error // the faults have ended, and all replicas are in sync
	resume        func()       // after the restart and in each round of a long run: the clients write again
	finish        func() error // lets the clients end
	check         func() error // reads and checks what was written
	checkStable   func() error // leaders and ISRs no longer change
}

// eachPhase runs one phase of all workloads, up to the first error.
func (d *Driver) eachPhase(phase func(phases) func() error) error {
	for _, p := range d.workloads {
		if run := phase(p); run != nil {
			if err := run(); err != nil {
				return err
			}
		}
	}
	return nil
}

// errorUnless returns nil if ok is true, and an error with the text otherwise.
func errorUnless(ok bool, text string) error {
	if ok {
		return nil
	}
	return errors.New(text)
}

// Setup waits for the nodes and creates the topics.
func (d *Driver) Setup() error {
	if !d.env.w.RunUntil(setupTimeout, d.env.w.AllUp) || !d.createTopics() {
		return errors.New("the topics could not be created")
	}
	for _, e := range d.env.params.used() {
		if e.drive != nil {
			d.workloads = append(d.workloads, e.drive(d))
		} else {
			d.workloads = append(d.workloads, e.phases(d.env))
		}
	}
	return d.eachPhase(func(p phases) func() error { return p.setup })
}

// Work starts the clients, lets them work for Params.Length, and tells them to send no new requests.
func (d *Driver) Work() error {
	for _, p := range d.workloads {
		if p.start != nil {
			p.start()
		}
	}
	d.startedAt = d.env.w.Now()
	d.env.w.RunFor(d.env.params.Length)
	d.env.stopped = true
	isOver := d.env.w.Now() >= d.startedAt+d.env.params.Length
	return errorUnless(isOver, "the workload did not finish within the limit of events")
}

// WaitIdle waits until all writes have an outcome.
func (d *Driver) WaitIdle() error {
	isBusy := func(p phases) bool { return p.isIdle != nil && !p.isIdle() }
	if d.env.w.RunUntil(phaseTimeout, func() bool { return !slices.ContainsFunc(d.workloads, isBusy) }) {
		return nil
	}
	var pending []string
	for _, p := range d.workloads {
		if isBusy(p) {
			pending = append(pending, p.pending())
		}
	}
	return fmt.Errorf("producers got no responses: %s", strings.Join(pending, "; "))
}

// BeforeRestart is called when the faults have ended and all replicas are in sync.
func (d *Driver) BeforeRestart() error {
	return d.eachPhase(func(p phases) func() error { return p.beforeRestart })
}

// resumeTime is how long producers continue after the nodes were restarted.
const resumeTime = 200 * time.Millisecond

// Resume lets the producers continue in their old sessions, which the restarted nodes must still know.
func (d *Driver) Resume() error {
	d.writeFor(resumeTime)
	return d.WaitIdle()
}

// writeFor lets the clients that have stopped send new requests for a time.
func (d *Driver) writeFor(length time.Duration) {
	d.env.stopped = false
	for _, p := range d.workloads {
		if p.resume != nil {
			p.resume()
		}
	}
	d.env.w.RunFor(length)
	d.env.stopped = true
}

// Finish lets all clients end, and reads everything that they have written.
func (d *Driver) Finish() error {
	if err := d.eachPhase(func(p phases) func() error { return p.finish }); err != nil {
		return err
	}
	return d.eachPhase(func(p phases) func() error { return p.check })
}

// CheckStable makes the checks that need a cluster in which nothing changes.
func (d *Driver) CheckStable() error {
	return d.eachPhase(func(p phases) func() error { return p.checkStable })
}
