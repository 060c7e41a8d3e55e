package txn

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
)

// The size of a transactional id is an estimate of its memory, in bytes. It is charged to a principal
// (coordinator.Owners).
const (
	transactionBytes = 500 // without the id
	partitionBytes   = 100 // in an unfinished transaction
)

// TakeResized implements coordinator.Limited.
func (c *Coordinator) TakeResized(visit func(id string, size int64)) {
	for _, id := range c.resized {
		size := 0
		if t := c.transactions[id]; t != nil {
			size = transactionBytes + len(id) + partitionBytes*len(t.partitions)
		}
		visit(id, int64(size))
	}
	clear(c.resized)
	c.resized = c.resized[:0]
}

// Growth implements coordinator.Limited. At the limit the transactional ids that exist go on.
func (c *Coordinator) Growth(req kmsg.Request) coordinator.Growth {
	switch req := req.(type) {
	case *kmsg.InitProducerIDRequest:
		if id := *req.TransactionalID; c.transactions[id] == nil {
			return coordinator.Growth{ID: id, Bytes: int64(transactionBytes + len(id))}
		}
	case *kmsg.AddPartitionsToTxnRequest:
		if req.Version < firstBrokerVersion {
			return coordinator.Growth{ID: req.TransactionalID, IsOpen: true}
		}
		if len(req.Transactions) == 1 && !req.Transactions[0].VerifyOnly {
			return coordinator.Growth{ID: req.Transactions[0].TransactionalID, IsOpen: true}
		}
	}
	return coordinator.Growth{}
}
