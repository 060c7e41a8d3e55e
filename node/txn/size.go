package txn

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
)

// The size of a transactional id is an estimate of its memory, in bytes. It is charged to a principal
// (coordinator.Owners).
//
// The size includes the producers that its markers have added to logs. Their leaders cannot refuse a marker, and do not
// know its principal. That happens only if a transaction has a partition without writing to it.
const (
	transactionBytes = 500 // without the id
	partitionBytes   = 100 // in an unfinished transaction
	producerBytes    = 256 // that a marker has added
)

// TakeResized implements coordinator.Limited.
func (c *Coordinator) TakeResized(visit func(id string, size int64)) {
	for _, id := range c.resized {
		size := 0
		if t := c.transactions[id]; t != nil {
			size = transactionBytes + len(id) + partitionBytes*len(t.partitions) + producerBytes*t.addedProducers
		}
		visit(id, int64(size))
	}
	clear(c.resized)
	c.resized = c.resized[:0]
}

// Growth implements coordinator.Limited. At the limit the transactional ids that exist go on, unless
// their markers have added producers to more than a few logs.
func (c *Coordinator) Growth(req kmsg.Request) coordinator.Growth {
	switch req := req.(type) {
	case *kmsg.InitProducerIDRequest:
		if id := *req.TransactionalID; c.transactions[id] == nil {
			return coordinator.Growth{ID: id, Bytes: int64(transactionBytes + len(id))}
		}
	case *kmsg.AddPartitionsToTxnRequest:
		if req.Version < firstBrokerVersion {
			return c.additionGrowth(req)
		}
		if len(req.Transactions) == 1 && !req.Transactions[0].VerifyOnly {
			return coordinator.Growth{ID: req.Transactions[0].TransactionalID, IsOpen: true}
		}
	}
	return coordinator.Growth{}
}

// freeProducers is the number of added producers up to which a transactional id goes on at the limit. A client that
// aborts after an error causes a few.
const freeProducers = 16

// additionGrowth is Growth for the partitions that a client adds to its transaction.
func (c *Coordinator) additionGrowth(req *kmsg.AddPartitionsToTxnRequest) coordinator.Growth {
	g := coordinator.Growth{ID: req.TransactionalID, IsOpen: true}
	if t := c.transactions[g.ID]; t != nil && t.addedProducers > freeProducers {
		for _, topic := range req.Topics {
			g.Bytes += int64(producerBytes * len(topic.Partitions))
		}
	}
	return g
}
