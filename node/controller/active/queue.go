package active

import (
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/assert"
	"odradek/node/controller/metalog"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/quorum"
)

// queue decides the changes of one epoch, one at a time:
//
//	decide on the current metadata -> records -> committed -> replayed by all shards of this node -> response
//
// Changes that clients request wait separately and take turns. So a heartbeat or a change of an ISR waits for at most
// one of them.
//
// Invariant: a change is decided only while current is nil and the queue is not closed, so on metadata that has all
// earlier decisions.
type queue struct {
	node        *local.Node
	replica     *metalog.Replica
	guard       *metalog.Guard
	afterReplay func(done func())
	commitTime  *metrics.Meter
	epoch       int32
	scope       *machine.Scope // ends with the epoch
	changeLog   changeLog

	ofNodes            []*proposal // changes that are not decided yet
	ofClients          []*proposal
	waitsForTurn       bool      // the first of ofClients does
	current            *proposal // its records are being committed
	currentEnd         int64     // end offset of the log with the records of current
	isCurrentCommitted bool      // the records of current are committed; the shards replay them
}

// proposal is a requested change. decide is called when the earlier ones are complete. A change
// without records is answered at once. done is as for Controller.Handle.
type proposal struct {
	decide   decider
	done     func(kmsg.Response, *kerr.Error)
	key      int16 // of a client's request
	cause    *env.Cause
	reason   func() reason
	changes  *changes // that its records make
	response kmsg.Response
	proposed time.Duration // when its records were passed to the quorum
}

// proposeInternal queues a change that no request waits for. cause is for the log.
func (q *queue) proposeInternal(cause string, decide func() []meta.Record) {
	q.propose(&proposal{
		decide: func() ([]meta.Record, kmsg.Response) { return decide(), nil },
		done:   func(kmsg.Response, *kerr.Error) {},
		reason: func() reason { return reason{text: cause} },
	})
}

// proposeUntilDone proposes the changes of nextBatch until it reports that there are no more.
func (q *queue) proposeUntilDone(cause string, nextBatch func() ([]meta.Record, bool)) {
	q.proposeInternal(cause, func() []meta.Record {
		records, more := nextBatch()
		if more {
			q.scope.After(0, func() { q.proposeUntilDone(cause, nextBatch) })
		}
		return records
	})
}

// propose queues a change of a node.
func (q *queue) propose(p *proposal) { q.enqueue(&q.ofNodes, p) }

// proposeForClient queues a change of a client.
func (q *queue) proposeForClient(p *proposal) { q.enqueue(&q.ofClients, p) }

// enqueue adds a change to one of the lists.
func (q *queue) enqueue(list *[]*proposal, p *proposal) {
	isSuspended := q.guard.IsSuspended() && q.node.Image.Version() >= 0 // the first records are proposed only once
	if q.scope.HasEnded() || q.node.HasStopped() || isSuspended {
		p.done(nil, kerr.NotController)
		return
	}
	p.cause = q.node.Out.Cause
	*list = append(*list, p)
	q.decideQueued()
}

// decideQueued decides the queued changes until one has to wait for its records, or for its turn.
func (q *queue) decideQueued() {
	for q.canDecide(q.ofNodes) {
		q.decideFirst(&q.ofNodes)
	}
	if q.waitsForTurn || !q.canDecide(q.ofClients) {
		return
	}
	q.waitsForTurn = true
	q.node.TakeTurn(q.ofClients[0].key, func() {
		q.waitsForTurn = false
		if q.canDecide(q.ofClients) && !q.node.HasStopped() {
			q.decideFirst(&q.ofClients)
			q.decideQueued()
		}
	})
}

// canDecide reports whether a list has a change, and all earlier changes are complete.
func (q *queue) canDecide(list []*proposal) bool {
	return q.current == nil && len(list) > 0 && !q.scope.HasEnded()
}

// decideFirst removes the first change of a list and decides it.
func (q *queue) decideFirst(list *[]*proposal) {
	p := (*list)[0]
	(*list)[0] = nil
	*list = (*list)[1:]
	q.node.Out.For(p.cause, func() { q.decide(p) })
}

// decide decides one change and proposes its records.
func (q *queue) decide(p *proposal) {
	if q.scope.HasEnded() || q.current != nil {
		assert.Failf("the controller of epoch %d decides although it has resigned (%t), "+
			"or a change is not complete (%t)", q.epoch, q.scope.HasEnded(), q.current != nil)
	}
	records, resp := p.decide()
	if len(records) == 0 {
		p.done(resp, nil)
		return
	}
	out := q.node.Out
	if err := q.node.Image.CheckLevels(records); err != nil {
		out.Logf(env.Error, "a change of the metadata is refused, because the upgrade is not finalized: %v", err)
		p.done(nil, kerr.UnsupportedVersion)
		return
	}
	values, err := meta.EncodeAll(records)
	if err != nil {
		out.Logf(env.Error, "a change of the metadata is refused, because it could not be read back: %v", err)
		p.done(nil, kerr.UnknownServerError)
		return
	}
	p.response, p.proposed = resp, q.node.Now.Mono
	p.changes = describeChanges(q.node.Image, records)
	voter := q.replica.Voter()
	// These are set first: the records may be committed during Propose.
	q.current, q.currentEnd, q.isCurrentCommitted = p, voter.NextOffset()+int64(len(records)), false
	if _, err := voter.Propose(q.node.Now, values, out); err != nil {
		q.current = nil
		p.done(nil, proposalError(err))
	}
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

// committed completes the current change once the log is committed up to its end in this epoch.
func (q *queue) committed(end int64, epoch int32) {
	p, now := q.current, q.node.Now.Mono
	if p == nil || q.isCurrentCommitted || end < q.currentEnd || epoch != q.epoch {
		return
	}
	q.isCurrentCommitted = true
	q.commitTime.Add(now, int64(now-p.proposed))
	q.changeLog.add(now, p.changes, p.reason(), q.node.Out)
	q.afterReplay(func() {
		if q.scope.HasEnded() {
			p.done(p.response, nil) // the records are committed
			return
		}
		q.current = nil
		q.node.Out.For(p.cause, func() { p.done(p.response, nil) })
		q.decideQueued()
	})
}

// close fails all pending changes.
func (q *queue) close() {
	q.scope.End()
	q.changeLog.flush(q.node.Out)
	if p := q.current; p != nil && !q.isCurrentCommitted {
		p.done(nil, kerr.RequestTimedOut)
	}
	all := slices.Concat(q.ofNodes, q.ofClients)
	q.ofNodes, q.ofClients = nil, nil
	for _, p := range all {
		p.done(nil, kerr.NotController)
	}
}
