package txn_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/txn"
)

func TestTransactionalIDThatNoRecordHoldsIsRefused(t *testing.T) {
	h, id := newHarness(t), strings.Repeat("x", coordinator.MaxStringBytes+1)
	if got := h.init(id, coordinator.Producer{ID: -1, Epoch: -1}); got.err != kerr.UnknownServerError {
		t.Errorf("InitProducerId: %v", got.err)
	}
	if got := h.end(id, coordinator.Producer{}, true, 5); got.err != kerr.InvalidProducerIDMapping {
		t.Errorf("EndTxn: %v", got.err)
	}
	h.restart()
}

func TestManyLongIDsTimeOutAndExpireTogether(t *testing.T) {
	h := newHarness(t)
	var id string
	for i := range 40 {
		id = fmt.Sprint(strings.Repeat("x", 32_000), i)
		h.addOld(id, h.newProducer(id), "t", 0)
	}
	h.advanceClock(timeout * time.Millisecond)
	h.writeMarkers()
	if got := h.state(id); got != "CompleteAbort" {
		t.Errorf("after the timeout: %s", got)
	}
	h.advanceClock(h.config.Expiration + h.config.ExpirationCheck)
	if got := h.state(id); got != kerr.TransactionalIDNotFound.Message {
		t.Errorf("after the expiration: %s", got)
	}
}

func TestTransactionThatOutgrowsABatchCanEnd(t *testing.T) {
	h := newHarness(t)
	p := h.newProducer("a")
	var err error
	for i := 0; err == nil && i < 100; i++ {
		err = h.addOld("a", p, fmt.Sprint(strings.Repeat("t", 30_000), i), 0)[0]
	}
	if err != kerr.UnknownServerError {
		t.Errorf("AddPartitionsToTxn: %v", err)
	}
	h.end("a", p, true, 5)
	h.writeMarkers()
	if got := h.state("a"); got != "CompleteCommit" {
		t.Errorf("state %s", got)
	}
}

// list sends a ListTransactions request, and filters the response as the broker does.
func (h *harness) list(req *kmsg.ListTransactionsRequest, pause func() bool) *kmsg.ListTransactionsResponse {
	resp := h.send(req).(*kmsg.ListTransactionsResponse)
	txn.FilterList(req, resp, pause)
	return resp
}

func TestPatternOverALimitIsRefused(t *testing.T) {
	req := kmsg.NewPtrListTransactionsRequest()
	for _, copies := range []int{3, 300} {
		req.TransactionalIDPattern = new(strings.Repeat("a{1000}", copies))
		if code := newHarness(t).list(req, nil).ErrorCode; code != kerr.InvalidRegularExpression.Code {
			t.Errorf("%d copies: error code %d", copies, code)
		}
	}
}

func TestOneLongIDIsMatchedInSlices(t *testing.T) {
	h, pauses := newHarness(t), 0
	h.newProducer(strings.Repeat("x", 30_000))
	req := kmsg.NewPtrListTransactionsRequest()
	req.TransactionalIDPattern = new("x*|a{1000}")
	resp := h.list(req, func() bool {
		pauses++
		return true
	})
	if len(resp.TransactionStates) != 1 || pauses < 50 {
		t.Errorf("%d ids after %d pauses", len(resp.TransactionStates), pauses)
	}
}

// The coordinator once repeated its timer without end when more ids expired than fit into one step.
func TestThousandsOfIDsExpireTogether(t *testing.T) {
	h := newHarness(t)
	for i := range 2500 {
		req := kmsg.NewPtrInitProducerIDRequest()
		req.TransactionalID, req.TransactionTimeoutMillis = new(fmt.Sprint(i)), 1000
		h.send(req)
	}
	h.advanceClock(h.config.Expiration + h.config.ExpirationCheck)
	left := h.send(kmsg.NewPtrListTransactionsRequest()).(*kmsg.ListTransactionsResponse).TransactionStates
	if len(left) > 0 {
		t.Errorf("%d transactional ids have not expired", len(left))
	}
}

// Found by seed 915.
func TestIDsExpireAlthoughTheCoordinatorChangesOften(t *testing.T) {
	h := newHarness(t)
	h.newProducer("a")
	period := h.config.ExpirationCheck / 2
	for range h.config.Expiration/period + 2 {
		h.restart()
		h.advanceClock(period)
	}
	h.expectState("a", kerr.TransactionalIDNotFound.Message)
}
