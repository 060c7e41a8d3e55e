//go:build interop

package interop

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// throttleCounter counts the responses of a client that have a throttle time.
type throttleCounter struct{ atomic.Int32 }

func (c *throttleCounter) OnBrokerThrottle(kgo.BrokerMetadata, time.Duration, bool) { c.Add(1) }

func TestAQuotaOfKafkasConfigToolThrottlesClients(t *testing.T) {
	const records, size, rate = 150, 10_000, 100_000 // the burst of 10 s, and 5 s more
	s := serve(t)
	s.create("limited", 1)
	configs := func(args ...string) string {
		return tool(t, "", "ConfigCommand", append([]string{
			"--bootstrap-server", s.addr, "--entity-type", "clients", "--entity-name", "app",
		}, args...)...)
	}
	checkOutput(t, configs("--alter", "--add-config", "producer_byte_rate=100000,consumer_byte_rate=100000"),
		"Completed updating config for client app.")
	checkOutput(t, configs("--describe"), "consumer_byte_rate=100000.0", "producer_byte_rate=100000.0")

	var throttled throttleCounter
	c := s.client(kgo.ClientID("app"), kgo.WithHooks(&throttled), kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.FetchMaxBytes(size))
	ctx, start := testContext(t), time.Now()
	checkRate := func(action string) {
		if took := time.Since(start); took < (records*size/rate-11)*time.Second || throttled.Swap(0) == 0 {
			t.Errorf("%s was not throttled: it took %v", action, took)
		}
		start = time.Now()
	}
	for range records {
		must(t, c.ProduceSync(ctx, &kgo.Record{Topic: "limited", Value: make([]byte, size)}).FirstErr())
	}
	checkRate("producing")
	c.AddConsumeTopics("limited")
	for read := 0; read < records; {
		fetches := c.PollFetches(ctx)
		must(t, fetches.Err())
		read += fetches.NumRecords()
	}
	checkRate("consuming")
}

func TestRecordsWithoutAcksAreStoredThoughAThrottledProducerHasClosed(t *testing.T) {
	const records, size = 40, 20_000
	s := serve(t)
	s.create("limited", 1)
	ctx, admin := testContext(t), kadm.NewClient(s.client())
	_, err := admin.AlterClientQuotas(ctx, []kadm.AlterClientQuotaEntry{{
		Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: new("app")}},
		Ops:    []kadm.AlterClientQuotaOp{{Key: "producer_byte_rate", Value: 50_000}},
	}})
	must(t, err)
	c := s.client(kgo.ClientID("app"), kgo.RequiredAcks(kgo.NoAck()), kgo.DisableIdempotentWrite(),
		kgo.ProducerBatchCompression(kgo.NoCompression()))
	for range records {
		must(t, c.ProduceSync(ctx, &kgo.Record{Topic: "limited", Value: make([]byte, size)}).FirstErr())
	}
	c.Close()
	consumer := s.client(kgo.ConsumeTopics("limited"))
	for read := 0; read < records; {
		fetches := consumer.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			t.Fatalf("after %d records: %v", read, err)
		}
		read += fetches.NumRecords()
	}
}
