package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

const partitions = 4

// writeInput creates the topics, and returns the number of results that the input causes.
func (t trial) writeInput() (results int, err error) {
	ctx := context.Background()
	client, err := kgo.NewClient(kgo.SeedBrokers(t.addr), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerBatchMaxBytes(64<<10))
	if err != nil {
		return 0, err
	}
	defer client.Close()
	created, err := kadm.NewClient(client).CreateTopics(ctx, partitions, 1, nil, "left", "right", "out")
	if err = errors.Join(err, created.Error()); err != nil {
		return 0, err
	}
	first, start := kgo.AbortingFirstErrPromise(client), time.Now().Add(-2*time.Hour)
	results, err = generate(t.name, func(topic string, key, value []byte, ms int) {
		client.Produce(ctx, &kgo.Record{Topic: topic, Key: key, Value: value, Timestamp: start.Add(time.Duration(ms) * time.Millisecond)}, first.Promise())
	})
	return results, errors.Join(err, first.Err())
}

func generate(name string, write func(topic string, key, value []byte, ms int)) (results int, err error) {
	random := rand.NewChaCha8([32]byte{})
	newKey := func() []byte { return fmt.Appendf(nil, "%016x", random.Uint64()) }
	switch name {
	case "wordcount": // one of 10,000 words in each record
		for ; results < *records; results++ {
			write("left", nil, fmt.Append(nil, "word", random.Uint64()%10_000), 0)
		}
	case "join": // 1,000 pairs in a second, each with its own key
		for ; results < *records/2; results++ {
			key := newKey()
			write("left", key, key, results)
			write("right", key, key, results+5000)
		}
	case "restore": // random keys, and values that cannot be compressed
		for ; results < *records/10; results++ {
			value := make([]byte, 984)
			_, _ = random.Read(value) // never fails
			write("left", newKey(), value, 0)
		}
	default:
		err = fmt.Errorf("there is no case %q", name)
	}
	return results, err
}
