package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// ListedTransaction is an entry of the list of transactional ids.
type ListedTransaction struct {
	ID          string
	Coordinator int32
	ProducerID  int64
	State       string
}

// ListTransactions returns the transactional ids that match a pattern ("": all) and have been running for
// longer than minMillis (-1: all), sorted. It sends one request to each broker.
func ListTransactions(
	ctx context.Context, cl *kgo.Client, minMillis int64, pattern string,
) (all []ListedTransaction, _ error) {
	req := kmsg.NewPtrListTransactionsRequest()
	req.DurationFilterMillis = minMillis
	if pattern != "" {
		req.TransactionalIDPattern = &pattern
	}
	responses, err := sendToAll[*kmsg.ListTransactionsResponse](ctx, cl, req)
	if err != nil {
		return nil, fmt.Errorf("list transactions: %w", err)
	}
	for broker, resp := range responses {
		for _, t := range resp.TransactionStates {
			all = append(all, ListedTransaction{t.TransactionalID, broker, t.ProducerID, t.TransactionState})
		}
	}
	slices.SortFunc(all, func(a, b ListedTransaction) int { return strings.Compare(a.ID, b.ID) })
	return all, nil
}

// DescribeTransactions returns the latest transactions of transactional ids, sorted, and the errors of
// the other ids.
func DescribeTransactions(
	ctx context.Context, adm *kadm.Client, ids ...string,
) (found []kadm.DescribedTransaction, _ error) {
	all, err := adm.DescribeTransactions(ctx, ids...)
	for _, t := range all.Sorted() {
		if t.Err != nil {
			err = errors.Join(err, fmt.Errorf("transactional id %s: %w", t.TxnID, t.Err))
			continue
		}
		found = append(found, t)
	}
	return found, err
}
