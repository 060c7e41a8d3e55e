//go:build interop

package interop

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/wholebatch"
	"odradek/node/record"
)

var pastTransactions = flag.Int("past-transactions", 100_000,
	"number of transactions in the logs of the coordinators that fail over; at most 32 million")

// loadTimeout bounds the recovery or the load of gigabytes on a busy machine.
const loadTimeout = 10 * time.Minute

const pastIDs = 1000 // transactional ids

// The test logs how long the failover takes. The logs are not compacted, which is the worst case.
func TestCoordinatorsFailOverWithManyPastTransactions(t *testing.T) {
	// a journal would restore the end of a log
	c := startCluster(t, 3, "log.cleaner.enable=false", "odradek.journal.bytes=0")
	cl := c.client(kgo.RetryBackoffFn(func(int) time.Duration { return 50 * time.Millisecond }),
		kgo.RequestRetries(10_000))
	var ids []string
	for i := range pastIDs {
		ids = append(ids, fmt.Sprint("id-", i))
		req := kmsg.NewPtrInitProducerIDRequest()
		req.TransactionalID, req.TransactionTimeoutMillis = &ids[i], 60_000
		resp, err := req.RequestWith(testContext(t), cl)
		must(t, err)
		must(t, kerr.ErrorForCode(resp.ErrorCode))
	}
	epochs := int16(*pastTransactions / pastIDs)
	c.restartWithPastTransactions(epochs)
	t.Log(time.Now().Format(time.TimeOnly), "the logs are written")
	c.spreadCoordinators()
	c.awaitEpochs(c.nodes, ids, epochs)
	victim, moved := c.leader("__transaction_state", 0), 0
	for _, p := range c.partitions("__transaction_state") {
		if c.nodes[p.Leader-1] == victim {
			moved++
		}
	}
	others := slices.DeleteFunc(slices.Clone(c.nodes), func(s *server) bool { return s == victim })
	t.Log(time.Now().Format(time.TimeOnly), "the coordinators are loaded")
	start := time.Now()
	victim.kill9()
	c.awaitEpochs(others, ids, epochs)
	t.Logf("%d past transactions, %d of 50 partitions moved: all ids are served %v after kill -9",
		*pastTransactions, moved, time.Since(start).Round(time.Millisecond))
}

// restartWithPastTransactions appends some transactions of each id to the files of all replicas.
func (c *cluster) restartWithPastTransactions(each int16) {
	for _, s := range c.nodes {
		s.suspend() // so that no leader changes
	}
	for _, s := range c.nodes {
		s.kill9()
	}
	for p := range 50 {
		name := fmt.Sprintf("__transaction_state-%d/%020d.log", p, 0)
		segment, err := os.ReadFile(filepath.Join(c.nodes[0].data, name))
		must(c.t, err)
		segment = appendTransactions(c.t, segment, each)
		for _, s := range c.nodes {
			must(c.t, os.WriteFile(filepath.Join(s.data, name), segment, 0o644))
		}
	}
	for _, s := range c.nodes {
		s.start()
	}
	for _, s := range c.nodes {
		select { // the start checks all new records, which may take longer than startTimeout
		case <-s.Ready():
		case <-s.Exited():
		}
		s.awaitReady()
	}
}

// spreadCoordinators lets the preferred replicas lead.
func (c *cluster) spreadCoordinators() {
	isPending := func(p kadm.PartitionDetail) bool { return p.Leader != p.Replicas[0] || len(p.ISR) < len(p.Replicas) }
	for start := time.Now(); time.Since(start) < loadTimeout; time.Sleep(time.Second) {
		if all := c.partitions("__transaction_state"); len(all) > 0 && !slices.ContainsFunc(all, isPending) {
			return
		}
		_, err := c.admin.ElectLeaders(testContext(c.t), kadm.ElectPreferredReplica, nil)
		must(c.t, err)
	}
	c.t.Fatal("not all replicas are in sync")
}

// appendTransactions appends some transactions of each id in a segment.
func appendTransactions(t *testing.T, segment []byte, each int16) []byte {
	var ids []record.Record
	var last record.Batch
	for b, err := range record.Batches(segment) {
		must(t, err)
		for r, err := range wholebatch.Records(b, nil, 0) {
			must(t, err)
			ids, last = append(ids, r), b
		}
	}
	for epoch := range each {
		for _, id := range ids {
			v := committedTransaction(t, id, epoch)
			v.Assign(last.NextOffset(), last.PartitionLeaderEpoch())
			segment, last = append(segment, v.Batch...), v.Batch
		}
	}
	return segment
}

// committedTransaction returns a batch with the three records of a transaction. r is any record of its id.
func committedTransaction(t *testing.T, r record.Record, epoch int16) record.Validated {
	v, b := kmsg.NewTxnMetadataValue(), record.NewBuilder(nil)
	err := v.ReadFrom(r.Value)
	add := func(state kmsg.TransactionState, epoch int16, topics ...kmsg.TxnMetadataValueTopic) {
		v.State, v.ProducerEpoch, v.Topics, v.ClientTransactionVersion = state, epoch, topics, 2
		b.Append(record.Record{Timestamp: r.Timestamp, Key: r.Key, Value: v.AppendTo(nil)})
	}
	topic := kmsg.TxnMetadataValueTopic{Topic: "t", Partitions: []int32{0}}
	add(kmsg.TransactionStateOngoing, epoch, topic)
	add(kmsg.TransactionStatePrepareCommit, epoch+1, topic)
	add(kmsg.TransactionStateCompleteCommit, epoch+1)
	batch, buildErr := b.Build()
	if err != nil || buildErr != nil {
		t.Fatal(err, buildErr)
	}
	return record.Validated{Batch: batch}
}

// awaitEpochs waits until each id has a coordinator among some nodes, which must know its last transaction.
func (c *cluster) awaitEpochs(nodes []*server, ids []string, epoch int16) {
	var brokers []*kgo.Broker
	for _, s := range nodes {
		brokers = append(brokers, s.client().SeedBrokers()[0])
	}
	for i, start := 0, time.Now(); len(ids) > 0; i++ {
		time.Sleep(20*time.Millisecond + min(time.Since(start)/50, time.Second))
		if time.Since(start) > loadTimeout {
			c.t.Fatalf("%d ids have no coordinator", len(ids))
		}
		resp, err := (&kmsg.DescribeTransactionsRequest{TransactionalIDs: ids}).RequestWith(testContext(c.t),
			brokers[i%len(brokers)])
		must(c.t, err)
		ids = nil
		for _, x := range resp.TransactionStates {
			if x.ErrorCode != 0 {
				ids = append(ids, x.TransactionalID)
			} else if x.State != "CompleteCommit" || x.ProducerEpoch != epoch {
				c.t.Fatalf("not the transaction of epoch %d: %+v", epoch, x)
			}
		}
	}
}
