package broker

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/coordinator"
	"odradek/node/group"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/replicas"
	"odradek/node/wire"
)

// coordinatorRequest is a client's request for the coordinator of a partition.
type coordinatorRequest struct {
	Key    meta.PartitionKey
	ID     uint64 // number given by the sender, for cancelCoordinatorRequest
	Caller coordinator.Caller
	Client limit.Client
	From   *wire.Sender // nil: no ACLs apply
	Req    kmsg.Request
}

// cancelCoordinatorRequest drops a coordinatorRequest whose client has disconnected.
type cancelCoordinatorRequest struct {
	Key meta.PartitionKey
	ID  uint64
}

// Serve passes the request to the coordinator, or responds with an error if there is none.
func (q coordinatorRequest) Serve(cs *coordinators, from int, reply func(kmsg.Response)) {
	c, err := cs.find(q.Key)
	if err == nil {
		err = c.checkWritable(q.Req)
	}
	if err != nil {
		reply(q.errorResponse(err))
		return
	}
	switch req := q.Req.(type) {
	case *kmsg.TxnOffsetCommitRequest:
		c.awaitTransaction(req, func(err error) {
			if err != nil {
				reply(q.errorResponse(kerr.TypedErrorForCode(replicas.ErrorCode(err))))
				return
			}
			q.handle(c, from, reply)
		})
	case *kmsg.WriteTxnMarkersRequest:
		if err := c.replica.Partition().CheckMarker(markerOf(&req.Markers[0])); err != nil {
			reply(wire.ErrorResponse(req, replicas.ErrorCode(err)))
			return
		}
		q.handle(c, from, reply)
	default:
		q.handle(c, from, reply)
	}
}

// errorResponse returns the response to a request that could not be handled.
func (q coordinatorRequest) errorResponse(reason *kerr.Error) kmsg.Response {
	return wire.ErrorResponse(q.Req, group.ErrorCode(q.Req, reason))
}

// handle lets the state machine of the coordinator handle the request.
func (q coordinatorRequest) handle(c *partitionCoordinator, from int, reply func(kmsg.Response)) {
	if !c.Active() { // it has ended while the request waited
		reply(q.errorResponse(kerr.NotCoordinator))
		return
	}
	req := coordinator.Request{
		Caller: q.Caller, Client: q.Client, SeesTopic: topicFilter(c.all.authorizer, q.From),
		Body: q.Req, Access: c.kind.service.accessOf(q.Req),
	}
	c.Handle(coordinator.RequestID{Machine: from, Number: q.ID}, req, func(resp kmsg.Response, reason *kerr.Error) {
		if reason != nil {
			resp = q.errorResponse(reason)
		}
		reply(resp)
	})
}

// First versions of TxnOffsetCommit whose clients know TRANSACTION_ABORTABLE, and do not send
// AddOffsetsToTxn (KIP-890).
const (
	abortableOffsetsVersion = 4
	addsOffsetsSince        = 5
)

// awaitTransaction calls done when the partition of the coordinator belongs to the transaction of an offset
// commit, or with the error why not.
func (c *partitionCoordinator) awaitTransaction(req *kmsg.TxnOffsetCommitRequest, done waiterFunc) {
	producer := partition.Producer{ID: req.ProducerID, Epoch: req.ProducerEpoch}
	if !c.replica.Partition().NeedsVerification(producer) {
		done(nil)
		return
	}
	x := &replicas.Transaction{
		ID:        req.TransactionalID,
		Adds:      req.Version >= addsOffsetsSince,
		Abortable: req.Version >= abortableOffsetsVersion,
	}
	c.replica.AwaitTransaction(x, producer, done)
}

// waiterFunc is a partition.Waiter that is a function.
type waiterFunc func(error)

// Done calls the function.
func (f waiterFunc) Done(err error) { f(err) }

// StepName returns the name of the request.
func (q coordinatorRequest) StepName() string {
	return kmsg.NameForKey(q.Req.Key()) + " at the coordinator"
}

// checkWritable returns an error for a write while the log cannot be written. It comes before anything else that the
// request causes, such as a message to the coordinator of its transaction.
func (c *partitionCoordinator) checkWritable(req kmsg.Request) *kerr.Error {
	if c.kind.service.accessOf(req) == coordinator.Writes {
		return kerr.TypedErrorForCode(replicas.ErrorCode(coordinatorLog{c.replica}.CheckAppend()))
	}
	return nil
}

// Receive ends the request. The group does not change: a member stays until its session times out,
// as in Kafka.
func (f cancelCoordinatorRequest) Receive(cs *coordinators, from int) {
	if c := cs.running[f.Key]; c != nil {
		c.DropRequest(coordinator.RequestID{Machine: from, Number: f.ID})
	}
}
