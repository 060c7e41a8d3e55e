package workload

import (
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// Faults of the network seldom delay one request beyond the end of its transaction. So the clients do that
// themselves:
//
//	request --- held back, on a connection of its own ----------------> arrives
//	    `-- timeout -- retry or abort -- next transaction ...

// lastClientEpoch is the largest epoch that a producer may get. The next one is reserved for markers.
const lastClientEpoch = math.MaxInt16 - 1

// sendFunc sends a request, and calls done with the response or an error.
type sendFunc func(req kmsg.Request, done func(kmsg.Response, error))

// connectionTo returns how the requests of this step are sent to a node. If they are delayed they time out
// at once, and arrive later in their order.
func (p *txnProducer) connectionTo(node int) (send sendFunc, delayed bool) {
	if p.stopped || !p.oneIn(p.params.DelayEvery) {
		return func(req kmsg.Request, done func(kmsg.Response, error)) { p.client.send(node, req, false, done) }, false
	}
	var held []kmsg.Request
	longest := []time.Duration{time.Millisecond, 30 * time.Millisecond, 300 * time.Millisecond}[p.w.Rand.IntN(3)]
	p.w.After(p.w.RandomDuration(0, longest), func() { p.sendDelayed(node, held...) })
	return func(req kmsg.Request, done func(kmsg.Response, error)) {
		held = append(held, req)
		p.w.After(0, func() { done(nil, errTimeout) })
	}, true
}

// sendDelayed sends requests over a new connection, and ignores the responses.
func (e *environment) sendDelayed(node int, all ...kmsg.Request) {
	if e.stopped {
		return
	}
	c := newNodeClient(e.w, e.nodes[node], "delayed")
	for _, req := range all {
		c.send(req, false, func(kmsg.Response, error) {
			if len(c.pending) == 0 {
				c.close()
			}
		})
	}
}

// probeEpoch tries to abort the transaction with an epoch that no producer has.
func (p *txnProducer) probeEpoch() {
	req := p.endRequest(false)
	req.ProducerEpoch = lastClientEpoch + 1
	p.client.send(p.node, req, false, func(resp kmsg.Response, err error) {
		if err == nil && resp.(*kmsg.EndTxnResponse).ErrorCode == 0 {
			p.reportError("%s has ended a transaction with epoch %d, which it never got",
				p.client.name, req.ProducerEpoch)
		}
		p.step()
	})
}

// repeatMarkers lets a consumer send some of the markers that it reads to their partitions again, like a
// coordinator whose first attempt was delayed. Only producers of V2 are protected against that.
func (c *consumer) repeatMarkers(every int) {
	c.onBatch = func(at topicPartition, b record.Batch, _ *record.Compressor) {
		kind, coordinatorEpoch, isMarker := record.ReadMarkerBatch(b)
		if !isMarker || b.NextOffset() < c.knownEnds[at] { // only the latest ones
			return
		}
		owner := c.txns.owners[txnSession{b.ProducerID(), b.ProducerEpoch() - 1}]
		node, _, known := c.client.leader(at)
		if owner == nil || owner.params.V1 || !known || !owner.oneIn(every) {
			return
		}
		req := &kmsg.WriteTxnMarkersRequest{Version: 2, Markers: []kmsg.WriteTxnMarkersRequestMarker{{
			ProducerID:         b.ProducerID(),
			ProducerEpoch:      b.ProducerEpoch(),
			Committed:          kind == record.Commit,
			CoordinatorEpoch:   coordinatorEpoch,
			TransactionVersion: 2,
			Topics: []kmsg.WriteTxnMarkersRequestMarkerTopic{
				{Topic: at.topic, Partitions: []int32{at.index}},
			}}}}
		c.w.After(c.w.RandomDuration(0, 30*time.Millisecond), func() { c.sendDelayed(node, req) })
	}
}
