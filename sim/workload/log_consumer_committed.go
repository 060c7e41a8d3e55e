package workload

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// abortedFilter removes the batches of aborted transactions from a Fetch response, as Kafka's consumer does
// with read_committed: a producer's batches are aborted from the first offset of its aborted transaction up
// to the next abort marker.
type abortedFilter struct {
	transactions []kmsg.FetchResponseTopicPartitionAbortedTransaction // whose first offset is not reached
	producers    map[int64]bool                                       // by producer id
}

// newAbortedFilter returns the filter for a partition of a response.
func newAbortedFilter(x *kmsg.FetchResponseTopicPartition) *abortedFilter {
	return &abortedFilter{x.AbortedTransactions, map[int64]bool{}}
}

// removes reports whether the batch, which comes after all earlier ones, is in an aborted transaction.
func (f *abortedFilter) removes(b record.Batch) bool {
	for len(f.transactions) > 0 && f.transactions[0].FirstOffset <= b.LastOffset() {
		f.producers[f.transactions[0].ProducerID] = true
		f.transactions = f.transactions[1:]
	}
	if t, _, isMarker := record.ReadMarkerBatch(b); isMarker && t == record.Abort {
		delete(f.producers, b.ProducerID())
	}
	return b.IsTransactional() && f.producers[b.ProducerID()]
}
