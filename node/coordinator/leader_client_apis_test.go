package coordinator

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// Each partition has a batch of the current producer, and a delayed one of its predecessor.
func TestVerificationsOfOneTransactionalIDGetTheirOwnResults(t *testing.T) {
	reqs := make([]kmsg.Request, 100_000)
	for i := range reqs {
		reqs[i] = &kmsg.AddPartitionsToTxnRequest{
			Version: 5,
			Transactions: []kmsg.AddPartitionsToTxnRequestTransaction{{TransactionalID: "a", ProducerID: int64(i % 2),
				Topics: []kmsg.AddPartitionsToTxnRequestTransactionTopic{
					{Topic: "t", Partitions: []int32{int32(i / 2)}},
				}}},
		}
	}
	req, split := combineTransactions(reqs)
	resp := wire.ErrorResponse(req, 0).(*kmsg.AddPartitionsToTxnResponse)
	if len(resp.Transactions) != 2 {
		t.Fatalf("%d transactions", len(resp.Transactions))
	}
	for _, topic := range resp.Transactions[1].Topics {
		topic.Partitions[0].ErrorCode = kerr.InvalidProducerIDMapping.Code
	}
	for i := range reqs {
		if code := transactionsErrorCode(split(resp, i)); (code == 0) != (i%2 == 0) {
			t.Fatalf("request %d has the error code %d", i, code)
		}
	}
}
