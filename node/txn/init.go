package txn

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/probe"
)

// initProducerID handles an InitProducerId request with a transactional id. An ongoing transaction is
// aborted first: the client gets CONCURRENT_TRANSACTIONS, and tries again.
func (c *Coordinator) initProducerID(req *kmsg.InitProducerIDRequest) kmsg.Response {
	resp := kmsg.NewPtrInitProducerIDResponse()
	resp.Version = req.Version
	t, err := c.renewProducer(req)
	if err != nil {
		resp.ProducerID, resp.ProducerEpoch = noProducerID, noEpoch
		resp.ErrorCode = c.errorCode(*req.TransactionalID, err, req.Version, producerFencedInInit)
		return resp
	}
	resp.ProducerID, resp.ProducerEpoch = t.producer.ID, t.producer.Epoch
	return resp
}

// renewProducer gives the producer of a transactional id its next epoch, or another id if the epochs
// are exhausted. Producers with earlier epochs are fenced. A request that names a producer must name
// the current one, unless it is a retry, or the transactional id is new.
func (c *Coordinator) renewProducer(req *kmsg.InitProducerIDRequest) (*transaction, *kerr.Error) {
	if !c.canStore(*req.TransactionalID, nil) {
		return nil, kerr.UnknownServerError
	}
	t := c.transactions[*req.TransactionalID]
	if t == nil {
		id, ok := c.cluster.NextProducerID()
		if !ok {
			return nil, kerr.CoordinatorLoadInProgress
		}
		t = &transaction{
			id:         *req.TransactionalID,
			producer:   coordinator.Producer{ID: id, Epoch: noEpoch},
			previousID: noProducerID,
			nextID:     noProducerID,
		}
	}
	given := coordinator.Producer{ID: req.ProducerID, Epoch: req.ProducerEpoch}
	isGiven := given.ID != noProducerID
	switch {
	case t.isEnding():
		probe.Reach("txn: a producer starts again while the markers of its transaction are written")
		return nil, kerr.ConcurrentTransactions
	case isGiven && t.isRetry(given):
		probe.Reach("txn: an InitProducerId with an epoch is repeated")
		return t, nil
	case isGiven && given != t.producer && t.producer.Epoch != noEpoch:
		return nil, kerr.ProducerFenced
	case t.state == stateOngoing:
		c.fence(t)
		return nil, kerr.ConcurrentTransactions
	}
	previous, next := t.producer, coordinator.Producer{ID: t.producer.ID, Epoch: t.producer.Epoch + 1}
	if previous.Epoch == noEpoch {
		next.Epoch = c.config.FirstEpoch
	}
	if previous.Epoch >= lastClientEpoch {
		id, ok := c.cluster.NextProducerID()
		if !ok {
			return nil, kerr.CoordinatorLoadInProgress
		}
		next = coordinator.Producer{ID: id, Epoch: c.config.FirstEpoch}
	}
	t.producer, t.requestedEpoch = next, noEpoch
	if isGiven {
		t.requestedEpoch = previous.Epoch
	}
	t.state, t.started, t.timeout = stateEmpty, noTime, req.TransactionTimeoutMillis
	c.write(t, previous)
	return t, nil
}

// isRetry reports whether a producer has the epoch with which it requested the current one: the
// response was lost, or the request was delayed (KIP-360).
func (t *transaction) isRetry(given coordinator.Producer) bool {
	sameID := given.ID == t.producer.ID || (given.ID == t.previousID && given.Epoch >= lastClientEpoch)
	return sameID && t.requestedEpoch != noEpoch && given.Epoch == t.requestedEpoch
}

// fence aborts an ongoing transaction with another epoch, which fences its producer. The producer gets that
// epoch if it requests one before others do. After the last epoch, another producer id follows
// (KAFKA-20090). If the node has none, as directly after its start, the abort is tried again later.
func (c *Coordinator) fence(t *transaction) {
	previous := t.producer
	if !c.reserveNextID(t) {
		c.timers.Set(timeoutTimer{t}, c.now.Mono+fenceRetryPause)
		return
	}
	t.producer.Epoch++
	t.requestedEpoch = previous.Epoch
	c.beginEnd(t, statePrepareAbort, previous)
}
