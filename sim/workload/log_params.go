package workload

import (
	"math"
	"math/rand/v2"
	"time"

	"odradek/node/record"
)

// LogParams are the parameters of the producers and consumers of the shared topics.
type LogParams struct {
	Producers []ProducerParams
	Consumers []ConsumerParams
}

func (LogParams) define() definition {
	return definition{
		simplifications: logSimplifications,
		reductions:      []Reduction{dropProducer, dropConsumer, fewerBatches},
	}
}

// DrawLog draws one to three producers, and one or two consumers.
func DrawLog(rng *rand.Rand) (k LogParams) {
	for range 1 + rng.IntN(3) {
		k.Producers = append(k.Producers, drawProducer(rng))
	}
	for range 1 + rng.IntN(2) {
		k.Consumers = append(k.Consumers, DrawConsumer(rng))
	}
	return k
}

func drawProducer(rng *rand.Rand) ProducerParams {
	k := ProducerParams{
		Version:         []int16{3, 7, 9, 11, 12, 13}[rng.IntN(6)],
		Acks:            []int16{-1, -1, -1, 1, 1, 0}[rng.IntN(6)],
		Idempotent:      rng.IntN(2) == 0,
		InFlight:        1 + rng.IntN(5),
		Records:         1 + rng.IntN(8),
		Padding:         []int{0, 20, 200, 900}[rng.IntN(4)],
		Codec:           record.Codec(rng.IntN(5)),
		Interval:        time.Duration(1+rng.IntN(20)) * time.Millisecond,
		DeliveryTimeout: []time.Duration{300 * time.Millisecond, 3 * time.Second, 30 * time.Second}[rng.IntN(3)],
		RetryBackoff: []time.Duration{
			40 * time.Millisecond, 100 * time.Millisecond, 500 * time.Millisecond,
		}[rng.IntN(3)],
		RequestTimeout: []time.Duration{150 * time.Millisecond, time.Second, 10 * time.Second}[rng.IntN(3)],
	}
	if k.Idempotent {
		k.Acks = -1
	}
	if k.Idempotent && rng.IntN(3) == 0 {
		k.FirstSequence = math.MaxInt32 - rng.Int32N(40)
	}
	k.SetsOffsets = !k.Idempotent && rng.IntN(4) == 0
	k.IdleTime = []time.Duration{0, 300 * time.Millisecond, 900 * time.Millisecond, 2 * time.Second}[rng.IntN(4)]
	k.Retries = k.Idempotent || (k.Acks != 0 && rng.IntN(2) == 0)
	if k.Version < 7 && k.Codec == record.Zstd {
		k.Codec = record.LZ4
	}
	return k
}

// DrawConsumer draws the parameters of one consumer.
func DrawConsumer(rng *rand.Rand) ConsumerParams {
	k := ConsumerParams{
		Version:           []int16{4, 7, 11, 12, 13, 16, 17, 18}[rng.IntN(8)],
		MaxBytes:          []int32{100, 2000, 1 << 20}[rng.IntN(3)],
		MaxPartitionBytes: []int32{100, 2000, 1 << 20}[rng.IntN(3)],
		MaxWait:           time.Duration(rng.IntN(200)) * time.Millisecond,
		Interval:          time.Duration(1+rng.IntN(30)) * time.Millisecond,
		SeekEvery:         []int{0, 5, 20}[rng.IntN(3)],
	}
	k.FetchSessions = k.Version >= 7 && rng.IntN(2) == 0
	return k
}

// ConsumerParams are drawn for each consumer.
type ConsumerParams struct {
	Version           int16
	FetchSessions     bool
	MaxBytes          int32
	MaxPartitionBytes int32
	MaxWait           time.Duration
	Interval          time.Duration
	SeekEvery         int  // one fetch in this many begins at a random offset; 0: none
	ReadCommitted     bool `json:",omitempty"`
}

// ProducerParams are drawn for each producer.
type ProducerParams struct {
	Version         int16
	Acks            int16
	Idempotent      bool
	InFlight        int
	Records         int // per batch, at most
	Padding         int // bytes per record, at most
	Codec           record.Codec
	Interval        time.Duration
	Retries         bool          // send a failed batch again; always set if Idempotent
	DeliveryTimeout time.Duration // delivery.timeout.ms
	RequestTimeout  time.Duration // request.timeout.ms
	RetryBackoff    time.Duration // retry.backoff.ms
	FirstSequence   int32         // first sequence number of a session
	IdleTime        time.Duration // sometimes the producer does not write to a partition for this time; 0: never
	MaxBatches      int           // batches per partition; 0: no limit
	SetsOffsets     bool          // some batches have a base offset, which the broker refuses
}
