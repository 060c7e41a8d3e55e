package scenario_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/tier/bucket"
	"odradek/sim/world"
)

var storeSettings = []config.Setting{
	{Key: "odradek.remote.url", Value: "s3://bucket"},
	{Key: "odradek.remote.upload.interval.ms", Value: "500"},
	{Key: "odradek.remote.delete.delay.ms", Value: "0"},
	{Key: "odradek.remote.timeout.ms", Value: "5000"},
	{Key: "remote.log.manager.task.interval.ms", Value: "200"},
	{Key: "replica.fetch.wait.max.ms", Value: "500"},
	{Key: "offsets.topic.num.partitions", Value: "1"},
	{Key: "transaction.state.log.num.partitions", Value: "3"},
}

// uploadTime is enough for an upload, a checkpoint and the deletions after it.
const uploadTime = 3 * time.Second

// newTieredCluster returns a cluster with a store, and a tiered topic "t" with these configs.
func newTieredCluster(t *testing.T, replicas []int32, configs ...string) *rackCluster {
	c := newRackCluster(t, storeSettings...)
	c.create(replicas)
	c.configure(append([]string{"internal.segment.bytes=1024", "remote.storage.enable=true"}, configs...)...)
	return c
}

var allReplicas = []int32{1, 2, 3}

func (c *rackCluster) configure(configs ...string) {
	c.t.Helper()
	for _, setting := range configs {
		key, value, _ := strings.Cut(setting, "=")
		c.setConfig(kmsg.ConfigResourceTypeTopic, "t", key, value)
	}
}

// upload writes records that fill a segment each, waits for their upload, and returns their values.
func (c *rackCluster) upload(n int) (values []string) {
	c.t.Helper()
	for range n {
		values = append(values, fmt.Sprintf("%-600d", c.w.Now()))
		c.produce(values[len(values)-1])
	}
	c.runFor(uploadTime)
	return values
}

func (c *rackCluster) expectValues(want []string) {
	c.t.Helper()
	if got := c.readValues(); !slices.Equal(got, want) {
		c.t.Errorf("read %d records, which differ from the %d written ones", len(got), len(want))
	}
}

func (c *rackCluster) lookUp(timestamp int64) kmsg.ListOffsetsResponseTopicPartition {
	p := []kmsg.ListOffsetsRequestTopicPartition{{CurrentLeaderEpoch: -1, Timestamp: timestamp}}
	req := &kmsg.ListOffsetsRequest{Version: 11, ReplicaID: -1}
	req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: "t", Partitions: p}}
	return c.request(c.leader, req).(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0]
}

func (c *rackCluster) expectTiers(earliest, earliestLocal, latestTiered, earliestPending int64) {
	c.t.Helper()
	got := [...]int64{c.lookUp(-2).Offset, c.lookUp(-4).Offset, c.lookUp(-5).Offset, c.lookUp(-6).Offset}
	if want := [...]int64{earliest, earliestLocal, latestTiered, earliestPending}; got != want {
		c.t.Errorf("ListOffsets -2, -4, -5 and -6 return %v, want %v", got, want)
	}
}

func (c *rackCluster) objects(kind string) []string {
	return slices.Clone(c.w.Store.Keys(fmt.Sprintf("topics/%v/0/%s", c.topic, kind)))
}

func (c *rackCluster) deleteObjects(prefix string) {
	for _, key := range slices.Clone(c.w.Store.Keys(prefix)) {
		c.w.Store.Set(key, nil)
	}
}

func (c *rackCluster) remoteLog() *meta.RemoteLog { return c.w.NewestImage().Topic("t").RemoteLog(0) }

func (c *rackCluster) deleteBefore(offset int64) {
	c.t.Helper()
	req := &kmsg.DeleteRecordsRequest{Version: 2, TimeoutMillis: 5000, Topics: []kmsg.DeleteRecordsRequestTopic{
		{Topic: "t", Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: offset}}},
	}}
	got := c.request(c.leader, req).(*kmsg.DeleteRecordsResponse).Topics[0].Partitions[0]
	if got.ErrorCode != 0 || got.LowWatermark != offset {
		c.t.Fatalf("DeleteRecords before %d: %+v", offset, got)
	}
}

func TestAStoreThatFailsDelaysOnlyReadersOfOldRecords(t *testing.T) {
	c := newTieredCluster(t, allReplicas, "local.retention.ms=1")
	c.expectTiers(0, 0, -1, 0)
	values := c.upload(5)
	c.expectTiers(0, 5, 4, -1)

	c.w.Store.Outage = world.ErrStoreTimeout
	values = append(values, c.upload(2)...)
	c.expectTiers(0, 5, 4, 5)
	if p := c.fetch(c.leader, c.leader, 13, 5, -1, 0); len(p.RecordBatches) == 0 {
		t.Errorf("a local record: %+v", p)
	}
	before := c.w.Now()
	if p := c.fetch(c.leader, c.leader, 13, 0, -1, 0); p.ErrorCode != 0 || c.w.Now()-before > time.Second {
		t.Errorf("after %v, a fetch that waits for the store: %+v", c.w.Now()-before, p)
	}
	fetched := c.fetch(c.leader, c.leader, 13, 0, -1, 8*time.Second)
	if code := kerr.KafkaStorageError.Code; fetched.ErrorCode != code || c.lookUp(0).ErrorCode != code {
		t.Errorf("after the timeout: %+v, %+v", fetched, c.lookUp(0))
	}
	c.expectMetrics(readings{metrics.RemoteStoreUsable: 0})

	c.w.Store.Outage = nil
	c.runFor(3 * uploadTime)
	c.expectTiers(0, 7, 6, -1)
	c.expectValues(values)
	c.expectMetrics(readings{metrics.RemoteStoreUsable: 3, metrics.RemoteFailingPartitions: 0})
}

// Issue 820 of Aiven's plugin.
func TestAnUploadThatHangsIsRepeated(t *testing.T) {
	c := newTieredCluster(t, allReplicas, "local.retention.ms=1")
	store := c.w.Store
	c.produce("first")
	c.w.RunUntil(uploadTime, func() bool { return len(c.objects("segments")) > 0 })
	reads := store.Requests[env.GetObject]
	c.w.RunUntil(uploadTime, func() bool { return store.Requests[env.GetObject] > reads })
	store.Outage = world.ErrStoreTimeout // the segment is being read back, and its page comes next
	c.runFor(time.Second)
	store.Outage = nil
	c.expectTiers(0, 0, -1, 0)
	c.runFor(3 * uploadTime)
	c.expectTiers(0, 1, 0, -1)
}

// KAFKA-14915, KAFKA-19795.
func TestAFetchHasSeveralRemotePartitionsWithinItsLimit(t *testing.T) {
	c := newRackCluster(t, storeSettings...)
	c.create([]int32{1}, []int32{1}, []int32{1})
	c.configure("remote.storage.enable=true", "retention.ms=-1", "local.retention.ms=1")
	id, coordinator, p := c.newRemoteProducer()
	c.commitTransaction(id, coordinator, p, 3)
	c.runFor(uploadTime)
	req := c.fetchRequest(c.leader, 13, 0, -1, 0)
	req.Topics[0].Partitions = slices.Repeat(req.Topics[0].Partitions, 3)
	req.Topics[0].Partitions[1].Partition, req.Topics[0].Partitions[2].Partition = 1, 2
	sizes := func() (all []int) {
		for _, p := range c.request(c.leader, req).(*kmsg.FetchResponse).Topics[0].Partitions {
			all = append(all, len(p.RecordBatches))
		}
		c.runFor(time.Second)
		return all
	}
	for range 9 { // they load pages, indexes and blocks
		sizes()
	}
	all := sizes()
	req.MaxBytes = int32(2 * all[0])
	if limited := sizes(); slices.Contains(all, 0) || limited[0]+limited[1]+limited[2] != int(req.MaxBytes) {
		t.Errorf("the partitions have %v bytes, and %v with a limit of %d", all, limited, req.MaxBytes)
	}
}

// KAFKA-20732.
func TestRecordsInBothTiersCountOnceForRetention(t *testing.T) {
	c := newTieredCluster(t, allReplicas, "retention.bytes=4000")
	c.upload(6)
	c.expectTiers(0, 0, 5, -1)
	c.upload(2)
	c.expectTiers(2, 2, 7, -1)
	if segments, pages := c.objects("segments"), c.objects("pages"); len(segments) != 5 || len(pages) != 1 {
		t.Errorf("beside the tail, the store has %v and %v", segments, pages)
	}
}

func TestANewReplicaCopiesOnlyTheLocalPart(t *testing.T) {
	c := newTieredCluster(t, []int32{1}, "local.retention.bytes=1")
	values := c.upload(20)
	c.assign(2)
	c.runFor(uploadTime)
	c.findLeader()
	if copied := c.readMetrics(0)[metrics.ReplicationBytesOut]; c.leader != 1 || copied > 1000 {
		t.Errorf("node %d leads, and has copied %v bytes", c.leader+1, copied)
	}
	c.expectValues(values)
}

func TestTheOnlyReplicaIsRepairedFromTheStore(t *testing.T) {
	c := newRackCluster(t, append(storeSettings, config.Setting{Key: "log.scrub.interval.ms", Value: "1000"})...)
	c.create([]int32{1})
	c.configure("internal.segment.bytes=1024", "remote.storage.enable=true")
	values := c.upload(3)
	damage := func() { c.w.Nodes()[0].Disk().Garble("/data/t-0", []byte(values[1])) }
	c.expectLogged(10*time.Second, damage, "records 1 to 1 were repaired from the object store")
	c.expectValues(values)
}

func TestDamageIsNeverUploaded(t *testing.T) {
	for _, replicas := range [][]int32{{1}, allReplicas} {
		c := newTieredCluster(t, replicas, "local.retention.ms=1")
		c.w.Store.Outage = world.ErrStoreUnavailable
		values := c.upload(3)
		c.w.Nodes()[c.leader].Disk().Garble("/data/t-0", []byte(values[1]))
		c.w.Store.Outage = nil
		c.runFor(3 * uploadTime)
		if len(replicas) == 1 {
			values = slices.Delete(values, 1, 2)
		}
		c.expectTiers(0, 3, 2, -1)
		c.expectValues(values)
	}
}

func TestALogWithLostFilesContinuesAfterItsUploadedRecords(t *testing.T) {
	c := newTieredCluster(t, []int32{1})
	values := c.upload(3)
	n := c.w.Nodes()[0]
	c.stop(n)
	n.Disk().RemoveAll("/data/t-0")
	c.restart(n)
	c.expectValues(append(values, c.upload(1)...))
}

func TestDamagedObjectsGiveErrorsUntilTheirRecordsAreDeleted(t *testing.T) {
	for _, kind := range []string{"segments", "pages"} {
		c := newTieredCluster(t, allReplicas, "local.retention.ms=1")
		c.upload(2)
		c.stopAll()
		key := c.objects(kind)[0]
		data, _ := c.w.Store.Object(key)
		data = slices.Clone(data)
		data[7] ^= 1 // of a batch: its offset, which has no checksum of its own
		c.w.Store.Set(key, data)
		c.restart(c.w.Nodes()...)
		if p := c.fetch(c.leader, c.leader, 13, 0, -1, 0); p.ErrorCode != kerr.KafkaStorageError.Code {
			t.Errorf("with damage in %s: %+v", key, p)
		}
		c.deleteBefore(2)
		c.upload(1)
		c.expectTiers(2, 3, 2, -1)
		if left := c.objects(""); len(left) != 2 {
			t.Errorf("the store has %v", left)
		}
	}
}

func TestObjectsGoWithTheirTopicOrItsTiering(t *testing.T) {
	c := newTieredCluster(t, allReplicas, "local.retention.bytes=1")
	c.upload(3)
	c.configure("remote.log.delete.on.disable=true", "remote.storage.enable=false")
	c.runFor(uploadTime)
	c.expectTiers(2, 2, -1, -1)
	afterDisabling := c.objects("")
	c.configure("remote.storage.enable=true")
	c.upload(1)
	c.expectTiers(2, 3, 3, -1)
	c.deleteTopic()
	c.runFor(uploadTime)
	if left := c.w.Store.Keys(""); len(afterDisabling) > 0 || len(left) != 3 {
		t.Errorf("the store had %v, and has %v", afterDisabling, left)
	}
}

func TestAMissingHeadIsWrittenAgainUnlessTheRecordsAreMissingToo(t *testing.T) {
	c := newTieredCluster(t, allReplicas, "local.retention.ms=1")
	c.upload(1)
	c.w.Store.Set(bucket.HeadKey, nil)
	c.upload(1)
	c.expectTiers(0, 2, 1, -1)
	c.deleteObjects("")
	c.upload(1)
	c.expectTiers(0, 2, 1, 2)
	c.deleteBefore(2) // as the message advises
	c.runFor(uploadTime)
	c.expectTiers(2, 3, 2, -1)
}

func TestANodeStartsWithoutItsStoreOnlyIfThatMayReturn(t *testing.T) {
	for name, x := range map[string]struct {
		prepare func(*world.Store)
		want    error
	}{
		"no answer":     {func(s *world.Store) { s.Outage = world.ErrStoreTimeout }, nil},
		"credentials":   {func(s *world.Store) { s.Outage = env.ErrStoreDenied }, env.ErrStoreDenied},
		"no conditions": {func(s *world.Store) { s.IgnoresConditions = true }, env.ErrStoreSetup},
	} {
		w := world.NewWorld(1)
		t.Cleanup(w.Close)
		x.prepare(w.Store)
		if err := startSingle(w); !errors.Is(err, x.want) || len(w.Store.Keys("")) > 0 {
			t.Errorf("%s: the error is %v, and the store has %v", name, err, w.Store.Keys(""))
		}
	}
}

func TestASecondClusterLeavesThePrefixAlone(t *testing.T) {
	c := newTieredCluster(t, allReplicas, "local.retention.ms=1")
	values := c.upload(2)
	id := c.w.NewestImage().ClusterID
	c.stopAll()
	c.w.Store.OnChange = func(key string) error { return fmt.Errorf("%s has changed", key) }
	if err := startSingle(c.w); !errors.Is(err, bucket.ErrNotOwned) {
		t.Errorf("with another cluster id: %v", err)
	}
	if err := startSingle(c.w, config.Setting{Key: "cluster.id", Value: id}); err != nil {
		t.Fatal(err)
	}
	c.runFor(uploadTime)
	topic := kmsg.CreateTopicsRequestTopic{Topic: "t", NumPartitions: 1, ReplicationFactor: 1}
	topic.Configs = []kmsg.CreateTopicsRequestTopicConfig{{Name: "remote.storage.enable", Value: new("true")}}
	req := &kmsg.CreateTopicsRequest{Version: 5, TimeoutMillis: 1000, Topics: []kmsg.CreateTopicsRequestTopic{topic}}
	got := c.lastNode().request(0, req).(*kmsg.CreateTopicsResponse).Topics[0]
	if got.ErrorCode != kerr.InvalidConfig.Code || !strings.Contains(*got.ErrorMessage, "another cluster") {
		t.Errorf("a tiered topic of the second cluster: %+v", got)
	}
	c.deleteObjects("head") // with its copy
	c.runFor(uploadTime)
	if err := c.w.Violation(); err != nil {
		t.Fatal(err)
	}
	c.w.Store.OnChange = nil
	c.restart(c.w.Nodes()[:3]...)
	c.expectValues(values)
}

// Found by seed 126 with a store. The old leader kept the producer of a record that was never committed, because the
// new leader had deleted the epoch that would have shown the difference.
func TestAFollowerInADeletedEpochForgetsItsUncommittedRecords(t *testing.T) {
	c := newTieredCluster(t, []int32{1, 2}, "local.retention.ms=1")
	first, second := c.w.Nodes()[0], c.w.Nodes()[1]
	batch := c.idempotentBatch("retried")
	req := produceRequest(batch)
	req.Acks = 1
	second.Kill()
	c.request(0, req)
	first.Kill()
	second.Start()
	c.runFor(30 * time.Second)
	alone := c.clientOf(second)
	values := alone.upload(1)
	alone.expectTiers(0, 1, 0, -1)

	c.restart(first)
	c.stop(second)
	c.leader = 0
	c.produceBatch(batch)
	c.expectValues(append(values, "retried"))
}

// Found by seed 214 with a store. A follower drops a response if its disk has got room meanwhile. It never learned the
// start of the log in that response, and so could not join the ISR.
func TestAReplicaThatRepeatsItsFetchGetsTheOffsetsAgain(t *testing.T) {
	c := newRackCluster(t)
	c.create([]int32{1, 2})
	req := c.fetchRequest(0, 13, 0, -1, 0)
	req.ReplicaID, req.SessionEpoch, req.Topics[0].Partitions[0].LogStartOffset = 2, 0, 0
	req.SessionID = c.request(0, req).(*kmsg.FetchResponse).SessionID
	req.SessionEpoch = 1
	if resp := c.request(0, req).(*kmsg.FetchResponse); req.SessionID == 0 || len(resp.Topics) != 1 {
		t.Errorf("the response is %+v", resp)
	}
}

func TestABrokerDoesNotUploadToAStoreThatTheControllerDoesNotWrite(t *testing.T) {
	c := newTieredCluster(t, allReplicas, "local.retention.ms=1")
	broker := (c.controller(0) + 1) % 3
	c.assign(int32(broker + 1))
	c.runFor(uploadTime)
	head, _ := c.w.Store.Object(bucket.HeadKey)
	c.w.Store.OnChange = func(string) error { // as in a copy of the store
		c.w.Store.Set(bucket.HeadKey, head)
		return nil
	}
	c.stop(c.w.Nodes()[broker])
	c.restart(c.w.Nodes()[broker])
	c.upload(1)
	c.expectTiers(0, 0, -1, 0)
	c.expectMetrics(readings{metrics.RemoteStoreUsable: 2})
}

// The active controller is replaced while it tests a store that has no head. Found by seed 9002420.
func TestAControllerIsReplacedWhileItTakesAnEmptyStore(t *testing.T) {
	c := newRackCluster(t, storeSettings...)
	c.create()
	active, isTesting := c.controller(0), false
	c.deleteObjects("")
	c.w.Store.OnChange = func(string) error {
		isTesting = true
		return nil
	}
	c.w.RunUntil(uploadTime, func() bool { return isTesting })
	c.w.ScheduleFaults(faults.Plan{{Kind: faults.Pause, On: active, At: c.w.Now(), Until: c.w.Now() + 3*time.Second}})
	c.runFor(3*time.Second + uploadTime)
	if _, hasHead := c.w.Store.Object(bucket.HeadKey); c.w.Crash() != nil || !hasHead {
		t.Errorf("the store has a head: %t; crash: %v", hasHead, c.w.Crash())
	}
}
