package txn

import (
	"regexp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// describe handles a DescribeTransactions request (KIP-664).
func (c *Coordinator) describe(req *kmsg.DescribeTransactionsRequest) kmsg.Response {
	resp := kmsg.NewPtrDescribeTransactionsResponse()
	resp.Version = req.Version
	for _, id := range req.TransactionalIDs {
		x := kmsg.NewDescribeTransactionsResponseTransactionState()
		x.TransactionalID = id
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
			topic := kmsg.NewDescribeTransactionsResponseTransactionStateTopic()
			topic.Topic = p.topic
			x.Topics = append(x.Topics, topic)
		}
		last := &x.Topics[len(x.Topics)-1]
		last.Partitions = append(last.Partitions, p.index)
	}
}

// list handles a ListTransactions request. An invalid pattern matches nothing and has the error
// INVALID_REGULAR_EXPRESSION.
func (c *Coordinator) list(req *kmsg.ListTransactionsRequest) kmsg.Response {
	resp := kmsg.NewPtrListTransactionsResponse()
	resp.Version = req.Version
	known := kmsg.TransactionStateStrings()
	for _, state := range req.StateFilters {
		if !slices.Contains(known, state) {
			resp.UnknownStateFilters = append(resp.UnknownStateFilters, state)
		}
	}
	var pattern *regexp.Regexp
	if text := req.TransactionalIDPattern; text != nil && *text != "" {
		var err error
		if pattern, err = regexp.Compile("^(?:" + *text + ")$"); err != nil {
			resp.ErrorCode = kerr.InvalidRegularExpression.Code
			return resp
		}
	}
	for _, id := range sortedKeys(c.transactions) {
		t := c.transactions[id]
		if !c.isListed(t, req) || pattern != nil && !pattern.MatchString(id) {
			continue
		}
		x := kmsg.NewListTransactionsResponseTransactionState()
		x.TransactionalID, x.ProducerID, x.TransactionState = id, t.producer.ID, t.state.String()
		resp.TransactionStates = append(resp.TransactionStates, x)
	}
	return resp
}

// isListed reports whether a transaction passes the filters of a request, except for the pattern.
func (c *Coordinator) isListed(t *transaction, req *kmsg.ListTransactionsRequest) bool {
	switch {
	case len(req.StateFilters) > 0 && !slices.Contains(req.StateFilters, t.state.String()):
		return false
	case len(req.ProducerIDFilters) > 0 && !slices.Contains(req.ProducerIDFilters, t.producer.ID):
		return false
	case req.DurationFilterMillis >= 0: // as in Kafka, ids without a transaction pass
		return c.now.Wall-t.started > req.DurationFilterMillis
	}
	return true
}

// OpenCount returns the number of transactions that are ongoing or ending.
func (c *Coordinator) OpenCount() int { return len(c.unfinished) }
