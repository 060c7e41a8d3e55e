package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/streams"
)

const (
	partitions = 4
	dayMs      = 24 * 60 * 60 * 1000
)

// keyIn returns a key of a partition.
func keyIn(partition int) []byte {
	key := []byte{0}
	for int(streams.Murmur2.Partition(key, partitions)) != partition {
		key[0]++
	}
	return key
}

// writeInput creates the topics, and returns the number of results that the input causes.
func (t trial) writeInput() (results int, err error) {
	ctx := context.Background()
	client, err := kgo.NewClient(kgo.SeedBrokers(t.addr), kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.ProducerBatchMaxBytes(64<<10))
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
		client.Produce(ctx, &kgo.Record{
			Topic: topic, Key: key, Value: value, Timestamp: start.Add(time.Duration(ms) * time.Millisecond),
		}, first.Promise())
	})
	return results, errors.Join(err, first.Err())
}

func generate(name string, write func(topic string, key, value []byte, ms int)) (results int, err error) {
	random := rand.NewChaCha8([32]byte{})
	newKey := func() []byte { return fmt.Appendf(nil, "%016x", random.Uint64()) }
	switch name {
	case "wordcount": // one of 10,000 words in each record
		for ; results < *records; results++ {
			write("left", nil, fmt.Append(nil, "word", random.Uint64()%10_000), results/100)
		}
	case "keys": // 3 million different words for 10 million records, in a fixed random order
		distinct := uint64(*records) * 3 / 10
		for ; results < *records; results++ {
			write("left", nil, fmt.Append(nil, "word", uint64(results)*2_654_435_761%distinct), results/100)
		}
	case "backlog3", "backlog30": // 3 or 30 days of sales; four stores have 70, 20, 8 and 2 % of them
		days, _ := strconv.Atoi(strings.TrimPrefix(name, "backlog")) // digits
		perDay := *records / 30
		for ; results < days*perDay; results++ {
			store, _ := slices.BinarySearch([]uint64{69, 89, 97}, random.Uint64()%100)
			write("left", keyIn(store), fmt.Append(nil, "product", random.Uint64()%1000),
				(results-days*perDay)*dayMs/perDay)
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
