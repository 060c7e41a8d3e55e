package bench

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/node/wire"
)

// timestampSize is the size of the timestamp at the start of each value: nanoseconds since 1970,
// big-endian.
const timestampSize = 8

// API versions in use: the last ones that identify topics by name. Brokers support them since
// Kafka 2.4 (produce) and 2.7 (fetch).
const (
	produceVersion = 9
	fetchVersion   = 12
)

// requestBuilder builds the produce requests of one connection.
type requestBuilder struct {
	load    *Load
	builder *record.Builder
	value   []byte
}

func newRequestBuilder(l *Load) *requestBuilder {
	s := &requestBuilder{
		load: l, builder: record.NewBuilder(record.NewCompressor()), value: compressibleText(l.RecordSize),
	}
	s.builder.Codec = l.Codec
	return s
}

// compressibleText returns text that compresses to about half its size.
func compressibleText(size int) []byte {
	r := rand.New(rand.NewPCG(1, 2))
	text := make([]byte, size)
	for i := range text {
		text[i] = "etaoinshrdlucmfw"[r.IntN(16)]
	}
	return text
}

// buildBatch returns a batch of as many records as fit into BatchSize, at least one. The values
// carry the timestamp now.
func (s *requestBuilder) buildBatch(now time.Time) (record.Batch, error) {
	s.builder.Reset()
	putTimestamp(s.value, now)
	for grown := 0; grown == 0 || s.builder.Size()+grown < s.load.BatchSize; {
		before := s.builder.Size()
		s.builder.Append(record.Record{Timestamp: now.UnixMilli(), Value: s.value})
		grown = s.builder.Size() - before // the next record may be a byte larger
	}
	b, err := s.builder.Build()
	if err != nil {
		return nil, fmt.Errorf("batch: %w", err)
	}
	return b, nil
}

// produceRequest returns a request that appends a batch to a partition.
func (s *requestBuilder) produceRequest(partition int32, batch record.Batch) *kmsg.ProduceRequest {
	p := kmsg.NewProduceRequestTopicPartition()
	p.Partition, p.Records = partition, batch
	t := kmsg.NewProduceRequestTopic()
	t.Topic = s.load.Topic.Name
	t.Partitions = append(t.Partitions, p)
	req := kmsg.NewPtrProduceRequest()
	req.SetVersion(produceVersion)
	req.Acks = s.load.Acks
	req.TimeoutMillis = int32(s.load.Timeout.Milliseconds())
	req.Topics = append(req.Topics, t)
	return req
}

// encodedRequest is a produce request ready to be sent.
type encodedRequest struct {
	frame   []byte
	records int
	bytes   int // size of the batch
}

func (s *requestBuilder) encode(partition int32, now time.Time) (encodedRequest, error) {
	b, err := s.buildBatch(now)
	if err != nil {
		return encodedRequest{}, err
	}
	frame := wire.AppendRequest(nil, 0, clientID, s.produceRequest(partition, b))
	return encodedRequest{frame, int(b.Count()), len(b)}, nil
}

// setCorrelationID writes the correlation id into the frame: int32 size, int16 API key, int16
// version, int32 correlation id.
func (s encodedRequest) setCorrelationID(n int32) { binary.BigEndian.PutUint32(s.frame[8:], uint32(n)) }
