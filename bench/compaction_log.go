package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// dirtyLog describes a log with ten records of 100 bytes for each possible key.
type dirtyLog struct {
	topic   string
	records int
	skewed  bool // the keys have a Zipf distribution, not a uniform one
	codec   record.Codec
}

const (
	dirtyBatchRecords = 125 // about 16 KB, the batch size of the Java producer
	dirtyWriters      = 16
	workTimeout       = 10 * time.Minute // for a start, a cleaning or a failover
)

// writtenLog is a dirtyLog on a broker. Its topic is not compacted yet.
type writtenLog struct {
	dirtyLog
	client *kgo.Client
	id     kadm.TopicID
	probe  int64 // offset of the last record that a cleaning removes
}

// withLog writes the log to a broker, calls use, and deletes the topic.
func (d dirtyLog) withLog(ctx context.Context, b *broker, use func(*writtenLog) error) error {
	client, err := b.newClient()
	if err != nil {
		return err
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	// few syncs: writing is not measured
	configs := map[string]*string{"segment.ms": new("1800000"), "flush.messages": new("1000000")}
	created, err := admin.CreateTopic(ctx, 1, 1, configs, d.topic)
	if err != nil {
		return err
	}
	l := &writtenLog{dirtyLog: d, client: client, id: created.ID}
	if err = l.write(ctx); err == nil {
		err = use(l)
	}
	return errors.Join(err, b.deleteTopic(ctx, d.topic))
}

// write produces the records, and closes the last segment by a record from the future.
func (l *writtenLog) write(ctx context.Context) error {
	if err := retry(ctx, retryInterval, func() error { return l.writeProbe(ctx, 0) }); err != nil {
		return err
	}
	if err := inParallel(dirtyWriters, func(i int) error { return l.writeShare(ctx, uint64(i)) }); err != nil {
		return err
	}
	ends, err := kadm.NewClient(l.client).ListEndOffsets(ctx, l.topic)
	l.probe = ends[l.topic][0].Offset
	return errors.Join(err, ends.Error(), l.writeProbe(ctx, 0), l.writeProbe(ctx, 45*time.Minute))
}

// writeProbe produces two records of one key.
func (l *writtenLog) writeProbe(ctx context.Context, ahead time.Duration) error {
	b := record.NewBuilder(nil)
	for range 2 {
		b.Append(record.Record{Timestamp: time.Now().Add(ahead).UnixMilli(), Key: []byte("probe"), Value: []byte{}})
	}
	return l.produce(ctx, b)
}

// writeShare produces the records of one writer: keys of 10 bytes, and values of 90 bytes of which 30
// are random.
func (l *writtenLog) writeShare(ctx context.Context, seed uint64) error {
	source := rand.NewChaCha8([32]byte{byte(seed)})
	rng, keys := rand.New(source), uint64(l.records/10+1)
	nextKey := func() uint64 { return rng.Uint64N(keys) }
	if l.skewed {
		nextKey = rand.NewZipf(rng, 1.01, 1, keys).Uint64
	}
	b := record.NewBuilder(record.NewCompressor())
	r := record.Record{Timestamp: time.Now().UnixMilli(), Value: make([]byte, 90)}
	b.Codec = l.codec
	for range l.records / dirtyWriters / dirtyBatchRecords {
		for b.Reset(); b.Count() < dirtyBatchRecords; b.Append(r) {
			r.Key = fmt.Appendf(r.Key[:0], "%010d", nextKey())
			_, _ = source.Read(r.Value[:30]) // never fails
		}
		if err := l.produce(ctx, b); err != nil {
			return err
		}
	}
	return nil
}

func (l *writtenLog) produce(ctx context.Context, b *record.Builder) error {
	batch, err := b.Build()
	if err != nil {
		return err
	}
	req := kmsg.NewPtrProduceRequest()
	req.Topics = []kmsg.ProduceRequestTopic{
		{TopicID: l.id, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}}},
	}
	req.Acks = -1
	resp, err := req.RequestWith(ctx, l.client.SeedBrokers()[0])
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

var errNotCleaned = errors.New("the log is not cleaned yet")

// checkCleaned returns errNotCleaned while the log has the record at probe.
func (l *writtenLog) checkCleaned(ctx context.Context) error {
	req, part := kmsg.NewPtrFetchRequest(), kmsg.NewFetchRequestTopicPartition()
	part.FetchOffset, part.PartitionMaxBytes = l.probe, 1
	req.Topics = []kmsg.FetchRequestTopic{{TopicID: l.id, Partitions: []kmsg.FetchRequestTopicPartition{part}}}
	resp, err := req.RequestWith(ctx, l.client.SeedBrokers()[0])
	if err != nil {
		return err
	}
	if b := record.Batch(resp.Topics[0].Partitions[0].RecordBatches); len(b) < record.HeaderSize || b.Count() != 1 {
		return errNotCleaned
	}
	return nil
}

func setTopicConfig(ctx context.Context, client *kgo.Client, topic, name, value string) error {
	results, err := kadm.NewClient(client).AlterTopicConfigs(ctx,
		[]kadm.AlterConfig{{Name: name, Value: &value}}, topic)
	if err != nil {
		return err
	}
	return results[0].Err
}

// retry calls try until it succeeds. After workTimeout it returns the last error.
func retry(ctx context.Context, pause time.Duration, try func() error) error {
	for start := time.Now(); ; time.Sleep(pause) {
		if err := try(); err == nil || ctx.Err() != nil || time.Since(start) > workTimeout {
			return err
		}
	}
}

// inParallel runs n jobs at once and returns the first error.
func inParallel(n int, job func(i int) error) error {
	var all sync.WaitGroup
	errs := make([]error, n)
	for i := range n {
		all.Go(func() { errs[i] = job(i) })
	}
	all.Wait()
	return cmp.Or(errs...)
}
