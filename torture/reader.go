package torture

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
)

// reader fetches one partition from its leader, and records each fetch.
type reader struct {
	*workload
	client  *kgo.Client
	process int32
	tp      checker.TP

	leader, epoch int32     // leader is noNode if it must be looked up
	lookedUp      time.Time // when the leader was looked up
	position      int64
	hasFetched    bool  // since position was set
	end           int64 // the last high watermark
}

const (
	noNode        = -1
	maxFetchBytes = 1 << 20

	// maxLeaderAge is how long a reader stays with a leader that has no new records, and may be deposed.
	maxLeaderAge = 2 * time.Second
)

var errIncomplete = errors.New("the response lacks a topic, partition or group of the request")

func (w *workload) newReader(cl *kgo.Client, process, partition int32, position int64) *reader {
	return &reader{
		workload: w, client: cl, process: process, tp: w.partition(partition), leader: noNode, position: position,
	}
}

// startReaders starts a reader of each partition.
func (w *workload) startReaders() {
	w.spawn(func(cl *kgo.Client) {
		forEach(w.partitions, func(partition int32) error {
			r := w.newReader(cl, w.newProcess(), partition, 0)
			for sleep(w.running, w.pollPause()) {
				if _, err := r.fetch(w.running, checker.Membership{}); err != nil {
					sleep(w.running, retryPause)
				}
			}
			return nil
		})
	})
}

// forEach calls do for 0 to n-1 concurrently, and returns one of the errors.
func forEach(n int32, do func(int32) error) (err error) {
	results := make(chan error)
	for i := range n {
		go func() { results <- do(i) }()
	}
	for range n {
		if result := <-results; result != nil {
			err = result
		}
	}
	return err
}

func (r *reader) findLeader(ctx context.Context) error {
	metadata, err := r.describe(ctx, r.client, r.topic)
	if err != nil {
		return err
	}
	for _, p := range metadata.Topics[0].Partitions {
		if p.Partition == r.tp.Partition && p.Leader >= 0 {
			r.leader, r.epoch, r.lookedUp = p.Leader, p.LeaderEpoch, time.Now()
			return nil
		}
	}
	return kerr.LeaderNotAvailable
}

// fetch returns the next records, and moves the position behind them. by is the member that processes them, if any.
func (r *reader) fetch(ctx context.Context, by checker.Membership) ([]*kgo.Record, error) {
	if r.leader == noNode {
		if err := r.findLeader(ctx); err != nil {
			return nil, err
		}
	}
	op := checker.Op{
		Kind: checker.FetchOp, Process: r.process, TP: r.tp, Invoke: r.history.now(), Membership: by,
		Offset: r.position, Aux1: checker.Unknown, Aux2: checker.Unknown, Producer: checker.Unknown,
	}
	if !r.hasFetched {
		op.Flags |= checker.Seek
	}
	if r.hasTransactions() {
		op.Flags |= checker.ReadCommitted
	}
	var records []*kgo.Record
	response, err := r.send(ctx)
	switch {
	case errors.Is(err, kerr.OffsetOutOfRange): // the position stays: nothing was deleted, so it must become valid
		op.Flags |= checker.OutOfRange
		r.history.complete(op, nil, checker.OK)
	case err != nil:
		r.history.complete(op, err, checker.Fail)
	default:
		records, err = r.decode(response, &op)
		r.history.complete(op, err, checker.Corrupt)
	}
	if err != nil || (len(records) == 0 && time.Since(r.lookedUp) > maxLeaderAge) {
		r.leader = noNode
	}
	return records, err
}

func (r *reader) send(ctx context.Context) (*kmsg.FetchResponseTopicPartition, error) {
	partition := kmsg.NewFetchRequestTopicPartition()
	partition.Partition, partition.CurrentLeaderEpoch = r.tp.Partition, r.epoch
	partition.FetchOffset, partition.PartitionMaxBytes = r.position, maxFetchBytes
	req := kmsg.NewPtrFetchRequest()
	req.MaxBytes = maxFetchBytes
	req.Topics = []kmsg.FetchRequestTopic{
		{Topic: r.topic, TopicID: r.topicID, Partitions: []kmsg.FetchRequestTopicPartition{partition}},
	}
	if r.hasTransactions() {
		req.IsolationLevel = 1
	}
	resp, err := r.request(ctx, r.client.Broker(int(r.leader)), req)
	if err != nil {
		return nil, err
	}
	whole := resp.(*kmsg.FetchResponse)
	if err := kerr.ErrorForCode(whole.ErrorCode); err != nil {
		return nil, err
	}
	if len(whole.Topics) != 1 || len(whole.Topics[0].Partitions) != 1 {
		return nil, errIncomplete
	}
	response := &whole.Topics[0].Partitions[0]
	return response, kerr.ErrorForCode(response.ErrorCode)
}

// decode returns the records of a response, adds them to op, and moves the position.
func (r *reader) decode(response *kmsg.FetchResponseTopicPartition, op *checker.Op) ([]*kgo.Record, error) {
	opts := kgo.ProcessFetchPartitionOpts{Offset: r.position}
	if r.hasTransactions() {
		opts.IsolationLevel = kgo.ReadCommitted()
	}
	fetched, next := kgo.ProcessFetchPartition(opts, response, kgo.DefaultDecompressor(), nil)
	if fetched.Err != nil {
		return nil, fetched.Err
	}
	for _, x := range fetched.Records {
		r.checkFields(r.tp.Partition, x)
		record := checker.Record{Offset: x.Offset, Timestamp: checker.Unknown, Value: numberOf(x)}
		op.Records = append(op.Records, record)
	}
	op.Aux1, op.Aux2 = response.HighWatermark, response.LogStartOffset
	if next > response.HighWatermark && !r.config.Strict {
		op.Aux1 = checker.Unknown // Kafka notes the high watermark before it reads, and it may move in between
	}
	r.position, r.hasFetched, r.end = next, true, response.HighWatermark
	return fetched.Records, nil
}

// readToEnd passes all records up to the high watermark to use. A new leader may report an old high watermark, so
// one below the records that clients know counts only when it has lasted for three request timeouts.
func (r *reader) readToEnd(ctx context.Context, use func(*kgo.Record)) error {
	var atEndSince time.Time
	var problem error
	for ctx.Err() == nil {
		from := r.position
		records, err := r.fetch(ctx, checker.Membership{})
		for _, x := range records {
			use(x)
		}
		switch {
		case ctx.Err() != nil:
		case err != nil:
			problem = err
		case r.position < r.end:
			problem = fmt.Errorf("no records are returned below the high watermark %d; a transaction may hang", r.end)
		case r.position >= r.history.knownEnd(r.tp):
			return nil
		case atEndSince.IsZero():
			atEndSince = time.Now()
		case time.Since(atEndSince) > 3*r.config.RequestTimeout:
			return nil
		}
		if r.position == from {
			sleep(ctx, retryPause)
		}
	}
	return fmt.Errorf("%s-%d at offset %d: %w", r.topic, r.tp.Partition, r.position, cmp.Or(problem, ctx.Err()))
}
