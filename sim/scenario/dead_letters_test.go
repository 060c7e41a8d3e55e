package scenario_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/record"
	"odradek/node/share"
	"odradek/node/wire"
	"odradek/sim/workload/kafka"
)

const (
	toDeadLetters = "errors.deadletterqueue.topic.name=dlq.q"
	withCopies    = "errors.deadletterqueue.copy.record.enable=true"
)

func configRequest(kind kmsg.ConfigResourceType, name, key, value string) *kmsg.IncrementalAlterConfigsRequest {
	return &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kind, ResourceName: name,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: key, Value: &value}},
	}}}
}

// createDeadLetterTopic creates "dlq.q" on the first node.
func (q *workQueue) createDeadLetterTopic(configs ...string) {
	q.request(0, topicCreation("dlq.q"))
	for _, c := range append(configs, "errors.deadletterqueue.group.enable=true") {
		key, value, _ := strings.Cut(c, "=")
		q.setConfig(kmsg.ConfigResourceTypeTopic, "dlq.q", key, value)
	}
	q.runFor(time.Second)
}

func (q *workQueue) expectDeadLetters(count int) {
	q.t.Helper()
	q.runFor(6 * time.Second)
	if got := q.deadLetters(); strings.Count(got, "\n") != count {
		q.t.Fatalf("want %d dead letters:\n%s", count, got)
	}
}

func newQueueWithACLs(t *testing.T, configs ...string) *workQueue {
	return newWorkQueue(newQuotaCluster(t, oneShareCoordinator,
		config.Setting{Key: "authorizer.class.name", Value: config.StandardAuthorizer},
		config.Setting{Key: "super.users", Value: wire.Anonymous}), configs...)
}

func TestDeadLettersAreWrittenOnlyWhileTheUserWhichNamedTheirTopicMayWriteToIt(t *testing.T) {
	q := newQueueWithACLs(t)
	q.createDeadLetterTopic()
	acls := &aclCluster{t: t, w: q.w, nodes: q.w.Nodes()}
	onGroup := aliceACL(kmsg.ACLPermissionTypeAllow, "q").(*kmsg.CreateACLsRequest)
	onGroup.Creations[0].ResourceType = kmsg.ACLResourceTypeGroup
	acls.change(onGroup)
	acls.allowAlice("dlq.")
	set := func(name, value string) *kmsg.IncrementalAlterConfigsRequest {
		return configRequest(kmsg.ConfigResourceTypeGroupConfig, "q", name, value)
	}
	q.w.LogTo(&acls.log)
	acls.expect(alice, 1, set("errors.deadletterqueue.topic.name", "dlq.q"), nil)
	q.runFor(time.Second)
	acls.expectLog(0, "is ignored")
	q.enqueue("..")
	w := q.newWorker()
	w.expectFetch("0-1x1")
	w.acknowledge(share.Reject, 0, 0)
	q.expectDeadLetters(1)

	acls.denyAlice("dlq.")
	forged := set("odradek.dead.letter.writer", "10.0.0.9 "+wire.Anonymous)
	acls.expect(alice, 1, forged, kerr.InvalidConfig)
	forged.Resources[0].Configs[0].Op = kmsg.IncrementalAlterConfigOpDelete
	acls.expect(alice, 1, forged, nil)
	q.configureGroup(withCopies) // by the super user
	q.expectLogged(time.Second, func() { w.acknowledge(share.Reject, 1, 1) }, `"User:alice" has named the topic`)
	q.expectDeadLetters(1)

	q.configureGroup(toDeadLetters)
	q.expectDeadLetters(2)
}

// noise returns bytes that cannot be compressed.
func noise(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.NewChaCha8([32]byte{}).Read(b) // it never fails
	return b
}

// enqueueRecords appends one batch.
func (q *workQueue) enqueueRecords(codec record.Codec, records ...record.Record) {
	q.t.Helper()
	b := record.NewBuilder(record.NewCompressor())
	b.Codec = codec
	for i := range records {
		records[i].Timestamp = 1_700_000_000_000
	}
	if code := q.produceBatch(kafka.BuildBatch(b, records)); code != 0 {
		q.t.Fatal(kerr.ErrorForCode(code))
	}
}

func TestALetterThatCanNeverFitIsWrittenWithoutItsLargeParts(t *testing.T) {
	q := newQueueOfThreeShards(t, inKeyOrder, toDeadLetters, withCopies)
	q.createDeadLetterTopic()
	own := []record.Header{{Key: "own"}}
	q.enqueueRecords(record.None, record.Record{Key: []byte("a"), Value: noise(1_048_400), Headers: own})
	q.enqueueRecords(record.None, record.Record{Key: noise(1_048_400), Value: []byte("job")})
	q.enqueueRecords(record.Zstd, record.Record{Value: []byte("job"), Headers: make([]record.Header, 500_000)})
	q.enqueueRecords(record.None, record.Record{Value: bytes.Repeat([]byte("z"), 1_048_400)})
	q.enqueue("a")
	w := q.newWorker()
	w.next.MaxRecords = 1
	for offset := range int64(5) {
		w.expectFetch(fmt.Sprintf("%d-%dx1", offset, offset))
		w.acknowledge(share.Reject, offset, offset)
		q.runFor(time.Second)
	}
	got := regexp.MustCompile(`\{topic t\}.*by client.\}`).ReplaceAllString(q.deadLetters(), "..")
	want := "a  [{own } .. {omitted value}]\n  [.. {omitted key,value}]\n job [.. {omitted headers}]\n" +
		" zzzzzzzzzz [..]\na job [{own } ..]\n"
	if got != want {
		t.Errorf("dead letters:\n%s", got)
	}
}

func TestARecordWithoutAKeyGetsALetterInACompactedTopic(t *testing.T) {
	q := newQueueOfThreeShards(t, toDeadLetters, withCopies)
	q.createDeadLetterTopic("cleanup.policy=compact")
	q.enqueue(".a")
	w := q.newWorker()
	w.expectFetch("0-1x1")
	w.acknowledge(share.Reject, 0, 1)
	q.expectDeadLetters(2)
	if got := q.deadLetters(); !strings.HasPrefix(got, "q/t-0@0 job") {
		t.Error(got)
	}
}

func TestALetterIsNotBuiltAgainForEachAttempt(t *testing.T) {
	const size = 4 << 20
	allocated := func() uint64 {
		var stats runtime.MemStats
		runtime.ReadMemStats(&stats)
		return stats.TotalAlloc
	}
	q := newQueueOfThreeShards(t, toDeadLetters, withCopies)
	q.createDeadLetterTopic("max.message.bytes=100")
	q.enqueueRecords(record.Zstd, record.Record{Value: bytes.Repeat([]byte("z"), size)})
	w := q.newWorker()
	w.expectFetch("0-0x1")
	q.expectLogged(time.Second, func() { w.acknowledge(share.Reject, 0, 0) }, "Raise its max.message.bytes")
	w.conn.Close()
	expectIdle := func(state string) {
		before := allocated()
		q.runFor(30 * time.Second)
		if more := allocated() - before; more > 2*size {
			t.Errorf("%d MiB are allocated while the topic is %s", more>>20, state)
		}
	}
	expectIdle("too small")

	first := q.w.Nodes()[0]
	q.stop(first)
	raise := configRequest(kmsg.ConfigResourceTypeTopic, "dlq.q", "max.message.bytes", "100000")
	q.runFor(15 * time.Second)
	q.request(1, raise)
	q.runFor(10 * time.Second)
	expectIdle("offline")
	q.restart(first)
	q.runFor(20 * time.Second)
	if got := q.deadLetters(); !strings.HasPrefix(got, " zzzzzzzzzz [") {
		t.Errorf("dead letters: %s", got)
	}
}

func TestDeadLettersCountAgainstTheProducerQuotaOfTheConsumer(t *testing.T) {
	q := newQueueWithACLs(t, toDeadLetters, withCopies)
	q.createDeadLetterTopic()
	for range 2 {
		q.enqueueRecords(record.None, record.Record{Value: bytes.Repeat([]byte("z"), 4000)})
	}
	q.setDefaultQuota("producer_byte_rate", 100)
	w := q.newWorker()
	w.expectFetch("0-1x1")
	w.acknowledge(share.Reject, 0, 0)
	q.expectDeadLetters(1)
	w.acknowledge(share.Reject, 1, 1)
	q.expectDeadLetters(1)
	q.runFor(30 * time.Second)
	q.expectDeadLetters(2)
}

func TestDeadLettersAreNotThrottledAsRecordsOfTheBrokerThatSendsThem(t *testing.T) {
	q := newQueueWithACLs(t, toDeadLetters, withCopies)
	q.createDeadLetterTopic()
	q.request(0, &kmsg.AlterClientQuotasRequest{Entries: []kmsg.AlterClientQuotasRequestEntry{{
		Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "client-id", Name: new("odradek")}},
		Ops:    []kmsg.AlterClientQuotasRequestEntryOp{{Key: "producer_byte_rate", Value: 1}},
	}}})
	q.enqueue("..")
	q.runFor(time.Second)
	w := q.newWorker()
	w.expectFetch("0-1x1")
	for offset := range int64(2) {
		w.acknowledge(share.Reject, offset, offset)
		q.expectDeadLetters(int(offset) + 1)
	}
}
