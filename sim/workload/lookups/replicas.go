package lookups

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
	"odradek/sim/exemption"
	"odradek/sim/workload/kafka"
)

// checkReplicas asks each replica of the quiet cluster. It returns the first problem, or "".
func (x *lookups) checkReplicas() string {
	for _, t := range x.partitions {
		p := x.World.NewestImage().TopicByID(t.TopicID).Partition(t.Index)
		if p.Leader < 0 {
			continue
		}
		leader := kafka.NodeIndex(p.Leader, 0)
		start, end := x.offsetOn(leader, t, checker.Earliest).Offset, x.offsetOn(leader, t, checker.Latest).Offset
		for _, id := range p.ISR {
			problem := x.checkProducers(kafka.NodeIndex(id, 0), t, start, end)
			if id != p.Leader {
				problem = cmp.Or(problem, x.checkFollower(kafka.NodeIndex(id, 0), leader, t, end))
			}
			if problem != "" {
				return fmt.Sprintf("the replica of %v on node %d %s", t.ForChecker(), id, problem)
			}
		}
	}
	return ""
}

// offsetOn returns a node's result of ListOffsets.
func (x *lookups) offsetOn(node int, t kafka.Partition, timestamp int64) kafka.OffsetResult {
	req := kafka.ListOffsetsRequest(t, -1, timestamp)
	req.Version = x.RandomVersion(req, 1)
	if resp, ok := x.client.Call(node, req).(*kmsg.ListOffsetsResponse); ok {
		return resp.Topics[0].Partitions[0]
	}
	return kafka.OffsetResult{ErrorCode: kerr.RequestTimedOut.Code, Offset: -1}
}

// checkFollower returns what is wrong with the role of a follower, or "". Only the leader serves lookups, and it
// directs consumers in another rack to a follower there.
func (x *lookups) checkFollower(node, leader int, t kafka.Partition, end int64) string {
	if x.offsetOn(node, t, checker.Latest).ErrorCode == 0 {
		return "serves ListOffsets as a follower"
	}
	epochs := &kmsg.OffsetForLeaderEpochRequest{Version: 4, ReplicaID: -1}
	addEpochPartition(epochs, t, -1, 0)
	resp, ok := x.client.Call(node, epochs).(*kmsg.OffsetForLeaderEpochResponse)
	if ok && resp.Topics[0].Partitions[0].ErrorCode == 0 {
		return "serves OffsetForLeaderEpoch as a follower"
	}
	fetchEnd := func(from int, version int16, rack string) kmsg.FetchResponseTopicPartition {
		req := kmsg.NewPtrFetchRequest()
		req.Version, req.Rack = version, rack
		kafka.AddFetchPartition(req, t, end, -1, 1)
		if resp, ok := x.client.Call(from, req).(*kmsg.FetchResponse); ok && len(resp.Topics) > 0 {
			return resp.Topics[0].Partitions[0]
		}
		return kmsg.FetchResponseTopicPartition{ErrorCode: kerr.RequestTimedOut.Code}
	}
	switch rack := x.Params.Lookups.RackOf(node); {
	case fetchEnd(node, 10, "").ErrorCode == 0:
		return "serves a consumer whose version cannot read from followers"
	case fetchEnd(node, 12, "").HighWatermark < end:
		return fmt.Sprintf("does not let consumers read up to offset %d", end)
	case rack != x.Params.Lookups.RackOf(leader) && fetchEnd(leader, 12, rack).PreferredReadReplica < 1:
		return "gets no consumers of its rack from the leader"
	}
	return ""
}

// checkProducers compares a replica's producer state with the last batch of each producer in its log, which is
// [start, end). It returns what is wrong, or "". The state outlives deleted records, unless its files are lost.
func (x *lookups) checkProducers(node int, t kafka.Partition, start, end int64) string {
	req := kmsg.NewPtrDescribeProducersRequest()
	req.Topics = []kmsg.DescribeProducersRequestTopic{{Topic: t.Topic, Partitions: []int32{t.Index}}}
	resp, ok := x.client.Call(node, req).(*kmsg.DescribeProducersResponse)
	if !ok || resp.Topics[0].Partitions[0].ErrorCode != 0 {
		return "does not describe its producers"
	}
	all, isSeen := resp.Topics[0].Partitions[0].ActiveProducers, map[int64]bool{record.NoProducerID: true}
	for _, b := range slices.Backward(x.knownLogs[t].before(end)) {
		if isSeen[b.ProducerID()] ||
			x.Exempts(exemption.IncompleteState, b.BaseOffset() < start && x.Nodes[node].HasLostFiles()) {
			continue
		}
		isSeen[b.ProducerID()] = true
		i := slices.IndexFunc(all, func(p kafka.ActiveProducer) bool { return p.ProducerID == b.ProducerID() })
		switch {
		case i < 0 && !x.MayHaveExpired(b.MaxTimestamp()):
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
func describesBatch(p kafka.ActiveProducer, b record.Batch) bool {
	if p.ProducerEpoch != int32(b.ProducerEpoch()) || p.LastTimestamp != b.MaxTimestamp() {
		return false
	}
	if _, coordinatorEpoch, isMarker := record.ReadMarkerBatch(b); isMarker {
		return p.CoordinatorEpoch == coordinatorEpoch && p.CurrentTxnStartOffset == -1
	}
	return p.LastSequence == b.LastSequence() && b.IsTransactional() == (p.CurrentTxnStartOffset >= 0)
}
