package examples

import (
	"context"
	"flag"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/kafkatest"
)

// start starts three nodes and the application.
func start(t testing.TB, application Application) *kafkatest.Cluster {
	cluster := kafkatest.StartCluster(t, 3)
	cluster.CreateTopics(3, "orders", "invoices")
	cluster.Run(func(ctx context.Context) error { return application(ctx, cluster.ClientOptions()) })
	return cluster
}

func order(i int) *kgo.Record {
	return kgo.KeyStringRecord(fmt.Sprint("customer-", i%7), fmt.Sprint("order-", i))
}

func TestCommittingBeforeProcessingLosesOrders(t *testing.T) {
	demonstrate(t, BillAfterCommit, "lost", func(t testing.TB, application Application, hasFault bool) {
		cluster := start(t, application)
		if hasFault {
			cluster.FailRequest(kmsg.Produce, kerr.UnknownServerError, kafkatest.ForTopic("invoices"))
		}
		cluster.Produce("orders", order(1))
		cluster.AtLeastOnce(t, "orders", "invoices", kafkatest.SameValue)
	})
}

func TestRetryingWithoutIdempotenceRepeatsInvoices(t *testing.T) {
	demonstrate(t, BillWithoutIdempotence, "repeated", func(t testing.TB, application Application, hasFault bool) {
		cluster := start(t, application)
		if hasFault {
			cluster.DropResponse(kmsg.Produce, kafkatest.ForTopic("invoices"))
		}
		cluster.Produce("orders", order(1))
		cluster.ExactlyOnce(t, "orders", "invoices", kafkatest.SameValue)
	})
}

func TestReadingUncommittedRecordsBillsAFailedOrder(t *testing.T) {
	demonstrate(t, BillUncommitted, "read uncommitted", func(t testing.TB, application Application, hasFault bool) {
		cluster := start(t, application)
		if hasFault {
			cluster.FailRequest(kmsg.EndTxn, kerr.TransactionAbortable, kafkatest.FromClient("shop"))
		}
		for i := range 2 { // a new producer aborts what the one before has left open
			shop := cluster.Client(kgo.ClientID("shop"), kgo.TransactionalID("shop"), kgo.DefaultProduceTopic("orders"))
			if err := produceInTransaction(t.Context(), shop, order(i)); err != nil {
				t.Logf("the customer is informed that order %d has failed: %v", i, err)
			}
		}
		cluster.ExactlyOnce(t, "orders", "invoices", kafkatest.SameValue)
	})
}

var showFailures = flag.Bool("show-failures", false, "let the tests of the mistakes fail")

// demonstrate runs a test three times in virtual time: the mistake passes without the fault and fails with it, and
// Bill passes with it. The test of an application needs only the last.
func demonstrate(t *testing.T, mistake Application, finding string, test func(testing.TB, Application, bool)) {
	run := func(name string, f func(*testing.T)) { t.Run(name, func(t *testing.T) { synctest.Test(t, f) }) }
	run("mistake without fault", func(t *testing.T) { test(t, mistake, false) })
	run("mistake with fault", func(t *testing.T) {
		if *showFailures {
			test(t, mistake, true)
			return
		}
		expected := &expectedFailure{TB: t}
		test(expected, mistake, true)
		if !strings.Contains(expected.text, "1 "+finding+":") || !strings.Contains(expected.text, "fault just before") {
			t.Errorf("the result is %q, want %q and its fault", expected.text, finding)
		}
	})
	run("correction with fault", func(t *testing.T) { test(t, Bill, true) })
}

// expectedFailure keeps the result of a check instead of failing.
type expectedFailure struct {
	testing.TB
	text string
}

func (e *expectedFailure) Error(args ...any) { e.text = fmt.Sprint(args...) }
