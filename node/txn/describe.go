package txn

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// describe handles a DescribeTransactions request (KIP-664).
func (c *Coordinator) describe(req *kmsg.DescribeTransactionsRequest) kmsg.Response {
	resp := &kmsg.DescribeTransactionsResponse{Version: req.Version}
	for _, id := range req.TransactionalIDs {
		x := kmsg.DescribeTransactionsResponseTransactionState{TransactionalID: id}
		switch t := c.transactions[id]; {
		case id == "":
			x.ErrorCode = kerr.InvalidRequest.Code
		case t == nil:
			x.ErrorCode = kerr.TransactionalIDNotFound.Code
		default:
			t.describe(&x)
		}
		resp.TransactionStates = append(resp.TransactionStates, x)
	}
	return resp
}

func (t *transaction) describe(x *kmsg.DescribeTransactionsResponseTransactionState) {
	x.State, x.TimeoutMillis, x.StartTimestamp = t.state.String(), t.timeout, t.started
	x.ProducerID, x.ProducerEpoch = t.producer.ID, t.producer.Epoch
	for _, p := range t.partitions {
		if n := len(x.Topics); n == 0 || x.Topics[n-1].Topic != p.topic {
			x.Topics = append(x.Topics, kmsg.DescribeTransactionsResponseTransactionStateTopic{Topic: p.topic})
		}
		last := &x.Topics[len(x.Topics)-1]
		last.Partitions = append(last.Partitions, p.index)
	}
}

// OpenCount returns the number of transactions that are ongoing or ending.
func (c *Coordinator) OpenCount() int { return len(c.unfinished) }
