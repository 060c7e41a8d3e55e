package client

import (
	"context"
	"encoding/binary"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/java"
)

// Acks has the values of the property acks.
var Acks = map[string]kgo.Acks{"all": kgo.AllISRAcks(), "-1": kgo.AllISRAcks(), "1": kgo.LeaderAck(), "0": kgo.NoAck()}

// Codecs has the values of the property compression.type.
var Codecs = map[string]kgo.CompressionCodec{
	"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(),
	"lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
}

// batchOverhead is more than the bytes that a batch adds to one record, and the least batch size of franz-go.
const batchOverhead = 512

// Producer produces to one topic.
type Producer struct {
	*kgo.Client
	config     *Config
	topic      string
	batchBytes int
	maxBlock   time.Duration
	hasTopic   bool
}

// NewProducer returns a producer that has not connected yet. In franz-go a record must fit into a batch, so
// batch.size is raised for records of recordBytes, up to max.request.size.
func (c *Config) NewProducer(topic string, recordBytes int) (_ *Producer, err error) {
	p := &Producer{config: c, topic: topic, maxBlock: c.millis("max.block.ms", 60_000)}
	p.batchBytes = min(max(int(c.number("batch.size", 16<<10)), recordBytes+batchOverhead),
		int(c.number("max.request.size", 1<<20)))
	p.Client, err = c.newBootstrapClient(append(c.deliveryOptions(),
		kgo.DefaultProduceTopic(topic), kgo.ProducerBatchMaxBytes(int32(p.batchBytes)), kgo.BrokerMaxWriteBytes(1<<30),
		kgo.ProducerBatchCompression(choice(c, "compression.type", "none", Codecs)),
		kgo.ProducerLinger(min(c.millis("linger.ms", 5), time.Minute)),
		kgo.MaxBufferedBytes(int(c.number("buffer.memory", 32<<20))), kgo.MaxBufferedRecords(1<<18),
		kgo.RecordPartitioner(c.partitioner()))...)
	return p, err
}

func (c *Config) partitioner() kgo.Partitioner {
	return choice(c, "partitioner.class", "default", map[string]kgo.Partitioner{
		"default": kgo.UniformBytesPartitioner(int(c.number("batch.size", 16<<10)), true,
			!c.isEnabled("partitioner.ignore.keys", false), nil),
		"org.apache.kafka.clients.producer.roundrobinpartitioner": kgo.RoundRobinPartitioner(),
	})
}

// deliveryOptions returns the options for acknowledgements, retries, idempotence and transactions.
func (c *Config) deliveryOptions() clientOptions {
	acks, hasRetries, id := choice(c, "acks", "all", Acks), c.number("retries", 1) > 0, c.text("transactional.id", "")
	opts := clientOptions{kgo.RequiredAcks(acks),
		kgo.RecordDeliveryTimeout(max(c.millis("delivery.timeout.ms", 120_000), time.Second)),
		kgo.ProduceRequestTimeout(max(c.millis("request.timeout.ms", 30_000), time.Second))}
	opts.addIf(!hasRetries, kgo.RecordRetries(0))
	opts.addIf(!c.isEnabled("enable.idempotence", acks == kgo.AllISRAcks() && hasRetries),
		kgo.DisableIdempotentWrite(),
		kgo.MaxProduceRequestsInflightPerBroker(int(c.number("max.in.flight.requests.per.connection", 5))))
	opts.addIf(id != "", kgo.TransactionalID(id), kgo.TransactionTimeout(c.millis("transaction.timeout.ms", 60_000)))
	opts.addIf(id == "", kgo.AllowIdempotentProduceCancellation())
	return opts
}

// Fits reports whether a record is small enough for the producer's batches.
func (p *Producer) Fits(r *kgo.Record) bool {
	size := batchOverhead + len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		size += len(h.Key) + len(h.Value) + 2*binary.MaxVarintLen32
	}
	return size <= p.batchBytes
}

// Send produces a record, and calls done later. It waits for at most max.block.ms until the topic exists.
// ctx ends only this wait: a record that was accepted is delivered.
func (p *Producer) Send(ctx context.Context, r *kgo.Record, done func(*kgo.Record, error)) {
	if !p.hasTopic {
		if err := p.awaitTopic(ctx); err != nil {
			done(r, err)
			return
		}
		p.hasTopic = true
	}
	p.Produce(context.Background(), r, done)
}

func (p *Producer) awaitTopic(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, p.maxBlock)
	defer cancel()
	_, err := p.config.awaitBootstrap(ctx, p.Client)
	if err == nil {
		err = Retry(ctx, kerr.UnknownTopicOrPartition, func() error { return p.findTopic(ctx) })
	}
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return java.Errorf(kerr.RequestTimedOut, "Topic %s not present in metadata after %d ms.",
			p.topic, p.maxBlock.Milliseconds())
	}
	return err
}

func (p *Producer) findTopic(ctx context.Context) error {
	switch _, err := cluster.FindTopic(ctx, p.Client, p.topic, true, cluster.AnyPartition); {
	case errors.Is(err, kerr.LeaderNotAvailable): // the records wait for one
		return nil
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		p.config.warnOfMissing(p.topic)
		return err
	case errors.Is(err, kerr.TopicAuthorizationFailed):
		return java.Errorf(kerr.TopicAuthorizationFailed, "Not authorized to access topics: [%s]", p.topic)
	default:
		return err
	}
}

// Drain waits until done was called for all records.
func (p *Producer) Drain() {
	_ = p.Flush(context.Background()) // it fails only with its context
}
