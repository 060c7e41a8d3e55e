package share

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// queueWriter writes records with few keys to the queue, and sends each batch once. Old keys go out of use, so that
// compaction keeps some records.
type queueWriter struct {
	*shareClient
	process int32
	written int

	txnID     *string // nil: it uses no transactions
	session   kafka.ProducerSession
	txn       int64           // number in the history
	sequences map[int32]int32 // by partition
}

func (p *queueWriter) run(s *client.Script) {
	p.script, p.process = s, p.NewProcess()
	if p.txnID != nil {
		p.repeat(p.initProducer)
	}
	for !p.Stopped {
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
		p.session = kafka.ProducerSession{ProducerID: got.ProducerID, Epoch: got.ProducerEpoch}
	}
	return err
}

// transact runs a transaction, and reports whether it has ended.
func (p *queueWriter) transact() bool {
	const firstNumber = 1 << 20 // above those of other workloads
	p.txn, p.sequences = max(p.txn+1, firstNumber), map[int32]int32{}
	id := p.History.InvokeTxn(p.process, p.Now(), p.txn)
	for range 1 + p.World.Rand.IntN(3) {
		if !p.produce() {
			p.History.Fail(id, p.Now(), "a batch has failed")
			return false
		}
	}
	req := &kmsg.EndTxnRequest{
		Version: 5, TransactionalID: *p.txnID, ProducerID: p.session.ProducerID, ProducerEpoch: p.session.Epoch,
		Commit: p.OneIn(2),
	}
	resp, err := p.callCoordinator(wire.TransactionKey, *p.txnID, req)
	switch {
	case !req.Commit:
		p.History.Fail(id, p.Now(), "aborted")
	case err != nil:
		p.History.Indeterminate(id, p.Now(), err.Error())
	default:
		p.History.OK(id, p.Now())
	}
	if got, ok := resp.(*kmsg.EndTxnResponse); ok {
		p.session = kafka.ProducerSession{ProducerID: got.ProducerID, Epoch: got.ProducerEpoch}
	}
	return err == nil
}

// produce waits, sends a batch, and reports whether it was acknowledged.
func (p *queueWriter) produce() bool {
	p.script.Sleep(2 * p.Interval)
	t, records := world.OneOf(p.World.Rand, p.Queue...), p.newRecords()
	build := record.NewBuilder(p.codecs)
	build.Codec = world.OneOf(p.World.Rand, record.None, record.None, record.Snappy)
	if p.txnID != nil {
		build.ProducerID, build.ProducerEpoch = p.session.ProducerID, p.session.Epoch
		build.Transactional, build.BaseSequence = true, p.sequences[t.Index]
		p.sequences[t.Index] += int32(len(records))
	}
	req := &kmsg.ProduceRequest{Version: 12, Acks: -1, TimeoutMillis: 500, TransactionID: p.txnID}
	req.Topics = []kmsg.ProduceRequestTopic{{Topic: t.Topic, Partitions: []kmsg.ProduceRequestTopicPartition{
		{Partition: t.Index, Records: kafka.BuildBatch(build, records)},
	}}}
	forChecker := func(r record.Record) checker.Record { return client.CheckerRecord(r, checker.Unknown) }
	sent := kafka.MapEach(records, forChecker)
	op := checker.Produce{Producer: checker.Unknown, Acks: -1, Records: sent}
	id := p.History.InvokeProduce(p.process, p.Now(), t.ForChecker(), op)
	p.History.SetTxn(id, p.txn)
	resp, err := p.callLeader(t, req)
	if err != nil {
		p.History.Indeterminate(id, p.Now(), err.Error())
		return false
	}
	base := resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].BaseOffset
	p.History.OKProduce(id, p.Now(), base)
	p.NoteEnd(t, base+int64(len(records)))
	if p.Removes && p.Params.Admin.DeleteRecordsEvery > 0 && !p.Params.CompactsQueue() && p.OneIn(15) {
		p.deleteRecords(t, max(base+1-p.World.Rand.Int64N(20), 0))
	}
	return true
}

func (p *queueWriter) deleteRecords(t kafka.Partition, before int64) {
	p.World.NothingDeleted = false
	p.deletedBelow[t.Index] = max(p.deletedBelow[t.Index], before)
	_, _ = p.callLeader(t, kafka.DeleteRecordsRequest(t, before, 200)) // the checks allow both outcomes
}

func (p *queueWriter) newRecords() []record.Record {
	all := p.Values.NewRecords(p.World.Rand, 1+p.World.Rand.IntN(p.Records), p.WallClock(), 4)
	for i := range all {
		p.written++
		r, key := &all[i], p.written/8+p.World.Rand.IntN(p.Keys)
		if len(r.Value) == 0 {
			r.Value = append([]byte{}, r.Key...) // it may have the number; a tombstone could be removed
		}
		if p.LargeJobs && len(r.Value) >= 8 && p.OneIn(2*len(all)) {
			for range largeValueBytes {
				r.Value = append(r.Value, byte(p.World.Rand.Uint32()))
			}
		}
		switch {
		case p.OneIn(10) && !p.Params.CompactsQueue():
			r.Key = nil
		case p.OneIn(20):
			r.Key = []byte{}
		default:
			r.Key = []byte{byte(key >> 8), byte(key)}
		}
	}
	return all
}
