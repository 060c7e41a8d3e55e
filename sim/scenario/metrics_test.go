package scenario_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/metrics"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/world"
)

// readings has a number for each metric.
type readings map[*metrics.Family]float64

// selectedLabels are the values that series must have for these labels to count in readings.
var selectedLabels = map[string]string{
	"topic": "t", "request": "Produce", "quantile": "0.99", "current_state": "follower",
}

// sumMetrics returns the sum of the selected series of each metric.
func sumMetrics(nodes ...*world.Node) readings {
	sums := readings{}
	for _, n := range nodes {
		for _, x := range n.Metrics() {
			if isSelected(x.Series) {
				sums[x.Family] += x.Value
			}
		}
	}
	return sums
}

func isSelected(s metrics.Series) bool {
	if s.Family == metrics.RemoteDeleteRequests || s.Family == metrics.RemoteDeleteErrors {
		return true // they are counted only for all topics together
	}
	for i, label := range s.Labels {
		if want, ok := selectedLabels[label]; ok && s.Values[i] != want {
			return false
		}
	}
	return true
}

func (c *rackCluster) readMetrics(node int) readings { return sumMetrics(c.w.Nodes()[node]) }

// awaitMetric waits until a metric of a node is above 0.
func (c *rackCluster) awaitMetric(node int, f *metrics.Family) {
	c.t.Helper()
	for end := c.w.Now() + time.Minute; c.readMetrics(node)[f] == 0; c.runFor(100 * time.Millisecond) {
		if c.w.Now() > end {
			c.t.Fatalf("%s stays 0", f.Name)
		}
	}
}

// expectMetrics compares sums over all nodes.
func (c *rackCluster) expectMetrics(want readings) {
	c.t.Helper()
	got := sumMetrics(c.w.Nodes()...)
	for f, value := range want {
		if found, ok := got[f]; !ok || found != value {
			c.t.Errorf("%s is %v (present: %v), want %v", f.Name, found, ok, value)
		}
	}
}

// requestCoordinator sends a request to each node in turn until one accepts it, and returns that node.
func (c *rackCluster) requestCoordinator(req kmsg.Request) int {
	c.t.Helper()
	c.request(0, &kmsg.FindCoordinatorRequest{CoordinatorKey: "g"}) // creates the topic
	for i := range 60 {
		if wire.ErrorCode(c.request(i%3, req)) == 0 {
			return i % 3
		}
		c.runFor(50 * time.Millisecond)
	}
	c.t.Fatalf("no node accepts %+v", req)
	return 0
}

// commitOffset commits the same offset for the first partitions of the topic, and returns the coordinator.
func (c *rackCluster) commitOffset(group string, partitions int32, offset int64) int {
	topic := kmsg.OffsetCommitRequestTopic{Topic: "t"}
	for p := range partitions {
		topic.Partitions = append(topic.Partitions,
			kmsg.OffsetCommitRequestTopicPartition{Partition: p, Offset: offset})
	}
	return c.requestCoordinator(&kmsg.OffsetCommitRequest{
		Version: 5, Group: group, Generation: -1, Topics: []kmsg.OffsetCommitRequestTopic{topic},
	})
}

// fewCoordinators gives each node one coordinator of each kind.
var fewCoordinators = []config.Setting{
	{Key: "offsets.topic.num.partitions", Value: "3"}, {Key: "transaction.state.log.num.partitions", Value: "3"},
}

func TestLagInSecondsIsTheAgeOfTheNextRecord(t *testing.T) {
	c := newRackCluster(t, append(fewCoordinators, config.Setting{Key: "log.max.idle.ms", Value: "2000"})...)
	c.create()
	c.put([]byte("consumed"))
	c.runFor(10 * time.Second)
	written := c.w.Now()
	c.put([]byte("next"))
	c.runFor(10 * time.Second)
	c.put([]byte("last"))
	for _, group := range []string{"a", "b", "c"} { // one at each node
		c.commitOffset(group, 1, 1)
	}
	c.runFor(10 * time.Second)
	seen := &openLogs{everOpen: map[int]bool{}, openNow: map[int]bool{}}
	for i := range 30 {
		c.runFor(500 * time.Millisecond)
		got, age := c.readMetrics(i%3), (c.w.Now() - written).Seconds()
		seconds := got[metrics.GroupLagSeconds]
		if got[metrics.GroupLag] != 2 || seconds < age-0.5 || seconds > age+0.5 {
			t.Fatalf("node %d: lag of %v records and %v s, want 2 and %v", i%3, got[metrics.GroupLag], seconds, age)
		}
		c.w.Inspector = seen
	}
	if seen.openNow[c.leader] {
		t.Error("scrapes keep the log open")
	}
}

func TestLagInSecondsLeavesOutDeletedRecords(t *testing.T) {
	c := newRackCluster(t, fewCoordinators...)
	c.create()
	c.put([]byte("old"))
	c.runFor(20 * time.Second)
	c.put([]byte("new"))
	c.commitOffset("g", 1, 0)
	c.runFor(5 * time.Second)
	for deleted, bounds := range [][2]float64{{25, 35}, {5, 15}, {0, 0}} {
		c.request(c.leader, &kmsg.DeleteRecordsRequest{TimeoutMillis: 5000, Topics: []kmsg.DeleteRecordsRequestTopic{
			{Topic: "t", Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: int64(deleted)}}}}})
		var seconds float64
		for node := range 3 {
			seconds += c.readMetrics(node)[metrics.GroupLagSeconds]
		}
		if seconds < bounds[0] || seconds > bounds[1] {
			t.Errorf("%d records deleted: lag of %v s, want %v", deleted, seconds, bounds)
		}
	}
}

func TestATransactionMarkerIsNoLagInSeconds(t *testing.T) {
	c := newRackCluster(t, fewCoordinators...)
	c.create()
	id, coordinator, p := c.newRemoteProducer()
	c.commitTransaction(id, coordinator, p, 1)
	c.commitOffset("g", 1, 1)
	c.runFor(5 * time.Second)
	c.expectMetrics(readings{metrics.GroupLag: 1, metrics.GroupLagSeconds: 0})
	c.commitOffset("g", 1, 1000) // beyond the end
	c.expectMetrics(readings{metrics.GroupLag: 0, metrics.GroupLagSeconds: 0})
}

func TestAScrapeDoesNotWaitForALeaderThatHangs(t *testing.T) {
	c := newRackCluster(t, fewCoordinators...)
	c.create([]int32{1})
	for _, group := range []string{"a", "b", "c"} {
		c.commitOffset(group, 1, 0)
	}
	c.expectMetrics(readings{metrics.UnknownLags: 0})
	c.w.Nodes()[0].Stall(1)
	got := c.readMetrics(1)
	if _, hasLag := got[metrics.GroupLag]; hasLag || got[metrics.UnknownLags] != 1 {
		t.Errorf("has a lag: %v; unknown lags: %v", hasLag, got[metrics.UnknownLags])
	}
}

func TestTheLimitOfSeriesKeepsSumsAndUnhealthyPartitions(t *testing.T) {
	c := newRackCluster(t, append(fewCoordinators, config.Setting{Key: "odradek.metrics.limit", Value: "120"})...)
	c.create(append(slices.Repeat([][]int32{{1, 2}}, 599), []int32{1, 3})...)
	c.commitOffset("g", 600, 0)
	c.commitOffset("not UTF-8: \xff", 1, 0)
	c.commitOffset(strings.Repeat("long", 1000), 1, 0)
	series, omitted := map[*metrics.Family]int{}, map[string]float64{}
	for _, n := range c.w.Nodes() {
		for _, x := range n.Metrics() {
			series[x.Family]++
			if x.Family == metrics.Omitted {
				omitted[x.Values[0]] += x.Value
			}
		}
	}
	if series[metrics.GroupLag] != 120 || series[metrics.LogSize] != 3*120+4 || omitted["offsets"] != 482 ||
		omitted["groups"] != 2 || omitted["partitions"] != 603+602-3*120 {
		t.Errorf("%d lags, %d sizes, omitted: %v", series[metrics.GroupLag], series[metrics.LogSize], omitted)
	}
	c.w.Nodes()[2].Kill()
	c.runFor(3 * time.Second)
	c.expectMetrics(readings{metrics.IsUnderReplicated: 1, metrics.Leaders: 603})
}

func TestClientsMayNeitherRequestLagsNorChangeLoggers(t *testing.T) {
	c := newACLCluster(t, 1, 0)
	c.expect(alice, 0, &wire.ConsumerLagRequest{}, kerr.ClusterAuthorizationFailed)
	c.expect(alice, 0, wire.NewTrafficRequest(), kerr.ClusterAuthorizationFailed)
	alter := &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeBrokerLogger, ResourceName: "1",
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{
			{Name: "kafka.authorizer.logger", Value: new("FATAL")},
		},
	}}}
	c.expect(alice, 0, alter, kerr.ClusterAuthorizationFailed)
	c.expectLog(0, "sets the logger")
	c.change(alter)
	c.expectLog(1, "sets the logger kafka.authorizer.logger to FATAL")
}

// idempotentBatch returns a batch of an idempotent producer.
func idempotentBatch(t *testing.T, sequence int32, records int) []byte {
	b := record.NewBuilder(record.NewCompressor())
	b.ProducerID, b.ProducerEpoch, b.BaseSequence = 5, 0, sequence
	for range records {
		b.Append(record.Record{Timestamp: 1_700_000_000_000, Value: []byte("value")})
	}
	batch, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return batch
}
