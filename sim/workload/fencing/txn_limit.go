package fencing

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// limitStateRecords checks a transaction during which max.message.bytes of __transaction_state is too small for any
// record. It does so only on a single node, where no response comes from a deposed coordinator.
func (x *fencing) limitStateRecords() error {
	if !x.Params.HasTransactions() || x.MayBeDeposed() {
		return nil
	}
	c := x.addClient("fencing-limit", nil)
	c.run(func() {
		m := &txnModel{
			fencingClient: c,
			id:            c.newName(),
			isV1:          true,
			node:          -1,
			session:       kafka.ProducerSession{ProducerID: -1, Epoch: -1},
		}
		m.timeout = time.Minute
		if m.initProducer() && m.write() && m.state == txnOngoing {
			m.commitDespiteLimit()
		}
	})
	isDone := x.World.RunUntil(client.PhaseTimeout, func() bool { return !c.isBusy() })
	return client.ErrorUnless(isDone, "the limit of transaction records could not be checked: "+x.pending())
}

// commitDespiteLimit checks that the coordinator acknowledges nothing that it cannot store, and that the transaction
// can be committed once the limit is gone.
func (m *txnModel) commitDespiteLimit() {
	other := *m
	other.id, other.node = m.newName(), -1
	init, end := other.initRequest(kafka.ProducerSession{ProducerID: -1, Epoch: -1}), m.endRequest(m.session, true)
	m.alterStateLimit(kmsg.IncrementalAlterConfigOpSet, new("70"))
	other.repeatUntil(never, init, kerr.UnknownServerError.Code)
	m.script.SleepFor(client.RetryAfter) // the other shards get the limit
	_, code := m.sendOnce(end)
	if code == 0 && !m.isVoid() {
		m.fail("%s: EndTxn succeeds although its record exceeds max.message.bytes", m)
	}
	m.alterStateLimit(kmsg.IncrementalAlterConfigOpDelete, nil)
	other.repeatUntil(never, init, 0)
	m.repeatUntil(m.isVoid, end, 0)
}

// repeatUntil repeats a request until it gets an error code, or 0.
func (m *txnModel) repeatUntil(isVoid func() bool, req kmsg.Request, want int16) {
	m.expect(isVoid, func() (string, bool) {
		_, code := m.sendOnce(req)
		if code != want {
			name := kmsg.NameForKey(req.Key())
			return name + " gets " + kafka.CodeName(code) + " instead of " + kafka.CodeName(want), false
		}
		return "", true
	})
}

// alterStateLimit sets or deletes max.message.bytes of __transaction_state.
func (c *fencingClient) alterStateLimit(op kmsg.IncrementalAlterConfigOp, value *string) {
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: meta.TransactionsTopic,
		Configs: []kafka.ConfigOp{{Name: "max.message.bytes", Op: op, Value: value}},
	}}
	c.expect(never, func() (string, bool) {
		resp, err := c.script.Call(c.client, c.RandomNode(), req)
		if err != nil || len(kafka.ErrorCodes(resp)) > 0 {
			return "IncrementalAlterConfigs fails", false
		}
		return "", true
	})
}
