package broker

// ListTransactions, key 66, versions 0 to 2: the transactions of all coordinators on this node, filtered by
// state and producer id, by duration from version 1 on, and by a pattern of transactional ids from 2 on.
// While one of the coordinators loads its log, the response is COORDINATOR_LOAD_IN_PROGRESS.

import "github.com/twmb/franz-go/pkg/kmsg"

func init() { addHandler((*shard).listTransactions) }

// listTransactions handles a ListTransactions request.
func (s *shard) listTransactions(k *call, _ *kmsg.ListTransactionsRequest) {
	s.listFromCoordinators(k, transactionsTopic, mergeTransactionLists)
}

// mergeTransactionLists merges several responses into one, or returns the first that has an error.
func mergeTransactionLists(all []kmsg.Response) kmsg.Response {
	merged := kmsg.NewPtrListTransactionsResponse()
	for _, a := range all {
		resp := a.(*kmsg.ListTransactionsResponse)
		if resp.ErrorCode != 0 {
			return resp
		}
		merged.UnknownStateFilters = resp.UnknownStateFilters
		merged.TransactionStates = append(merged.TransactionStates, resp.TransactionStates...)
	}
	return merged
}
