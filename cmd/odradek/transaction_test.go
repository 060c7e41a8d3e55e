package main

import (
	"context"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"odradek/node/record"
)

// number matches times, which differ between two runs.
var number = regexp.MustCompile(`\d{4,}`)

// table returns the output of a command with single spaces, and N for large numbers.
func (at odradekCLI) table(t *testing.T, args ...string) string {
	t.Helper()
	var lines []string
	for line := range strings.Lines(number.ReplaceAllString(at.mustRun(t, "", args...), "N")) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return strings.Join(lines, "\n")
}

// openTransaction begins a transaction with one record in a topic, and returns its producer.
func openTransaction(ctx context.Context, t *testing.T, addr, topic string) *kgo.Client {
	cl, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.TransactionalID("payments"),
		kgo.TransactionTimeout(time.Minute), kgo.DefaultProduceTopic(topic))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cl.Close)
	if err := cl.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	if err := cl.ProduceSync(ctx, kgo.StringRecord("v")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	return cl
}

func TestTransactionsAreListedDescribedAndAborted(t *testing.T) {
	forEachBroker(t, func(t *testing.T, addr string) {
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		at := odradekCLI(addr)
		at.mustRun(t, "", "topic", "create", "orders")
		producer := openTransaction(ctx, t, addr, "orders")
		const listed = "TransactionalId Coordinator ProducerId TransactionState"
		for args, want := range map[string]string{
			"transaction list": listed + "\npayments 1 0 Ongoing",
			"transaction list --transactional-id-pattern pay.*": listed + "\npayments 1 0 Ongoing",
			"transaction list --transactional-id-pattern pay":   listed,
			"transaction list --duration-filter 600000":         listed,
			"transaction find-hanging --max-transaction-timeout 0": "Topic Partition ProducerId ProducerEpoch " +
				"CoordinatorEpoch StartOffset LastTimestamp Duration(min)",
			"transaction describe-producers orders -p 0": "ProducerId ProducerEpoch LatestCoordinatorEpoch " +
				"LastSequence LastTimestamp CurrentTransactionStartOffset\n0 0 -1 0 N 0",
		} {
			if got := at.table(t, strings.Fields(args)...); got != want {
				t.Errorf("%s:\n%s\nwant\n%s", args, got, want)
			}
		}
		if got := at.table(t, "transaction", "describe", "payments"); !strings.HasPrefix(got,
			"CoordinatorId TransactionalId ProducerId ProducerEpoch TransactionState "+
				"TransactionTimeoutMs CurrentTransactionStartTimeMs TransactionDurationMs TopicPartitions\n"+
				"1 payments 0 0 Ongoing N N ") || !strings.HasSuffix(got, " orders-0") {
			t.Errorf("described as\n%s", got)
		}
		_, errs := at.mustFail(t, 1, "", "transaction", "describe", "unknown")
		if !strings.Contains(errs, "TRANSACTIONAL_ID_NOT_FOUND") {
			t.Errorf("an unknown id: %s", errs)
		}
		at.mustRun(t, "", "transaction", "abort", "orders", "-p", "0", "--start-offset", "0")
		got := at.table(t, "transaction", "describe-producers", "orders", "-p", "0")
		if !strings.HasSuffix(got, " None") {
			t.Errorf("after the abort:\n%s", got)
		}
		if err := producer.EndTransaction(ctx, kgo.TryAbort); err != nil {
			t.Errorf("the producer cannot go on: %v", err)
		}
	})
}

func TestLinesOfATransactionAreCommittedTogether(t *testing.T) {
	forEachBroker(t, func(t *testing.T, addr string) {
		at := odradekCLI(addr)
		at.mustRun(t, "", "topic", "create", "orders")
		produce := []string{"produce", "orders", "-K", ":", "--transactional-id", "payments"}
		at.mustRun(t, "k:1\nk:2\n", produce...)
		if _, errs := at.mustFail(t, 1, "k:3\nbad\n", produce...); !strings.Contains(errs, "line 2") {
			t.Errorf("it says %s", errs)
		}
		at.mustRun(t, "k:4\n", produce...)
		for level, want := range map[string]string{"read_committed": "1 2 4", "read_uncommitted": "1 2 3 4"} {
			got := strings.Fields(at.mustRun(t, "", "consume", "orders", "--from-beginning",
				"-e", "--isolation-level", level))
			if strings.Join(got, " ") != want {
				t.Errorf("%s: %q", level, got)
			}
		}
	})
}

func TestWrongTransactionsAreNotAborted(t *testing.T) {
	at := odradekCLI(startNode(t))
	at.mustRun(t, "", "topic", "create", "orders")
	for args, want := range map[string]string{
		"find-hanging missing":                "UNKNOWN_TOPIC_OR_PARTITION",
		"find-hanging -p 0":                   "exactly one topic",
		"abort orders -p 0":                   "missing transaction",
		"abort orders -p 1 --start-offset 0":  "UNKNOWN_TOPIC_OR_PARTITION",
		"abort orders -p 0 --start-offset 0":  "no open transaction of orders-0 begins at offset 0",
		"abort orders -p 0 --start-offset=-1": "no open transaction",
	} {
		_, errs := at.mustFail(t, 1, "", append([]string{"transaction"}, strings.Fields(args)...)...)
		if !strings.Contains(errs, want) {
			t.Errorf("%s: %s", args, errs)
		}
	}
}

// produceHanging writes a record in a transaction that no coordinator knows. That needs a node that does
// not verify transactions, and an old client.
func produceHanging(ctx context.Context, t *testing.T, addr, topic string, sequence int32) {
	b := record.NewBuilder(nil)
	b.ProducerID, b.ProducerEpoch, b.BaseSequence, b.Transactional = 7000, 3, sequence, true
	b.Append(record.Record{Value: []byte("v"), Timestamp: time.Now().Add(-time.Hour).UnixMilli()})
	batch, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	cl, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.MaxVersions(kversion.V3_8_0()))
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	req := kmsg.NewPtrProduceRequest()
	req.TransactionID, req.Acks, req.TimeoutMillis = new("forgotten"), -1, 10000
	req.Topics = []kmsg.ProduceRequestTopic{
		{Topic: topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}}},
	}
	resp, err := cl.Broker(1).Request(ctx, req)
	if err != nil {
		t.Fatal(err)
	}
	if p := resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0]; p.ErrorCode != 0 {
		t.Fatalf("produce: %v", p)
	}
}

func TestAHangingTransactionIsFoundAndAborted(t *testing.T) {
	addr := startNode(t, "transaction.partition.verification.enable=false")
	at := odradekCLI(addr)
	at.mustRun(t, "", "topic", "create", "orders")
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	for i, args := range []string{"--start-offset 0", "--producer-id 7000 --producer-epoch 3 --coordinator-epoch=-1"} {
		produceHanging(ctx, t, addr, "orders", int32(i))
		at.mustRun(t, "committed\n", "produce", "orders")
		got := at.table(t, "transaction", "find-hanging")
		if !strings.Contains(got, "\norders 0 N 3 ") || !strings.HasSuffix(got, " N 60") {
			t.Errorf("found:\n%s", got)
		}
		read := []string{"consume", "orders", "--from-beginning", "-e", "--isolation-level", "read_committed"}
		if got := at.mustRun(t, "", read...); strings.Count(got, "committed") != i {
			t.Errorf("read before the abort: %q", got)
		}
		at.mustRun(t, "", append([]string{"transaction", "abort", "orders", "-p", "0"}, strings.Fields(args)...)...)
		if got := at.mustRun(t, "", read...); got != strings.Repeat("committed\n", i+1) {
			t.Errorf("read after the abort: %q", got)
		}
		if got := at.table(t, "transaction", "find-hanging", "orders", "-p", "0"); strings.Contains(got, "\n") {
			t.Errorf("found after the abort:\n%s", got)
		}
	}
}
