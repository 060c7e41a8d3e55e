package compaction

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// keyWriter sets and deletes keys of its own in the compacted topic. It is idempotent, has one request in
// flight, and repeats it until there is a result. So it knows the last value of each key. Old keys go out
// of use, so that no later write hides a lost value or tombstone.
type keyWriter struct {
	*client.Env
	table       *keyTable
	client      *client.Client
	params      workload.KeyWriterParams
	txnID       *string // nil: it uses no transactions
	coordinator int     // index of the node; -1: unknown
	session     kafka.ProducerSession
	sequence    int32
	written     int          // records so far
	open        []*keyRecord // acknowledged records of the open transaction
	isIdle      bool
	isFirst     bool // of all writers
}

// run writes until the workload stops. After a failure it begins a new session.
func (p *keyWriter) run(s *client.Script) {
	for ; ; p.backOff(s) {
		hasSession := p.initProducerID(s)
		for hasSession && !p.isIdle {
			hasSession = p.step(s)
		}
		if p.isIdle {
			return
		}
	}
}

func (p *keyWriter) backOff(s *client.Script) { s.SleepBetween(client.RetryAfter, 3*client.RetryAfter) }

// callCoordinator repeats a request until a coordinator has handled it.
func (p *keyWriter) callCoordinator(s *client.Script, req kmsg.Request) kmsg.Response {
	for ; ; p.backOff(s) {
		if p.txnID == nil {
			p.coordinator = p.RandomNode()
		}
		if p.coordinator < 0 {
			p.findCoordinator(s)
			continue
		}
		resp, err := s.Call(p.client, p.coordinator, req)
		switch {
		case err != nil || kafka.IsCoordinatorMoved(wire.ErrorCode(resp), nil):
			p.coordinator = -1
		case !kafka.IsBusy(wire.ErrorCode(resp)):
			return resp
		}
	}
}

func (p *keyWriter) findCoordinator(s *client.Script) {
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.Version, req.CoordinatorType, req.CoordinatorKeys = 4, kafka.TransactionKey, []string{*p.txnID}
	resp, err := s.Call(p.client, p.RandomNode(), req)
	if err == nil {
		x := resp.(*kmsg.FindCoordinatorResponse).Coordinators[0]
		p.coordinator = kafka.NodeIndex(x.NodeID, x.ErrorCode)
	}
}

// initProducerID gets a producer id and an epoch, and reports whether that has succeeded. It aborts an open
// transaction.
func (p *keyWriter) initProducerID(s *client.Script) bool {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.Version, req.TransactionalID, req.TransactionTimeoutMillis = 4, p.txnID, 3000
	got := p.callCoordinator(s, req).(*kmsg.InitProducerIDResponse)
	return p.beginEpoch(got.ErrorCode, kafka.ProducerSession{ProducerID: got.ProducerID, Epoch: got.ProducerEpoch})
}

// beginEpoch takes the result of a request that gives the producer a new epoch, and reports whether it has one.
func (p *keyWriter) beginEpoch(code int16, s kafka.ProducerSession) bool {
	p.session, p.sequence, p.open = s, 0, nil
	if code == 0 {
		p.NoteProducerID(s.ProducerID, p.client.Name)
	}
	return code == 0
}

// step ends the transaction, or writes the next batch. It returns false if the session has failed.
func (p *keyWriter) step(s *client.Script) bool {
	switch rng := p.World.Rand; {
	case len(p.open) > 0 && (p.Stopped || rng.IntN(2) == 0):
		return p.endTransaction(s, rng.IntN(3) > 0)
	case p.Stopped:
		p.isIdle = true
		return true
	}
	return p.produce(s, p.newRecords())
}

func (p *keyWriter) newRecords() (all []*keyRecord) {
	rng := p.World.Rand
	for range 1 + rng.IntN(p.params.Records) {
		p.written++
		r := &keyRecord{sentAt: p.WallClock()}
		r.Timestamp = r.sentAt - rng.Int64N(p.params.MaxAge.Milliseconds()+1)
		r.Key = fmt.Appendf(nil, "%s-%d", p.client.Name, p.written/6+rng.IntN(p.params.Keys))
		if p.isFirst && rng.IntN(10) == 0 {
			r.Key = []byte{}
		}
		r.Headers = client.RandomHeaders(rng)
		switch name := fmt.Appendf(nil, "%s-%d", p.client.Name, p.written); rng.IntN(6) {
		case 0, 1: // a tombstone
		case 2:
			r.Value, r.Headers = []byte{}, append(r.Headers, record.Header{Key: "name", Value: name})
		default:
			r.Value = name
		}
		if r.Value != nil {
			p.table.uncommitted[valueOf(r.Record)] = p.txnID != nil
		}
		p.table.latest[string(r.Key)] = r
		all = append(all, r)
	}
	return all
}

// produce sends a batch until it is acknowledged. It returns false if its transaction has failed.
func (p *keyWriter) produce(s *client.Script, records []*keyRecord) bool {
	for ; ; p.backOff(s) {
		node, _, known := p.client.Leader(p.table.Partition)
		if !known {
			continue
		}
		resp, err := s.Call(p.client, node, p.produceRequest(records))
		code, base := kerr.RequestTimedOut.Code, int64(-1)
		if err == nil {
			code, base = kafka.PartitionResult(resp.(*kmsg.ProduceResponse), p.table.Partition)
		}
		switch _, retriable := kafka.ClassifyError(code); {
		case code == 0:
			p.acknowledged(records, base, resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].LogAppendTime)
			s.SleepBetween(0, p.params.Interval)
			return true
		case retriable || kafka.IsBusy(code):
			p.client.SetLeaderStale(p.table.Partition)
		case p.txnID == nil:
			p.ReportError("%s got %s for sequence number %d", p.client.Name, kafka.ErrorText(code, nil), p.sequence)
			p.isIdle = true
			return false
		default:
			return false
		}
	}
}

func (p *keyWriter) produceRequest(records []*keyRecord) *kmsg.ProduceRequest {
	build := record.NewBuilder(p.table.compressor)
	build.ProducerID, build.ProducerEpoch, build.BaseSequence = p.session.ProducerID, p.session.Epoch, p.sequence
	build.Transactional, build.Codec = p.txnID != nil, p.params.Codec
	for _, r := range records {
		build.Append(r.Record)
	}
	raw := kafka.BuildBatch(build, nil)
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis, req.TransactionID = 12, -1, 1000, p.txnID
	req.Topics = []kmsg.ProduceRequestTopic{
		{Topic: workload.CompactedTopic, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: raw}}},
	}
	return req
}

func (p *keyWriter) acknowledged(records []*keyRecord, base, appendTime int64) {
	for i, r := range records {
		p.table.written[base+int64(i)] = r
		if p.Env.Params.Formats.AppendTime {
			r.Timestamp = appendTime
		}
	}
	p.sequence += int32(len(records))
	p.NoteEnd(p.table.Partition, base+int64(len(records)))
	if p.txnID == nil {
		p.table.apply(records, true)
	} else {
		p.open = append(p.open, records...)
	}
}

func (p *keyWriter) endTransaction(s *client.Script, commit bool) bool {
	req := kmsg.NewPtrEndTxnRequest()
	req.Version = 5
	req.TransactionalID = *p.txnID
	req.ProducerID = p.session.ProducerID
	req.ProducerEpoch = p.session.Epoch
	req.Commit = commit
	if commit {
		p.table.apply(p.open, false)
	}
	got := p.callCoordinator(s, req).(*kmsg.EndTxnResponse)
	if commit && got.ErrorCode == 0 {
		p.table.apply(p.open, true)
	}
	return p.beginEpoch(got.ErrorCode, kafka.ProducerSession{ProducerID: got.ProducerID, Epoch: got.ProducerEpoch})
}
