package broker

// DescribeShareGroupOffsets, key 90, versions 0 and 1. Version 1 has the lag.
//
//	group coordinator: the partitions --> share coordinators: start offsets --> leaders: high watermarks

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/meta"
	"odradek/node/wire"
)

func init() { addHandler((*shard).describeShareGroupOffsets) }

// describeShareGroupOffsets handles a DescribeShareGroupOffsets request.
func (s *shard) describeShareGroupOffsets(k *call, req *kmsg.DescribeShareGroupOffsetsRequest) {
	s.coordinators.forward(k, wire.APIForKey(req.Key()), func(resp kmsg.Response) {
		var offsets []shareOffset
		for _, g := range resp.(*kmsg.DescribeShareGroupOffsetsResponse).Groups {
			offsets = append(offsets, shareOffsetsOf(g.GroupID, g.Topics)...)
		}
		s.lags.findShareOffsets(offsets, func() { k.reply(resp) })
	})
}

// shareOffset is a partition of a share group, with the place for its start offset and lag.
type shareOffset struct {
	group string
	topic *kmsg.DescribeShareGroupOffsetsResponseGroupTopic
	*kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition
	completed int32 // records after the start offset that need no delivery; negative: unknown
}

func shareOffsetsOf(group string, topics []kmsg.DescribeShareGroupOffsetsResponseGroupTopic) (all []shareOffset) {
	for i, t := range topics {
		for j := range t.Partitions {
			all = append(all, shareOffset{group, &topics[i], &t.Partitions[j], -1})
		}
	}
	return all
}

func (o *shareOffset) key() meta.PartitionKey {
	return meta.PartitionKey{Topic: o.topic.TopicID, Index: o.Partition}
}

const (
	sliceShareOffsets = 200              // that are looked up at a time
	shareOffsetsWait  = 15 * time.Second // no slice begins later
)

// findShareOffsets sets the start offset and lag, or the error code, of each partition that has state.
func (ls *lagLookups) findShareOffsets(offsets []shareOffset, done func()) {
	deadline := ls.machine.Now.Mono + shareOffsetsWait
	size := cmp.Or(ls.machine.Out.Knobs.SlicePositions, sliceShareOffsets)
	inSlices(ls.quotas, int16(kmsg.DescribeShareGroupOffsets), offsets, size, func(some []shareOffset, next func()) {
		if ls.machine.Now.Mono > deadline {
			for _, o := range some {
				o.ErrorCode = kerr.RequestTimedOut.Code
			}
			next()
			return
		}
		oneDone := afterCalls(len(some), func() { ls.findShareLags(some, next) })
		for i := range some {
			ls.readShareSummary(&some[i], oneDone)
		}
	}, done)
}

// afterCalls returns a function whose nth call calls done.
func afterCalls(n int, done func()) func() {
	return func() {
		n--
		if n == 0 {
			done()
		}
	}
}

// readShareSummary requests the start offset of a partition from its share coordinator.
func (ls *lagLookups) readShareSummary(o *shareOffset, done func()) {
	if o.group == "" || ls.image.Partition(o.key()) == nil || ls.image.Topic(meta.ShareStateTopic) == nil {
		done()
		return
	}
	cs := ls.coordinators
	to, _ := cs.topics.partition(meta.ShareStateTopic, wire.ShareStateKey(o.group, o.topic.TopicID, o.Partition))
	req := &kmsg.ReadShareGroupStateSummaryRequest{Version: 1, GroupID: o.group}
	req.Topics = []kmsg.ReadShareGroupStateSummaryRequestTopic{{
		TopicID:    o.topic.TopicID,
		Partitions: []kmsg.ReadShareGroupStateSummaryRequestTopicPartition{{Partition: o.Partition}},
	}}
	cs.leaderClient.Send(coordinator.Partition(to), req, func(resp kmsg.Response, err error) {
		o.ErrorCode = kerr.CoordinatorNotAvailable.Code
		if err == nil && wire.ErrorCode(resp) == 0 {
			o.setSummary(resp.(*kmsg.ReadShareGroupStateSummaryResponse))
		}
		done()
	})
}

func (o *shareOffset) setSummary(resp *kmsg.ReadShareGroupStateSummaryResponse) {
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			o.ErrorCode, o.StartOffset, o.LeaderEpoch = 0, p.StartOffset, p.LeaderEpoch
			o.completed = p.DeliveryCompleteCount
		}
	}
}

// findShareLags sets the lags of the partitions that have a start offset.
func (ls *lagLookups) findShareLags(offsets []shareOffset, done func()) {
	byLeader := map[int32][]shareOffset{}
	for _, o := range offsets {
		if p := ls.image.Partition(o.key()); p != nil && o.StartOffset >= 0 && o.completed >= 0 {
			o.ErrorCode = kerr.LeaderNotAvailable.Code // until it responds
			byLeader[p.Leader] = append(byLeader[p.Leader], o)
		}
	}
	delete(byLeader, meta.NoLeader)
	oneDone := afterCalls(len(byLeader)+1, done)
	for _, leader := range slices.Sorted(maps.Keys(byLeader)) {
		ls.requestShareLags(leader, byLeader[leader], oneDone)
	}
	oneDone()
}

func (ls *lagLookups) requestShareLags(leader int32, offsets []shareOffset, done func()) {
	ends := make([]wire.LagPosition, len(offsets))
	for i, o := range offsets {
		ends[i] = wire.LagPosition{TopicID: o.topic.TopicID, Partition: o.Partition, Offset: math.MaxInt64}
	}
	ls.requestLags(leader, ends, func(results []wire.LagResult) {
		for i, o := range offsets[:min(len(offsets), len(results))] {
			o.ErrorCode = results[i].ErrorCode
			if o.ErrorCode == 0 {
				o.Lag = max(0, max(0, results[i].HighWatermark-o.StartOffset)-int64(o.completed))
			}
		}
		done()
	})
}
