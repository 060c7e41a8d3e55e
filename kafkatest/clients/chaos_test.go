package clients

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/kafkatest"
	"odradek/kafkatest/examples"
)

// seeds is the number of seeds in the first test of docs/develop/kafkatest.md.
const seeds = 12

type application func(context.Context, *kafkatest.Cluster) error

// bill does what the first test of the guide does. check gets the result.
func bill(t *testing.T, seed uint64, app application, check testing.TB) {
	cluster := kafkatest.StartCluster(t, 3)
	cluster.CreateTopics(3, "orders", "invoices")
	cluster.Run(func(ctx context.Context) error { return app(ctx, cluster) })
	cluster.Chaos(seed)
	start := time.Now()
	for i := range 100 {
		time.Sleep(time.Until(start.Add(time.Duration(i) * 80 * time.Millisecond)))
		cluster.Produce("orders", kgo.KeyStringRecord(fmt.Sprint(i%7), fmt.Sprint("order-", i)))
	}
	cluster.AtLeastOnce(check, "orders", "invoices", kafkatest.SameValue)
}

func TestCorrectApplicationsSurviveChaos(t *testing.T) {
	for name, app := range map[string]application{
		"franz-go": func(ctx context.Context, c *kafkatest.Cluster) error {
			return examples.Bill(ctx, c.ClientOptions())
		},
		"sarama": func(ctx context.Context, c *kafkatest.Cluster) error {
			return Sarama(ctx, c.Addrs, SaramaConfig())
		},
		"kafka-go": func(ctx context.Context, c *kafkatest.Cluster) error {
			return KafkaGo(ctx, c.Addrs, KafkaGoConfig{Acks: kafka.RequireAll})
		},
	} {
		t.Run(name, func(t *testing.T) {
			kafkatest.Seeds(t, kafkatest.RealTime, 30, func(t *testing.T, seed uint64) { bill(t, seed, app, t) })
		})
	}
}

func TestChaosExposesTheDefaultAcks(t *testing.T) {
	for name, app := range map[string]application{
		"sarama": func(ctx context.Context, c *kafkatest.Cluster) error {
			config := SaramaConfig()
			config.Producer.RequiredAcks = sarama.NewConfig().Producer.RequiredAcks
			return Sarama(ctx, c.Addrs, config)
		},
		"kafka-go": func(ctx context.Context, c *kafkatest.Cluster) error {
			return KafkaGo(ctx, c.Addrs, KafkaGoConfig{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			var mu sync.Mutex
			var exposing []uint64
			kafkatest.Seeds(t, kafkatest.RealTime, seeds, func(t *testing.T, seed uint64) {
				result := &expectedFailure{TB: t}
				bill(t, seed, app, result)
				mu.Lock()
				defer mu.Unlock()
				if strings.Contains(result.text, " lost:") {
					exposing = append(exposing, seed)
				}
			})
			slices.Sort(exposing)
			t.Logf("%d seeds lose orders: %v", len(exposing), exposing)
			if len(exposing) < seeds/3 {
				t.Errorf("want at least %d", seeds/3)
			}
		})
	}
}

// expectedFailure keeps the result of a check instead of failing.
type expectedFailure struct {
	testing.TB
	text string
}

func (e *expectedFailure) Error(args ...any) { e.text = fmt.Sprint(args...) }
