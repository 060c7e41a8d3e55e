package clients

import (
	"context"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/rcrowley/go-metrics"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/kafkatest"
)

// clientVariable names the client with which a child process of the test hangs.
const clientVariable = "KAFKATEST_HANGING_CLIENT"

type saramaDialer struct{ *kafkatest.Cluster }

func (d saramaDialer) Dial(network, address string) (net.Conn, error) {
	return d.Cluster.Dial(context.Background(), network, address)
}

var withoutSockets = map[string]application{
	"sarama": func(ctx context.Context, c *kafkatest.Cluster) error {
		config := SaramaConfig()
		config.Net.Proxy.Enable, config.Net.Proxy.Dialer = true, saramaDialer{c}
		return Sarama(ctx, c.Addrs, config)
	},
	"kafka-go": func(ctx context.Context, c *kafkatest.Cluster) error {
		return KafkaGo(ctx, c.Addrs, KafkaGoConfig{Acks: kafka.RequireAll, Dial: c.Dial})
	},
}

func TestAHangInVirtualTimeNamesTheClient(t *testing.T) {
	if app := withoutSockets[os.Getenv(clientVariable)]; app != nil {
		metrics.UseNilMetrics = true
		synctest.Test(t, func(t *testing.T) {
			cluster := kafkatest.StartCluster(t, 3)
			cluster.CreateTopics(3, "orders", "invoices")
			cluster.Run(func(ctx context.Context) error { return app(ctx, cluster) })
			cluster.Inject("from 0s to 10s api OffsetCommit delay 4s") // a heartbeat has to wait for the commit
			cluster.Produce("orders", kgo.StringRecord("order"))
			cluster.AtLeastOnce(t, "orders", "invoices", kafkatest.SameValue)
		})
		return
	}
	for client := range withoutSockets {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=2m")
		child.Env = append(os.Environ(), clientVariable+"="+client)
		output, err := child.CombinedOutput()
		if err == nil || !strings.Contains(string(output), "hangs in virtual time: "+client+" holds a mutex") {
			t.Errorf("%s: %v:\n%s", client, err, output)
		}
	}
}
