package workload

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/config"
	"odradek/node/record"
)

type activeProducer = kmsg.DescribeProducersResponseTopicPartitionActiveProducer

// checkReplicas asks each replica of the quiet cluster. It returns the first problem, or "".
func (x *lookups) checkReplicas() string {
	for _, t := range x.partitions {
		p := x.w.NewestImage().TopicByID(t.topicID).Partition(t.index)
		if p.Leader < 0 {
			continue
		}
		leader := nodeIndex(p.Leader, 0)
		start, end := x.offsetOn(leader, t, checker.Earliest).Offset, x.offsetOn(leader, t, checker.Latest).Offset
		for _, id := range p.ISR {
			problem := x.checkProducers(nodeIndex(id, 0), t, start, end)
			if id != p.Leader {
				problem = cmp.Or(problem, x.checkFollower(nodeIndex(id, 0), leader, t, end))
			}
			if problem != "" {
				return fmt.Sprintf("the replica of %v on node %d %s", t.forChecker(), id, problem)
			}
		}
	}
	return ""
}

// offsetOn returns a node's result of ListOffsets.
func (x *lookups) offsetOn(node int, t topicPartition, timestamp int64) offsetResult {
	req := listOffsetsRequest(t, -1, timestamp)
	req.Version = x.randomVersion(req, 1)
	if resp, ok := x.client.call(node, req).(*kmsg.ListOffsetsResponse); ok {
		return resp.Topics[0].Partitions[0]
	}
	return offsetResult{ErrorCode: kerr.RequestTimedOut.Code, Offset: -1}
}

// checkFollower returns what is wrong with the role of a follower, or "". Only the leader serves lookups, and it
// directs consumers in another rack to a follower there.
func (x *lookups) checkFollower(node, leader int, t topicPartition, end int64) string {
	if x.offsetOn(node, t, checker.Latest).ErrorCode == 0 {
		return "serves ListOffsets as a follower"
	}
	epochs := &kmsg.OffsetForLeaderEpochRequest{Version: 4, ReplicaID: -1}
	addEpochPartition(epochs, t, -1, 0)
	resp, ok := x.client.call(node, epochs).(*kmsg.OffsetForLeaderEpochResponse)
	if ok && resp.Topics[0].Partitions[0].ErrorCode == 0 {
		return "serves OffsetForLeaderEpoch as a follower"
	}
	fetchEnd := func(from int, version int16, rack string) kmsg.FetchResponseTopicPartition {
		req := kmsg.NewPtrFetchRequest()
		req.Version, req.Rack = version, rack
		addFetchPartition(req, &cursor{topicPartition: t, position: end}, -1, 1)
		if resp, ok := x.client.call(from, req).(*kmsg.FetchResponse); ok && len(resp.Topics) > 0 {
			return resp.Topics[0].Partitions[0]
		}
		return kmsg.FetchResponseTopicPartition{ErrorCode: kerr.RequestTimedOut.Code}
	}
	switch rack := x.params.Lookups.rackOf(node); {
	case fetchEnd(node, 10, "").ErrorCode == 0:
		return "serves a consumer whose version cannot read from followers"
	case fetchEnd(node, 12, "").HighWatermark < end:
		return fmt.Sprintf("does not let consumers read up to offset %d", end)
	case rack != x.params.Lookups.rackOf(leader) && fetchEnd(leader, 12, rack).PreferredReadReplica < 1:
		return "gets no consumers of its rack from the leader"
	}
	return ""
}

// checkProducers compares a replica's producer state with the last batch of each producer in its log, which is
// [start, end). It returns what is wrong, or "". The state outlives deleted records, unless its files are lost.
func (x *lookups) checkProducers(node int, t topicPartition, start, end int64) string {
	req := kmsg.NewPtrDescribeProducersRequest()
	req.Topics = []kmsg.DescribeProducersRequestTopic{{Topic: t.topic, Partitions: []int32{t.index}}}
	resp, ok := x.client.call(node, req).(*kmsg.DescribeProducersResponse)
	if !ok || resp.Topics[0].Partitions[0].ErrorCode != 0 {
		return "does not describe its producers"
	}
	all, isSeen := resp.Topics[0].Partitions[0].ActiveProducers, map[int64]bool{record.NoProducerID: true}
	for _, b := range slices.Backward(x.knownLogs[t].before(end)) {
		if isSeen[b.ProducerID()] || (b.BaseOffset() < start && x.mayLoseFiles()) {
			continue
		}
		isSeen[b.ProducerID()] = true
		i := slices.IndexFunc(all, func(p activeProducer) bool { return p.ProducerID == b.ProducerID() })
		switch {
		case i < 0 && !x.mayHaveExpired(b.MaxTimestamp()):
			return fmt.Sprintf("has forgotten producer %d, whose last batch is at offset %d",
				b.ProducerID(), b.BaseOffset())
		case i >= 0 && !describesBatch(all[i], b.Batch):
			return fmt.Sprintf("describes a producer as %+v, but its last batch at offset %d has epoch %d, "+
				"sequence %d and timestamp %d",
				all[i], b.BaseOffset(), b.ProducerEpoch(), b.LastSequence(), b.MaxTimestamp())
		}
	}
	return ""
}

// describesBatch reports whether b can be the last batch of a producer.
func describesBatch(p activeProducer, b record.Batch) bool {
	if p.ProducerEpoch != int32(b.ProducerEpoch()) || p.LastTimestamp != b.MaxTimestamp() {
		return false
	}
	if _, coordinatorEpoch, isMarker := record.ReadMarkerBatch(b); isMarker {
		return p.CoordinatorEpoch == coordinatorEpoch && p.CurrentTxnStartOffset == -1
	}
	return p.LastSequence == b.LastSequence() && b.IsTransactional() == (p.CurrentTxnStartOffset >= 0)
}

// mayLoseFiles reports whether a replica may lose files, or be replaced by an empty one.
func (e *environment) mayLoseFiles() bool {
	damages := slices.ContainsFunc(e.plan, func(f faults.Fault) bool { return f.Kind.DamagesFiles() })
	return damages || e.conditions.LosesStorage || e.conditions.LosesQuorum
}

// mayHaveExpired reports whether a partition may have removed a producer whose last batch has a timestamp, in ms.
func (e *environment) mayHaveExpired(timestamp int64) bool {
	limit := e.setting(config.ProducerIDExpirationMs)
	if e.params.Expiry.Producers > 0 {
		limit = producerExpiration
	}
	return !e.outvotesWrongClocks() || e.wallClock()-timestamp >= limit.Milliseconds()
}
