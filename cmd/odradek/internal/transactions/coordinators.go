package transactions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/console"
)

// joinPartitions returns partitions as Kafka prints them: orders-0,orders-1.
func joinPartitions(set kadm.TopicsSet) string {
	var all []string
	for _, t := range set.Sorted() {
		for _, index := range t.Partitions {
			all = append(all, fmt.Sprintf("%s-%d", t.Topic, index))
		}
	}
	return strings.Join(all, ",")
}

// List returns the transactional ids that match a pattern ("": all) and have been running for longer than
// minMillis (-1: all), sorted. It sends one request to each broker.
func List(ctx context.Context, cl *kgo.Client, minMillis int64, pattern string) ([][]string, error) {
	req := kmsg.NewPtrListTransactionsRequest()
	req.DurationFilterMillis = minMillis
	if pattern != "" {
		req.TransactionalIDPattern = &pattern
	}
	table := [][]string{{"TransactionalId", "Coordinator", "ProducerId", "TransactionState"}}
	for _, shard := range cl.RequestSharded(ctx, req) {
		if shard.Err != nil {
			return nil, fmt.Errorf("list transactions: %w", shard.Err)
		}
		resp := shard.Resp.(*kmsg.ListTransactionsResponse)
		if err := kerr.ErrorForCode(resp.ErrorCode); err != nil {
			return nil, fmt.Errorf("list transactions of broker %d: %w", shard.Meta.NodeID, err)
		}
		for _, t := range resp.TransactionStates {
			table = append(table, console.Row(t.TransactionalID, shard.Meta.NodeID, t.ProducerID, t.TransactionState))
		}
	}
	slices.SortFunc(table[1:], slices.Compare)
	return table, nil
}

// Describe returns the latest transactions of transactional ids, and the errors of the other ids.
func Describe(ctx context.Context, adm *kadm.Client, ids ...string) ([][]string, error) {
	all, err := adm.DescribeTransactions(ctx, ids...)
	table := [][]string{{"CoordinatorId", "TransactionalId", "ProducerId", "ProducerEpoch", "TransactionState",
		"TransactionTimeoutMs", "CurrentTransactionStartTimeMs", "TransactionDurationMs", "TopicPartitions"}}
	for _, t := range all.Sorted() {
		if t.Err != nil {
			err = errors.Join(err, fmt.Errorf("transactional id %s: %w", t.TxnID, t.Err))
			continue
		}
		var start, duration any = "None", "None"
		if t.StartTimestamp >= 0 {
			start, duration = t.StartTimestamp, time.Now().UnixMilli()-t.StartTimestamp
		}
		table = append(table, console.Row(t.Coordinator, t.TxnID, t.ProducerID, t.ProducerEpoch, t.State, t.TimeoutMillis, start, duration, joinPartitions(t.Topics)))
	}
	return table, err
}
