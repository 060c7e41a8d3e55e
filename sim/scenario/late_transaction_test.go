package scenario_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/metrics"
	"odradek/node/record"
	"odradek/sim/world"
)

// hang writes a record in a transaction that no coordinator knows. The nodes must not verify it.
func (c *rackCluster) hang() {
	c.t.Helper()
	b := record.NewBuilder(nil)
	b.ProducerID, b.ProducerEpoch, b.BaseSequence, b.Transactional = 5, 0, 0, true
	b.Append(record.Record{Timestamp: 1, Value: []byte("value")})
	batch, err := b.Build()
	if err != nil {
		c.t.Fatal(err)
	}
	req := produceRequest(batch)
	req.TransactionID = new("forgotten")
	if code := c.request(c.leader, req).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode; code != 0 {
		c.t.Fatal(kerr.ErrorForCode(code))
	}
}

// lateTransactions returns how many partitions have a late transaction, according to the metrics of a node.
func (c *rackCluster) lateTransactions(node int) int64 {
	return int64(c.readMetrics(node)[metrics.LateTransactions])
}

func TestTheLeaderReportsAHangingTransaction(t *testing.T) {
	c := newRackCluster(t, config.Setting{Key: "transaction.partition.verification.enable", Value: "false"},
		config.Setting{Key: "transaction.max.timeout.ms", Value: "60000"})
	var reports []string
	c.w.OnLog = func(n *world.Node, text string) {
		if strings.Contains(text, "read_committed") {
			reports = append(reports, text)
		}
	}
	c.create()
	c.produce("before")
	c.hang()
	c.runFor(5 * time.Minute)
	if len(reports) > 0 || c.lateTransactions(c.leader) != 0 {
		t.Fatalf("reported too early: %q", reports)
	}
	c.runFor(3 * time.Minute)
	if len(reports) != 1 ||
		!strings.HasSuffix(reports[0], ": odradek transaction abort t --partition 0 --start-offset 1") {
		t.Errorf("reports: %q", reports)
	}
	for node := range 3 {
		if got, want := c.lateTransactions(node), map[bool]int64{true: 1}[node == c.leader]; got != want {
			t.Errorf("node %d has %d partitions with late transactions, want %d", node, got, want)
		}
	}
	c.w.Nodes()[c.leader].Kill() // the next leader knows how old the transaction is
	c.runFor(2 * time.Minute)
	if len(reports) != 2 {
		t.Errorf("reports after the election: %q", reports)
	}
}
