package compaction

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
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

func (p *keyWriter) retry(do func()) {
	p.World.After(p.World.RandomDuration(client.RetryAfter, 3*client.RetryAfter), do)
}

// sendToCoordinator repeats a request until a coordinator has handled it.
func (p *keyWriter) sendToCoordinator(req kmsg.Request, codeOf func(kmsg.Response) int16, done func(kmsg.Response)) {
	again := func() { p.retry(func() { p.sendToCoordinator(req, codeOf, done) }) }
	if p.txnID == nil {
		p.coordinator = p.RandomNode()
	}
	if p.coordinator < 0 {
		p.findCoordinator(again)
		return
	}
	p.client.Send(p.coordinator, req, false, func(resp kmsg.Response, err error) {
		switch {
		case err != nil || kafka.IsCoordinatorMoved(codeOf(resp), nil):
			p.coordinator = -1
			again()
		case kafka.IsBusy(codeOf(resp)):
			again()
		default:
			done(resp)
		}
	})
}

func (p *keyWriter) findCoordinator(next func()) {
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.Version, req.CoordinatorType, req.CoordinatorKeys = 4, kafka.TransactionKey, []string{*p.txnID}
	p.client.Send(p.RandomNode(), req, false, func(resp kmsg.Response, err error) {
		if err == nil {
			x := resp.(*kmsg.FindCoordinatorResponse).Coordinators[0]
			p.coordinator = kafka.NodeIndex(x.NodeID, x.ErrorCode)
		}
		next()
	})
}

// start gets a producer id and an epoch. That aborts an open transaction.
func (p *keyWriter) start() {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.Version, req.TransactionalID, req.TransactionTimeoutMillis = 4, p.txnID, 3000
	p.sendToCoordinator(req, func(r kmsg.Response) int16 {
		return r.(*kmsg.InitProducerIDResponse).ErrorCode
	}, func(r kmsg.Response) {
		got := r.(*kmsg.InitProducerIDResponse)
		p.beginEpoch(got.ErrorCode, kafka.ProducerSession{ProducerID: got.ProducerID, Epoch: got.ProducerEpoch})
	})
}

// beginEpoch goes on with the result of a request that gives the producer a new epoch.
func (p *keyWriter) beginEpoch(code int16, s kafka.ProducerSession) {
	p.session, p.sequence, p.open = s, 0, nil
	if code != 0 {
		p.retry(p.start)
		return
	}
	p.NoteProducerID(s.ProducerID, p.client.Name)
	p.step()
}

// step ends the transaction, or writes the next batch.
func (p *keyWriter) step() {
	switch rng := p.World.Rand; {
	case len(p.open) > 0 && (p.Stopped || rng.IntN(2) == 0):
		p.endTransaction(rng.IntN(3) > 0)
	case p.Stopped:
		p.isIdle = true
	default:
		p.produce(p.newRecords())
	}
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

// produce sends a batch until it is acknowledged, or its transaction has failed.
func (p *keyWriter) produce(records []*keyRecord) {
	again := func() { p.produce(records) }
	node, _, known := p.client.Leader(p.table.Partition)
	if !known {
		p.retry(again)
		return
	}
	p.client.Send(node, p.produceRequest(records), false, func(resp kmsg.Response, err error) {
		code, base := kerr.RequestTimedOut.Code, int64(-1)
		if err == nil {
			code, base = kafka.PartitionResult(resp.(*kmsg.ProduceResponse), p.table.Partition)
		}
		switch _, retriable := kafka.ClassifyError(code); {
		case code == 0:
			p.acknowledged(records, base, resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].LogAppendTime)
		case retriable || kafka.IsBusy(code):
			p.client.SetLeaderStale(p.table.Partition)
			p.retry(again)
		case p.txnID == nil:
			p.ReportError("%s got %s for sequence number %d", p.client.Name, kafka.ErrorText(code, nil), p.sequence)
			p.isIdle = true
		default:
			p.retry(p.start)
		}
	})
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
	p.World.After(p.World.RandomDuration(0, p.params.Interval), p.step)
}

func (p *keyWriter) endTransaction(commit bool) {
	req := kmsg.NewPtrEndTxnRequest()
	req.Version = 5
	req.TransactionalID = *p.txnID
	req.ProducerID = p.session.ProducerID
	req.ProducerEpoch = p.session.Epoch
	req.Commit = commit
	if commit {
		p.table.apply(p.open, false)
	}
	p.sendToCoordinator(req, func(r kmsg.Response) int16 {
		return r.(*kmsg.EndTxnResponse).ErrorCode
	}, func(r kmsg.Response) {
		got := r.(*kmsg.EndTxnResponse)
		if commit && got.ErrorCode == 0 {
			p.table.apply(p.open, true)
		}
		p.beginEpoch(got.ErrorCode, kafka.ProducerSession{ProducerID: got.ProducerID, Epoch: got.ProducerEpoch})
	})
}
