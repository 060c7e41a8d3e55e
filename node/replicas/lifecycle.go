package replicas

import (
	"odradek/node/assert"
	"odradek/node/probe"
)

// lifecycle is the state of a replica:
//
//	            .--------------- opened --------------.
//	            |                                     v
//	new --> unopened --closed--> closed --opened--> open -----failed-----> failed
//	         ^  |                  |    <--closed--   |                     |  |
//	         '--|------------------|------------------|----- reassigned ----'  |
//	         removed            removed            removed                  removed
//	            |                  v                  v                        v
//	            '-------------> removed --opened--> removedOpen --failed--> removedFailed
//
// A replica can fail in every state, not only while it is open. The log of a removed replica is opened to delete
// its files. Opening and closing take time: they are jobs, during which the log counts as not open.
// A move to another log directory suspends an open log: it is unopened again.
type lifecycle uint8

const (
	stateUnopened      lifecycle = iota // nothing is known about the log
	stateClosed                         // the log is idle; its start and end offsets are known
	stateOpen                           // the log works
	stateFailed                         // the log has stopped or cannot be opened, or its directory is offline
	stateRemoved                        // the replica was deleted or replaced, and its log is not open
	stateRemovedOpen                    // the same with an open log
	stateRemovedFailed                  // the same after a failure
)

// lifecycleEvent is what changes the state of a replica.
type lifecycleEvent string

const (
	eventOpened     lifecycleEvent = "opened"
	eventClosed     lifecycleEvent = "closed"    // by this process, or before it started
	eventSuspended  lifecycleEvent = "suspended" // closed for a move, although it may not be idle
	eventFailed     lifecycleEvent = "failed"
	eventReassigned lifecycleEvent = "reassigned" // from a missing log directory to another one
	eventRemoved    lifecycleEvent = "removed"
)

// transitions has the next state for each event that is possible in a state. If a log directory goes offline while a
// log is being opened, that may succeed; the replica stays failed.
var transitions = [...]map[lifecycleEvent]lifecycle{
	stateUnopened: {
		eventOpened: stateOpen, eventClosed: stateClosed, eventFailed: stateFailed, eventRemoved: stateRemoved,
	},
	stateClosed: {eventOpened: stateOpen, eventFailed: stateFailed, eventRemoved: stateRemoved},
	stateOpen: {
		eventClosed: stateClosed, eventSuspended: stateUnopened, eventFailed: stateFailed,
		eventRemoved: stateRemovedOpen,
	},
	stateFailed: {
		eventOpened: stateFailed, eventFailed: stateFailed, eventReassigned: stateUnopened,
		eventRemoved: stateRemovedFailed,
	},
	stateRemoved:       {eventOpened: stateRemovedOpen, eventFailed: stateRemovedFailed},
	stateRemovedOpen:   {eventFailed: stateRemovedFailed},
	stateRemovedFailed: {eventOpened: stateRemovedFailed, eventFailed: stateRemovedFailed},
}

// isInService reports whether the replica has neither failed nor been removed.
func (l lifecycle) isInService() bool {
	return l == stateUnopened || l == stateClosed || l == stateOpen
}

// isOpen reports whether the log is open and works.
func (l lifecycle) isOpen() bool { return l == stateOpen || l == stateRemovedOpen }

// needsLoad reports whether the log has to be opened before it can be used.
func (l lifecycle) needsLoad() bool {
	return l == stateUnopened || l == stateClosed || l == stateRemoved
}

func (l lifecycle) isFailed() bool { return l == stateFailed || l == stateRemovedFailed }

func (l lifecycle) isRemoved() bool {
	return l == stateRemoved || l == stateRemovedOpen || l == stateRemovedFailed
}

// transition moves the replica to its next state. It is the only place where the state changes.
func (r *Replica) transition(e lifecycleEvent) {
	next, isPossible := transitions[r.state][e]
	if !isPossible {
		assert.Failf("%s is %s in state %d", r.files.name, e, r.state)
	}
	probe.When(e == eventRemoved && r.jobs.has(jobOpen|jobClose),
		"replicas: a replica is removed while its log opens or closes")
	probe.When(e == eventRemoved && r.jobs.has(jobReplayJournal),
		"replicas: a replica is removed while its journal is replayed")
	probe.When(e == eventRemoved && r.jobs.has(jobSwitchDir),
		"replicas: a replica is removed while it changes its directory")
	probe.When(e == eventRemoved && r.jobs.has(jobRepair), "replicas: a replica is removed during a repair")
	probe.When(e == eventRemoved && r.jobs.has(jobTiering),
		"replicas: a replica is removed during work in the object store")
	probe.When(e == eventRemoved && r.activeReads > 0, "replicas: a replica is removed while its log is read")
	probe.When(e == eventFailed && r.jobs.has(jobSwitchDir), "replicas: a replica fails while it changes its directory")
	probe.When(e == eventFailed && r.jobs.has(jobTiering), "replicas: a replica fails during work in the object store")
	probe.When(e == eventOpened && r.state.isFailed(), "replicas: a log opens after its directory has gone offline")
	r.state = next
	if !next.isInService() {
		r.producers.shrink(r.s.Limits, 0)
	}
	r.s.replicas.changes.add(r)
}

// fail records why the log cannot be used.
func (r *Replica) fail(reason error) {
	r.failure = reason
	r.transition(eventFailed)
}
