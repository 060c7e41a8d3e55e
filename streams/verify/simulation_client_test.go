package verify

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/streams/internal/core"
	"odradek/streams/internal/kafka"
	"odradek/streams/internal/memory"
)

// simClient is a core.Client in place of franz-go. The requests about offsets and the balancer are
// those of production.
type simClient struct {
	*process
	kafka.Committer
	memory.Cursors
	name       string
	producerID int64
	epoch      int16
	sequences  map[core.Partition]int32 // of the open transaction
	ends       core.Offsets
	mustJoin   bool

	recordVersion func() error // is called at the first assignment; may be nil
}

func (p *process) newClient(name string) (*simClient, error) {
	c := &simClient{process: p, name: name, sequences: map[core.Partition]int32{}, ends: core.Offsets{}, mustJoin: true}
	c.Requests = kafka.Requests{Context: context.Background(), To: p, Plan: p.plan}
	req := kmsg.InitProducerIDRequest{
		TransactionalID: &name, TransactionTimeoutMillis: p.transactionTimeoutMs, ProducerID: -1, ProducerEpoch: -1,
	}
	resp, err := req.RequestWith(c.Context, p)
	if err != nil {
		return nil, err
	}
	c.producerID, c.epoch = resp.ProducerID, resp.ProducerEpoch
	return c, kerr.ErrorForCode(resp.ErrorCode)
}

func (c *simClient) Poll(wait time.Duration) (batches []core.Batch, err error) {
	req := kmsg.NewPtrFetchRequest()
	req.IsolationLevel, req.MaxWaitMillis, req.MinBytes = 1, int32(wait.Milliseconds())+1, 1
	for _, cursor := range c.Unpaused() {
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition = cursor.Partition.Index
		p.FetchOffset = cursor.Offset
		p.PartitionMaxBytes = 256 << c.world.Rand.IntN(6)
		req.Topics = append(req.Topics,
			kmsg.FetchRequestTopic{Topic: cursor.Partition.Topic, Partitions: []kmsg.FetchRequestTopicPartition{p}})
	}
	if len(req.Topics) == 0 {
		c.sleep(wait)
		return nil, nil
	}
	resp, err := req.RequestWith(c.Context, c)
	for i := 0; err == nil && i < len(resp.Topics); i++ {
		for _, p := range resp.Topics[i].Partitions {
			b, decodeErr := c.decode(resp.Topics[i].Topic, &p)
			batches, err = append(batches, b), cmp.Or(err, decodeErr)
		}
	}
	return batches, err
}

var decompressor = kgo.DefaultDecompressor()

func (c *simClient) decode(topic string, p *kmsg.FetchResponseTopicPartition) (core.Batch, error) {
	cursor := c.Cursor(core.Partition{Topic: topic, Index: p.Partition})
	options := kgo.ProcessFetchPartitionOpts{
		KeepControlRecords: true,
		Offset:             cursor.Offset,
		IsolationLevel:     kgo.ReadCommitted(),
		Topic:              topic,
		Partition:          p.Partition,
	}
	fetched, next := kgo.ProcessFetchPartition(options, p, decompressor, nil)
	b := kafka.ToBatch(kgo.FetchTopicPartition{Topic: topic, FetchPartition: fetched})
	cursor.Offset = next
	return b, fetched.Err
}

func (c *simClient) Produce(outputs []core.Output) error {
	records := map[core.Partition][]core.Record{}
	for _, o := range outputs {
		records[o.To] = append(records[o.To], o.Record)
	}
	for _, group := range kafka.ByTopic(maps.Keys(records)) {
		for _, p := range group {
			if err := c.afterMarkers(func() error { return c.produce(p, records[p]) }); err != nil {
				return err
			}
		}
	}
	return nil
}

// afterMarkers repeats a request until the previous transaction is complete.
func (c *simClient) afterMarkers(attempt func() error) error {
	for {
		if err := attempt(); !errors.Is(err, kerr.ConcurrentTransactions) {
			return err
		}
		c.sleep(5 * time.Millisecond)
	}
}

func (c *simClient) produce(p core.Partition, records []core.Record) error {
	req := kmsg.ProduceRequest{
		TransactionID: &c.name, Acks: -1, TimeoutMillis: 10_000, Topics: []kmsg.ProduceRequestTopic{{
			Topic: p.Topic,
			Partitions: []kmsg.ProduceRequestTopicPartition{
				{Partition: p.Index, Records: c.encode(records, c.sequences[p])},
			},
		}},
	}
	resp, err := req.RequestWith(c.Context, c)
	if err != nil {
		return err
	}
	result := resp.Topics[0].Partitions[0]
	if result.ErrorCode == 0 {
		c.sequences[p] += int32(len(records))
		c.ends[p] = result.BaseOffset + int64(len(records))
	}
	return kerr.ErrorForCode(result.ErrorCode)
}

func (c *simClient) encode(records []core.Record, sequence int32) []byte {
	const transactional, lengthEnd, crcEnd = 0x10, 12, 21
	batch := kmsg.RecordBatch{
		Magic: 2, Attributes: transactional, ProducerID: c.producerID, ProducerEpoch: c.epoch, FirstSequence: sequence,
		NumRecords: int32(len(records)), LastOffsetDelta: int32(len(records) - 1), FirstTimestamp: records[0].Time,
	}
	for i, r := range records {
		record := kmsg.Record{
			TimestampDelta64: r.Time - batch.FirstTimestamp, OffsetDelta: int32(i), Key: r.Key, Value: r.Value,
		}
		for _, h := range r.Headers {
			record.Headers = append(record.Headers, kmsg.Header(h))
		}
		record.Length = int32(len(record.AppendTo(nil)) - 1) // without the length of 0
		batch.Records, batch.MaxTimestamp = record.AppendTo(batch.Records), max(batch.MaxTimestamp, r.Time)
	}
	data := batch.AppendTo(nil)
	binary.BigEndian.PutUint32(data[lengthEnd-4:], uint32(len(data)-lengthEnd))
	binary.BigEndian.PutUint32(data[crcEnd-4:], crc32.Checksum(data[crcEnd:], crc32.MakeTable(crc32.Castagnoli)))
	return data
}

func (c *simClient) Flush() (core.Offsets, error) { return c.ends, nil }

func (c *simClient) Commit(offsets core.Commits) error {
	if len(c.sequences) == 0 {
		return c.Committer.Commit(offsets)
	}
	err := c.afterMarkers(func() error { return c.CommitInTransaction(offsets, c.name, c.producerID, c.epoch) })
	if err != nil {
		return err
	}
	return c.endTransaction(true)
}

func (c *simClient) endTransaction(commit bool) error {
	req := kmsg.EndTxnRequest{TransactionalID: c.name, ProducerID: c.producerID, ProducerEpoch: c.epoch, Commit: commit}
	resp, err := req.RequestWith(c.Context, c)
	if err != nil {
		return err
	}
	c.producerID, c.epoch = resp.ProducerID, resp.ProducerEpoch
	clear(c.sequences)
	return kerr.ErrorForCode(resp.ErrorCode)
}

func (c *simClient) Purge(offsets core.Offsets) { _ = c.DeleteRecords(offsets) } // the records may stay
func (c *simClient) Rebalance()                 { c.mustJoin = true }
