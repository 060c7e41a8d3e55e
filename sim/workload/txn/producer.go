package txn

import (
	"time"

	"odradek/checker"
	"odradek/node/config"
	"odradek/node/record"
	"odradek/sim/exemption"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/logs"
)

// txnProducer writes transactions with one transactional id until the workload stops. Each step sends
// requests of one kind, and the next one follows when all of them have a response or an error:
//
//	FindCoordinator -> InitProducerId -> [AddPartitionsToTxn] -> Produce ... -> EndTxn -.
//	        ^                 ^                 ^                                       |
//	        `--- moved        `--- fenced       `---------------- next transaction -----'
//
// Only clients of V1 send AddPartitionsToTxn. Clients of V2 get a new epoch from each EndTxn.
type txnProducer struct {
	*client.Env
	script        *client.Script // ends when the producer is idle
	txns          *transactions
	reader        *logs.Consumer // of the records that a transaction reads
	client        *client.Client
	process       int32
	params        workload.TxnProducerParams
	id            *transactionalID
	timeout       time.Duration // transaction.timeout.ms
	usedAt        time.Duration // the coordinator has written the state of the transactional id since then
	node          int           // index of the coordinator; -1: unknown
	producerID    int64         // -1: the producer needs a new one
	epoch         int16
	bumpsEpoch    bool // V1: the producer needs a new epoch, because a batch failed
	mayBeRepeated bool // V1: a request in this epoch had no response: it may take effect at any time
	sequences     map[kafka.Partition]int32
	current       *transaction // nil: none
	inFlight      int          // Produce requests in flight
	isDriven      bool         // a group member begins its transactions
	isIdle        bool         // it has stopped or, if it is driven, waits for the next transaction
	compressor    *record.Compressor
}

// newTxnProducer returns a process that uses a transactional id.
func (tw *Workload) newTxnProducer(k workload.TxnProducerParams, id *transactionalID, name string) *txnProducer {
	e := tw.env
	p := &txnProducer{
		Env: e, txns: tw.txns, client: e.NewClient(name), process: e.NewProcess(), params: k, id: id,
		timeout: tw.txns.timeout, node: -1, compressor: record.NewCompressor(),
	}
	p.reader = tw.log.NewReader(p.client, p.process, workload.ConsumerParams{Version: 12, ReadCommitted: true})
	p.client.SetTimeout(k.RequestTimeout)
	p.forgetProducer()
	return p
}

// start begins to write transactions, or continues after the workload had stopped.
func (p *txnProducer) start() {
	p.isIdle = false
	p.StartScript(func(s *client.Script) {
		s.SleepBetween(0, 5*p.params.Interval)
		p.run(s)
	})
}

// run takes steps until the producer is idle.
func (p *txnProducer) run(s *client.Script) {
	p.script = s
	for !p.isIdle {
		p.step()
	}
}

// retry waits after a failure.
func (p *txnProducer) retry() { p.script.Sleep(client.RetryAfter) }

// forgetProducer makes the client request a new producer id.
func (p *txnProducer) forgetProducer() { p.producerID, p.epoch, p.bumpsEpoch = -1, -1, false }

// useSession begins a new session: the sequence numbers start at 0.
func (p *txnProducer) useSession(s kafka.ProducerSession) {
	if s == (kafka.ProducerSession{ProducerID: p.producerID, Epoch: p.epoch}) {
		return
	}
	if s.Epoch < 0 || s.Epoch > workload.LastClientEpoch {
		p.ReportError("%s got producer id %d with epoch %d, which no marker can fence",
			p.client.Name, s.ProducerID, s.Epoch)
	}
	if owner := p.txns.owners[s]; owner != nil && owner != p {
		p.ReportError("%s got producer id %d with epoch %d, which %s has already",
			p.client.Name, s.ProducerID, s.Epoch, owner.client.Name)
	}
	p.NoteProducerID(s.ProducerID, p.id.name)
	p.txns.owners[s] = p
	p.producerID, p.epoch, p.bumpsEpoch, p.mayBeRepeated = s.ProducerID, s.Epoch, false, false
	p.sequences = map[kafka.Partition]int32{}
}

// step performs the next action, depending on the state of the transaction.
func (p *txnProducer) step() {
	t := p.current
	switch {
	case t == nil && p.Stopped && !p.isDriven:
		p.isIdle = true
	case p.node < 0:
		p.findCoordinator()
	case p.producerID < 0 || (p.bumpsEpoch && t == nil):
		p.initProducerID()
	case t == nil && p.isDriven:
		p.isIdle = true
	case t == nil:
		p.begin()
		p.script.SleepBetween(0, p.params.Interval)
	case t.ending:
		p.endTxn(t)
	case t.isAcknowledged() && t.offset != nil && !t.offset.done && !t.failed:
		p.commitOffset(t)
	case t.failed, t.isAcknowledged():
		p.beginEnd(t)
	case p.params.V1 && t.added < t.allowed:
		p.addPartitions(t)
	default:
		p.produce(t)
	}
}

// begin begins a transaction with new batches for up to three partitions. Now and then a client of V2
// aborts a transaction without batches.
func (p *txnProducer) begin() {
	rng, t := p.World.Rand, p.newTransaction()
	if !p.params.V1 && rng.IntN(20) == 0 {
		t.commit = false
		return
	}
	all := p.TxnPartitions
	first := rng.IntN(len(all))
	for range 1 + rng.IntN(p.params.Batches) {
		at := all[(first+rng.IntN(min(3, len(all))))%len(all)]
		p.addBatch(t, at, p.Values.NewRecords(rng, 1+rng.IntN(p.params.Records), p.WallClock(), p.params.Padding))
	}
}

// newTransaction begins a transaction without batches.
func (p *txnProducer) newTransaction() *transaction {
	p.txns.numbers++
	p.current = &transaction{
		number:  p.txns.numbers,
		started: p.World.Now(),
		commit:  !p.OneIn(p.params.AbortEvery),
		allowed: 1,
		stalls:  p.OneIn(p.params.StallEvery),
		crashes: p.OneIn(p.params.CrashEvery),
		reads:   p.OneIn(p.params.ReadEvery),
		mayMix:  p.Exempts(exemption.OldTransactionProtocol, p.params.V1 && p.mayBeRepeated),
	}
	p.current.op = p.History.InvokeTxn(p.process, p.Now(), p.current.number)
	return p.current
}

// addBatch adds a batch to a transaction.
func (p *txnProducer) addBatch(t *transaction, at kafka.Partition, records []record.Record) {
	b := &txnBatch{records: records, sequence: p.sequences[at], Partition: at}
	p.sequences[at] = kafka.SequenceAfter(b.sequence, len(records))
	t.batches = append(t.batches, b)
	for _, r := range records {
		p.txns.bySentData[client.CheckerRecord(r, 0).Value] = t
	}
}

// beginEnd decides how a transaction ends. Sometimes the client stalls before, or crashes instead.
func (p *txnProducer) beginEnd(t *transaction) {
	switch {
	case t.reads && !p.Stopped:
		p.read(t)
	case !p.Stopped && p.OneIn(3*p.params.DelayEvery):
		p.probeEpoch()
	case t.crashes && !p.Stopped:
		p.finish(t, checker.Fail, "the client has crashed")
		p.forgetProducer()
		p.script.SleepBetween(0, 2*p.timeout)
	case t.stalls && !p.Stopped:
		t.stalls = false
		p.script.SleepFor(p.timeout + p.World.RandomDuration(0, 400*time.Millisecond))
	case t.isEmpty(p.params.V1):
		p.finish(t, checker.Fail, "no partition was added")
		p.bumpsEpoch = p.params.V1
		if !p.params.V1 {
			p.forgetProducer()
		}
	default:
		t.ending, t.commit = true, t.commit && !t.failed
		if p.isOnlyProducer(t) {
			t.openUntil = p.World.Now()
		}
	}
}

// abandon ends a transaction whose producer was replaced by another one.
func (p *txnProducer) abandon(t *transaction, reason string) {
	outcome := checker.Fail
	if t.commitSent && t.endMayFollow {
		outcome = checker.Indeterminate
	}
	p.finish(t, outcome, reason)
	p.forgetProducer()
	p.retry()
}

// finish records the outcome of a transaction, and of batches without one.
func (p *txnProducer) finish(t *transaction, outcome checker.Outcome, reason string) {
	p.current = nil
	for _, b := range t.batches {
		switch {
		case b.done || !b.recorded:
		case b.possiblyAppended:
			p.History.Indeterminate(b.id, p.Now(), reason)
		default:
			p.History.Fail(b.id, p.Now(), reason)
		}
	}
	if t.mayMix {
		outcome = checker.Indeterminate
	}
	switch outcome {
	case checker.OK:
		p.History.OK(t.op, p.Now())
	case checker.Fail:
		p.History.Fail(t.op, p.Now(), reason)
	default:
		p.History.Indeterminate(t.op, p.Now(), reason)
	}
	p.finishOffset(t.offset, outcome, reason)
	if t.onEnd != nil {
		t.onEnd(outcome)
	}
}

// isOnlyProducer reports whether only this client can have ended the transaction: no other process uses the
// transactional id, the id has not expired, and the transaction is younger than its timeout.
func (p *txnProducer) isOnlyProducer(t *transaction) bool {
	if p.World.Now()-p.usedAt >= p.Setting(config.TransactionalIDExpirationMs)-time.Millisecond {
		return false
	}
	return p.id.processes == 1 && !p.id.mayBeRenewed && !t.mayMix && !p.txns.clockMoves &&
		p.World.Now()-t.started < p.timeout*3/4
}

// checkFenced reports an error if the producer was replaced without a reason.
func (p *txnProducer) checkFenced(t *transaction, code int16) {
	if p.isOnlyProducer(t) {
		p.ReportError("%s got %v in transaction %d, but no other producer has its transactional id",
			p.client.Name, kafka.ErrorText(code, nil), t.number)
	}
}
