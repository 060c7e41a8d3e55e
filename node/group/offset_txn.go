package group

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/node/wire"
)

// commitTxnOffsets answers TxnOffsetCommit v0 to v6 (v6 names topics by id). The offsets are pending
// until the transaction ends. The caller has checked that the partition of the log belongs to the
// transaction, and that the producer is not fenced.
func (c *Coordinator) commitTxnOffsets(from requester, req *kmsg.TxnOffsetCommitRequest) {
	if req.ProducerID < 0 || req.ProducerEpoch < 0 {
		c.out.reply(from.token, wire.ErrorResponse(req, kerr.InvalidProducerIDMapping.Code))
		return
	}
	resp := req.ResponseKind().(*kmsg.TxnOffsetCommitResponse)
	c.out.Producer = &Producer{ID: req.ProducerID, Epoch: req.ProducerEpoch}
	commit := toOffsetCommit(req)
	by := committer{req.MemberID, req.InstanceID, req.Generation, commit.Version, true}
	for _, t := range c.commitTopics(commit, by) {
		row := kmsg.TxnOffsetCommitResponseTopic{Topic: t.Topic, TopicID: t.TopicID}
		for _, p := range t.Partitions {
			row.Partitions = append(row.Partitions,
				kmsg.TxnOffsetCommitResponseTopicPartition{Partition: p.Partition, ErrorCode: p.ErrorCode})
		}
		resp.Topics = append(resp.Topics, row)
	}
	c.out.reply(from.token, resp)
}

// toOffsetCommit returns an OffsetCommit with the same offsets, in the version that has the same
// error codes and names topics alike.
func toOffsetCommit(req *kmsg.TxnOffsetCommitRequest) *kmsg.OffsetCommitRequest {
	commit := kmsg.NewPtrOffsetCommitRequest()
	commit.Group, commit.Version = req.Group, 8
	if req.Version >= 6 {
		commit.Version = 10
	}
	for _, t := range req.Topics {
		topic := kmsg.OffsetCommitRequestTopic{Topic: t.Topic, TopicID: t.TopicID}
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, kmsg.OffsetCommitRequestTopicPartition{
				Partition: p.Partition, Offset: p.Offset, LeaderEpoch: p.LeaderEpoch, Metadata: p.Metadata})
		}
		commit.Topics = append(commit.Topics, topic)
	}
	return commit
}

// writeMarker answers WriteTxnMarkers: the transaction of a producer has ended. The offsets are
// visible, or dropped, in this step, and so before the response and before the offsets of the
// producer's next transaction. The caller has checked the epochs.
func (c *Coordinator) writeMarker(from requester, req *kmsg.WriteTxnMarkersRequest) {
	if len(req.Markers) != 1 {
		panic(fmt.Sprintf("group: a request for %d markers instead of one", len(req.Markers)))
	}
	m := req.Markers[0]
	marker := Marker{
		Producer:         Producer{ID: m.ProducerID, Epoch: m.ProducerEpoch},
		Type:             record.Abort,
		CoordinatorEpoch: m.CoordinatorEpoch,
	}
	if m.Committed {
		marker.Type = record.Commit
	}
	c.out.Marker = &marker
	c.ReplayMarker(marker)
	c.out.reply(from.token, markerResponse(req))
}

// markerResponse returns the response without an error.
func markerResponse(req *kmsg.WriteTxnMarkersRequest) *kmsg.WriteTxnMarkersResponse {
	resp := req.ResponseKind().(*kmsg.WriteTxnMarkersResponse)
	for _, m := range req.Markers {
		row := kmsg.WriteTxnMarkersResponseMarker{ProducerID: m.ProducerID}
		for _, t := range m.Topics {
			topic := kmsg.WriteTxnMarkersResponseMarkerTopic{Topic: t.Topic}
			for _, p := range t.Partitions {
				topic.Partitions = append(topic.Partitions,
					kmsg.WriteTxnMarkersResponseMarkerTopicPartition{Partition: p})
			}
			row.Topics = append(row.Topics, topic)
		}
		resp.Markers = append(resp.Markers, row)
	}
	return resp
}
