package scenario_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
)

// Seeds 2253 and 1936: a broker that was fenced for a moment refused the first batches of a producer, which was new
// or had expired. Then it led again, and accepted a later batch that was in flight.
func TestNoBatchOvertakesOneThatWasRefusedBeforeAChangeOfTheLeader(t *testing.T) {
	c := newRackCluster(t,
		config.Setting{Key: "producer.id.expiration.ms", Value: "1000"},
		config.Setting{Key: "producer.id.expiration.check.interval.ms", Value: "5000"})
	c.create([]int32{1, 2})
	moveTo := func(brokers ...int32) {
		c.request(0, &kmsg.AlterPartitionAssignmentsRequest{
			TimeoutMillis: 5000,
			Topics: []kmsg.AlterPartitionAssignmentsRequestTopic{{
				Topic: "t", Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{Replicas: brokers}},
			}},
		})
		c.runFor(2 * time.Second)
	}
	c.expectSequence(1, 0, kerr.NotLeaderForPartition) // a follower
	c.expectSequence(2, 0, kerr.NotLeaderForPartition) // no replica
	moveTo(2)
	c.expectSequence(1, 1, kerr.NotLeaderForPartition)
	moveTo(3, 2)
	c.request(0, &kmsg.ElectLeadersRequest{Version: 1, TimeoutMillis: 5000})
	c.runFor(time.Second)
	c.expectSequence(2, 1, kerr.NotLeaderForPartition)
	c.expectSequence(2, 0, nil)
	c.expectSequence(2, 1, nil)

	// The follower has copied the batches. When the producer has expired, it may continue with any sequence number.
	c.runFor(6 * time.Second)
	moveTo(2)
	c.expectSequence(1, 9, nil)
}

// expectSequence sends a batch of one record to a node, and compares the result.
func (c *rackCluster) expectSequence(node int, sequence int32, want error) {
	c.t.Helper()
	c.leader = node
	if got := kerr.ErrorForCode(c.produceBatch(idempotentBatch(c.t, sequence, 1))); got != want {
		c.t.Fatalf("sequence %d at node %d: got %v, want %v", sequence, node, got, want)
	}
}

// A client sends its first batch to a broker that does not lead, and the next ones to the leader.
func TestNoBatchOvertakesAFirstOneThatWentToAnotherBroker(t *testing.T) {
	c := newRackCluster(t)
	c.create([]int32{1, 2})
	c.produce("of another producer")
	c.expectSequence(1, 0, kerr.NotLeaderForPartition)
	c.expectSequence(0, 1, kerr.NotLeaderForPartition)
	c.expectSequence(0, 2, kerr.NotLeaderForPartition)
	for sequence := range int32(3) {
		c.expectSequence(0, sequence, nil)
	}
}

// The log has no trace of the producer, as after its topic was deleted and created again.
func TestAnUnknownProducerContinuesWithItsEarliestBatch(t *testing.T) {
	c := newRackCluster(t)
	c.create([]int32{1})
	c.expectSequence(0, 8, kerr.NotLeaderForPartition)
	c.expectSequence(0, 7, kerr.NotLeaderForPartition)
	c.expectSequence(0, 8, kerr.NotLeaderForPartition)
	c.expectSequence(0, 7, nil)
	c.expectSequence(0, 8, nil)
}

func TestAnExpiredProducerIsNotRefusedAfterARestart(t *testing.T) {
	c := newRackCluster(t,
		config.Setting{Key: "producer.id.expiration.ms", Value: "1000"},
		config.Setting{Key: "producer.id.expiration.check.interval.ms", Value: "1000"})
	c.create([]int32{1})
	c.expectSequence(0, 0, nil)
	c.runFor(3 * time.Second)
	c.produce("lets the stop write a snapshot without the producer")
	c.stop(c.w.Nodes()[0])
	c.restart(c.w.Nodes()[0])
	c.expectSequence(0, 9, nil)
}
