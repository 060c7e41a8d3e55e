package broker

// ListTransactions, key 66, versions 0 to 2: the transactions of all coordinators on this node, filtered by
// state and producer id, by duration from version 1 on, and by a pattern of transactional ids from 2 on.
// While one of the coordinators loads its log, the response is COORDINATOR_LOAD_IN_PROGRESS.

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/txn"
)

func init() { addHandler((*shard).listTransactions) }

// listTransactions handles a ListTransactions request.
func (s *shard) listTransactions(k *call, req *kmsg.ListTransactionsRequest) {
	reply := func(all []kmsg.Response) {
		resp := mergeTransactionLists(all)
		if resp.ErrorCode != 0 {
			k.reply(resp)
			return
		}
		k.editResponse(resp) // the pattern is matched only against ids that the client may see
		s.Start(func(t *env.Task) error {
			txn.FilterList(req, resp, func() bool { return t.Yield() == nil && !k.conn.closed })
			return nil
		}, func(error) { k.reply(resp) })
	}
	if k.seesNone(kmsg.ACLResourceTypeTransactionalId) {
		reply(nil)
		return
	}
	s.coordinators.list(k, meta.TransactionsTopic, reply)
}

// mergeTransactionLists merges several responses into one, or returns the first that has an error.
func mergeTransactionLists(all []kmsg.Response) *kmsg.ListTransactionsResponse {
	merged := kmsg.NewPtrListTransactionsResponse()
	for _, a := range all {
		resp := a.(*kmsg.ListTransactionsResponse)
		if resp.ErrorCode != 0 {
			return resp
		}
		merged.TransactionStates = append(merged.TransactionStates, resp.TransactionStates...)
	}
	return merged
}
