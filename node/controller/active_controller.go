package controller

import (
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/quorum"
)

// activeController decides every change of the metadata, one at a time, while this node is the
// leader of the metadata quorum:
//
//	decide on the current metadata -> records -> committed -> replayed by all shards of this node -> response
//
// Changes that clients request have a queue of their own and take turns. So a heartbeat or a change of an ISR waits
// for at most one of them.
type activeController struct {
	c                  *Controller
	epoch              int32
	queue              []*proposal // changes that are not decided yet
	clientQueue        []*proposal // those of clients
	waitsForTurn       bool        // the first of clientQueue does
	current            *proposal   // its records are being committed
	currentEnd         int64       // end offset of the log with the records of current
	isCurrentCommitted bool        // the records of current are committed; the shards replay them
	resigned           bool        // another node is active, or none

	aheadNodes map[int32]*aheadNode // by node id, see isBehind

	electionAdviceAt time.Duration // see adviseElection
}

// proposal is a requested change. decide is called when the earlier ones are complete. A change
// without records is answered at once. done gets the error NOT_CONTROLLER if nothing was changed,
// and REQUEST_TIMED_OUT if that is unknown.
type proposal struct {
	decide   func() ([]meta.Record, kmsg.Response)
	done     func(kmsg.Response, *kerr.Error)
	key      int16 // of a client's request
	cause    *env.Cause
	response kmsg.Response
	proposed time.Duration // when its records were passed to the quorum
}

// Intervals and timeouts of the active controller.
const (
	// sessionCheckInterval is how often the active controller checks the sessions of brokers.
	sessionCheckInterval = 100 * time.Millisecond
	// disconnectGrace and newControllerGrace shorten the sessions of brokers. A broker that is
	// alive sends a heartbeat at once when its connection to the active controller breaks, or when
	// there is a new active controller. If none arrives in this time, the broker is fenced. In the
	// worst case this causes an unnecessary election.
	disconnectGrace    = 500 * time.Millisecond
	newControllerGrace = 3 * time.Second
)

// newActive returns the active controller for an epoch.
func newActive(c *Controller, epoch int32) *activeController {
	return &activeController{c: c, epoch: epoch, aheadNodes: map[int32]*aheadNode{}}
}

// start gives all brokers new sessions and starts the periodic checks. In a new cluster it creates
// the initial metadata.
func (a *activeController) start() {
	a.c.decisions.Activate(a.c.Now.Mono, newControllerGrace)
	a.suspectVoters()
	if a.c.image.Version() < 0 {
		a.proposeInternal(a.c.firstRecords)
	} else if len(a.c.config.FileUsers) > 0 {
		a.proposeInternal(a.c.initialUsers)
	}
	a.repeatEvery(sessionCheckInterval, a.expireSessions)
	a.repeatEvery(electionAdviceCheck, a.adviseElection)
	balancePeriod := a.c.config.Duration(config.LeaderImbalanceCheckIntervalSeconds)
	a.repeatEvery(balancePeriod, func() { a.proposeUntilDone(a.c.decisions.Balance) })
	uncleanPeriod := a.c.config.Duration(config.UncleanLeaderElectionIntervalMs)
	a.repeatEvery(uncleanPeriod, func() { a.proposeUntilDone(a.c.decisions.ElectUnclean) })
}

// suspectVoters shortens the sessions of brokers on controllers to which this node has no
// connection, though they were just asked for their vote. Usually this is the node that was the
// active controller before.
func (a *activeController) suspectVoters() {
	for _, v := range a.c.knownVoters() {
		if l, b := a.c.links[v.ID], a.c.image.Broker(v.ID); l != nil && !l.Connected() && b != nil {
			a.c.decisions.Suspect(a.c.Now.Mono, b.ID, b.Epoch, disconnectGrace)
		}
	}
}

// repeatEvery calls do periodically until this node is no longer the active controller.
func (a *activeController) repeatEvery(period time.Duration, do func()) {
	var next func()
	next = func() {
		if !a.resigned {
			do()
			a.c.After(period, next)
		}
	}
	a.c.After(period, next)
}

// proposeInternal proposes a change that no request has asked for.
func (a *activeController) proposeInternal(decide func() []meta.Record) {
	a.propose(proposal{
		decide: func() ([]meta.Record, kmsg.Response) { return decide(), nil },
		done:   func(kmsg.Response, *kerr.Error) {},
	})
}

// proposeUntilDone proposes the changes of nextBatch until it reports that there are no more.
func (a *activeController) proposeUntilDone(nextBatch func() ([]meta.Record, bool)) {
	a.proposeInternal(func() []meta.Record {
		records, more := nextBatch()
		if more {
			a.c.After(0, func() { a.proposeUntilDone(nextBatch) })
		}
		return records
	})
}

// expireSessions fences the brokers whose session has expired.
func (a *activeController) expireSessions() {
	if at, ok := a.c.decisions.NextExpiry(); ok && at <= a.c.Now.Mono {
		a.proposeInternal(func() []meta.Record { return a.c.decisions.Expire(a.c.Now.Mono) })
	}
}

// propose queues a change of a node.
func (a *activeController) propose(p proposal) { a.enqueue(&a.queue, &p) }

// enqueue adds a change to one of the queues.
func (a *activeController) enqueue(queue *[]*proposal, p *proposal) {
	isSuspended := a.c.suspension() != nil && a.c.image.Version() >= 0 // the first records are proposed only once
	if a.resigned || a.c.hasStopped || isSuspended {
		p.done(nil, kerr.NotController)
		return
	}
	p.cause = a.c.Out.Cause
	*queue = append(*queue, p)
	a.decideQueued()
}

// decideQueued decides the queued changes until one has to wait for its records, or for its turn.
func (a *activeController) decideQueued() {
	for a.canDecide(a.queue) {
		a.decideFirst(&a.queue)
	}
	if a.waitsForTurn || !a.canDecide(a.clientQueue) {
		return
	}
	a.waitsForTurn = true
	a.c.TakeTurn(a.clientQueue[0].key, func() {
		a.waitsForTurn = false
		if a.canDecide(a.clientQueue) && !a.c.hasStopped {
			a.decideFirst(&a.clientQueue)
			a.decideQueued()
		}
	})
}

// canDecide reports whether a queue has a change, and all earlier changes are complete.
func (a *activeController) canDecide(queue []*proposal) bool {
	return a.current == nil && len(queue) > 0 && !a.resigned
}

// decideFirst removes the first change of a queue and decides it.
func (a *activeController) decideFirst(queue *[]*proposal) {
	p := (*queue)[0]
	(*queue)[0] = nil
	*queue = (*queue)[1:]
	a.c.Out.For(p.cause, func() { a.decideNext(p) })
}

// decideNext decides one change and proposes its records.
func (a *activeController) decideNext(p *proposal) {
	a.assertCanDecide()
	records, resp := p.decide()
	if p.response = resp; len(records) == 0 {
		p.done(resp, nil)
		return
	}
	if err := a.c.image.CheckLevels(records); err != nil {
		a.c.Out.Logf(env.Error, "a change of the metadata is refused, because the upgrade is not finalized: %v", err)
		p.done(nil, kerr.UnsupportedVersion)
		return
	}
	values, err := meta.EncodeAll(records)
	if err != nil {
		a.c.Out.Logf(env.Error, "a change of the metadata is refused, because it could not be read back: %v", err)
		p.done(nil, kerr.UnknownServerError)
		return
	}
	a.current, a.isCurrentCommitted, p.proposed = p, false, a.c.Now.Mono
	a.currentEnd = a.c.quorum.NextOffset() + int64(len(records)) // set first: the records may be committed during Propose
	if _, err := a.c.quorum.Propose(a.c.Now, values, a.c.Out); err != nil {
		a.current = nil
		p.done(nil, proposalError(err))
	}
}

// causeOfCommit returns the request whose records are being committed. a may be nil.
func (a *activeController) causeOfCommit() *env.Cause {
	if a == nil || a.current == nil {
		return nil
	}
	return a.current.cause
}

// proposalError converts an error of the quorum to one of the protocol.
func proposalError(err error) *kerr.Error {
	switch {
	case errors.Is(err, quorum.ErrNotLeader):
		return kerr.NotController
	case errors.Is(err, quorum.ErrTooLarge):
		return kerr.RecordListTooLarge
	}
	return kerr.KafkaStorageError
}

// recordsCommitted completes the current change once the log is committed up to its end in this
// epoch.
func (a *activeController) recordsCommitted(end int64, epoch int32) {
	p := a.current
	if p == nil || a.isCurrentCommitted || end < a.currentEnd || epoch != a.epoch {
		return
	}
	a.isCurrentCommitted = true
	a.c.counters.commitTime.Add(a.c.Now.Mono, int64(a.c.Now.Mono-p.proposed))
	a.c.afterReplay(func() {
		if a.resigned {
			p.done(p.response, nil) // the records are committed
			return
		}
		a.current = nil
		a.c.Out.For(p.cause, func() { p.done(p.response, nil) })
		a.decideQueued()
	})
}

// resign fails all pending changes, because this node is no longer the active controller.
func (a *activeController) resign() {
	a.resigned = true
	if p := a.current; p != nil && !a.isCurrentCommitted {
		p.done(nil, kerr.RequestTimedOut)
	}
	queue := slices.Concat(a.queue, a.clientQueue)
	a.queue, a.clientQueue = nil, nil
	for _, p := range queue {
		p.done(nil, kerr.NotController)
	}
}

var _ env.Machine = (*Controller)(nil)
