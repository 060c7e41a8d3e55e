package scenario_test

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/metrics"
	"odradek/node/wire"
	"odradek/sim/world"
)

// Changes whose amount is not checked.
var (
	up, down = math.Inf(1), math.Inf(-1)
	differs  = math.NaN()
)

// metricTest checks that actions change metrics, and notes which ones they have changed.
type metricTest struct {
	*testing.T
	changed map[*metrics.Family]bool
}

// expect compares how an action changes sums over all running nodes.
func (t metricTest) expect(w *world.World, action func(), changes readings) {
	t.Helper()
	before := sumMetrics(w.Nodes()...)
	action()
	after := sumMetrics(w.Nodes()...)
	for f, want := range changes {
		got := after[f] - before[f]
		if got != want && got*up != want && !(math.IsNaN(want) && got != 0) {
			t.Errorf("%s went from %v to %v, want a change of %v", f.Name, before[f], after[f], want)
		}
		t.changed[f] = t.changed[f] || want != 0
	}
}

func TestEachMetricIsChangedByItsAction(t *testing.T) {
	test := metricTest{t, map[*metrics.Family]bool{}}
	for _, actions := range []func(metricTest){
		topicActions, trafficActions, replicationActions, electionActions, groupActions, transactionActions,
		shareGroupActions, limitActions,
		cleanerActions, deliveryActions, diskActions, accessActions,
		clockActions, shareStateActions,
		versionActions, conflictActions, tieredActions, reassignmentActions,
	} {
		actions(test)
	}
	for _, f := range metrics.Families {
		if !test.changed[f] && !slices.Contains(metrics.HostFamilies, f) { // those are tested in node/host
			t.Errorf("no action changes %s", f.Name)
		}
	}
}

func versionActions(t metricTest) {
	c := newRackCluster(t.T, unfinalized)
	c.create()
	t.expect(c.w, c.thenWait(func() { c.finalize() }), readings{metrics.FinalizedLevel: up})
	t.expect(c.w, c.w.Nodes()[2].Kill, readings{metrics.BuildInfo: -1, metrics.SupportedLevel: down})
}

func tieredActions(t metricTest) {
	c := newBackupCluster(t.T, "local.retention.ms=1")
	c.upload(1)
	t.expect(c.w, func() { c.deleteObjects(c.objects("segments")[0]); c.runFor(uploadTime) },
		readings{metrics.RemoteDamagedRanges: 3})
	c = newTieredCluster(t.T, allReplicas, "local.retention.ms=1")
	t.expect(c.w, func() { c.upload(3) }, readings{
		metrics.RemoteCopyBytes: up, metrics.RemoteCopyRequests: up, metrics.RemoteCopyErrors: 0,
		metrics.RemoteLogSize: up, metrics.RemoteSegments: 3, metrics.RemoteCopyLagBytes: 0,
	})
	fetch := func() { c.fetch(c.leader, c.leader, 13, 1, -1, time.Second) }
	c.w.Store.Outage, c.w.Store.OutagePrefix = world.ErrStoreTimeout, fmt.Sprintf("topics/%v/0/segments", c.topic)
	t.expect(c.w, func() { fetch(); c.upload(3); c.runFor(10 * time.Second) }, readings{
		metrics.RemoteCopyErrors: up, metrics.RemoteFetchErrors: up, metrics.RemoteFailingPartitions: 1,
		metrics.RemoteCopyLagBytes: up, metrics.RemoteCopyLagSegments: up,
	})
	c.w.Store.Outage = nil
	c.runFor(10 * time.Second)
	t.expect(c.w, fetch, readings{metrics.RemoteFetchBytes: up, metrics.RemoteFetchRequests: up})
	t.expect(c.w, func() { c.deleteBefore(2); c.runFor(uploadTime) },
		readings{metrics.RemoteDeleteRequests: up, metrics.RemoteDeleteErrors: 0, metrics.RemoteSegments: -2})
	t.expect(c.w, func() {
		c.w.Store.Outage = world.ErrStoreUnavailable
		c.deleteBefore(6)
		c.runFor(uploadTime)
		c.w.Store.Outage, c.w.Store.OutagePrefix = world.ErrStoreTimeout, ""
		c.configure("retention.ms=1000000")
		c.runFor(10 * time.Second)
	}, readings{metrics.RemoteDeleteErrors: up, metrics.RemoteStoreUsable: -3, metrics.RemoteBackupLag: up})
}

func reassignmentActions(t metricTest) {
	c := newRackCluster(t.T)
	c.create([]int32{1, 2})
	t.expect(c.w, func() { c.produce("value") },
		readings{metrics.ReassignmentBytesIn: 0, metrics.ReassignmentBytesOut: 0})
	c.w.Nodes()[2].Kill()
	c.runFor(10 * time.Second)
	t.expect(c.w, c.thenWait(func() { c.assign(1, 3) }), readings{metrics.Reassigning: 1})
	t.expect(c.w, func() { c.w.Nodes()[2].Start(); c.runFor(10 * time.Second) },
		readings{metrics.Reassigning: -1, metrics.ReassignmentBytesIn: up, metrics.ReassignmentBytesOut: up})
}

func topicActions(t metricTest) {
	c := newRackCluster(t.T)
	c.runFor(time.Minute + time.Second) // the records of the start are not recent any more
	t.expect(c.w, func() { c.create([]int32{1, 2, 3}, []int32{2, 3, 1}) }, readings{
		metrics.Topics:              1,
		metrics.Partitions:          2,
		metrics.TopicPartitions:     2,
		metrics.Replicas:            6,
		metrics.Leaders:             2,
		metrics.PartitionReplicas:   6,
		metrics.AssignedReplicas:    6,
		metrics.InSyncReplicas:      6,
		metrics.IsPreferredLeader:   2,
		metrics.ISRExpands:          0,
		metrics.QuorumHighWatermark: up,
		metrics.QuorumLogEnd:        up,
		metrics.QuorumAppendRate:    up,
		metrics.QuorumFetchRate:     up,
		metrics.QuorumCommitLatency: differs,
		metrics.QuorumSent:          up,
		metrics.QuorumReceived:      up,
		metrics.QuorumBytesIn:       up,
		metrics.QuorumBytesOut:      up,
	})
	c.produce("value")
	t.expect(c.w, func() {
		c.request(0, &kmsg.DeleteTopicsRequest{Version: 1, TopicNames: []string{"t"}, TimeoutMillis: 5000})
		c.runFor(time.Second)
	}, readings{metrics.Topics: -1, metrics.Replicas: -6, metrics.MessagesIn: -1, metrics.CurrentOffset: -1})
}

func trafficActions(t metricTest) {
	c := newQuotaCluster(t.T)
	batch, corrupt := idempotentBatch(t.T, 0, 3), idempotentBatch(t.T, 3, 1)
	corrupt[len(corrupt)-1]++
	size := float64(len(batch))
	t.expect(c.w, func() { c.produceBatch(batch) }, readings{
		metrics.Produces:       1,
		metrics.MessagesIn:     3,
		metrics.BytesIn:        size,
		metrics.BytesOut:       0,
		metrics.LogSize:        3 * size,
		metrics.CurrentOffset:  3,
		metrics.Requests:       1,
		metrics.RequestErrors:  0,
		metrics.TotalTimeCount: 1,
		metrics.TotalTime:      up,
		metrics.RemoteTime:     up,
	})
	// a duplicate counts, as in Kafka
	t.expect(c.w, func() { c.produceBatch(batch) }, readings{metrics.MessagesIn: 3, metrics.CurrentOffset: 0})
	// as in Kafka
	t.expect(c.w, func() { c.produceBatch(corrupt) },
		readings{metrics.Produces: 1, metrics.FailedProduces: 0, metrics.RequestErrors: 1})
	t.expect(c.w, func() { c.produceBatch(idempotentBatch(t.T, 9, 1)) },
		readings{metrics.FailedProduces: 1, metrics.BytesIn: 0})
	fetch := c.fetchRequest(c.leader, 11, 0, -1, 0)
	t.expect(c.w, func() { c.request(c.leader, fetch) },
		readings{metrics.Fetches: 1, metrics.BytesOut: size, metrics.FailedFetches: 0})
	fetch.Topics[0].Partitions[0].PartitionMaxBytes = -1
	t.expect(c.w, func() { c.request(c.leader, fetch) }, readings{metrics.FailedFetches: 1})
	if !slices.ContainsFunc(c.w.Nodes()[c.leader].Metrics(), func(x metrics.Sample) bool {
		return x.Family == metrics.RequestErrors && x.Values[0] == "Fetch" && x.Values[1] == "UNKNOWN_SERVER_ERROR"
	}) {
		t.Error("the error of the fetch is not counted")
	}
	t.expect(c.w, func() {
		c.request(c.leader, &kmsg.DeleteRecordsRequest{
			Topics: []kmsg.DeleteRecordsRequestTopic{
				{Topic: "t", Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: 2}}},
			},
		})
	}, readings{metrics.OldestOffset: 2})
	// Not with the first batch: a follower fetches it again when it has opened its log.
	t.expect(c.w, func() { c.produceBatch(idempotentBatch(t.T, 3, 3)) },
		readings{metrics.ReplicationBytesOut: 2 * size})
	c.setDefaultQuota("producer_byte_rate", 50)
	t.expect(c.w, func() { c.produce("first"); c.produce("second") },
		readings{metrics.Throttles: 2, metrics.QueueTime: up})
}

// thenWait returns an action after which the cluster has time to react.
func (c *rackCluster) thenWait(action func()) func() {
	return func() {
		action()
		c.runFor(5 * time.Second)
	}
}

func replicationActions(t metricTest) {
	c := newRackCluster(t.T)
	c.create([]int32{2, 1, 3})
	c.setConfig(kmsg.ConfigResourceTypeTopic, "t", "min.insync.replicas", "2")
	t.expect(c.w, c.thenWait(c.w.Nodes()[1].Kill), readings{
		metrics.UnderReplicated:      1,
		metrics.IsUnderReplicated:    1,
		metrics.InSyncReplicas:       -1,
		metrics.ISRShrinks:           1,
		metrics.AtMinISR:             1,
		metrics.PartitionAtMinISR:    1,
		metrics.UnderMinISR:          0,
		metrics.IsPreferredLeader:    -1,
		metrics.ImbalancedPartitions: 1,
		metrics.ActiveBrokers:        -1,
		metrics.FencedBrokers:        1,
		metrics.BrokerInfo:           -1,
		metrics.UncleanElections:     0,
	})
	t.expect(c.w, c.thenWait(func() { c.setConfig(kmsg.ConfigResourceTypeTopic, "t", "min.insync.replicas", "3") }),
		readings{metrics.AtMinISR: -1, metrics.UnderMinISR: 1, metrics.PartitionUnderMinISR: 1})
	t.expect(c.w, c.thenWait(c.w.Nodes()[1].Start),
		readings{metrics.UnderReplicated: -1, metrics.UnderMinISR: -1, metrics.ISRExpands: 1})
}

func electionActions(t metricTest) {
	c := newRackCluster(t.T)
	c.create([]int32{2, 3})
	nodes := c.w.Nodes()
	c.thenWait(nodes[2].Kill)()
	t.expect(c.w, c.thenWait(nodes[1].Kill),
		readings{metrics.ActiveControllers: -1, metrics.QuorumState: -1, metrics.QuorumLeader: down})
	t.expect(c.w, c.thenWait(c.thenWait(nodes[2].Start)), readings{
		metrics.ActiveControllers: 1,
		metrics.OfflinePartitions: 1,
		metrics.QuorumVote:        differs,
		metrics.QuorumEpoch:       up,
	})
	leader := float64(c.controller(0) + 1)
	c.expectMetrics(readings{metrics.QuorumLeader: 2 * leader, metrics.QuorumVote: 2 * leader})
	t.expect(c.w, func() { c.request(0, &kmsg.ElectLeadersRequest{Version: 1, ElectionType: 1, TimeoutMillis: 5000}) },
		readings{metrics.OfflinePartitions: -1, metrics.UncleanElections: 1})
}

func groupActions(t metricTest) {
	c := newRackCluster(t.T, fewCoordinators...)
	c.create([]int32{3})
	c.commitOffset("g", 1, 0)
	t.expect(c.w, c.thenWait(func() { c.put(nil); c.put(nil) }),
		readings{metrics.GroupLag: 2, metrics.GroupLagSeconds: up})
	t.expect(c.w, func() { c.commitOffset("g", 1, 2) },
		readings{metrics.GroupOffset: 2, metrics.GroupLag: -2, metrics.GroupLagSeconds: down})
	t.expect(c.w, func() { c.commitOffset("\xff", 1, 2) }, readings{metrics.Omitted: 2})
	t.expect(c.w, func() {
		c.requestCoordinator(&kmsg.JoinGroupRequest{
			Version: 2, Group: "g", SessionTimeoutMillis: 30_000, RebalanceTimeoutMillis: 30_000,
			ProtocolType: "other", Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "any"}},
		})
	}, readings{metrics.GroupMembers: 1})
	t.expect(c.w, c.thenWait(c.w.Nodes()[2].Kill), readings{metrics.UnknownLags: 1, metrics.GroupOffset: 0})
}

func transactionActions(t metricTest) {
	c := newRackCluster(t.T,
		append(fewCoordinators, config.Setting{Key: "transaction.partition.verification.enable", Value: "false"},
			config.Setting{Key: "transaction.max.timeout.ms", Value: "60000"})...)
	c.create()
	id, _, p := c.newRemoteProducer()
	t.expect(c.w, func() { c.request(c.leader, c.transactionalProduce(id, p, 1)) },
		readings{metrics.OpenTransactions: 1, metrics.StableOffsetLag: 1})
	t.expect(c.w, func() { c.hang(); c.runFor(8 * time.Minute) },
		readings{metrics.OpenTransactions: -1, metrics.LateTransactions: 1})
}

func cleanerActions(t metricTest) {
	c := newCompactingCluster(t.T)
	const wait = 10*time.Second + 7*time.Millisecond // not a multiple of the cleaner's period
	t.expect(c.w, func() { c.runFor(wait) }, readings{metrics.TimeSinceCleanerRun: differs})
	damageBatch(c.w.Nodes()[2].Disk(), "/data/t-0/00000000000000000000.log", 1)
	t.expect(c.w, func() { c.awaitMetric(2, metrics.UncleanablePartitions) },
		readings{metrics.UncleanablePartitions: 1, metrics.UncleanableBytes: up})
	c = newCompactingCluster(t.T)
	c.setClusterConfig("log.cleaner.io.max.bytes.per.second", "1")
	t.expect(c.w, func() { c.runFor(40 * time.Second) }, readings{metrics.MaxCompactionDelay: up})
	t.expect(c.w, c.thenWait(func() { c.setClusterConfig("log.cleaner.io.max.bytes.per.second", "1000") }), readings{
		metrics.CleanerBufferPercent: up, metrics.CleanerRecopyPercent: up, metrics.MaxCleanTime: up,
	})
	c.setClusterConfig("log.cleaner.min.cleanable.ratio", "0.99")
	c.setClusterConfig("log.roll.ms", "1000")
	put := c.thenWait(func() { c.put([]byte("3")) })
	t.expect(c.w, func() { put(); put() }, readings{metrics.MaxDirtyPercent: up})
}

func diskActions(t metricTest) {
	c := newRackCluster(t.T, config.Setting{Key: "log.dirs", Value: "/data/a,/data/b"},
		config.Setting{Key: "metadata.log.dir", Value: "/data/m"},
		config.Setting{Key: "odradek.reserve.bytes", Value: "4096"})
	c.create([]int32{1, 2, 3})
	c.produce("first")
	c.runFor(5 * time.Second)
	t.expect(c.w, c.thenWait(func() {
		c.w.Nodes()[0].Disk().FailNext(faults.EIO)
		c.tryProduce("second")
	}), readings{metrics.OfflineDirs: 1, metrics.IsDirOffline: 1, metrics.OfflineReplicas: 1})
	t.expect(c.w, c.thenWait(func() { c.w.Nodes()[2].Disk().SetFull(true) }),
		readings{metrics.FreeBytes: down, metrics.IsDirFull: 1})
}

func accessActions(t metricTest) {
	c := newACLCluster(t.T, 1, 1)
	t.expect(c.w, func() {
		c.expect(bob, 0, &wire.ConsumerLagRequest{}, kerr.ClusterAuthorizationFailed)
	}, readings{metrics.Denials: 1})
}

func limitActions(t metricTest) {
	c := newTenantCluster(t.T)
	t.expect(c.w, func() { c.fill(alice, newGroupCommit) }, readings{metrics.LimitUsed: up, metrics.LimitRefusals: 1})
	t.expect(c.w, func() {
		c.change(prefixLimit("a", wire.MaxStoredBytes, 1000))
		c.expect(alice, 0, produceOf("a", -1, 0, nil), nil)
	}, readings{metrics.PrefixStoredBytes: up, metrics.PrefixMaxStoredBytes: 1000})
	t.expect(c.w, c.nodes[0].Kill, readings{metrics.LimitSize: down})
}

func clockActions(t metricTest) {
	c := newRackCluster(t.T)
	shift := func(node int, by time.Duration) func() {
		plan := faults.Plan{{Kind: faults.Clock, On: node, Delay: by}}
		return c.thenWait(func() { c.w.ScheduleFaults(c.w.FromNow(plan)) })
	}
	c.runFor(5 * time.Second)
	t.expect(c.w, shift(0, time.Hour), readings{metrics.ClockJumps: 1, metrics.ClockOffset: up})
	c.w.Nodes()[0].Kill()
	c.w.Nodes()[1].Kill()
	// The new process has two clocks that differ.
	t.expect(c.w, c.thenWait(c.thenWait(c.w.Nodes()[0].Start)), readings{metrics.ClockConfirmed: 0})
	t.expect(c.w, c.thenWait(c.w.Nodes()[1].Start), readings{metrics.ClockConfirmed: 2})
}
