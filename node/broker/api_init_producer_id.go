package broker

// InitProducerId, key 22, versions 0 to 5. Each shard gets blocks of ids from the controller (KIP-730). A
// request with a transactional id goes to the coordinator of that id.

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/meta"
)

func init() { addHandler((*shard).initProducerID) }

// initProducerID handles an InitProducerId request.
func (s *shard) initProducerID(k *call, req *kmsg.InitProducerIDRequest) {
	resp := &kmsg.InitProducerIDResponse{ProducerID: -1, ProducerEpoch: -1}
	switch {
	case (req.ProducerID == -1) != (req.ProducerEpoch == -1), req.TransactionalID != nil && *req.TransactionalID == "":
		resp.ErrorCode = kerr.InvalidRequest.Code
	case req.TransactionalID != nil && !s.isTransactionTimeout(req.TransactionTimeoutMillis):
		resp.ErrorCode = kerr.InvalidTransactionTimeout.Code
	case req.TransactionalID != nil:
		s.coordinators.send(k, meta.TransactionsTopic, *req.TransactionalID, req, k.reply)
		return
	default:
		s.producerIDs.assign(k.replyProducerID)
		return
	}
	k.reply(resp)
}

// isTransactionTimeout reports whether a client may have this timeout for its transactions, in ms.
func (s *shard) isTransactionTimeout(ms int32) bool {
	return ms > 0 && int64(ms) <= s.config.Duration(config.TransactionMaxTimeoutMs).Milliseconds()
}

// replyProducerID responds with a producer id, or an error.
func (k *call) replyProducerID(id int64, code int16) {
	resp := &kmsg.InitProducerIDResponse{ProducerID: id, ErrorCode: code}
	if id < 0 {
		resp.ProducerEpoch = -1
	}
	k.reply(resp)
}
