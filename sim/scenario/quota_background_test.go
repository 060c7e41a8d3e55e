package scenario_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/record"
	"odradek/node/wire"
)

// produceZeros appends a batch of some hundred bytes that is charged 16 ms whenever it is read.
func (c *rackCluster) produceZeros(key string) {
	b := record.NewBuilder(record.NewCompressor())
	b.Codec = record.Zstd
	b.Append(record.Record{Timestamp: 1, Value: make([]byte, 8<<20)})
	b.Append(record.Record{Timestamp: c.w.WallClock(), Key: []byte(key)})
	batch, err := b.Build()
	if err != nil || c.produceBatch(batch) != 0 {
		c.t.Fatalf("the batch was not produced: %v", err)
	}
	c.runFor(200 * time.Millisecond) // until all shards know of it
}

// expectThrottled sets a quota for request time, and checks that some work takes at least 5 s with it.
func (c *rackCluster) expectThrottled(percentage float64, work func()) {
	c.t.Helper()
	c.setDefaultQuota("request_percentage", percentage)
	began := c.w.Now()
	work()
	if took := c.w.Now() - began; took < 5*time.Second || took > time.Minute {
		c.t.Errorf("the work took %v", took)
	}
}

func TestDecompressionOfProducedBatchesCountsAsRequestTime(t *testing.T) {
	c := newQuotaCluster(t)
	c.expectThrottled(1, func() {
		for range 6 {
			c.produceZeros("k")
		}
	})
}

func TestLookupsByTimeCountAsRequestTime(t *testing.T) {
	c := newQuotaCluster(t)
	c.produceZeros("k")
	c.expectThrottled(1, func() {
		for range 7 {
			if got := c.lookUp(2); got.ErrorCode != 0 || got.Offset != 1 {
				t.Fatalf("%+v", got)
			}
			c.runFor(200 * time.Millisecond)
		}
	})
}

func TestReadingKeysForAShareGroupWaitsForTheQuota(t *testing.T) {
	q := newWorkQueue(newQuotaCluster(t), "odradek.share.ordering=key")
	for i := range 7 {
		q.produceZeros(fmt.Sprint(i))
	}
	q.expectThrottled(1, func() {
		w := q.newWorker()
		for range 5 { // the first ones may end before the state of the group is loaded
			w.send(&w.next)
			resp := w.receive(&w.next).(*kmsg.ShareFetchResponse)
			if len(resp.Topics) > 0 && len(resp.Topics[0].Partitions[0].AcquiredRecords) > 0 {
				return
			}
		}
		t.Fatal("no records")
	})
}

func TestLoadsFromTheStoreCountAsRequestTime(t *testing.T) {
	c := newRackCluster(t, append([]config.Setting{{Key: "quota.window.num", Value: "2"}}, storeSettings...)...)
	c.create(allReplicas)
	c.configure("internal.segment.bytes=1024", "remote.storage.enable=true", "local.retention.ms=1")
	c.upload(7)
	c.runFor(uploadTime)
	c.expectThrottled(0.1, func() {
		for offset, tries := int64(0), 0; offset < 6 && tries < 200; tries++ {
			if len(c.fetch(c.leader, c.leader, 12, offset, -1, 100*time.Millisecond).RecordBatches) > 0 {
				offset++
			}
		}
	})
}

func TestStoredStateCountsAsRequestTime(t *testing.T) {
	group := strings.Repeat("g", 32_000)
	for name, prepare := range map[string]func(*rackCluster) (store func(i int)){
		"offsets": func(c *rackCluster) func(int) {
			node := c.commitOffset(group, 1, 0)
			return func(i int) { c.request(node, commitRequest(group, int64(i), "")) }
		},
		"configs": func(c *rackCluster) func(int) {
			const kind, key = kmsg.ConfigResourceTypeGroupConfig, "consumer.session.timeout.ms"
			return func(i int) { c.request(0, configRequest(kind, group, key, fmt.Sprint(45_000+i))) }
		},
		"segments": func(c *rackCluster) func(int) {
			c.configure("segment.ms=1")
			return func(int) { c.put(nil) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newQuotaCluster(t, fewCoordinators...)
			store := prepare(c)
			c.expectThrottled(1, func() {
				for i := range 60 {
					store(i)
					c.runFor(20 * time.Millisecond)
				}
			})
		})
	}
}

func TestALongCleaningDoesNotStopThoseOfOtherTopics(t *testing.T) {
	c := newRackCluster(t,
		[]config.Setting{{Key: "log.cleanup.policy", Value: "compact"}, {Key: "log.cleaner.backoff.ms", Value: "500"},
			{Key: "log.cleaner.max.compaction.lag.ms", Value: "2000"},
			{Key: "log.cleaner.io.max.bytes.per.second", Value: "1000"}}...)
	c.create([]int32{1}) // that node has one shard
	fill := func(topic string) {
		create := &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 10_000}
		create.Topics = []kmsg.CreateTopicsRequestTopic{{
			Topic: topic, NumPartitions: -1, ReplicationFactor: -1,
			ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{1}}},
		}}
		c.request(0, create)
		c.runFor(time.Second)
		for i := range 100 {
			b := record.NewBuilder(nil)
			b.Append(record.Record{Timestamp: c.w.WallClock(), Key: fmt.Appendf(nil, "%500d", i)})
			batch, err := b.Build()
			req := produceRequest(batch)
			req.Topics[0].Topic = topic
			if err != nil || wire.ErrorCode(c.request(0, req)) != 0 {
				t.Fatalf("the batch was not produced: %v", err)
			}
		}
	}
	for _, topic := range []string{"long", "longer"} { // each needs minutes
		fill(topic)
	}
	c.runFor(5 * time.Second)
	c.put([]byte("1"))
	c.put([]byte("2"))
	c.runFor(30 * time.Second)
	c.expectOnDisk(0, "2")
}
