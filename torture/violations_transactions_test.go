package torture

import (
	"github.com/twmb/franz-go/pkg/kmsg"
)

var transactionViolations = []violation{
	{promise: "all records of a committed transaction are read", name: "a commit aborts",
		workloads: "transactions", newHandler: invertEnd(true), consequences: skippedRecord},
	{promise: "all records of a committed transaction are read", name: "one record vanishes",
		workloads: "transactions", newHandler: hideRecord, consequences: skippedRecord},
	{promise: "no record of an aborted transaction is read", name: "an abort commits",
		workloads: "transactions share", newHandler: invertEnd(false)},
	{promise: "no record of an aborted transaction is read", name: "a fetch lacks the aborted transactions",
		workloads: "transactions", newHandler: omitAborted},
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
