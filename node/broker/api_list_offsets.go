package broker

// ListOffsets, key 2, versions 1 to 11: offsets by timestamp, latest, earliest, of the largest
// timestamp (version 7), earliest local (8), latest tiered (9), and earliest pending upload (11). The
// last two are -1 unless the topic is tiered. Tools that use the replica id -2 get the end of
// this replica's log, whether it leads or not.

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/replicas"
)

// debuggingReplica is Kafka's DEBUGGING_REPLICA_ID.
const debuggingReplica = -2

// specialTimestampVersions are the first versions in which negative timestamps have a special
// meaning.
var specialTimestampVersions = [...]int16{
	-replicas.LatestOffset: 0, -replicas.EarliestOffset: 0, -replicas.MaxTimestampOffset: 7,
	-replicas.EarliestLocalOffset: 8, -replicas.LatestTieredOffset: 9, -replicas.EarliestPendingUploadOffset: 11,
}

func init() { addHandler((*shard).listOffsets) }

// listOffsets handles a ListOffsets request.
func (s *shard) listOffsets(k *call, req *kmsg.ListOffsetsRequest) {
	resp := kmsg.NewPtrListOffsetsResponse()
	duplicates := hasDuplicates(req)
	var parts []replicas.OffsetsPart
	var into []*kmsg.ListOffsetsResponseTopicPartition
	resp.Topics = make([]kmsg.ListOffsetsResponseTopic, len(req.Topics))
	for i := range req.Topics {
		t, out := &req.Topics[i], &resp.Topics[i]
		out.Default()
		out.Topic = t.Topic
		id, err := topicID(s.image, t.Topic)
		count := partitionsInResponse(len(t.Partitions), duplicates)
		out.Partitions = make([]kmsg.ListOffsetsResponseTopicPartition, count)
		for j := range count {
			p, x := &t.Partitions[j], &out.Partitions[j]
			x.Default()
			x.Partition, x.Offset, x.Timestamp, x.LeaderEpoch = p.Partition, -1, -1, -1
			x.ErrorCode = checkListOffsets(req, p, duplicates, err)
			if x.ErrorCode == 0 {
				parts = append(parts, replicas.OffsetsPart{
					Key:       meta.PartitionKey{Topic: id, Index: p.Partition},
					Timestamp: p.Timestamp,
					Epoch:     p.CurrentLeaderEpoch,
					LogEnd:    req.ReplicaID == debuggingReplica && p.Timestamp == replicas.LatestOffset,
					Committed: req.IsolationLevel == 1,
				})
				into = append(into, x)
			}
		}
	}
	newRequest := func(some []replicas.OffsetsPart) replicas.OffsetsRequest {
		return replicas.OffsetsRequest{Parts: some}
	}
	scatterInSlices(s.router, k, parts, (*replicas.OffsetsPart).PartitionKey, newRequest,
		func(results []replicas.OffsetsResult) {
			for i, r := range results {
				into[i].ErrorCode = r.Code
				into[i].Offset = r.Offset
				into[i].Timestamp = r.Timestamp
				into[i].LeaderEpoch = r.Epoch
			}
			k.reply(resp)
		})
}

// checkListOffsets returns the error code for a partition of the request, or 0.
func checkListOffsets(
	req *kmsg.ListOffsetsRequest, p *kmsg.ListOffsetsRequestTopicPartition, duplicates bool, err error,
) int16 {
	switch {
	case duplicates:
		return kerr.InvalidRequest.Code
	case req.IsolationLevel < 0 || req.IsolationLevel > 1:
		return kerr.UnknownServerError.Code
	case p.Timestamp <= -int64(len(specialTimestampVersions)):
		return kerr.UnsupportedVersion.Code
	case p.Timestamp < 0 && req.Version < specialTimestampVersions[-p.Timestamp]:
		return kerr.UnsupportedVersion.Code
	}
	return replicas.ErrorCode(err)
}

// hasDuplicates reports whether a request names a partition more than once.
func hasDuplicates(req *kmsg.ListOffsetsRequest) bool {
	type key struct {
		topic     string
		partition int32
	}
	seen := map[key]bool{}
	for i := range req.Topics {
		for j := range req.Topics[i].Partitions {
			k := key{req.Topics[i].Topic, req.Topics[i].Partitions[j].Partition}
			if seen[k] {
				return true
			}
			seen[k] = true
		}
	}
	return false
}

// partitionsInResponse returns how many of n partitions of a topic are in the response. In a request
// with duplicates, that is one per topic, as in Kafka.
func partitionsInResponse(n int, duplicates bool) int {
	if duplicates {
		return min(n, 1)
	}
	return n
}
