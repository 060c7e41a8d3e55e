package kafkatest_test

import (
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"go.uber.org/goleak"

	"odradek/kafkatest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestAGroupReadsTheRecordsOfATransaction(t *testing.T) {
	start, ctx := time.Now(), t.Context()
	broker := kafkatest.Start(t)
	t.Logf("started in %v", time.Since(start))
	broker.CreateTopics(3, "orders")
	producer := broker.Client(kgo.TransactionalID("writer"), kgo.DefaultProduceTopic("orders"))
	err := errors.Join(producer.BeginTransaction(), producer.ProduceSync(ctx, kgo.StringRecord("tea")).FirstErr(),
		producer.EndTransaction(ctx, kgo.TryCommit))
	if err != nil {
		t.Fatal(err)
	}
	fetches := broker.Client(kgo.ConsumerGroup("readers"), kgo.ConsumeTopics("orders"),
		kgo.FetchIsolationLevel(kgo.ReadCommitted())).PollFetches(ctx)
	if records := fetches.Records(); len(records) != 1 || string(records[0].Value) != "tea" {
		t.Fatal(records, fetches.Err())
	}
}

func TestBrokersHaveTheirOwnTopicsAndProperties(t *testing.T) {
	for want, broker := range map[int32]*kafkatest.Cluster{
		1: kafkatest.Start(t), 4: kafkatest.Start(t, "num.partitions=4"),
	} {
		created, err := kadm.NewClient(broker.Client()).CreateTopic(t.Context(), -1, -1, nil, "orders")
		if err != nil || created.NumPartitions != want {
			t.Errorf("%d partitions, want %d: %v", created.NumPartitions, want, err)
		}
	}
}

func BenchmarkStart(b *testing.B) {
	for b.Loop() {
		kafkatest.Start(b)
	}
}
