package scenario_test

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/recovery"
	"odradek/node/tier/bucket"
	"odradek/sim/world"
)

// history is odradek.remote.delete.delay.ms in these tests.
const history = 40 * time.Second

// newBackupCluster returns a cluster with a tiered topic, a history, and an audit every few seconds.
func newBackupCluster(t *testing.T, configs ...string) *rackCluster {
	w := world.NewWorld(3)
	w.Knobs.AuditPeriod = 2 * time.Second
	delay := config.Setting{Key: "odradek.remote.delete.delay.ms", Value: fmt.Sprint(history.Milliseconds())}
	c := newRackClusterIn(t, w, append(slices.Clone(storeSettings), delay)...)
	c.restoredSettings = []config.Setting{delay}
	c.create(allReplicas)
	c.configure(append([]string{"internal.segment.bytes=1024", "remote.storage.enable=true"}, configs...)...)
	return c
}

func (c *rackCluster) head() *bucket.Head {
	c.t.Helper()
	data, _ := c.w.Store.Object(bucket.HeadKey)
	head, err := bucket.DecodeHead(data)
	if err != nil {
		c.t.Fatal(err)
	}
	return head
}

// lastTimeWithRecords returns the time of the last checkpoint that has records of the topic, or 0.
func (c *rackCluster) lastTimeWithRecords() (last int64) {
	for _, checkpoint := range c.head().All() {
		data, _ := c.w.Store.Object(checkpoint.Key)
		image, err := checkpoint.Decode(data, func() error { return nil })
		if err != nil {
			c.t.Fatal(err)
		}
		if t := image.Topic("t"); t != nil && t.HasRemoteRecords() {
			last = checkpoint.Time
		}
	}
	return last
}

// flipObject inverts a bit near the beginning of an object.
func (c *rackCluster) flipObject(key string) {
	data, _ := c.w.Store.Object(key)
	data = slices.Clone(data)
	data[70] ^= 1
	c.w.Store.Set(key, data)
}

func (c *rackCluster) restoreAsOf(asOf int64, req recovery.Request) *rackCluster {
	c.t.Helper()
	if err := c.tryRestoreAsOf(asOf, req, func() {}); err != nil {
		c.t.Fatal(err)
	}
	return c.lastNode()
}

func TestDeletedRecordsStayInTheStoreForTheDelayAndNoLonger(t *testing.T) {
	for name, remove := range map[string]func(*rackCluster){
		"topic":     (*rackCluster).deleteTopic,
		"records":   func(c *rackCluster) { c.deleteBefore(3) },
		"retention": func(c *rackCluster) { c.configure("retention.ms=1") },
	} {
		t.Run(name, func(t *testing.T) {
			c := newBackupCluster(t, "local.retention.ms=1")
			values := c.upload(3)
			remove(c)
			c.runFor(history - 2*uploadTime)
			c.restoreAsOf(c.lastTimeWithRecords(), recovery.Request{IsTrial: true}).expectValues(values)
			c.runFor(history / 2)
			if left := c.objects(""); len(left) > 0 {
				t.Errorf("the store still has %v", left)
			}
		})
	}
}

// The checkpoints between the two times lack the objects that the restored cluster has taken up again.
func TestAClusterThatWentBackInTimeKeepsItsRecordsAndDropsTheLaterOnes(t *testing.T) {
	c := newBackupCluster(t, "local.retention.ms=1")
	values := c.upload(3)
	before, segments := c.w.WallClock(), c.objects("segments")
	c.upload(2)
	c.deleteBefore(5)
	c.runFor(uploadTime)
	c.stopAll()
	restored := c.restoreAsOf(before, recovery.Request{})
	c.runFor(2 * history)
	if left := c.objects("segments"); !slices.Equal(left, segments) {
		t.Errorf("the store has %v, want %v", left, segments)
	}
	restored.expectValues(append(values, restored.upload(1)...))
}

func TestARestoreOffersTheCheckpointBeforeADamagedOne(t *testing.T) {
	c := newBackupCluster(t)
	values := c.upload(2)
	c.runFor(2 * history) // an idle cluster keeps two checkpoints
	c.w.Store.Outage = world.ErrStoreUnavailable
	c.stopAll()
	c.w.Store.Outage = nil
	c.flipObject(c.head().Key)
	err := c.tryRestore(false, func() {})
	offer := regexp.MustCompile(`--as-of (\S+)`).FindStringSubmatch(fmt.Sprint(err))
	if offer == nil {
		t.Fatalf("the error is %v", err)
	}
	asOf, err := time.Parse(time.RFC3339, offer[1])
	if err != nil {
		t.Fatal(err)
	}
	c.restoreAsOf(asOf.UnixMilli(), recovery.Request{}).expectValues(values)
}

func TestARunningClusterReplacesADamagedCheckpoint(t *testing.T) {
	c := newBackupCluster(t)
	values := c.upload(2)
	c.flipObject(c.head().Key)
	c.runFor(uploadTime)
	c.restore(true).expectValues(values)
}

func TestALeaderUploadsDamagedObjectsAgain(t *testing.T) {
	for name, damage := range map[string]func(c *rackCluster){
		"missing": func(c *rackCluster) { c.deleteObjects(c.objects("segments")[1]) },
		"short":   func(c *rackCluster) { c.w.Store.Set(c.objects("segments")[0], []byte("x")) },
		"flipped": func(c *rackCluster) { c.flipObject(c.objects("segments")[2]) },
		"pages":   func(c *rackCluster) { c.deleteObjects(fmt.Sprintf("topics/%v/0/pages", c.topic)) },
	} {
		t.Run(name, func(t *testing.T) {
			c := newBackupCluster(t)
			values := c.upload(3)
			damage(c)
			c.runFor(2 * uploadTime)
			if left := c.head().Damage; len(left) > 0 {
				t.Errorf("the head lists %+v", left)
			}
			c.restore(true).expectValues(values)
		})
	}
}

func TestRecordsThatOnlyTheStoreHadAreReportedMissing(t *testing.T) {
	c := newBackupCluster(t, "local.retention.ms=1")
	c.upload(3)
	for _, key := range c.objects("segments")[:2] {
		c.deleteObjects(key)
	}
	c.runFor(uploadTime)
	if n := c.readMetrics(2)[metrics.RemoteDamagedRanges]; n != 1 {
		t.Errorf("the metric counts %v damaged ranges, want 1", n)
	}
	c.stopAll()
	if err := c.tryRestore(false, func() {}); !strings.Contains(fmt.Sprint(err), "t-0: offsets 0 to 1") {
		t.Fatalf("the error of the restore is %v", err)
	}
	restored := c.restoreAsOf(math.MaxInt64, recovery.Request{AllowsMissing: true})
	restored.expectTiers(2, 3, 2, -1)
}

func TestARestoreReadsTheBackupOfACompactedTopic(t *testing.T) {
	c := newRackCluster(t, storeSettings...)
	c.create()
	c.configure("cleanup.policy=compact")
	for _, key := range []string{"damaged", "intact"} {
		c.produceKey(key, []byte(key))
		c.runFor(uploadTime)
	}
	c.stopAll()
	c.flipObject(c.objects("segments")[0])
	if err := c.tryRestore(false, func() {}); !strings.Contains(fmt.Sprint(err), "t-0: offsets 0 to 0") {
		t.Fatalf("the error of the restore is %v", err)
	}
	restored := c.restoreAsOf(math.MaxInt64, recovery.Request{AllowsMissing: true})
	if p := restored.fetch(0, 0, 13, 1, -1, time.Second); p.LogStartOffset != 1 || len(p.RecordBatches) == 0 {
		t.Errorf("the intact record is not restored: %+v", p)
	}
}

// The first restored cluster uploads new records of the topic, but not the lowered offset.
func TestASecondRestoreDoesNotRaiseALoweredOffset(t *testing.T) {
	c := newBackupCluster(t)
	c.commitOffset("ahead", 1, 4)
	c.upload(2)
	c.w.Store.OutagePrefix = fmt.Sprintf("topics/%v/", c.w.NewestImage().Topic(meta.OffsetsTopic).ID)
	c.stopAll()
	first := c.tryRestore(false, func() { c.w.Store.Outage = world.ErrStoreUnavailable })
	if first != nil {
		t.Fatal(first)
	}
	c.lastNode().upload(4)
	c.w.Nodes()[3].Hold()
	c.w.Nodes()[3].Kill()
	c.w.Store.Outage = nil
	second := c.restore(false)
	second.expectTiers(0, 6, 5, -1)
	resp := second.request(0, &kmsg.OffsetFetchRequest{Version: 5, Group: "ahead"}).(*kmsg.OffsetFetchResponse)
	if len(resp.Topics) == 0 || resp.Topics[0].Partitions[0].Offset != 2 {
		t.Errorf("the group should be at 2: %+v", resp)
	}
}
