package txn

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/logs"
)

// Faults of the network seldom delay one request beyond the end of its transaction. So the clients do that
// themselves:
//
//	request --- held back, on a connection of its own ----------------> arrives
//	    `-- timeout -- retry or abort -- next transaction ...

// sendFunc sends a request, and calls done with the response or an error.
type sendFunc func(req kmsg.Request, done func(kmsg.Response, error))

// connectionTo returns how the requests of this step are sent to a node. If they are delayed they time out
// at once, and arrive later in their order.
func (p *txnProducer) connectionTo(node int) (send sendFunc, delayed bool) {
	if p.Stopped || !p.OneIn(p.params.DelayEvery) {
		return func(req kmsg.Request, done func(kmsg.Response, error)) { p.client.Send(node, req, false, done) }, false
	}
	var held []kmsg.Request
	longest := []time.Duration{time.Millisecond, 30 * time.Millisecond, 300 * time.Millisecond}[p.World.Rand.IntN(3)]
	p.World.After(p.World.RandomDuration(0, longest), func() { p.SendDelayed(node, held...) })
	return func(req kmsg.Request, done func(kmsg.Response, error)) {
		held = append(held, req)
		p.World.After(0, func() { done(nil, client.ErrTimeout) })
	}, true
}

// call sends a request with send, and waits for the response or an error.
func (p *txnProducer) call(send sendFunc, req kmsg.Request) (resp kmsg.Response, err error) {
	send(req, func(got kmsg.Response, failure error) {
		resp, err = got, failure
		p.script.Resume()
	})
	p.script.Suspend()
	return resp, err
}

// probeEpoch tries to abort the transaction with an epoch that no producer has.
func (p *txnProducer) probeEpoch() {
	req := p.endRequest(false)
	req.ProducerEpoch = workload.LastClientEpoch + 1
	resp, err := p.script.Call(p.client, p.node, req)
	if err == nil && resp.(*kmsg.EndTxnResponse).ErrorCode == 0 {
		p.ReportError("%s has ended a transaction with epoch %d, which it never got",
			p.client.Name, req.ProducerEpoch)
	}
}

// repeatMarkers lets a consumer send some of the markers that it reads to their partitions again, like a
// coordinator whose first attempt was delayed. Only producers of V2 are protected against that.
func (x *transactions) repeatMarkers(c *logs.Consumer, every int) {
	c.OnBatch = func(at kafka.Partition, b record.Batch, _ *record.Compressor) {
		kind, coordinatorEpoch, isMarker := record.ReadMarkerBatch(b)
		if !isMarker || b.NextOffset() < c.KnownEnds[at] { // only the latest ones
			return
		}
		owner := x.owners[kafka.ProducerSession{ProducerID: b.ProducerID(), Epoch: b.ProducerEpoch() - 1}]
		node, _, known := c.Client.Leader(at)
		if owner == nil || owner.params.V1 || !known || !owner.OneIn(every) {
			return
		}
		req := &kmsg.WriteTxnMarkersRequest{Version: 2, Markers: []kmsg.WriteTxnMarkersRequestMarker{{
			ProducerID:         b.ProducerID(),
			ProducerEpoch:      b.ProducerEpoch(),
			Committed:          kind == record.Commit,
			CoordinatorEpoch:   coordinatorEpoch,
			TransactionVersion: 2,
			Topics: []kmsg.WriteTxnMarkersRequestMarkerTopic{
				{Topic: at.Topic, Partitions: []int32{at.Index}},
			}}}}
		c.World.After(c.World.RandomDuration(0, 30*time.Millisecond), func() { c.SendDelayed(node, req) })
	}
}
