package txn

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
)

// Partitions are added to a transaction before its records are written there. Clients of
// transaction.version 0 and 1 do that themselves (AddPartitionsToTxn up to version 3,
// AddOffsetsToTxn). For later clients the brokers do it, and they also verify the transactions of the
// earlier ones (version 4 and later, KIP-890).

// firstBrokerVersion is the first version of AddPartitionsToTxn that only brokers send. It has
// several transactions.
const firstBrokerVersion = 4

// addPartitions handles an AddPartitionsToTxn request. It returns nil if it waits for markers.
func (c *Coordinator) addPartitions(token coordinator.Token, req *kmsg.AddPartitionsToTxnRequest) kmsg.Response {
	if req.Version >= firstBrokerVersion {
		return c.addForBroker(token, req)
	}
	resp := &kmsg.AddPartitionsToTxnResponse{Version: req.Version}
	all, missing := c.requested(req.Topics)
	var code int16
	if !missing {
		err := c.add(req.TransactionalID, coordinator.Producer{ID: req.ProducerID, Epoch: req.ProducerEpoch}, all, 0)
		code = c.errorCode(req.TransactionalID, err, req.Version, producerFencedInAddPartitions)
	}
	for _, t := range req.Topics {
		topic := kmsg.AddPartitionsToTxnResponseTopic{Topic: t.Topic}
		for _, index := range t.Partitions {
			p := kmsg.AddPartitionsToTxnResponseTopicPartition{Partition: index, ErrorCode: code}
			if missing {
				p.ErrorCode = c.codeIfOneIsMissing(partition{t.Topic, index})
			}
			topic.Partitions = append(topic.Partitions, p)
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}

// requested returns the partitions of a client's request. missing reports that one does not
// exist: then none is added.
func (c *Coordinator) requested(topics []kmsg.AddPartitionsToTxnRequestTopic) (all []partition, missing bool) {
	for _, t := range topics {
		for _, index := range t.Partitions {
			all = append(all, partition{t.Topic, index})
		}
	}
	return all, slices.ContainsFunc(all, c.isUnknown)
}

// isUnknown reports whether the metadata of this node lacks a partition. Such a partition must not join a
// transaction, even if its leader knows it already: writeMarker would take it for deleted.
func (c *Coordinator) isUnknown(p partition) bool {
	_, exists := c.cluster.Partition(p.topic, p.index)
	return !exists
}

// codeIfOneIsMissing returns the error code of a partition in a request that names a missing one.
func (c *Coordinator) codeIfOneIsMissing(p partition) int16 {
	if !c.isUnknown(p) {
		return kerr.OperationNotAttempted.Code
	}
	return kerr.UnknownTopicOrPartition.Code
}

// add adds partitions to the transaction of a producer, which begins if there is none.
func (c *Coordinator) add(id string, producer coordinator.Producer, all []partition, clientVersion int16) *kerr.Error {
	t, err := c.find(id, producer)
	switch {
	case err != nil:
		return err
	case t.state == stateOngoing && t.hasAll(all):
		return nil
	}
	if t.state == stateOngoing {
		all = slices.Concat(t.partitions, all)
	}
	slices.SortFunc(all, partition.compare)
	all = slices.Compact(all)
	if !c.canStore(id, all) {
		return kerr.UnknownServerError // Kafka's error for a record that is too large
	}
	if t.state != stateOngoing {
		t.state, t.started = stateOngoing, c.now.Wall
		c.startTimeout(t)
	}
	t.partitions, t.clientVersion = slices.Clone(all), clientVersion // without the room that repeats took
	c.write(t, t.producer)
	return nil
}

// find returns the transactional id of a producer. While markers are being written it returns
// CONCURRENT_TRANSACTIONS, whatever the producer's epoch is: it changes with the markers.
func (c *Coordinator) find(id string, producer coordinator.Producer) (*transaction, *kerr.Error) {
	t := c.transactions[id]
	switch {
	case id == "":
		return nil, kerr.InvalidRequest
	case t == nil:
		return nil, kerr.InvalidProducerIDMapping
	case t.isEnding():
		return nil, kerr.ConcurrentTransactions
	case t.producer.ID != producer.ID:
		return nil, kerr.InvalidProducerIDMapping
	case t.producer.Epoch != producer.Epoch, producer.Epoch > lastClientEpoch:
		return nil, kerr.ProducerFenced
	}
	return t, nil
}

// offsetsTopic stores the offsets of groups.
const offsetsTopic = "__consumer_offsets"

// addOffsets handles an AddOffsetsToTxn request: it adds the partition of __consumer_offsets that
// stores the group.
func (c *Coordinator) addOffsets(req *kmsg.AddOffsetsToTxnRequest) kmsg.Response {
	resp := &kmsg.AddOffsetsToTxnResponse{Version: req.Version}
	index, ok := c.cluster.OffsetsPartition(req.Group)
	if !ok {
		resp.ErrorCode = kerr.CoordinatorNotAvailable.Code
		return resp
	}
	err := c.add(req.TransactionalID, coordinator.Producer{ID: req.ProducerID, Epoch: req.ProducerEpoch},
		[]partition{{offsetsTopic, index}}, 0)
	resp.ErrorCode = c.errorCode(req.TransactionalID, err, req.Version, producerFencedInAddOffsets)
	return resp
}

// addForBroker handles the request of a broker that is about to write records of transactions. If
// markers of previous transactions are still being written, the response waits for them: they are often
// done soon, and the clients would wait longer.
func (c *Coordinator) addForBroker(token coordinator.Token, req *kmsg.AddPartitionsToTxnRequest) kmsg.Response {
	return c.addOrWait(heldRequest{token, req, c.now.Mono + c.config.RetryFor})
}

// addOrWait returns the response to a broker's request, or nil if it waits for the markers of one of its
// transactions.
func (c *Coordinator) addOrWait(h heldRequest) kmsg.Response {
	for i := range h.req.Transactions {
		x := &h.req.Transactions[i]
		if t := c.transactions[x.TransactionalID]; t != nil && t.isEnding() && !x.VerifyOnly && c.now.Mono < h.until {
			c.wait(t, h)
			return nil
		}
	}
	return c.addAllForBroker(h.req)
}

// addAllForBroker adds or verifies the partitions of each transaction in a broker's request.
func (c *Coordinator) addAllForBroker(req *kmsg.AddPartitionsToTxnRequest) kmsg.Response {
	resp := &kmsg.AddPartitionsToTxnResponse{Version: req.Version}
	for i := range req.Transactions {
		x := &req.Transactions[i]
		producer := coordinator.Producer{ID: x.ProducerID, Epoch: x.ProducerEpoch}
		all := make([]partition, 0, len(x.Topics))
		for _, t := range x.Topics {
			for _, index := range t.Partitions {
				all = append(all, partition{t.Topic, index})
			}
		}
		var t *transaction
		var err *kerr.Error
		switch {
		case x.VerifyOnly:
			t, err = c.find(x.TransactionalID, producer)
		case slices.ContainsFunc(all, c.isUnknown):
			err = kerr.UnknownTopicOrPartition
		default:
			err = c.add(x.TransactionalID, producer, all, epochPerTransaction)
		}
		c.confirm(x.TransactionalID, err)
		resp.Transactions = append(resp.Transactions, resultForBroker(x, t, err))
	}
	return resp
}

// resultForBroker returns the result for one transaction of a broker's request. If t is not nil, the
// partitions are verified: those that are not in the transaction have the error
// TRANSACTION_ABORTABLE.
func resultForBroker(
	x *kmsg.AddPartitionsToTxnRequestTransaction, t *transaction, err *kerr.Error,
) kmsg.AddPartitionsToTxnResponseTransaction {
	result := kmsg.NewAddPartitionsToTxnResponseTransaction()
	result.TransactionalID, result.Topics = x.TransactionalID, slices.Grow(result.Topics, len(x.Topics))
	for _, topic := range x.Topics {
		r := kmsg.AddPartitionsToTxnResponseTransactionTopic{Topic: topic.Topic}
		for _, index := range topic.Partitions {
			p := kmsg.AddPartitionsToTxnResponseTransactionTopicPartition{Partition: index}
			switch {
			case err != nil:
				p.ErrorCode = err.Code
			case t != nil && (t.state != stateOngoing || !t.has(partition{topic.Topic, index})):
				p.ErrorCode = kerr.TransactionAbortable.Code
			}
			r.Partitions = append(r.Partitions, p)
		}
		result.Topics = append(result.Topics, r)
	}
	return result
}
