//go:build interop

package interop

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const lastValue = "last" // of the record after which readCommittedValues ends

// readCommittedValues returns the values that a read_committed consumer gets from partition 0 of a topic.
// It appends a record without a transaction to find the end.
func readCommittedValues(t *testing.T, c *cluster, topic string) (values []string) {
	t.Helper()
	ctx := testContext(t)
	last := &kgo.Record{Topic: topic, Value: []byte(lastValue)}
	must(t, c.client().ProduceSync(ctx, last).FirstErr())
	cl := c.client(kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: {0: kgo.NewOffset().At(0)}}))
	for ctx.Err() == nil {
		for _, r := range pollRecords(t, ctx, cl) {
			switch {
			case r.Offset == last.Offset:
				return values
			case string(r.Value) != lastValue:
				values = append(values, string(r.Value))
			}
		}
	}
	t.Fatalf("the consumer has not reached the end: %v", values)
	return nil
}

// transactionalProducer returns a producer to partition 0 with this timeout of its transactions.
func (c *cluster) transactionalProducer(topic, id string, timeout time.Duration) *kgo.Client {
	return c.client(kgo.DefaultProduceTopic(topic), kgo.TransactionalID(id), kgo.TransactionTimeout(timeout),
		kgo.ProducerBatchCompression(kgo.NoCompression()))
}

// runTransaction produces values in a transaction and ends it.
func runTransaction(t *testing.T, cl *kgo.Client, end kgo.TransactionEndTry, values ...string) {
	t.Helper()
	must(t, cl.BeginTransaction())
	for _, v := range values {
		must(t, cl.ProduceSync(testContext(t), kgo.StringRecord(v)).FirstErr())
	}
	must(t, cl.EndTransaction(testContext(t), end))
}

func TestAnOpenTransactionSurvivesARestartOfAllNodes(t *testing.T) {
	c := startCluster(t, 3, fastFailureDetection...)
	for _, end := range []kgo.TransactionEndTry{kgo.TryCommit, kgo.TryAbort} {
		topic := fmt.Sprintf("commit-%v", end)
		c.create(topic, 1, 2, 1, 2, 3)
		p := c.transactionalProducer(topic, topic, time.Minute)
		runTransaction(t, p, kgo.TryCommit, "committed")
		runTransaction(t, p, kgo.TryAbort, "aborted")
		must(t, p.BeginTransaction())
		must(t, p.ProduceSync(testContext(t), kgo.StringRecord("open")).FirstErr())
		for _, s := range c.nodes {
			s.kill9()
		}
		for _, s := range c.nodes {
			s.start()
		}
		for _, s := range c.nodes {
			s.awaitReady()
		}
		must(t, c.client().ProduceSync(testContext(t), &kgo.Record{Topic: topic, Value: []byte("plain")}).FirstErr())
		stable, err := c.admin.ListCommittedOffsets(testContext(t), topic)
		must(t, err)
		if o, _ := stable.Lookup(topic, 0); o.Err != nil || o.Offset != 4 {
			t.Errorf("the last stable offset is %d, not that of the open transaction: 4 (%v)", o.Offset, o.Err)
		}
		must(t, p.ProduceSync(testContext(t), kgo.StringRecord("continued")).FirstErr())
		must(t, p.EndTransaction(testContext(t), end))
		want := []string{"committed", "plain"}
		if end {
			want = []string{"committed", "open", "plain", "continued"}
		}
		if got := readCommittedValues(t, c, topic); !slices.Equal(got, want) {
			t.Errorf("%v were read, not %v", got, want)
		}
	}
}

func TestAProducerThatExceedsItsTimeoutIsFenced(t *testing.T) {
	c := startCluster(t, 1)
	c.create("slow", 1, 1, 1)
	p := c.transactionalProducer("slow", "slow", 2*time.Second)
	runTransaction(t, p, kgo.TryCommit, "committed")
	must(t, p.BeginTransaction())
	must(t, p.ProduceSync(testContext(t), kgo.StringRecord("too slow")).FirstErr())
	want := []string{"committed"}
	if got := readCommittedValues(t, c, "slow"); !slices.Equal(got, want) {
		t.Errorf("%v were read, not %v", got, want)
	}
	if err := p.ProduceSync(testContext(t), kgo.StringRecord("too late")).FirstErr(); err == nil {
		t.Error("the producer has written after the timeout")
	}
	if err := p.EndTransaction(testContext(t), kgo.TryCommit); err == nil {
		t.Error("the producer has committed after the timeout")
	}
	if got := readCommittedValues(t, c, "slow"); !slices.Equal(got, want) {
		t.Errorf("%v were read, not %v", got, want)
	}
}

func TestAbortedRecordsStayInvisibleWithoutTheirIndex(t *testing.T) {
	c := startCluster(t, 1)
	s := c.nodes[0]
	s.create("t", 1, "segment.bytes", "1048576")
	p := c.transactionalProducer("t", "t", time.Minute)
	var want []string
	padding := strings.Repeat("x", 100_000)
	for i := range 60 {
		value := fmt.Sprintf("%d %s", i, padding)
		if commit := i%3 == 0; commit {
			runTransaction(t, p, kgo.TryCommit, value, value)
			want = append(want, value, value)
		} else {
			runTransaction(t, p, kgo.TryAbort, value, value)
		}
	}
	for _, damage := range []func(path string) error{
		os.Remove,
		func(path string) error { return os.WriteFile(path, nil, 0o644) },
		func(path string) error { return os.WriteFile(path, []byte("no index"), 0o644) },
		func(path string) error { return os.Truncate(path, 34) },
		func(path string) error { return os.WriteFile(path, make([]byte, 340), 0o644) },
	} {
		if rand.IntN(2) == 0 {
			s.kill9()
		} else {
			s.stop()
		}
		indexes, err := filepath.Glob(filepath.Join(s.data, "t-0", "*.txnindex"))
		must(t, err)
		if len(indexes) < 3 {
			t.Errorf("there are only %d indexes", len(indexes))
		}
		for _, path := range indexes {
			must(t, damage(path))
		}
		s.startAndWait()
		if got := readCommittedValues(t, c, "t"); !slices.Equal(got, want) {
			t.Errorf("%d values were read, not %d", len(got), len(want))
		}
	}
}

func TestATransactionalProducerContinuesWithAnotherID(t *testing.T) {
	const exhausted = 32767 // epochs
	c := startCluster(t, 1)
	c.create("t", 1, 1, 1)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	cl := c.client()
	id := "t"
	var first int64
	for epoch := int16(0); epoch < exhausted-10; {
		req := kmsg.NewPtrInitProducerIDRequest()
		req.TransactionalID, req.TransactionTimeoutMillis = &id, 60_000
		resp, err := req.RequestWith(ctx, cl)
		must(t, err)
		if resp.ErrorCode == 0 {
			first, epoch = resp.ProducerID, resp.ProducerEpoch
		}
	}
	p := c.transactionalProducer("t", id, time.Minute)
	var want []string
	for i := range 30 {
		value := fmt.Sprint(i)
		runTransaction(t, p, kgo.TransactionEndTry(i%2 == 0), value)
		if i%2 == 0 {
			want = append(want, value)
		}
	}
	if next, epoch, err := p.ProducerID(ctx); err != nil || next == first {
		t.Errorf("the producer id is still %d, epoch %d (%v)", next, epoch, err)
	}
	if got := readCommittedValues(t, c, "t"); !slices.Equal(got, want) {
		t.Errorf("%v were read, not %v", got, want)
	}
}
