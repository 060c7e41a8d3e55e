package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/meta"
)

// FindHanging returns those of the producers with an open transaction that no coordinator will end, if
// their last record is older than minAge.
func FindHanging(ctx context.Context, adm *kadm.Client, all []Producer, minAge time.Duration) ([]Producer, error) {
	open := slices.DeleteFunc(slices.Clone(all), func(p Producer) bool {
		return p.CurrentTxnStartOffset < 0 || p.Age() < minAge
	})
	if len(open) == 0 {
		return nil, nil
	}
	var known map[int64]kadm.TopicsSet
	err := whileUnreachable(ctx, func() (err error) {
		known, err = coordinatedPartitions(ctx, adm, open)
		return err
	})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(open, func(p Producer) bool { return known[p.ProducerID].Lookup(p.Topic, p.Index) }), nil
}

// Age returns the time since the timestamp of the producer's last record.
func (p Producer) Age() time.Duration { return time.Since(time.UnixMilli(p.LastTimestamp)) }

// coordinatedPartitions returns the partitions that are in the transactions of these producers,
// according to their coordinators. It is an error if one of the coordinators cannot be asked: its
// transactions would look as if they were hanging.
func coordinatedPartitions(
	ctx context.Context, adm *kadm.Client, producers []Producer,
) (map[int64]kadm.TopicsSet, error) {
	topics, err := adm.Metadata(ctx, meta.TransactionsTopic)
	if err != nil {
		return nil, fmt.Errorf("find transaction coordinators: %w", err)
	}
	for _, p := range topics.Topics[meta.TransactionsTopic].Partitions.Sorted() {
		if p.Leader < 0 {
			return nil, fmt.Errorf("the transactions that %s-%d stores are unknown: it has no leader",
				p.Topic, p.Partition)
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
