package scenario_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/record"
)

// Seeds 2253 and 1936: a broker that was fenced for a moment refused the first batches of a producer, which was new
// or had expired. Then it led again, and accepted a later batch that was in flight.
func TestNoBatchOvertakesOneThatWasRefusedBeforeAChangeOfTheLeader(t *testing.T) {
	c := newRackCluster(t,
		config.Setting{Key: "producer.id.expiration.ms", Value: "1000"},
		config.Setting{Key: "producer.id.expiration.check.interval.ms", Value: "5000"})
	c.create([]int32{1, 2})
	expect := func(node int, sequence int32, want error) {
		t.Helper()
		b := record.NewBuilder(nil)
		b.ProducerID, b.ProducerEpoch, b.BaseSequence = 7, 0, sequence
		b.Append(record.Record{Timestamp: 1_700_000_000_000})
		batch, err := b.Build()
		if err != nil {
			t.Fatal(err)
		}
		c.leader = node
		if got := kerr.ErrorForCode(c.produceBatch(batch)); got != want {
			t.Fatalf("sequence %d at node %d: got %v, want %v", sequence, node, got, want)
		}
	}
	moveTo := func(brokers ...int32) {
		c.request(0, &kmsg.AlterPartitionAssignmentsRequest{
			TimeoutMillis: 5000,
			Topics: []kmsg.AlterPartitionAssignmentsRequestTopic{{
				Topic: "t", Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{Replicas: brokers}},
			}},
		})
		c.runFor(2 * time.Second)
	}
	expect(1, 0, kerr.NotLeaderForPartition) // a follower
	expect(2, 0, kerr.NotLeaderForPartition) // no replica
	moveTo(2)
	expect(1, 1, kerr.NotLeaderForPartition)
	moveTo(3, 2)
	c.request(0, &kmsg.ElectLeadersRequest{Version: 1, TimeoutMillis: 5000})
	c.runFor(time.Second)
	expect(2, 1, kerr.NotLeaderForPartition)
	expect(2, 0, nil)
	expect(2, 1, nil)

	// The follower has copied the batches. When the producer has expired, it may continue with any sequence number.
	c.runFor(6 * time.Second)
	moveTo(2)
	expect(1, 9, nil)
}
