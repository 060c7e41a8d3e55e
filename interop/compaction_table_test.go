//go:build interop

package interop

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// eagerCleaner are the properties of a broker that compacts all records of all compacted topics
// within a second, and removes tombstones a second later.
var eagerCleaner = []string{
	"log.cleaner.backoff.ms=100", "log.cleaner.max.compaction.lag.ms=500", "log.cleaner.delete.retention.ms=1000",
	"replica.lag.time.max.ms=3000", "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
	"group.initial.rebalance.delay.ms=0",
}

// table writes to the compacted topic "table", and knows the value that each key must have.
type table struct {
	*cluster
	rng       *rand.Rand
	producers []*kgo.Client // the first one is transactional
	values    map[string]string
	writes    int
}

// startTable starts a cluster with eagerCleaner in which each node has a replica of the table.
func startTable(t *testing.T, nodes int, properties ...string) *table {
	c := startCluster(t, nodes, slices.Concat(fastFailureDetection, eagerCleaner, properties)...)
	c.create("table", 1, min(nodes, 2), []int32{1, 2, 3}[:nodes]...)
	x := &table{cluster: c, rng: rand.New(rand.NewPCG(envNumber(t, "ODRADEK_SEED", 1), 0)), values: map[string]string{}}
	x.configure("cleanup.policy", "compact")
	x.configure("segment.bytes", "1048576")
	x.connect()
	return x
}

// connect creates new producers.
func (x *table) connect() {
	x.producers = []*kgo.Client{x.client(kgo.TransactionalID("table"), kgo.RequestRetries(1000))}
	for _, name := range append([]string{"none"}, everyCodec...) {
		x.producers = append(x.producers, x.client(kgo.ProducerBatchCompression(codecs[name].codec)))
	}
}

func (x *table) configure(name, value string) {
	x.t.Helper()
	results, err := x.admin.AlterTopicConfigs(testContext(x.t),
		[]kadm.AlterConfig{{Name: name, Value: &value}}, "table")
	must(x.t, err)
	must(x.t, results[0].Err)
}

// write produces batches with any codec: plain, committed or aborted ones.
func (x *table) write(batches int) {
	x.t.Helper()
	for range batches {
		records, commit := x.nextRecords(), kgo.TryCommit
		if p := x.producers[0]; x.rng.IntN(3) == 0 {
			commit = x.rng.IntN(2) == 0
			must(x.t, p.BeginTransaction())
			must(x.t, p.ProduceSync(testContext(x.t), records...).FirstErr())
			must(x.t, p.EndTransaction(testContext(x.t), commit))
		} else {
			p = x.producers[1+x.rng.IntN(len(x.producers)-1)]
			must(x.t, p.ProduceSync(testContext(x.t), records...).FirstErr())
		}
		if commit {
			applyRecords(x.values, records)
		}
	}
}

// nextRecords returns updates and tombstones. The number of keys grows, so that few mistakes are
// hidden by a later record.
func (x *table) nextRecords() (records []*kgo.Record) {
	for range 1 + x.rng.IntN(40) {
		x.writes++
		r := &kgo.Record{Topic: "table", Key: fmt.Append(nil, x.rng.IntN(10+x.writes/3))}
		if x.rng.IntN(4) > 0 {
			r.Value = fmt.Appendf(nil, "%-3000d", x.writes)
		}
		records = append(records, r)
	}
	return records
}

func applyRecords(values map[string]string, records []*kgo.Record) {
	for _, r := range records {
		if r.Value == nil {
			delete(values, string(r.Key))
		} else {
			values[string(r.Key)] = strings.TrimSpace(string(r.Value))
		}
	}
}

// awaitCleaned waits until each of the replicas has exactly one record for each key with a value.
func (x *table) awaitCleaned(replicas ...*server) {
	x.t.Helper()
	for _, s := range replicas {
		s.awaitLog("table", func(records []*kgo.Record) error {
			if err := x.compare(records); err != nil {
				return err
			}
			return checkCleaned(records)
		})
	}
}

// compare returns an error unless the records result in the values of the table.
func (x *table) compare(records []*kgo.Record) error {
	have := map[string]string{}
	applyRecords(have, records)
	for _, key := range slices.AppendSeq(slices.Sorted(maps.Keys(have)), maps.Keys(x.values)) {
		if have[key] != x.values[key] {
			return fmt.Errorf("key %s has the value %q, want %q (%d keys, want %d)",
				key, have[key], x.values[key], len(have), len(x.values))
		}
	}
	return nil
}

// checkCleaned returns an error if there are replaced records or tombstones, or no records.
func checkCleaned(records []*kgo.Record) error {
	values := map[string]string{}
	applyRecords(values, records)
	if len(values) < len(records) || len(records) == 0 {
		return fmt.Errorf("%d records for %d keys", len(records), len(values))
	}
	return nil
}

// awaitLog waits until the committed records in the node's replica of partition 0 pass a check.
func (s *server) awaitLog(topic string, check func([]*kgo.Record) error) {
	s.t.Helper()
	c := s.client()
	defer c.Close()
	awaitSuccess(s.t, awaitTimeout, func() error {
		records, err := readReplica(testContext(s.t), c, topic)
		if err == nil {
			err = check(records)
		}
		if err != nil {
			time.Sleep(400 * time.Millisecond) // reading is expensive
			return fmt.Errorf("%s on node %d: %w", topic, s.id, err)
		}
		return nil
	})
}

// readReplica reads partition 0 from the client's seed broker, leader or not, with read_committed.
func readReplica(ctx context.Context, c *kgo.Client, topic string) (all []*kgo.Record, err error) {
	metadata, err := kadm.NewClient(c).Metadata(ctx, topic)
	if err != nil {
		return nil, err
	}
	req, part := kmsg.NewPtrFetchRequest(), kmsg.NewFetchRequestTopicPartition()
	req.IsolationLevel, part.PartitionMaxBytes = 1, 1<<20
	for {
		req.Topics = []kmsg.FetchRequestTopic{
			{TopicID: metadata.Topics[topic].ID, Partitions: []kmsg.FetchRequestTopicPartition{part}},
		}
		resp, err := req.RequestWith(ctx, c.SeedBrokers()[0])
		if err == nil {
			err = kerr.ErrorForCode(resp.ErrorCode)
		}
		if err != nil {
			return nil, err
		}
		opts := kgo.ProcessFetchPartitionOpts{Offset: part.FetchOffset, IsolationLevel: kgo.ReadCommitted()}
		fetched, next := kgo.ProcessFetchPartition(opts, &resp.Topics[0].Partitions[0], kgo.DefaultDecompressor(), nil)
		all = append(all, fetched.Records...)
		if fetched.Err != nil || next >= fetched.HighWatermark {
			return all, fetched.Err
		}
		if next == part.FetchOffset {
			return nil, fmt.Errorf("no batch at offset %d, below the high watermark %d", next, fetched.HighWatermark)
		}
		part.FetchOffset = next
	}
}
