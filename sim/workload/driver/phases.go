package driver

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"odradek/sim/workload/client"
)

// eachPhase runs one phase of all workloads, up to the first error.
func (d *Driver) eachPhase(phase func(client.Phases) func() error) error {
	for _, p := range d.phases {
		if run := phase(p); run != nil {
			if err := run(); err != nil {
				return err
			}
		}
	}
	return nil
}

// Setup waits for the nodes and creates the topics. After an adoption it is called again, for further workloads.
func (d *Driver) Setup() error {
	if !d.env.World.RunUntil(client.SetupTimeout, d.env.World.AllUp) {
		return errors.New("not all nodes started")
	}
	if d.env.Partitions == nil && !d.createTopics() {
		return errors.New("the topics could not be created")
	}
	d.add(d.env.Params.Names()...)
	for _, p := range d.phases[d.started:] {
		if p.Setup != nil {
			if err := p.Setup(); err != nil {
				return err
			}
		}
	}
	return nil
}

// add adds the phases of those workloads that the run has, unless it has done so before.
func (d *Driver) add(names ...string) {
	for _, name := range d.env.Params.Names() {
		if slices.Contains(names, name) && !slices.Contains(d.added, name) {
			d.added, d.phases = append(d.added, name), append(d.phases, d.phasesOf(name)...)
		}
	}
}

// Start starts the clients that do not run yet. The Length of the workload counts from here.
func (d *Driver) Start() {
	d.env.NeedsAllNodes = d.adopted != nil
	d.startAdded()
	d.startedAt = d.env.World.Now()
}

func (d *Driver) startAdded() {
	for _, p := range d.phases[d.started:] {
		if p.Start != nil {
			p.Start()
		}
	}
	d.started = len(d.phases)
}

// NoteAdoption is called when the nodes are adopted. It starts moves and the upgrade, which then meet the first start.
func (d *Driver) NoteAdoption() {
	d.env.Params, d.adopted = *d.adopted, nil
	d.add("moves", "upgrade")
	d.startAdded()
}

// Work lets the clients work until Params.Length after their start. Then they send no new requests.
func (d *Driver) Work() error {
	d.env.World.RunFor(d.startedAt + d.env.Params.Length - d.env.World.Now())
	d.env.Stopped = true
	isOver := d.env.World.Now() >= d.startedAt+d.env.Params.Length
	return client.ErrorUnless(isOver, "the workload did not finish within the limit of events")
}

// WaitIdle waits until all writes have an outcome.
func (d *Driver) WaitIdle() error {
	isBusy := func(p client.Phases) bool { return p.IsIdle != nil && !p.IsIdle() }
	if d.env.World.RunUntil(client.PhaseTimeout, func() bool { return !slices.ContainsFunc(d.phases, isBusy) }) {
		return nil
	}
	var pending []string
	for _, p := range d.phases {
		if isBusy(p) {
			pending = append(pending, p.Pending())
		}
	}
	return fmt.Errorf("producers got no responses: %s", strings.Join(pending, "; "))
}

// BeforeRestart is called when the faults have ended and all replicas are in sync.
func (d *Driver) BeforeRestart() error {
	return d.eachPhase(func(p client.Phases) func() error { return p.BeforeRestart })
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
	d.env.Stopped = false
	for _, p := range d.phases {
		if p.Resume != nil {
			p.Resume()
		}
	}
	d.env.World.RunFor(length)
	d.env.Stopped = true
}

// Finish lets all clients end, and reads everything that they have written.
func (d *Driver) Finish() error {
	if err := d.eachPhase(func(p client.Phases) func() error { return p.Finish }); err != nil {
		return err
	}
	return d.eachPhase(func(p client.Phases) func() error { return p.Check })
}

// CheckStable makes the checks that need a cluster in which nothing changes.
func (d *Driver) CheckStable() error {
	return d.eachPhase(func(p client.Phases) func() error { return p.CheckStable })
}
