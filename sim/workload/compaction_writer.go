package workload

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// keyWriter sets and deletes keys of its own in the compacted topic. It is idempotent, has one request in
// flight, and repeats it until there is a result. So it knows the last value of each key. Old keys go out
// of use, so that no later write hides a lost value or tombstone.
type keyWriter struct {
	*environment
	client      *client
	params      keyWriterParams
	txnID       *string // nil: it uses no transactions
	coordinator int     // index of the node; -1: unknown
	session     txnSession
	sequence    int32
	written     int          // records so far
	open        []*keyRecord // acknowledged records of the open transaction
	isIdle      bool
	isFirst     bool // of all writers
}

func (p *keyWriter) retry(do func()) { p.w.After(p.w.RandomDuration(retryAfter, 3*retryAfter), do) }

// sendToCoordinator repeats a request until a coordinator has handled it.
func (p *keyWriter) sendToCoordinator(req kmsg.Request, codeOf func(kmsg.Response) int16, done func(kmsg.Response)) {
	again := func() { p.retry(func() { p.sendToCoordinator(req, codeOf, done) }) }
	if p.txnID == nil {
		p.coordinator = p.randomNode()
	}
	if p.coordinator < 0 {
		p.findCoordinator(again)
		return
	}
	p.client.send(p.coordinator, req, false, func(resp kmsg.Response, err error) {
		switch {
		case err != nil || isCoordinatorMoved(codeOf(resp), nil):
			p.coordinator = -1
			again()
		case isBusy(codeOf(resp)):
			again()
		default:
			done(resp)
		}
	})
}

func (p *keyWriter) findCoordinator(next func()) {
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.Version, req.CoordinatorType, req.CoordinatorKeys = 4, transactionKey, []string{*p.txnID}
	p.client.send(p.randomNode(), req, false, func(resp kmsg.Response, err error) {
		if err == nil {
			x := resp.(*kmsg.FindCoordinatorResponse).Coordinators[0]
			p.coordinator = nodeIndex(x.NodeID, x.ErrorCode)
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
		p.beginEpoch(got.ErrorCode, txnSession{got.ProducerID, got.ProducerEpoch})
	})
}

// beginEpoch goes on with the result of a request that gives the producer a new epoch.
func (p *keyWriter) beginEpoch(code int16, s txnSession) {
	p.session, p.sequence, p.open = s, 0, nil
	if code != 0 {
		p.retry(p.start)
		return
	}
	p.noteProducerID(s.producerID, p.client.name)
	p.step()
}

// step ends the transaction, or writes the next batch.
func (p *keyWriter) step() {
	switch rng := p.w.Rand; {
	case len(p.open) > 0 && (p.stopped || rng.IntN(2) == 0):
		p.endTransaction(rng.IntN(3) > 0)
	case p.stopped:
		p.isIdle = true
	default:
		p.produce(p.newRecords())
	}
}

func (p *keyWriter) newRecords() (all []*keyRecord) {
	rng := p.w.Rand
	for range 1 + rng.IntN(p.params.Records) {
		p.written++
		r := &keyRecord{sentAt: p.wallClock()}
		r.Timestamp = r.sentAt - rng.Int64N(p.params.MaxAge.Milliseconds()+1)
		r.Key = fmt.Appendf(nil, "%s-%d", p.client.name, p.written/6+rng.IntN(p.params.Keys))
		if p.isFirst && rng.IntN(10) == 0 {
			r.Key = []byte{}
		}
		r.Headers = randomHeaders(rng)
		switch name := fmt.Appendf(nil, "%s-%d", p.client.name, p.written); rng.IntN(6) {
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
	node, _, known := p.client.leader(p.table.topicPartition)
	if !known {
		p.retry(again)
		return
	}
	p.client.send(node, p.produceRequest(records), false, func(resp kmsg.Response, err error) {
		code, base := kerr.RequestTimedOut.Code, int64(-1)
		if err == nil {
			code, base = partitionResult(resp.(*kmsg.ProduceResponse),
				&partitionQueue{topicPartition: p.table.topicPartition})
		}
		switch _, retriable := classifyError(code); {
		case code == 0:
			p.acknowledged(records, base, resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].LogAppendTime)
		case retriable || isBusy(code):
			p.client.setLeaderStale(p.table.topicPartition)
			p.retry(again)
		case p.txnID == nil:
			p.reportError("%s got %s for sequence number %d", p.client.name, errorText(code, nil), p.sequence)
			p.isIdle = true
		default:
			p.retry(p.start)
		}
	})
}

func (p *keyWriter) produceRequest(records []*keyRecord) *kmsg.ProduceRequest {
	build := record.NewBuilder(p.table.compressor)
	build.ProducerID, build.ProducerEpoch, build.BaseSequence = p.session.producerID, p.session.epoch, p.sequence
	build.Transactional, build.Codec = p.txnID != nil, p.params.Codec
	for _, r := range records {
		build.Append(r.Record)
	}
	raw := buildBatch(build, nil)
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis, req.TransactionID = 12, -1, 1000, p.txnID
	req.Topics = []kmsg.ProduceRequestTopic{
		{Topic: CompactedTopic, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: raw}}},
	}
	return req
}

func (p *keyWriter) acknowledged(records []*keyRecord, base, appendTime int64) {
	for i, r := range records {
		p.table.written[base+int64(i)] = r
		if p.environment.params.Formats.AppendTime {
			r.Timestamp = appendTime
		}
	}
	p.sequence += int32(len(records))
	p.noteEnd(p.table.topicPartition, base+int64(len(records)))
	if p.txnID == nil {
		p.table.apply(records, true)
	} else {
		p.open = append(p.open, records...)
	}
	p.w.After(p.w.RandomDuration(0, p.params.Interval), p.step)
}

func (p *keyWriter) endTransaction(commit bool) {
	req := kmsg.NewPtrEndTxnRequest()
	req.Version = 5
	req.TransactionalID = *p.txnID
	req.ProducerID = p.session.producerID
	req.ProducerEpoch = p.session.epoch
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
		p.beginEpoch(got.ErrorCode, txnSession{got.ProducerID, got.ProducerEpoch})
	})
}
