package transactions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/cmd/odradek/internal/console"
	"odradek/node/meta"
)

// FindHanging returns the open transactions of these producers that no coordinator will end, if their
// last record is older than minAge.
func FindHanging(ctx context.Context, adm *kadm.Client, all []Producer, minAge time.Duration) ([][]string, error) {
	table := [][]string{{"Topic", "Partition", "ProducerId", "ProducerEpoch", "CoordinatorEpoch", "StartOffset", "LastTimestamp", "Duration(min)"}}
	open := slices.DeleteFunc(slices.Clone(all), func(p Producer) bool { return p.CurrentTxnStartOffset < 0 || p.age() < minAge })
	if len(open) == 0 {
		return table, nil
	}
	known, err := coordinatedPartitions(ctx, adm, open)
	if err != nil {
		return nil, err
	}
	for _, p := range open {
		if !known[p.ProducerID].Lookup(p.Topic, p.Index) {
			table = append(table, console.Row(p.Topic, p.Index, p.ProducerID, p.ProducerEpoch, p.CoordinatorEpoch, p.CurrentTxnStartOffset, p.LastTimestamp, int(p.age().Minutes())))
		}
	}
	return table, nil
}

func (p Producer) age() time.Duration { return time.Since(time.UnixMilli(p.LastTimestamp)) }

// coordinatedPartitions returns the partitions that are in the transactions of these producers,
// according to their coordinators. It is an error if one of the coordinators cannot be asked: its
// transactions would look as if they were hanging.
func coordinatedPartitions(ctx context.Context, adm *kadm.Client, producers []Producer) (map[int64]kadm.TopicsSet, error) {
	topics, err := adm.Metadata(ctx, meta.TransactionsTopic)
	if err != nil {
		return nil, fmt.Errorf("find transaction coordinators: %w", err)
	}
	for _, p := range topics.Topics[meta.TransactionsTopic].Partitions.Sorted() {
		if p.Leader < 0 {
			return nil, fmt.Errorf("the transactions that %s-%d stores are unknown: it has no leader", p.Topic, p.Partition)
		}
	}
	var ids []int64
	for _, p := range producers {
		ids = append(ids, p.ProducerID)
	}
	listed, err := adm.ListTransactions(ctx, ids, nil)
	if err != nil {
		return nil, fmt.Errorf("list transactions: %w", err)
	}
	found := map[int64]kadm.TopicsSet{}
	if len(listed) == 0 {
		return found, nil
	}
	described, err := adm.DescribeTransactions(ctx, listed.TransactionalIDs()...)
	if err != nil {
		return nil, fmt.Errorf("describe transactions: %w", err)
	}
	for _, t := range described {
		if t.Err != nil && !errors.Is(t.Err, kerr.TransactionalIDNotFound) {
			return nil, fmt.Errorf("transactional id %s: %w", t.TxnID, t.Err)
		}
		found[t.ProducerID] = t.Topics
	}
	return found, nil
}
