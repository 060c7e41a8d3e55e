package workload

import (
	"time"

	"odradek/checker"
	"odradek/node/config"
	"odradek/node/record"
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
	*environment
	client        *client
	process       int32
	params        txnProducerParams
	id            *transactionalID
	timeout       time.Duration // transaction.timeout.ms
	usedAt        time.Duration // the coordinator has written the state of the transactional id since then
	node          int           // index of the coordinator; -1: unknown
	producerID    int64         // -1: the producer needs a new one
	epoch         int16
	bumpsEpoch    bool // V1: the producer needs a new epoch, because a batch failed
	mayBeRepeated bool // V1: a request in this epoch had no response: it may take effect at any time
	sequences     map[topicPartition]int32
	current       *transaction // nil: none
	inFlight      int          // Produce requests in flight
	isDriven      bool         // a group member begins its transactions
	isIdle        bool         // it has stopped or, if it is driven, waits for the next transaction
	compressor    *record.Compressor
}

// newTxnProducer returns a process that uses a transactional id.
func (e *environment) newTxnProducer(k txnProducerParams, id *transactionalID, name string) *txnProducer {
	p := &txnProducer{environment: e, client: e.newClient(name), process: e.newProcess(), params: k, id: id,
		timeout: e.txns.timeout, node: -1, compressor: record.NewCompressor()}
	p.client.setTimeout(k.RequestTimeout)
	p.forgetProducer()
	return p
}

// start begins to write transactions, or continues after the workload had stopped.
func (p *txnProducer) start() {
	p.isIdle = false
	p.schedule(p.w.RandomDuration(0, 5*p.params.Interval))
}

func (p *txnProducer) schedule(after time.Duration) { p.w.After(after, p.step) }

// retry schedules the next step after a failure.
func (p *txnProducer) retry() { p.schedule(p.w.RandomDuration(retryAfter/2, retryAfter)) }

// forgetProducer makes the client request a new producer id.
func (p *txnProducer) forgetProducer() { p.producerID, p.epoch, p.bumpsEpoch = -1, -1, false }

// useSession begins a new session: the sequence numbers start at 0.
func (p *txnProducer) useSession(s txnSession) {
	if s == (txnSession{p.producerID, p.epoch}) {
		return
	}
	if s.epoch < 0 || s.epoch > lastClientEpoch {
		p.reportError("%s got producer id %d with epoch %d, which no marker can fence",
			p.client.name, s.producerID, s.epoch)
	}
	if owner := p.txns.owners[s]; owner != nil && owner != p {
		p.reportError("%s got producer id %d with epoch %d, which %s has already",
			p.client.name, s.producerID, s.epoch, owner.client.name)
	}
	p.noteProducerID(s.producerID, p.id.name)
	p.txns.owners[s] = p
	p.producerID, p.epoch, p.bumpsEpoch, p.mayBeRepeated = s.producerID, s.epoch, false, false
	p.sequences = map[topicPartition]int32{}
}

// step performs the next action, depending on the state of the transaction.
func (p *txnProducer) step() {
	t := p.current
	switch {
	case t == nil && p.stopped && !p.isDriven:
		p.isIdle = true
	case p.node < 0:
		p.findCoordinator()
	case p.producerID < 0 || (p.bumpsEpoch && t == nil):
		p.initProducerID()
	case t == nil && p.isDriven:
		p.isIdle = true
	case t == nil:
		p.begin()
		p.schedule(p.w.RandomDuration(0, p.params.Interval))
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
	rng, t := p.w.Rand, p.newTransaction()
	if !p.params.V1 && rng.IntN(20) == 0 {
		t.commit = false
		return
	}
	all := p.txns.partitions
	first := rng.IntN(len(all))
	for range 1 + rng.IntN(p.params.Batches) {
		at := all[(first+rng.IntN(min(3, len(all))))%len(all)]
		p.addBatch(t, at, p.values.newRecords(rng, 1+rng.IntN(p.params.Records), p.wallClock(), p.params.Padding))
	}
}

// newTransaction begins a transaction without batches.
func (p *txnProducer) newTransaction() *transaction {
	p.txns.numbers++
	p.current = &transaction{
		number:  p.txns.numbers,
		started: p.w.Now(),
		commit:  !p.oneIn(p.params.AbortEvery),
		allowed: 1,
		stalls:  p.oneIn(p.params.StallEvery),
		crashes: p.oneIn(p.params.CrashEvery),
		reads:   p.oneIn(p.params.ReadEvery),
		mayMix:  p.params.V1 && p.mayBeRepeated,
	}
	p.current.op = p.history.InvokeTxn(p.process, p.now(), p.current.number)
	return p.current
}

// addBatch adds a batch to a transaction.
func (p *txnProducer) addBatch(t *transaction, at topicPartition, records []record.Record) {
	b := &txnBatch{batch: &batch{records: records, sequence: p.sequences[at]}, topicPartition: at}
	p.sequences[at] = sequenceAfter(b.sequence, len(records))
	t.batches = append(t.batches, b)
	for _, r := range records {
		p.txns.bySentData[checkerRecord(r, 0).Value] = t
	}
}

// beginEnd decides how a transaction ends. Sometimes the client stalls before, or crashes instead.
func (p *txnProducer) beginEnd(t *transaction) {
	switch {
	case t.reads && !p.stopped:
		p.read(t)
	case !p.stopped && p.oneIn(3*p.params.DelayEvery):
		p.probeEpoch()
	case t.crashes && !p.stopped:
		p.finish(t, checker.Fail, "the client has crashed")
		p.forgetProducer()
		p.schedule(p.w.RandomDuration(0, 2*p.timeout))
	case t.stalls && !p.stopped:
		t.stalls = false
		p.schedule(p.timeout + p.w.RandomDuration(0, 400*time.Millisecond))
	case t.isEmpty(p.params.V1):
		p.finish(t, checker.Fail, "no partition was added")
		p.bumpsEpoch = p.params.V1
		if !p.params.V1 {
			p.forgetProducer()
		}
		p.step()
	default:
		t.ending, t.commit = true, t.commit && !t.failed
		if p.isOnlyProducer(t) {
			t.openUntil = p.w.Now()
		}
		p.step()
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
			p.history.Indeterminate(b.id, p.now(), reason)
		default:
			p.history.Fail(b.id, p.now(), reason)
		}
	}
	if t.mayMix {
		outcome = checker.Indeterminate
	}
	switch outcome {
	case checker.OK:
		p.history.OK(t.op, p.now())
	case checker.Fail:
		p.history.Fail(t.op, p.now(), reason)
	default:
		p.history.Indeterminate(t.op, p.now(), reason)
	}
	p.finishOffset(t.offset, outcome, reason)
	if t.onEnd != nil {
		t.onEnd(outcome)
	}
}

// isOnlyProducer reports whether only this client can have ended the transaction: no other process uses the
// transactional id, the id has not expired, and the transaction is younger than its timeout.
func (p *txnProducer) isOnlyProducer(t *transaction) bool {
	if p.w.Now()-p.usedAt >= p.setting(config.TransactionalIDExpirationMs)-time.Millisecond {
		return false
	}
	return p.id.processes == 1 && !p.id.mayBeRenewed && !t.mayMix && !p.txns.clockMoves &&
		p.w.Now()-t.started < p.timeout*3/4
}

// checkFenced reports an error if the producer was replaced without a reason.
func (p *txnProducer) checkFenced(t *transaction, code int16) {
	if p.isOnlyProducer(t) {
		p.reportError("%s got %v in transaction %d, but no other producer has its transactional id",
			p.client.name, errorText(code, nil), t.number)
	}
}
