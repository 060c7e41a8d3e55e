package workload

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/world"
)

// queueWriter writes records with few keys to the queue, and sends each batch once. Old keys go out of use, so that
// compaction keeps some records.
type queueWriter struct {
	*shareClient
	process int32
	written int

	txnID     *string // nil: it uses no transactions
	session   txnSession
	txn       int64           // number in the history
	sequences map[int32]int32 // by partition
}

func (p *queueWriter) run(s *script) {
	p.script, p.process = s, p.newProcess()
	if p.txnID != nil {
		p.repeat(p.initProducer)
	}
	for !p.stopped {
		if p.txnID == nil {
			p.produce()
		} else if !p.transact() {
			p.repeat(p.initProducer)
		}
	}
}

// initProducer gets a new epoch, which ends an open transaction.
func (p *queueWriter) initProducer() error {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.Version, req.TransactionalID, req.TransactionTimeoutMillis = 4, p.txnID, 3000
	resp, err := p.callCoordinator(wire.TransactionKey, *p.txnID, req)
	if got, ok := resp.(*kmsg.InitProducerIDResponse); ok {
		p.session = txnSession{got.ProducerID, got.ProducerEpoch}
	}
	return err
}

// transact runs a transaction, and reports whether it has ended.
func (p *queueWriter) transact() bool {
	const firstNumber = 1 << 20 // above those of other workloads
	p.txn, p.sequences = max(p.txn+1, firstNumber), map[int32]int32{}
	id := p.history.InvokeTxn(p.process, p.now(), p.txn)
	for range 1 + p.w.Rand.IntN(3) {
		if !p.produce() {
			p.history.Fail(id, p.now(), "a batch has failed")
			return false
		}
	}
	req := &kmsg.EndTxnRequest{
		Version: 5, TransactionalID: *p.txnID, ProducerID: p.session.producerID, ProducerEpoch: p.session.epoch,
		Commit: p.oneIn(2),
	}
	resp, err := p.callCoordinator(wire.TransactionKey, *p.txnID, req)
	switch {
	case !req.Commit:
		p.history.Fail(id, p.now(), "aborted")
	case err != nil:
		p.history.Indeterminate(id, p.now(), err.Error())
	default:
		p.history.OK(id, p.now())
	}
	if got, ok := resp.(*kmsg.EndTxnResponse); ok {
		p.session = txnSession{got.ProducerID, got.ProducerEpoch}
	}
	return err == nil
}

// produce waits, sends a batch, and reports whether it was acknowledged.
func (p *queueWriter) produce() bool {
	p.script.sleep(2 * p.Interval)
	t, records := world.OneOf(p.w.Rand, p.queue...), p.newRecords()
	build := record.NewBuilder(p.codecs)
	build.Codec = world.OneOf(p.w.Rand, record.None, record.None, record.Snappy)
	if p.txnID != nil {
		build.ProducerID, build.ProducerEpoch = p.session.producerID, p.session.epoch
		build.Transactional, build.BaseSequence = true, p.sequences[t.index]
		p.sequences[t.index] += int32(len(records))
	}
	req := &kmsg.ProduceRequest{Version: 12, Acks: -1, TimeoutMillis: 500, TransactionID: p.txnID}
	req.Topics = []kmsg.ProduceRequestTopic{{Topic: t.topic, Partitions: []kmsg.ProduceRequestTopicPartition{
		{Partition: t.index, Records: buildBatch(build, records)},
	}}}
	sent := mapEach(records, func(r record.Record) checker.Record { return checkerRecord(r, checker.Unknown) })
	op := checker.Produce{Producer: checker.Unknown, Acks: -1, Records: sent}
	id := p.history.InvokeProduce(p.process, p.now(), t.forChecker(), op)
	p.history.SetTxn(id, p.txn)
	resp, err := p.callLeader(t, req)
	if err != nil {
		p.history.Indeterminate(id, p.now(), err.Error())
		return false
	}
	base := resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].BaseOffset
	p.history.OKProduce(id, p.now(), base)
	p.noteEnd(t, base+int64(len(records)))
	if p.Removes && p.params.Admin.DeleteRecordsEvery > 0 && !p.params.compactsQueue() && p.oneIn(15) {
		p.deleteRecords(t, max(base+1-p.w.Rand.Int64N(20), 0))
	}
	return true
}

func (p *queueWriter) deleteRecords(t topicPartition, before int64) {
	p.deletedBelow[t.index] = max(p.deletedBelow[t.index], before)
	_, _ = p.callLeader(t, deleteRecordsRequest(t, before, 200)) // the checks allow both outcomes
}

func (p *queueWriter) newRecords() []record.Record {
	all := p.values.newRecords(p.w.Rand, 1+p.w.Rand.IntN(p.Records), p.wallClock(), 4)
	for i := range all {
		p.written++
		r, key := &all[i], p.written/8+p.w.Rand.IntN(p.Keys)
		if len(r.Value) == 0 {
			r.Value = append([]byte{}, r.Key...) // it may have the number; a tombstone could be removed
		}
		switch {
		case p.oneIn(10) && !p.params.compactsQueue():
			r.Key = nil
		case p.oneIn(20):
			r.Key = []byte{}
		default:
			r.Key = []byte{byte(key >> 8), byte(key)}
		}
	}
	return all
}
