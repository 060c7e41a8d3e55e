package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

const partitionsPerTopic = 100

// partitions is a load of topics with three replicas. Odradek creates the files of a partition with its first record.
type partitions struct {
	cluster    *cluster
	count      int // rounded up to whole topics
	hasRecords bool
	topics     []string
}

func topicName(number int) string { return fmt.Sprintf("size-%05d", number) }

// topicNames returns the names of the topics for a number of partitions.
func topicNames(partitions int) (names []string) {
	for i := 0; i*partitionsPerTopic < partitions; i++ {
		names = append(names, topicName(i))
	}
	return names
}

func (l *partitions) create(ctx context.Context) ([]string, error) {
	l.topics = topicNames(l.count)
	err := l.cluster.createTopics(ctx, l.topics, partitionsPerTopic)
	if err == nil && l.hasRecords {
		err = l.write(ctx)
	}
	return l.topics, err
}

// write produces one record to each partition. It has a client of its own, whose requests end with it.
func (l *partitions) write(ctx context.Context) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(l.cluster.BootstrapServers()...),
		kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		return err
	}
	defer client.Close()
	for some := range slices.Chunk(l.topics, topicsPerRequest) {
		var records []*kgo.Record
		for _, topic := range some {
			for index := range int32(partitionsPerTopic) {
				records = append(records, &kgo.Record{Topic: topic, Partition: index, Value: make([]byte, 100)})
			}
		}
		if err := client.ProduceSync(ctx, records...).FirstErr(); err != nil {
			return err
		}
		client.PurgeTopicsFromProducing(some...)
	}
	return nil
}

func (l *partitions) awaitServed(ctx context.Context) error {
	return l.cluster.awaitTopics(ctx, l.topics, l.cluster.checkLeaders)
}

func (*partitions) close() {}
