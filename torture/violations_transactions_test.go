package torture

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

var transactionViolations = []violation{
	{promise: "all records of a committed transaction are read", name: "a commit aborts",
		workloads: "transactions", newHandler: invertEnd(true), consequences: skippedRecord + " lost-commit"},
	{promise: "all records of a committed transaction are read", name: "one record vanishes",
		workloads: "transactions", newHandler: hideRecord, consequences: skippedRecord},
	{promise: "no record of an aborted transaction is read", name: "an abort commits",
		workloads: "transactions share", newHandler: invertEnd(false), consequences: "refused-commit-read"},
	{promise: "no record of an aborted transaction is read", name: "a fetch lacks the aborted transactions",
		workloads: "transactions", newHandler: omitAborted},

	{promise: "no committed offset is lost", name: "a commit drops its offset", workloads: "transactions",
		newHandler: atEnd(true, func(*exchange, *kmsg.TxnOffsetCommitRequest) {})},
	{promise: "no committed offset is changed", name: "a commit stores its offset lower", workloads: "transactions",
		newHandler: atEnd(true, func(x *exchange, offset *kmsg.TxnOffsetCommitRequest) {
			offset.Topics[0].Partitions[0].Offset--
			x.send(offset)
		})},
	{promise: "no offset of an aborted transaction is read", name: "an abort commits its offset",
		workloads: "transactions", newHandler: atEnd(false, commitAtOnce)},
	{promise: "no record of an aborted transaction is read", name: "a commit of unknown outcome drops its offset",
		workloads:  "transactions",
		newHandler: atEnd(true, func(x *exchange, _ *kmsg.TxnOffsetCommitRequest) { hideOutcome(x) })},
	{promise: "all records of a committed transaction are read", name: "a commit of unknown outcome drops its records",
		workloads: "transactions", consequences: skippedRecord,
		newHandler: atEnd(true, func(x *exchange, offset *kmsg.TxnOffsetCommitRequest) {
			commitAtOnce(x, offset)
			x.req.(*kmsg.EndTxnRequest).Commit = false
			hideOutcome(x)
		})},
}

// invertEnd ends a transaction in the other way than its producer has requested.
func invertEnd(isCommit bool) func() handler {
	return func() handler {
		return on(func(x *exchange, req *kmsg.EndTxnRequest) {
			if req.Commit == isCommit && x.fire() {
				req.Commit = !isCommit
			}
		})
	}
}

func omitAborted() handler {
	return onFetched(func(x *exchange, p *kmsg.FetchResponseTopicPartition) {
		from := x.req.(*kmsg.FetchRequest).Topics[0].Partitions[0].FetchOffset
		for _, aborted := range p.AbortedTransactions {
			if from <= aborted.FirstOffset && aborted.FirstOffset < p.LastStableOffset && x.fire() {
				p.AbortedTransactions = nil
			}
		}
	})
}

// atEnd holds the offset of each transaction back until its end. For one commit, or one abort, it calls violate
// instead of storing the offset. The group has a committed offset by then.
func atEnd(isCommit bool, violate func(end *exchange, offset *kmsg.TxnOffsetCommitRequest)) func() handler {
	return func() handler {
		held, hasCommitted := map[string]*kmsg.TxnOffsetCommitRequest{}, false
		hold := on(func(x *exchange, req *kmsg.TxnOffsetCommitRequest) {
			held[req.TransactionalID], x.resp = req, wire.ErrorResponse(req, 0)
		})
		return each(hold, on(func(x *exchange, req *kmsg.EndTxnRequest) {
			offset := held[req.TransactionalID]
			delete(held, req.TransactionalID)
			switch {
			case offset == nil:
			case hasCommitted && req.Commit == isCommit && x.fire():
				violate(x, offset)
			default:
				x.send(offset)
				hasCommitted = hasCommitted || req.Commit
			}
		}))
	}
}

// commitAtOnce commits the offset of a transaction outside of it.
func commitAtOnce(x *exchange, from *kmsg.TxnOffsetCommitRequest) {
	t, p := from.Topics[0], kmsg.NewOffsetCommitRequestTopicPartition()
	p.Offset, p.Metadata = t.Partitions[0].Offset, t.Partitions[0].Metadata
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group = 10, from.Group
	req.Topics = []kmsg.OffsetCommitRequestTopic{
		{TopicID: t.TopicID, Partitions: []kmsg.OffsetCommitRequestTopicPartition{p}},
	}
	x.send(req)
}

// hideOutcome carries a request out, and responds with an error that leaves its outcome open.
func hideOutcome(x *exchange) {
	forward[kmsg.Response](x)
	x.resp = wire.ErrorResponse(x.req, kerr.UnknownServerError.Code)
}
