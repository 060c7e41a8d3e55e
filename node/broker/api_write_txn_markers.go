package broker

// WriteTxnMarkers, key 27, versions 1 and 2: a transaction coordinator ends a transaction on the partitions
// that this node leads. Administrators send it to end a hanging transaction (KIP-664).
//
// The marker of a partition of __consumer_offsets goes to the coordinator of the groups in it. The response
// to it is sent when the offsets of the transaction are visible (KAFKA-17507).

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/wire"
)

// markerTarget is the marker for one partition, and where its error code goes.
type markerTarget struct {
	part replicas.MarkerPart
	code *int16
}

func init() {
	addHandler(func(s *shard, k *call, req *kmsg.WriteTxnMarkersRequest) { s.writeTxnMarkers(req, k.reply) })
}

// writeTxnMarkers handles a WriteTxnMarkers request. done gets the response when all markers are committed.
func (s *shard) writeTxnMarkers(req *kmsg.WriteTxnMarkersRequest, done func(kmsg.Response)) {
	resp := wire.ErrorResponse(req, 0).(*kmsg.WriteTxnMarkersResponse)
	var parts []replicas.MarkerPart
	var codes []*int16
	left := 1
	finish := func() {
		if left--; left == 0 {
			done(resp)
		}
	}
	for _, t := range s.markerTargets(req, resp) {
		if s.image.Topic(offsetsTopic) == nil || t.part.Key.Topic != s.image.Topic(offsetsTopic).ID {
			parts, codes = append(parts, t.part), append(codes, t.code)
			continue
		}
		left++
		s.writeOffsetsMarker(&t.part, func(code int16) {
			*t.code = code
			finish()
		})
	}
	newRequest := func(some []replicas.MarkerPart) replicas.MarkerRequest { return replicas.MarkerRequest{Parts: some} }
	scatter(s, parts, (*replicas.MarkerPart).PartitionKey, newRequest, func(results []int16) {
		for i, code := range results {
			*codes[i] = code
		}
		finish()
	})
}

// markerTargets returns the markers for all partitions that exist. The others get an error.
func (s *shard) markerTargets(req *kmsg.WriteTxnMarkersRequest, resp *kmsg.WriteTxnMarkersResponse) (all []markerTarget) {
	for i := range req.Markers {
		m := &req.Markers[i]
		marker := markerOf(m)
		for j := range m.Topics {
			id, err := s.resolveTopic(false, m.Topics[j].Topic, [16]byte{})
			for k, index := range m.Topics[j].Partitions {
				code := &resp.Markers[i].Topics[j].Partitions[k].ErrorCode
				if *code = replicas.ErrorCode(err); err == nil {
					all = append(all, markerTarget{replicas.MarkerPart{Key: meta.PartitionKey{Topic: id, Index: index}, Marker: *marker}, code})
				}
			}
		}
	}
	return all
}

// markerOf returns a marker of a request.
func markerOf(m *kmsg.WriteTxnMarkersRequestMarker) *partition.Marker {
	x := &partition.Marker{Producer: partition.Producer{ID: m.ProducerID, Epoch: m.ProducerEpoch}, CoordinatorEpoch: m.CoordinatorEpoch, TransactionVersion: m.TransactionVersion}
	if m.Committed {
		x.Type = record.Commit
	}
	return x
}

// writeOffsetsMarker sends the marker for a partition of __consumer_offsets to its coordinator.
func (s *shard) writeOffsetsMarker(p *replicas.MarkerPart, done func(code int16)) {
	topic := kmsg.NewWriteTxnMarkersRequestMarkerTopic()
	topic.Topic, topic.Partitions = offsetsTopic, []int32{p.Key.Index}
	m := kmsg.NewWriteTxnMarkersRequestMarker()
	m.ProducerID, m.ProducerEpoch, m.Committed = p.Marker.Producer.ID, p.Marker.Producer.Epoch, p.Marker.Type == record.Commit
	m.CoordinatorEpoch, m.TransactionVersion = p.Marker.CoordinatorEpoch, p.Marker.TransactionVersion
	m.Topics = append(m.Topics, topic)
	req := kmsg.NewPtrWriteTxnMarkersRequest()
	req.Version, req.Markers = markersVersion, append(req.Markers, m)
	s.sendOwnRequest(p.Key, req, func(resp kmsg.Response) {
		code := wire.ErrorCode(resp)
		switch code {
		case kerr.NotCoordinator.Code, kerr.CoordinatorNotAvailable.Code, kerr.CoordinatorLoadInProgress.Code:
			code = kerr.NotLeaderForPartition.Code // as Kafka; the sender tries again
		}
		done(code)
	})
}

// markersVersion is the version of WriteTxnMarkers between the machines of a node.
const markersVersion = 2
