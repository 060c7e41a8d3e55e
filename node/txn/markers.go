package txn

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/probe"
	"odradek/node/wire"
)

// marker is a marker that has been sent, as coordinator.Message.Tag.
type marker struct {
	t        *transaction
	producer coordinator.Producer // with which it was sent
	at       partition
}

// isMissing reports whether the transaction still waits for the marker.
func (m marker) isMissing() bool {
	return m.t.isEnding() && m.producer == m.t.producer && m.t.pendingMarkers[m.at]
}

// writeMarkers sends the marker of an ending transaction to all its partitions.
func (c *Coordinator) writeMarkers(t *transaction) {
	t.pendingMarkers = make(map[partition]bool, len(t.partitions))
	c.out.Messages = slices.Grow(c.out.Messages, len(t.partitions))
	for _, p := range t.partitions {
		t.pendingMarkers[p] = true
		c.writeMarker(t, p)
	}
	if len(t.pendingMarkers) == 0 {
		c.complete(t)
	}
}

// writeMarker sends the marker to one partition. A partition whose topic was deleted needs none.
func (c *Coordinator) writeMarker(t *transaction, p partition) {
	t.assertDecided()
	to, exists := c.cluster.Partition(p.topic, p.index)
	if !exists {
		probe.Reach("txn: a partition of a transaction is deleted before its marker")
		delete(t.pendingMarkers, p)
		return
	}
	req := coordinator.NewMarkerRequest(p.topic, p.index, kmsg.WriteTxnMarkersRequestMarker{
		ProducerID: t.producer.ID, ProducerEpoch: t.producer.Epoch, Committed: t.state == statePrepareCommit,
		CoordinatorEpoch: c.epoch, TransactionVersion: int8(t.clientVersion),
	})
	c.out.Messages = append(c.out.Messages, coordinator.Message{To: to, Body: req, Tag: marker{t, t.producer, p}})
}

// markerRetryPause is the pause before a marker is sent again. The sender has tried for a while
// before it reports an error.
const markerRetryPause = time.Second

// HandleMessageResult handles the result of a marker. The transaction is complete when every partition
// has its marker. Errors that no other attempt can avoid end the attempts: the partition has a newer
// producer or coordinator, which has ended this transaction.
func (c *Coordinator) HandleMessageResult(now env.Time, r *coordinator.MessageResult, out *coordinator.Outcome) {
	m := r.Tag.(marker)
	if !m.isMissing() {
		return // a repeated result
	}
	err := r.Err
	if resp, ok := r.Response.(*kmsg.WriteTxnMarkersResponse); err == nil && ok {
		row := markerRow(resp)
		err = kerr.ErrorForCode(row.ErrorCode)
		if wire.AddsProducer(row) {
			m.t.addedProducers++
			c.resized = append(c.resized, m.t.id)
		}
	}
	probe.When(err == kerr.TransactionCoordinatorFenced, "txn: a deposed coordinator writes a marker")
	c.step(now, out, func() {
		switch err {
		case nil, kerr.InvalidProducerEpoch, kerr.TransactionCoordinatorFenced:
			c.markerWritten(m)
		default:
			c.timers.Set(markerTimer(m), now.Mono+cmp.Or(c.config.Knobs.MarkerRetry, markerRetryPause))
		}
	})
}

// markerRow returns the result of the only marker in a response, or an error if it has none.
func markerRow(resp *kmsg.WriteTxnMarkersResponse) *kmsg.WriteTxnMarkersResponseMarkerTopicPartition {
	for _, m := range resp.Markers {
		for _, t := range m.Topics {
			if len(t.Partitions) > 0 {
				return &t.Partitions[0]
			}
		}
	}
	return &kmsg.WriteTxnMarkersResponseMarkerTopicPartition{ErrorCode: kerr.UnknownServerError.Code}
}

// markerWritten notes that a partition needs the marker no more.
func (c *Coordinator) markerWritten(m marker) {
	delete(m.t.pendingMarkers, m.at)
	if len(m.t.pendingMarkers) == 0 {
		c.complete(m.t)
	}
}

// markerTimer sends a marker again.
type markerTimer marker

func (x markerTimer) fire(c *Coordinator) {
	if !marker(x).isMissing() {
		return
	}
	c.writeMarker(x.t, x.at)
	if len(x.t.pendingMarkers) == 0 {
		c.complete(x.t)
	}
}
