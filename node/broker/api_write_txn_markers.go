package broker

// WriteTxnMarkers, key 27, versions 1 and 2: a transaction coordinator ends a transaction on the partitions
// that this node leads. Administrators send it to end a hanging transaction (KIP-664).
//
// The marker of a partition of __consumer_offsets goes to the coordinator of the groups in it. The response
// to it is sent when the offsets of the transaction are visible (KAFKA-17507).

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/wire"
)

// markerTarget is the marker for one partition of a topic, and its place in the response.
type markerTarget struct {
	topic string
	part  replicas.MarkerPart
	row   *kmsg.WriteTxnMarkersResponseMarkerTopicPartition
}

func init() {
	addHandler(func(s *shard, k *call, req *kmsg.WriteTxnMarkersRequest) {
		s.coordinators.writeTxnMarkers(req, k.req.ClientID == wire.NodeClientID, k.reply)
	})
}

// writeTxnMarkers handles a WriteTxnMarkers request. done gets the response when all markers are committed.
// The response to a node also says which markers have added a producer.
func (cs *coordinators) writeTxnMarkers(req *kmsg.WriteTxnMarkersRequest, isOfNode bool, done func(kmsg.Response)) {
	resp := wire.ErrorResponse(req, 0).(*kmsg.WriteTxnMarkersResponse)
	targets := markerTargets(cs.image, req, resp)
	parts := make([]replicas.MarkerPart, 0, len(targets))
	rows := make([]*kmsg.WriteTxnMarkersResponseMarkerTopicPartition, 0, len(targets))
	left := 1
	finish := func() {
		left--
		if left == 0 {
			done(resp)
		}
	}
	for i := range targets {
		t := &targets[i]
		if kind := cs.kindOfTopic(t.topic); kind == nil || !kind.takesMarkers {
			parts, rows = append(parts, t.part), append(rows, t.row)
			continue
		}
		left++
		cs.sendMarker(t.topic, &t.part, func(code int16) {
			t.row.ErrorCode = code
			finish()
		})
	}
	newRequest := func(some []replicas.MarkerPart) replicas.MarkerRequest { return replicas.MarkerRequest{Parts: some} }
	scatter(cs.router, parts, (*replicas.MarkerPart).PartitionKey, newRequest, func(results []replicas.MarkerResult) {
		for i, result := range results {
			rows[i].ErrorCode = result.Code
			if result.AddsProducer && isOfNode {
				wire.SetAddsProducer(rows[i])
			}
		}
		finish()
	})
}

// markerTargets returns the markers for all partitions that exist. The others get an error.
func markerTargets(
	image *meta.Image, req *kmsg.WriteTxnMarkersRequest, resp *kmsg.WriteTxnMarkersResponse,
) []markerTarget {
	all := make([]markerTarget, 0, len(req.Markers))
	for i := range req.Markers {
		m := &req.Markers[i]
		marker := markerOf(m)
		for j := range m.Topics {
			topic := m.Topics[j].Topic
			id, err := topicID(image, topic)
			for k, index := range m.Topics[j].Partitions {
				row := &resp.Markers[i].Topics[j].Partitions[k]
				row.ErrorCode = replicas.ErrorCode(err)
				if err == nil {
					part := replicas.MarkerPart{Key: meta.PartitionKey{Topic: id, Index: index}, Marker: *marker}
					all = append(all, markerTarget{topic, part, row})
				}
			}
		}
	}
	return all
}

// markerOf returns a marker of a request.
func markerOf(m *kmsg.WriteTxnMarkersRequestMarker) *partition.Marker {
	x := &partition.Marker{
		Producer:           partition.Producer{ID: m.ProducerID, Epoch: m.ProducerEpoch},
		CoordinatorEpoch:   m.CoordinatorEpoch,
		TransactionVersion: m.TransactionVersion,
	}
	if m.Committed {
		x.Type = record.Commit
	}
	return x
}

// sendMarker sends the marker for a partition to its coordinator.
func (cs *coordinators) sendMarker(topic string, p *replicas.MarkerPart, done func(code int16)) {
	req := coordinator.NewMarkerRequest(topic, p.Key.Index, kmsg.WriteTxnMarkersRequestMarker{
		ProducerID:         p.Marker.Producer.ID,
		ProducerEpoch:      p.Marker.Producer.Epoch,
		Committed:          p.Marker.Type == record.Commit,
		CoordinatorEpoch:   p.Marker.CoordinatorEpoch,
		TransactionVersion: p.Marker.TransactionVersion,
	})
	cs.sendOwn(p.Key, req, func(resp kmsg.Response) {
		code := wire.ErrorCode(resp)
		switch code {
		case kerr.NotCoordinator.Code, kerr.CoordinatorNotAvailable.Code, kerr.CoordinatorLoadInProgress.Code:
			code = kerr.NotLeaderForPartition.Code // as Kafka; the sender tries again
		}
		done(code)
	})
}
