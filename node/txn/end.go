package txn

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/probe"
)

// firstEpochVersion is the first version of EndTxn that clients of transaction.version 2 send. The
// response has the producer for the next transaction.
const firstEpochVersion = 5

// endTxn handles an EndTxn request. It responds as soon as the decision is committed; the markers
// follow.
func (c *Coordinator) endTxn(req *kmsg.EndTxnRequest) kmsg.Response {
	resp := kmsg.NewPtrEndTxnResponse()
	resp.Version, resp.ProducerID, resp.ProducerEpoch = req.Version, noProducerID, noEpoch
	given, end := coordinator.Producer{ID: req.ProducerID, Epoch: req.ProducerEpoch}, c.end
	if req.Version >= firstEpochVersion {
		end = c.endWithNewEpoch
	}
	next, err := end(req.TransactionalID, given, req.Commit)
	resp.ErrorCode = c.errorCode(req.TransactionalID, err, req.Version, producerFencedInEnd)
	if err == nil && req.Version >= firstEpochVersion {
		resp.ProducerID, resp.ProducerEpoch = next.ID, next.Epoch
	}
	return resp
}

// end ends the transaction of a client of transaction.version 0 or 1. The request may be repeated.
func (c *Coordinator) end(
	id string, given coordinator.Producer, commit bool,
) (next coordinator.Producer, err *kerr.Error) {
	t, err := c.find(id, given)
	switch {
	case err != nil:
		return next, err
	case t.state == stateOngoing:
		t.clientVersion = 0
		c.beginEnd(t, endState(commit), t.producer)
	case t.state != completeState(endState(commit)):
		return next, kerr.InvalidTxnState
	}
	return next, nil
}

// endWithNewEpoch ends the transaction of a client of transaction.version 2, and returns the producer
// for its next transaction:
//
//	epoch of the request   latest transaction   commit   abort
//	current                ongoing              ends     ends
//	current                another state        error    a new epoch
//	previous: a repeated   with this result     as before
//	request                with another result  error
func (c *Coordinator) endWithNewEpoch(
	id string, given coordinator.Producer, commit bool,
) (next coordinator.Producer, err *kerr.Error) {
	t := c.transactions[id]
	if t != nil && !t.isEnding() && c.isRepeatedEnd(t, given) {
		probe.When(given.ID != t.producer.ID, "txn: an EndTxn is repeated after the producer id was replaced")
		if t.state != completeState(endState(commit)) {
			return next, kerr.InvalidTxnState
		}
		return t.producer, nil
	}
	if t != nil && t.state == stateEmpty && c.hasReplaced(t, given) {
		return next, kerr.ProducerFenced
	}
	t, err = c.find(id, given)
	if err != nil {
		return next, err
	}
	if commit && t.state != stateOngoing {
		return next, kerr.InvalidTxnState
	}
	previous := t.producer
	if !c.reserveNextID(t) {
		return next, kerr.CoordinatorLoadInProgress
	}
	if t.state != stateOngoing { // an abort of a transaction without partitions
		t.started = c.now.Wall
	}
	t.producer.Epoch++
	t.requestedEpoch, t.clientVersion = previous.Epoch, epochPerTransaction
	next = c.nextProducer(t)
	c.beginEnd(t, endState(commit), previous)
	return next, nil
}

// reserveNextID chooses the producer id after this transaction, if the epochs are exhausted. It returns false
// if the node has none now.
func (c *Coordinator) reserveNextID(t *transaction) bool {
	if !t.isExhausted() {
		return true
	}
	id, ok := c.cluster.NextProducerID()
	if ok {
		t.nextID = id
	}
	return ok
}

// isRepeatedEnd reports whether a request has the epoch that the last transaction had. Its producer
// has a new one since.
func (c *Coordinator) isRepeatedEnd(t *transaction, given coordinator.Producer) bool {
	if (t.state != stateCompleteCommit && t.state != stateCompleteAbort) || t.clientVersion < epochPerTransaction {
		return false
	}
	return c.hasReplaced(t, given) || (given.ID == t.producer.ID && given.Epoch+1 == t.producer.Epoch)
}

// hasReplaced reports whether the producer id has replaced that of a producer with exhausted epochs.
func (c *Coordinator) hasReplaced(t *transaction, p coordinator.Producer) bool {
	return p == coordinator.Producer{ID: t.previousID, Epoch: lastClientEpoch} &&
		t.producer.Epoch == c.config.FirstEpoch
}

// nextProducer returns the producer that the client uses after the transaction has ended.
func (c *Coordinator) nextProducer(t *transaction) coordinator.Producer {
	if t.nextID != noProducerID {
		return coordinator.Producer{ID: t.nextID, Epoch: c.config.FirstEpoch}
	}
	return t.producer
}

// endState returns the state in which markers are written.
func endState(commit bool) kmsg.TransactionState {
	if commit {
		return statePrepareCommit
	}
	return statePrepareAbort
}

// completeState returns the state after all markers are written.
func completeState(ending kmsg.TransactionState) kmsg.TransactionState {
	if ending == statePrepareCommit {
		return stateCompleteCommit
	}
	return stateCompleteAbort
}

// beginEnd writes the decision to the log. The markers are sent when it is committed.
func (c *Coordinator) beginEnd(t *transaction, state kmsg.TransactionState, previous coordinator.Producer) {
	t.state = state
	c.timers.Cancel(timeoutTimer{t})
	c.write(t, previous)
	c.writeMarkers(t)
}

// complete ends a transaction when all markers are written. Requests that have waited for that are
// handled now.
func (c *Coordinator) complete(t *transaction) {
	previous := t.producer
	probe.When(t.nextID != noProducerID, "txn: a transaction ends with the last epoch of its producer id")
	t.producer, t.nextID = c.nextProducer(t), noProducerID
	t.state, t.partitions = completeState(t.state), nil
	c.write(t, previous)
	c.resumeWaiting(t)
}
