package broker

// InitProducerId, key 22, versions 0 to 5. Each shard gets blocks of ids from the controller (KIP-730). A
// request with a transactional id goes to the coordinator of that id.

import (
	"cmp"
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
)

// producerIDBlock is the rest of a shard's block of producer ids, and the block after it.
type producerIDBlock struct {
	next, end        int64
	nextBlock, endOf int64   // used when next reaches end
	requested        bool    // a request for a block is in flight
	waiting          []*call // requests that wait for the next block
}

// producerIDReserve is how many ids are left when the next block is requested.
const producerIDReserve = 100

func init() { addHandler((*shard).initProducerID) }

// initProducerID handles an InitProducerId request.
func (s *shard) initProducerID(k *call, req *kmsg.InitProducerIDRequest) {
	resp := kmsg.NewPtrInitProducerIDResponse()
	resp.ProducerID, resp.ProducerEpoch = -1, -1
	switch {
	case (req.ProducerID == -1) != (req.ProducerEpoch == -1), req.TransactionalID != nil && *req.TransactionalID == "":
		resp.ErrorCode = kerr.InvalidRequest.Code
	case req.TransactionalID != nil && !s.isTransactionTimeout(req.TransactionTimeoutMillis):
		resp.ErrorCode = kerr.InvalidTransactionTimeout.Code
	case req.TransactionalID != nil:
		s.sendToCoordinatorIn(k, transactionsTopic, *req.TransactionalID, req, func(resp kmsg.Response) { k.reply(resp) })
		return
	default:
		s.assignProducerID(k)
		return
	}
	k.reply(resp)
}

// isTransactionTimeout reports whether a client may have this timeout for its transactions, in ms.
func (s *shard) isTransactionTimeout(ms int32) bool {
	return ms > 0 && int64(ms) <= s.config.Duration(config.TransactionMaxTimeoutMs).Milliseconds()
}

// assignProducerID responds with the next producer id, when there is one.
func (s *shard) assignProducerID(k *call) {
	if id, ok := s.nextProducerID(); ok {
		k.replyProducerID(id, 0)
		return
	}
	s.producerIDs.waiting = append(s.producerIDs.waiting, k)
}

// nextProducerID returns an unused producer id, and requests the next block in time. It returns false if
// that has not arrived yet.
func (s *shard) nextProducerID() (id int64, ok bool) {
	p := &s.producerIDs
	if p.next == p.end {
		p.next, p.end, p.nextBlock, p.endOf = p.nextBlock, p.endOf, 0, 0
	}
	if ok = p.next < p.end; ok {
		id = p.next
		p.next++
	}
	isLow := p.end-p.next < cmp.Or(s.Out.Knobs.ProducerIDReserve, producerIDReserve)
	if (isLow && s.hasTransactions()) || !ok {
		s.requestProducerIDs()
	}
	return id, ok
}

// hasTransactions reports whether the cluster has transactions. Their coordinators must not wait for
// producer ids.
func (s *shard) hasTransactions() bool { return s.image.Topic(transactionsTopic) != nil }

// requestProducerIDs requests a block of producer ids from the controller, unless there is a reserve.
func (s *shard) requestProducerIDs() {
	if p := &s.producerIDs; !p.requested && p.nextBlock == p.endOf {
		p.requested = true
		s.sendToController(kmsg.NewPtrAllocateProducerIDsRequest(), s.handleProducerIDBlock)
	}
}

// handleProducerIDBlock takes a new block from the controller's response, and serves the requests
// that wait for it.
func (s *shard) handleProducerIDBlock(resp kmsg.Response) {
	p := &s.producerIDs
	waiting := p.waiting
	p.waiting, p.requested = nil, false
	block, ok := resp.(*kmsg.AllocateProducerIDsResponse)
	if ok && block.ErrorCode == 0 && block.ProducerIDStart <= math.MaxInt64-int64(block.ProducerIDLen) {
		p.nextBlock, p.endOf = block.ProducerIDStart, block.ProducerIDStart+int64(block.ProducerIDLen)
		for _, k := range waiting {
			s.assignProducerID(k)
		}
		return
	}
	for _, k := range waiting {
		k.replyProducerID(-1, kerr.CoordinatorLoadInProgress.Code) // the client sends the request again
	}
}

// replyProducerID responds with a producer id, or an error.
func (k *call) replyProducerID(id int64, code int16) {
	resp := kmsg.NewPtrInitProducerIDResponse()
	resp.ProducerID, resp.ErrorCode = id, code
	if id < 0 {
		resp.ProducerEpoch = -1
	}
	k.reply(resp)
}
