package scenario_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/recovery"
	"odradek/node/tier"
	"odradek/sim/world"
)

// newSparseCluster returns a cluster with a tiered topic whose partitions have one replica each.
func newSparseCluster(t *testing.T, partitions int, settings ...config.Setting) *rackCluster {
	c := newRackCluster(t, settings...)
	var replicas [][]int32
	for i := range partitions {
		replicas = append(replicas, allReplicas[i%3:][:1])
	}
	c.create(replicas...)
	c.configure("remote.storage.enable=true")
	return c
}

// produceToAll appends a record to each partition of newSparseCluster.
func (c *rackCluster) produceToAll(partitions int, value string) {
	c.t.Helper()
	b := record.NewBuilder(nil)
	b.Append(record.Record{Timestamp: c.w.WallClock(), Value: []byte(value)})
	batch, err := b.Build()
	if err != nil {
		c.t.Fatal(err)
	}
	for node := range min(3, partitions) {
		req := produceRequest(nil)
		t := &req.Topics[0]
		t.Partitions = nil
		for i := node; i < partitions; i += 3 {
			t.Partitions = append(t.Partitions, kmsg.ProduceRequestTopicPartition{Partition: int32(i), Records: batch})
		}
		hasFailed := func(p kmsg.ProduceResponseTopicPartition) bool { return p.ErrorCode != 0 }
		got := c.request(node, req).(*kmsg.ProduceResponse).Topics[0]
		if slices.ContainsFunc(got.Partitions, hasFailed) {
			c.t.Fatalf("%+v", got)
		}
	}
}

func (c *rackCluster) countStoreRequests() (n int) {
	for _, requests := range c.w.Store.Requests {
		n += requests
	}
	return n
}

// Case K6 of issue 62, with the default intervals.
func TestSparsePartitionsShareTheirRequestsAndObjects(t *testing.T) {
	const partitions, uploads, recordsPerUpload = 300, 3, 10
	c := newSparseCluster(t, partitions, storeSettings[0])
	before, value := c.countStoreRequests(), strings.Repeat("x", 200)
	for range uploads*recordsPerUpload + 2 {
		c.produceToAll(partitions, value)
		c.runFor(30 * time.Second)
	}
	requests, objects := c.countStoreRequests()-before, len(c.w.Store.Keys(""))
	t.Logf("%d requests, %d objects", requests, objects)
	if requests > partitions*uploads/2 || objects > partitions/3 {
		t.Errorf("%d uploads of %d partitions need %d requests and %d objects", uploads, partitions, requests, objects)
	}
	for i := range int32(partitions) {
		if end := c.w.NewestImage().Topic("t").RemoteLog(i).End(); end < (uploads-1)*recordsPerUpload {
			t.Fatalf("partition %d is uploaded only up to offset %d", i, end)
		}
	}
}

// newTailCluster is newBackupCluster with large local segments. A tail stays for two seconds.
func newTailCluster(t *testing.T) *rackCluster {
	return newBackupCluster(t, "internal.segment.bytes=1000000", "retention.ms=-1")
}

// uploadTail writes a record, and returns its value as soon as a checkpoint has it in a tail.
func (c *rackCluster) uploadTail() string {
	c.t.Helper()
	value, end := fmt.Sprint(c.w.Now()), c.remoteLog().End()
	c.produce(value)
	c.w.RunUntil(uploadTime, func() bool { return c.remoteLog().End() > end })
	c.runFor(500 * time.Millisecond)
	if l := c.remoteLog(); !l.HasTail() || c.head().Version < l.Version {
		c.t.Fatalf("no checkpoint has a tail: %+v", l)
	}
	return value
}

func TestRareRecordsEndUpInOneSegment(t *testing.T) {
	c := newTailCluster(t)
	var values []string
	for range 5 {
		values = append(values, c.uploadTail())
		c.runFor(uploadTime)
	}
	c.runFor(history + uploadTime)
	if objects, packs := c.objects(""), c.w.Store.Keys("packs/"); len(objects) != 2 || len(packs) > 0 {
		t.Errorf("the store has %v and %v, want a page and a segment", objects, packs)
	}
	c.restore(true).expectValues(values)
}

func TestARestoredClusterCopiesATailOutOfItsPack(t *testing.T) {
	c := newTailCluster(t)
	values := []string{c.uploadTail(), c.uploadTail()}
	c.w.Store.Outage = world.ErrStoreUnavailable
	c.stopAll()
	c.w.Store.Outage = nil
	restored := c.restore(false)
	values = append(values, restored.upload(1)...)
	c.runFor(history + 2*uploadTime)
	if packs := c.w.Store.Keys("packs/"); len(packs) > 0 {
		t.Errorf("the store keeps %v", packs)
	}
	restored.restore(true).expectValues(values)
}

func TestARestoreWithoutAPackEndsBeforeItsTail(t *testing.T) {
	for name, damage := range map[string]func(*rackCluster, string){
		"missing": (*rackCluster).deleteObjects,
		"flipped": (*rackCluster).flipObject,
	} {
		t.Run(name, func(t *testing.T) {
			c := newTailCluster(t)
			values := c.upload(1)
			c.uploadTail()
			pack := tier.KeyOf(meta.PartitionKey{}, &c.remoteLog().Tail)
			c.w.Store.Outage = world.ErrStoreUnavailable
			c.stopAll()
			c.w.Store.Outage = nil
			damage(c, pack)
			if err := c.tryRestore(false, func() {}); !strings.Contains(fmt.Sprint(err), "t-0: offsets 1 to 1") {
				t.Fatalf("the error of the restore is %v", err)
			}
			restored := c.restoreAsOf(math.MaxInt64, recovery.Request{AllowsMissing: true})
			values = append(values, restored.upload(1)...)
			restored.restore(true).expectValues(values)
		})
	}
}

func TestTheRecordsOfALostPackStayOnTheDisks(t *testing.T) {
	c := newTieredCluster(t, allReplicas, "local.retention.ms=2000")
	values := []string{c.uploadTail()}
	c.runFor(time.Second)
	c.deleteObjects("packs/")
	c.runFor(2 * uploadTime)
	c.expectTiers(0, 1, 0, -1)
	c.expectValues(values)
}

func TestAMissingHeadIsWrittenAgainIfAllRecordsAreInPacks(t *testing.T) {
	c := newTieredCluster(t, allReplicas, "retention.ms=-1")
	values := []string{c.uploadTail()}
	c.deleteObjects("head") // with its copies
	c.runFor(uploadTime)
	c.restore(true).expectValues(values)
}

func TestLocalDamageDoesNotReplaceAnUploadedTail(t *testing.T) {
	c := newRackCluster(t, storeSettings...)
	c.create([]int32{1})
	c.configure("cleanup.policy=compact")
	keys := []string{"in a segment", "in the tail", "after the damage"}
	for i, key := range keys {
		if i == 2 {
			c.w.Nodes()[0].Disk().Garble("/data/t-0", []byte(keys[1]))
		}
		c.produceKey(key, []byte(key))
		c.runFor(2 * uploadTime)
	}
	c.restore(true).expectValues(keys)
}
