package scenario_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/wire"
)

// newRemoteProducer gives a producer a transactional id whose coordinator is not the leader of the topic.
func (c *rackCluster) newRemoteProducer() (id string, coordinator int, p *kmsg.InitProducerIDResponse) {
	c.t.Helper()
	for i := range 100 {
		id = fmt.Sprint(i / 2) // twice, because the first request creates the topic of the coordinators
		find := kmsg.NewPtrFindCoordinatorRequest()
		find.Version, find.CoordinatorType, find.CoordinatorKeys = 4, 1, []string{id}
		at := c.request(0, find).(*kmsg.FindCoordinatorResponse).Coordinators[0]
		if at.ErrorCode != 0 || int(at.NodeID)-1 == c.leader {
			c.runFor(time.Second)
			continue
		}
		init := kmsg.NewPtrInitProducerIDRequest()
		init.Version = 5
		init.TransactionalID = &id
		init.TransactionTimeoutMillis = 60_000
		init.ProducerID = -1
		init.ProducerEpoch = -1
		p = c.request(int(at.NodeID)-1, init).(*kmsg.InitProducerIDResponse)
		if p.ErrorCode == 0 {
			return id, int(at.NodeID) - 1, p
		}
	}
	c.t.Fatal("no coordinator")
	return "", 0, nil
}

// While a batch waits for its transaction coordinator nothing is written, but the log is in use.
func TestALogStaysOpenWhileATransactionIsVerified(t *testing.T) {
	c := newRackCluster(t, config.Setting{Key: "log.max.idle.ms", Value: "100"})
	c.create()
	id, coordinator, p := c.newRemoteProducer()
	req, code := c.transactionalProduce(id, p, 1), int16(-1)
	c.w.Nodes()[coordinator].Kill()
	c.w.Dial(c.w.Nodes()[c.leader], func(frame []byte) {
		resp, _, err := wire.ParseResponse(frame, req)
		if err != nil {
			t.Error(err)
			return
		}
		code = resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode
	}, func() {}).Send(wire.AppendRequest(nil, 1, "test", req))
	c.w.Run(c.w.Now()+10*time.Second, 1_000_000, func() bool { return code >= 0 })
	if code != 0 {
		t.Errorf("the batch is not appended: %d", code)
	}
}

// The test takes the part of a new coordinator that no node knows yet: it ends a transaction of transaction.version 1.
// For the deposed coordinator that is still ongoing.
func TestADeposedCoordinatorDoesNotConfirmABatchAfterItsMarker(t *testing.T) {
	c := newRackCluster(t)
	c.create()
	id, coordinator, p := c.newRemoteProducer()
	added := c.request(coordinator, &kmsg.AddPartitionsToTxnRequest{
		Version: 3, TransactionalID: id, ProducerID: p.ProducerID, ProducerEpoch: p.ProducerEpoch,
		Topics: []kmsg.AddPartitionsToTxnRequestTopic{{Topic: "t", Partitions: []int32{0}}},
	})
	ended := c.request(c.leader, &kmsg.WriteTxnMarkersRequest{Version: 1, Markers: []kmsg.WriteTxnMarkersRequestMarker{{
		ProducerID: p.ProducerID, ProducerEpoch: p.ProducerEpoch, CoordinatorEpoch: 1,
		Topics: []kmsg.WriteTxnMarkersRequestMarkerTopic{{Topic: "t", Partitions: []int32{0}}},
	}}})
	if wire.ErrorCode(added) != 0 || wire.ErrorCode(ended) != 0 {
		t.Fatalf("%+v, %+v", added, ended)
	}
	late := c.transactionalProduce(id, p, 1)
	late.Version = 9
	if code := wire.ErrorCode(c.request(c.leader, late)); code != kerr.NotEnoughReplicas.Code {
		t.Errorf("the late batch gets the error code %d", code)
	}
}
