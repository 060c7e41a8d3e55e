package letters

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
)

// ErrRemoved means that a letter has no copy, and its original does not exist any more.
var ErrRemoved = errors.New("it has no copy, and its original was removed")

// Restorer returns the records that letters stand for.
type Restorer struct {
	Client  *kgo.Client
	Timeout time.Duration // for one original

	from    Position      // of the last fetch
	fetched []*kgo.Record // its records: the next letters are often for the same batch
}

// Restore returns the key, the value and the own headers of a letter's record.
func (r *Restorer) Restore(ctx context.Context, l *Letter) (*kgo.Record, error) {
	if l.HasCopy() {
		return new(l.copied), nil
	}
	original, err := r.find(ctx, l.Original)
	switch {
	case errors.Is(err, kerr.UnknownTopicOrPartition), errors.Is(err, kerr.OffsetOutOfRange):
		return nil, ErrRemoved
	case err != nil:
		return nil, fmt.Errorf("its original %v cannot be read: %w", l.Original, err)
	case original == nil:
		return nil, ErrRemoved
	}
	_, headers := splitHeaders(original.Headers)
	restored := &kgo.Record{Key: original.Key, Value: original.Value, Headers: headers}
	if !l.describes(restored) {
		return nil, fmt.Errorf("%w: %v is another record now", ErrRemoved, l.Original)
	}
	return restored, nil
}

// describes reports whether a record has the key and headers of the letter, as far as that has them. Its topic may
// have been created again.
func (l *Letter) describes(r *kgo.Record) bool {
	isSame := func(a, b kgo.RecordHeader) bool { return a.Key == b.Key && bytes.Equal(a.Value, b.Value) }
	return (l.copied.Key == nil || bytes.Equal(l.copied.Key, r.Key)) &&
		(strings.Contains(l.Omitted, "headers") || slices.EqualFunc(l.copied.Headers, r.Headers, isSame))
}

// find returns the record at a position, or nil.
func (r *Restorer) find(ctx context.Context, p Position) (*kgo.Record, error) {
	isAt := func(x *kgo.Record) bool { return x.Offset == p.Offset && !x.Attrs.IsControl() }
	if p.Topic != r.from.Topic || p.Partition != r.from.Partition || !slices.ContainsFunc(r.fetched, isAt) {
		ctx, cancel := context.WithTimeout(ctx, r.Timeout)
		defer cancel()
		records, err := r.fetch(ctx, p)
		if err != nil {
			return nil, err
		}
		r.from, r.fetched = p, records
	}
	if i := slices.IndexFunc(r.fetched, isAt); i >= 0 {
		return r.fetched[i], nil
	}
	return nil, nil
}

// fetch returns the first records from a position on. It waits while a leader or the object store is not ready.
func (r *Restorer) fetch(ctx context.Context, p Position) ([]*kgo.Record, error) {
	for {
		got, err := r.fetchOnce(ctx, p)
		isLate := (err == nil && len(got.RecordBatches) == 0 && p.Offset < got.HighWatermark) ||
			(kerr.IsRetriable(err) && !errors.Is(err, kerr.UnknownTopicOrPartition))
		if isLate && ctx.Err() == nil {
			_ = admin.Sleep(ctx, 100*time.Millisecond) // the next fetch notices the end of ctx
			continue
		}
		if isLate || err != nil {
			return nil, errors.Join(err, ctx.Err())
		}
		opts := kgo.ProcessFetchPartitionOpts{Offset: p.Offset, Topic: p.Topic, Partition: p.Partition}
		decoded, _ := kgo.ProcessFetchPartition(opts, got, kgo.DefaultDecompressor(), nil)
		return decoded.Records, decoded.Err
	}
}

func (r *Restorer) fetchOnce(ctx context.Context, p Position) (*kmsg.FetchResponseTopicPartition, error) {
	topic, err := cluster.FindTopic(ctx, r.Client, p.Topic, false, p.Partition)
	if err != nil {
		return nil, err
	}
	if int(p.Partition) >= len(topic.LeaderIDs) {
		return nil, kerr.UnknownTopicOrPartition
	}
	part := kmsg.NewFetchRequestTopicPartition()
	part.Partition, part.FetchOffset, part.PartitionMaxBytes = p.Partition, p.Offset, 256<<10
	req := kmsg.NewPtrFetchRequest()
	req.MaxWaitMillis, req.MinBytes = 500, 1
	req.Topics = []kmsg.FetchRequestTopic{
		{Topic: p.Topic, TopicID: topic.ID, Partitions: []kmsg.FetchRequestTopicPartition{part}},
	}
	resp, err := req.RequestWith(ctx, r.Client.Broker(int(topic.LeaderIDs[p.Partition])))
	if err != nil {
		return nil, err
	}
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 { // it was throttled, or has failed as a whole
		return nil, errors.Join(kerr.ErrorForCode(resp.ErrorCode), kerr.RequestTimedOut)
	}
	got := &resp.Topics[0].Partitions[0]
	return got, kerr.ErrorForCode(got.ErrorCode)
}
