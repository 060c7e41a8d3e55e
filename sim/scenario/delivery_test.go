package scenario_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/wholebatch"
	"odradek/node/config"
	"odradek/node/metrics"
	"odradek/node/record"
	"odradek/node/share"
)

const (
	inKeyOrder   = "odradek.share.ordering=key"
	hundredLocks = "share.partition.max.record.locks=100"
)

var oneShareCoordinator = config.Setting{Key: "share.coordinator.state.topic.num.partitions", Value: "1"}

func newQueueOfThreeShards(t *testing.T, configs ...string) *workQueue {
	return newWorkQueue(newQuotaCluster(t, oneShareCoordinator), configs...)
}

func TestKeyOrderHoldsAcrossReleasesExpiredLocksAndLeaders(t *testing.T) {
	q := newQueueOfThreeShards(t, inKeyOrder)
	q.enqueue("aab..ba")
	first, second := q.newWorker(), q.newWorker()
	first.expectFetch("0-0x1 2-4x1")
	second.expectFetch("")
	first.acknowledge(share.Release, 0, 0)
	first.acknowledge(share.Accept, 2, 4)
	second.expectFetch("0-0x2 5-5x1")
	second.acknowledge(share.Accept, 0, 0)
	q.runFor(31 * time.Second)
	if err := second.tryAcknowledge(share.Accept, 5, 5); err != kerr.InvalidRecordState {
		t.Errorf("after the end of the lock: %v", err)
	}
	first.expectFetch("1-1x1 5-5x2")
	q.moveTo(0)
	if resp := first.expectFetch("NOT_LEADER_FOR_PARTITION"); resp.NodeEndpoints[0].NodeID != 1 {
		t.Errorf("the new leader: %+v", resp.NodeEndpoints)
	}
	third := q.newWorker()
	third.expectFetch("1-1x1 5-5x2")
	third.acknowledge(share.Reject, 1, 1)
	third.expectFetch("6-6x1")
}

func TestAHeldRecordStopsThePartitionOnlyWithoutKeyOrder(t *testing.T) {
	for ordering, want := range map[string]string{"none": "", "key": "100-198x1"} {
		q := newQueueOfThreeShards(t, hundredLocks, "odradek.share.ordering="+ordering)
		q.enqueue("a" + strings.Repeat(".", 300))
		w := q.newWorker()
		w.expectFetch("0-99x1")
		w.acknowledge(share.Accept, 1, 99)
		w.expectFetch(want)
	}
}

func TestBackoffDoublesUsesNoLocksAndOutlastsTheLeader(t *testing.T) {
	q := newQueueOfThreeShards(t, hundredLocks, "share.delivery.count.limit=10",
		"odradek.share.retry.backoff.ms=2000", "odradek.share.retry.backoff.max.ms=5000")
	q.enqueue(strings.Repeat(".", 150))
	w := q.newWorker()
	w.next.MaxWaitMillis = 10_000
	w.expectFetch("0-99x1")
	for i, backoff := range []time.Duration{2 * time.Second, 4 * time.Second, 5 * time.Second} {
		released := q.w.Now()
		w.acknowledge(share.Release, 0, 99)
		if i == 0 {
			w.expectFetch("100-149x1")
			w.acknowledge(share.Accept, 100, 149)
		}
		w.expectFetch(fmt.Sprint("0-99x", i+2))
		if waited := q.w.Now() - released; waited < backoff || waited > backoff+200*time.Millisecond {
			t.Errorf("waited %v, want %v", waited, backoff)
		}
	}
	w.acknowledge(share.Release, 0, 99)
	q.moveTo(1)
	w = q.newWorker()
	w.expectFetch("")
	q.runFor(5 * time.Second)
	w.expectFetch("0-99x5")
}

func TestWaitingShareFetchesGetRecordsInTurnAndThoseOfAClosedConnection(t *testing.T) {
	q := newQueueOfThreeShards(t)
	workers := []*queueWorker{q.newWorker(), q.newWorker(), q.newWorker()}
	for _, w := range workers {
		w.expectFetch("")
		w.next.MaxWaitMillis, w.next.MaxRecords = 20_000, 1
		w.send(&w.next)
	}
	q.enqueue(".")
	workers[0].expectResponse("0-0x1")
	q.enqueue(".")
	workers[1].expectResponse("1-1x1")
	workers[0].conn.Close()
	workers[2].expectResponse("0-0x2")
}

func TestAShareFetchWaitsForMinBytesButNotUntilItsLocksEnd(t *testing.T) {
	q := newQueueOfThreeShards(t)
	w := q.newWorker()
	w.next.MaxWaitMillis, w.next.MinBytes = 50_000, 10_000
	w.send(&w.next)
	for range 2 {
		q.enqueue(".")
		q.runFor(time.Second)
	}
	w.expectResponse("0-0x1 1-1x1")
	w.acknowledge(share.Accept, 0, 1)
}

func TestANewShareSessionSeesAlteredOffsetsWhileAnOldOneIsOpen(t *testing.T) {
	q := newQueueOfThreeShards(t)
	q.enqueue("...")
	w := q.newWorker()
	w.expectFetch("0-2x1")
	w.acknowledge(share.Accept, 0, 2)
	q.initialize(2, 1)
	q.newWorker().expectFetch("1-2x1")
}

func TestTheFirstLeaderStoresWhereAShareGroupBegins(t *testing.T) {
	for reset, want := range map[string]string{
		"latest": "2-2x1", "by_duration:PT0S": "2-2x1", "by_duration:P99999999999999999999D": "0-2x1",
	} {
		q := newQueueOfThreeShards(t, "share.auto.offset.reset="+reset)
		q.enqueue("..")
		w := q.newWorker()
		w.send(&w.next)
		w.receive(&w.next)
		q.moveTo(0)
		q.enqueue(".")
		q.newWorker().expectFetch(want)
	}
}

func TestAnAcknowledgementFailsWhileItCannotBeStored(t *testing.T) {
	q := newQueueOfThreeShards(t, inKeyOrder)
	q.enqueue("aa")
	w := q.newWorker()
	w.expectFetch("0-0x1")
	q.w.Nodes()[0].Kill()
	q.w.Nodes()[1].Kill()
	if err := w.tryAcknowledge(share.Accept, 0, 0); err != kerr.RequestTimedOut {
		t.Errorf("got %v", err)
	}
	w.expectFetch("")
}

func TestADeposedLeaderCannotAcknowledge(t *testing.T) {
	q := newQueueOfThreeShards(t)
	q.enqueue("a")
	w := q.newWorker()
	w.expectFetch("0-0x1")
	ofSuccessor := &kmsg.ReadShareGroupStateRequest{GroupID: "q", Topics: []kmsg.ReadShareGroupStateRequestTopic{
		{TopicID: q.topic, Partitions: []kmsg.ReadShareGroupStateRequestTopicPartition{{LeaderEpoch: 100}}},
	}}
	for node := range q.conns {
		q.request(node, ofSuccessor)
	}
	if err := w.tryAcknowledge(share.Accept, 0, 0); err != kerr.NotLeaderForPartition {
		t.Errorf("got %v", err)
	}
}

func TestShareSessionsAreLimitedAcrossShards(t *testing.T) {
	limit := config.Setting{Key: "group.share.max.share.sessions", Value: "2"}
	q := newWorkQueue(
		newQuotaCluster(t, oneShareCoordinator, limit, config.Setting{Key: "group.share.max.size", Value: "2"}),
	)
	first := q.newWorker()
	first.expectFetch("")
	q.newWorker().expectFetch("")
	for range 4 {
		q.newWorker().expectFetch("SHARE_SESSION_LIMIT_REACHED")
	}
	first.conn.Close()
	q.runFor(time.Second)
	q.newWorker().expectFetch("")
}

func TestShareFetchesCountAgainstTheQuotaOfConsumers(t *testing.T) {
	q := newQueueOfThreeShards(t)
	q.produce(strings.Repeat("x", 10_000))
	q.produce("next")
	q.setDefaultQuota("consumer_byte_rate", 1000)
	if resp := q.newWorker().expectFetch("0-0x1"); resp.ThrottleMillis == 0 {
		t.Error("no throttle time")
	}
	q.runFor(time.Second)
	q.newWorker().expectFetch("")
}

func TestAShareGroupReadsFromTheObjectStoreAndSkipsDeletedRecords(t *testing.T) {
	c := newTieredCluster(t, allReplicas, "local.retention.ms=1")
	c.upload(3)
	q := newWorkQueue(c, inKeyOrder)
	w := q.newWorker()
	w.next.MaxWaitMillis, w.next.MaxRecords = 5000, 1
	w.expectFetch("0-0x1")
	c.deleteBefore(2)
	w.acknowledge(share.Release, 0, 0)
	w.expectFetch("2-2x1")
}

// deadLetters returns the keys, values and headers in the topic "dlq.q".
func (q *workQueue) deadLetters() (all string) {
	req := q.fetchRequest(9, 12, 0, -1, 0)
	req.Topics[0].Topic = "dlq.q"
	resp := q.request(int(q.w.NewestImage().Topic("dlq.q").Partition(0).Leader)-1, req).(*kmsg.FetchResponse)
	for b := range record.Batches(resp.Topics[0].Partitions[0].RecordBatches) {
		for r := range wholebatch.Records(b, nil, 0) {
			all += fmt.Sprintf("%s %.10s %s\n", r.Key, r.Value, r.Headers)
		}
	}
	return strings.ReplaceAll(all, "__dlq.errors.", "")
}

func TestARejectedRecordAndItsKeyWaitForTheDeadLetterAlsoUnderANewLeader(t *testing.T) {
	for _, broker := range []int32{1, 2} { // the new leader, and another one
		q := newQueueOfThreeShards(t, inKeyOrder, "share.delivery.count.limit=2",
			"errors.deadletterqueue.topic.name=dlq.q", "errors.deadletterqueue.copy.record.enable=true")
		q.enqueue("aba")
		w := q.newWorker()
		w.expectFetch("0-1x1")
		q.expectLogged(time.Second, func() { w.acknowledge(share.Reject, 0, 0) }, "it does not exist. Create it")
		w.acknowledge(share.Release, 1, 1)
		w.expectFetch("1-1x2")
		w.acknowledge(share.Release, 1, 1)
		q.request(
			0,
			&kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{{
				Topic: "dlq.q", NumPartitions: -1, ReplicationFactor: -1,
				ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{broker}}},
			}}},
		)
		q.moveTo(0)
		w = q.newWorker()
		w.expectFetch("")
		q.setConfig(kmsg.ConfigResourceTypeTopic, "dlq.q", "errors.deadletterqueue.group.enable", "true")
		q.runFor(6 * time.Second)
		w.expectFetch("2-2x1")
		letter := "%s job [{own } {topic t} {partition 0} {offset %d} {group q} {delivery.count %d} {message %s}]\n"
		want := fmt.Sprintf(letter, "a", 0, 1, "Offset rejected by client.") +
			fmt.Sprintf(letter, "b", 1, 2, "Offset delivery count exceeded the threshold.")
		if got := q.deadLetters(); got != want {
			t.Errorf("dead letters:\n%s", got)
		}
	}
}

// From seed 1520 with --share-groups.
func TestAnOffsetThatCompactionHasEmptiedGetsNoDeadLetter(t *testing.T) {
	q := newQueueOfThreeShards(t, "share.delivery.count.limit=2", "errors.deadletterqueue.topic.name=dlq.q")
	q.setClusterConfig("errors.deadletterqueue.auto.create.topics.enable", "true")
	q.setConfig(kmsg.ConfigResourceTypeTopic, "t", "cleanup.policy", "compact")
	q.setConfig(kmsg.ConfigResourceTypeTopic, "t", "max.compaction.lag.ms", "1000")
	q.enqueue("aab")
	q.runFor(time.Minute)
	w := q.newWorker()
	for _, want := range []string{"0-2x1", "0-2x2"} {
		w.expectFetch(want)
		q.runFor(31 * time.Second)
	}
	q.runFor(15 * time.Second)
	if got := q.deadLetters(); strings.Count(got, "\n") != 2 || strings.Contains(got, "{offset 0}") {
		t.Errorf("dead letters:\n%s", got)
	}
}

func deliveryActions(t metricTest) {
	q := newQueueOfThreeShards(t.T, inKeyOrder, "odradek.share.partition.max.waiting.records=2",
		"errors.deadletterqueue.topic.name=dlq.q")
	q.enqueue("aaab")
	w := q.newWorker()
	fetch := func() { q.expectLogged(time.Second, func() { w.expectFetch("0-0x1") }, "2 records wait for their key") }
	t.expect(q.w, fetch, readings{
		metrics.ShareSessions: 1, metrics.ShareSessionPartitions: 1, metrics.ShareLoadTime: up, metrics.BytesOut: up,
		metrics.ShareInFlight: 3, metrics.ShareWaiting: 2, metrics.ShareFullPartitions: 1,
	})
	t.expect(q.w, func() { q.runFor(30 * time.Second) }, readings{metrics.ShareExpiredLocks: 1})
	w.expectFetch("0-0x2")
	t.expect(q.w, q.thenWait(func() { w.acknowledge(share.Reject, 0, 0) }), readings{
		metrics.ShareAcknowledgements: 1, metrics.FailedDeadLetters: up, metrics.DeadLetterFailingPartitions: 1,
	})
	t.expect(q.w, func() {
		w.conn.Close()
		q.setClusterConfig("errors.deadletterqueue.auto.create.topics.enable", "true")
		q.runFor(10 * time.Second)
	}, readings{
		metrics.DeadLetters: 1, metrics.DeadLetterFailingPartitions: -1,
		metrics.ShareSessions: -1, metrics.ShareSessionPartitions: -1, metrics.ShareInFlight: -3,
	})
}
