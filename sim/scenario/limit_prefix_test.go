package scenario_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/workload/kafka"
)

// prefixLimit returns the request that sets a limit, or removes it with 0.
func prefixLimit(prefix, key string, value float64) kmsg.Request {
	return &kmsg.AlterClientQuotasRequest{Version: 1, Entries: []kmsg.AlterClientQuotasRequestEntry{{
		Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: wire.TopicPrefixEntity, Name: &prefix}},
		Ops:    []kmsg.AlterClientQuotasRequestEntryOp{{Key: key, Value: value, Remove: value == 0}},
	}}}
}

func TestAPrefixGetsNoPartitionsBeyondItsLimit(t *testing.T) {
	c := newTenantCluster(t)
	c.expect(alice, 0, prefixLimit("a", wire.MaxPartitions, 9), kerr.ClusterAuthorizationFailed)
	for _, req := range []kmsg.Request{
		prefixLimit("", wire.MaxPartitions, 1), prefixLimit("a*", wire.MaxPartitions, 1),
		prefixLimit("a", "producer_byte_rate", 1), prefixLimit("a", wire.MaxPartitions, 1.5),
	} {
		c.expect(superUser, 0, req, kerr.InvalidRequest)
	}
	c.change(prefixLimit("a", wire.MaxPartitions, 3))
	c.change(prefixLimit("ab", wire.MaxPartitions, 1))
	c.restart()
	created := c.expect(alice, 0, topicCreation("ab1", "ab2", "a2", "a3"), nil).(*kmsg.CreateTopicsResponse)
	for i, want := range []error{nil, kerr.PolicyViolation, nil, kerr.PolicyViolation} {
		if got := created.Topics[i]; kerr.ErrorForCode(got.ErrorCode) != want {
			t.Errorf("%s gets error %d", got.Topic, got.ErrorCode)
		}
	}
	c.expectLog(1, `CreateTopics of "User:alice" is refused: the topics that begin with "a" have 3 partitions`)
	more := &kmsg.CreatePartitionsRequest{
		TimeoutMillis: 5000, Topics: []kmsg.CreatePartitionsRequestTopic{{Topic: "a", Count: 2}},
	}
	c.expect(superUser, 0, more, kerr.PolicyViolation)
	c.expect(bob, 0, topicCreation("b1"), nil)

	described := func(filter ...kmsg.DescribeClientQuotasRequestComponent) int {
		resp := c.expect(superUser, 0, &kmsg.DescribeClientQuotasRequest{Components: filter}, nil)
		return len(resp.(*kmsg.DescribeClientQuotasResponse).Entries)
	}
	prefixes := described(kmsg.DescribeClientQuotasRequestComponent{
		EntityType: wire.TopicPrefixEntity, MatchType: kmsg.QuotasMatchTypeAny,
	})
	if prefixes != 2 || described() != 0 {
		t.Errorf("%d prefixes are described, and %d quotas", prefixes, described())
	}
	c.change(prefixLimit("a", wire.MaxPartitions, 0))
	c.expect(alice, 0, more, nil)
}

func TestAFullPrefixRefusesOnlyNewRecords(t *testing.T) {
	c := newTenantCluster(t)
	compacted := topicCreation("a1").(*kmsg.CreateTopicsRequest)
	compacted.Topics[0].Configs = []kmsg.CreateTopicsRequestTopicConfig{{Name: "cleanup.policy", Value: new("compact")}}
	c.change(compacted)
	c.change(prefixLimit("a", wire.MaxStoredBytes, 10_000))
	c.change(prefixLimit("_", wire.MaxStoredBytes, 1))
	value := make([]byte, 1000)
	next := func(prefix string, i int) kmsg.Request { return produceOf(prefix, 1, int32(i), value) }
	if stored := c.fill(alice, next); stored != 10 {
		t.Fatalf("%d records of 1 kB are stored", stored)
	}
	c.expectLog(1, `Produce of "User:alice" is refused: the topics that begin with "a"`)
	c.restart()
	fetch := fetchOfT()
	fetch.Topics[0].Topic = "a"
	for _, req := range []kmsg.Request{next("a", 9), fetch, produceOf("a1", -1, 0, nil), commitOf("a", "a")} {
		c.expect(alice, 0, req, nil)
		c.expect(alice, 0, req, nil)
	}
	c.expect(bob, 0, next("b", 0), nil)
	for _, req := range []kmsg.Request{next("a", 10), produceOf("a", -1, 0, nil), produceOf("a1", -1, 0, value)} {
		c.expect(alice, 0, req, kerr.PolicyViolation)
	}
	c.expect(alice, 0, &kmsg.DeleteRecordsRequest{TimeoutMillis: 5000, Topics: []kmsg.DeleteRecordsRequestTopic{
		{Topic: "a", Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: -1}}},
	}}, nil)
	c.runFor(3 * time.Second)
	c.expect(alice, 0, next("a", 10), nil)
}

func TestTombstonesDoubleAFullPrefixOnlyOnceInAllShards(t *testing.T) {
	const maxBytes, keyBytes = 1 << 20, 250_000
	c := newACLCluster(t, 3, 0)
	for node, name := range []string{"a0", "a1", "a2"} {
		req := topicCreation(name).(*kmsg.CreateTopicsRequest)
		req.Topics[0].ReplicaAssignment[0].Replicas[0] = int32(node + 1)
		req.Topics[0].Configs = []kmsg.CreateTopicsRequestTopicConfig{
			{Name: "cleanup.policy", Value: new("compact")},
		}
		c.change(req)
	}
	c.change(prefixLimit("a", wire.MaxStoredBytes, maxBytes))
	c.runFor(10 * time.Second)
	stored := 0
	for node, name := range []string{"a0", "a1", "a2"} {
		req := produceOf(name, -1, 0, nil)
		req.Topics[0].Partitions[0].Records = kafka.BuildBatch(record.NewBuilder(nil),
			[]record.Record{{Key: make([]byte, keyBytes)}})
		for wire.ErrorCode(c.send(superUser, node, req)()) == 0 {
			stored += keyBytes
			c.runFor(2 * time.Second)
		}
	}
	if stored < 2*maxBytes || stored > 3*maxBytes {
		t.Errorf("tombstones of %d bytes are stored at a limit of %d", stored, maxBytes)
	}
}

func TestTinySegmentsFillAPrefix(t *testing.T) {
	c := newTenantCluster(t)
	c.change(configRequest(kmsg.ConfigResourceTypeTopic, "a", "retention.ms", "-1"))
	c.change(configRequest(kmsg.ConfigResourceTypeTopic, "a", "segment.ms", "1"))
	c.change(prefixLimit("a", wire.MaxStoredBytes, 1<<20))
	stored := c.fill(alice, func(topic string, i int) kmsg.Request {
		c.runFor(100 * time.Millisecond)
		req := produceOf(topic, -1, 0, nil)
		req.Topics[0].Partitions[0].Records = kafka.BuildBatch(record.NewBuilder(nil),
			[]record.Record{{Timestamp: 1_700_000_000_000 + 10*int64(i)}})
		return req
	})
	if stored < 100 {
		t.Errorf("only %d segments are stored", stored)
	}
}

func TestATenantCannotKeepTheFilesOfDeletedTopicsBeyondTheLimitOfItsPrefix(t *testing.T) {
	c := newTenantCluster(t)
	c.change(prefixLimit("a", wire.MaxStoredBytes, 1<<20))
	delay := func(topic, ms string) kmsg.Request {
		return configRequest(kmsg.ConfigResourceTypeTopic, topic, "file.delete.delay.ms", ms)
	}
	created := topicCreation("a1").(*kmsg.CreateTopicsRequest)
	created.Topics[0].Configs = []kmsg.CreateTopicsRequestTopicConfig{
		{Name: "file.delete.delay.ms", Value: new("86400000")},
	}
	c.expect(alice, 0, created, kerr.PolicyViolation)
	c.expect(alice, 0, delay("a", "86400000"), kerr.PolicyViolation)
	c.expect(alice, 0, delay("a", "0"), nil)
	c.expect(bob, 0, delay("b", "86400000"), nil)
	c.expect(superUser, 0, delay("a", "86400000"), nil)
}

func TestRestartsDoNotLetTombstonesDoubleAFullPrefixAgain(t *testing.T) {
	const maxBytes, keyBytes, restarts = 1 << 20, 250_000, 2
	c := newTenantCluster(t)
	c.change(configRequest(kmsg.ConfigResourceTypeTopic, "a", "cleanup.policy", "compact"))
	c.change(prefixLimit("a", wire.MaxStoredBytes, maxBytes))
	req, stored := produceOf("a", -1, 0, nil), 0
	req.Topics[0].Partitions[0].Records = kafka.BuildBatch(record.NewBuilder(nil),
		[]record.Record{{Key: make([]byte, keyBytes)}})
	for range 1 + restarts {
		c.restart()
		c.runFor(5 * time.Second)
		for wire.ErrorCode(c.send(alice, 0, req)()) == 0 {
			stored += keyBytes
		}
	}
	if stored > (3+restarts)*maxBytes {
		t.Errorf("tombstones of %d bytes are stored at a limit of %d", stored, maxBytes)
	}
}
