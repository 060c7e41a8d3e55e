package txn

import (
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// txnDeliveryTimeout is delivery.timeout.ms of transactional producers.
const txnDeliveryTimeout = 3 * time.Second

// produce sends all batches that are allowed and have no acknowledgement. Those of a partition are sent in
// order over one connection, without waiting for responses.
func (p *txnProducer) produce(t *transaction) {
	if p.World.Now() > t.started+txnDeliveryTimeout {
		t.failed = true
		return
	}
	sent := false
	for node := range p.Nodes {
		var pending []*txnBatch
		for _, b := range t.batches[:t.allowed] {
			if at, _, known := p.client.Leader(b.Partition); !b.done && known && at == node {
				pending = append(pending, b)
			}
		}
		if len(pending) == 0 {
			continue
		}
		send, delayed := p.connectionTo(node)
		t.failed = t.failed || (delayed && p.OneIn(2)) // the client gives up
		for len(pending) > 0 {
			var next []*txnBatch
			next, pending = oneForEachPartition(pending)
			p.sendBatches(t, send, next)
			sent = true
		}
	}
	if !sent {
		p.retry()
		return
	}
	p.script.Suspend()
	p.finishRound(t)
}

// oneForEachPartition returns the first batch of each partition, and the other batches.
func oneForEachPartition(all []*txnBatch) (first, rest []*txnBatch) {
	seen := map[kafka.Partition]bool{}
	for _, b := range all {
		if seen[b.Partition] {
			rest = append(rest, b)
			continue
		}
		seen[b.Partition] = true
		first = append(first, b)
	}
	return first, rest
}

// sendBatches sends one Produce request. The last response of a round resumes the script.
func (p *txnProducer) sendBatches(t *transaction, send sendFunc, batches []*txnBatch) {
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis, req.TransactionID = p.produceVersion(), -1, 5000, &p.id.name
	for _, b := range batches {
		kafka.AddProducePartition(req, b.Partition, p.encode(b))
		p.record(t, b)
	}
	p.inFlight++
	send(req, func(resp kmsg.Response, err error) {
		p.inFlight--
		for _, b := range batches {
			code, base := int16(0), int64(-1)
			if err == nil {
				code, base = kafka.PartitionResult(resp.(*kmsg.ProduceResponse), b.Partition)
			}
			p.handleOutcome(t, b, code, base, err)
		}
		if p.inFlight == 0 {
			p.script.Resume()
		}
	})
}

// produceVersion returns the version of Produce for the client's generation.
func (p *txnProducer) produceVersion() int16 {
	if p.params.V1 {
		return 3 + int16(p.World.Rand.IntN(9))
	}
	return 12 + int16(p.World.Rand.IntN(2))
}

// encode returns the bytes of a batch.
func (p *txnProducer) encode(b *txnBatch) []byte {
	build := record.NewBuilder(p.compressor)
	build.ProducerID = p.producerID
	build.ProducerEpoch = p.epoch
	build.BaseSequence = b.sequence
	build.Transactional = true
	build.Codec = p.params.Codec
	return kafka.BuildBatch(build, b.records)
}

// record adds a batch to the history when it is sent for the first time. If the transaction may be mixed with
// others, each of its batches may have another outcome: it counts as a transaction of its own.
func (p *txnProducer) record(t *transaction, b *txnBatch) {
	if b.recorded {
		return
	}
	b.recorded = true
	x := checker.Produce{Producer: p.producerID, Epoch: p.epoch, Sequence: b.sequence, Acks: -1, Resends: true}
	for _, r := range b.records {
		x.Records = append(x.Records, client.CheckerRecord(r, checker.Unknown))
	}
	b.id = p.History.InvokeProduce(p.process, p.Now(), b.ForChecker(), x)
	number := t.number
	if t.mayMix {
		p.txns.numbers++
		number = p.txns.numbers
	}
	p.History.SetTxn(b.id, number)
}

// handleOutcome handles the response for one batch, or its error.
func (p *txnProducer) handleOutcome(t *transaction, b *txnBatch, code int16, base int64, err error) {
	if err != nil {
		b.possiblyAppended = b.possiblyAppended || !errors.Is(err, client.ErrRefused)
		p.mayBeRepeated = p.mayBeRepeated || b.possiblyAppended
		p.client.SetLeaderStale(b.Partition)
		return
	}
	kafkaErr := kerr.ErrorForCode(code)
	failed, again := kafka.ClassifyError(code)
	b.possiblyAppended = b.possiblyAppended || !failed
	switch {
	case code == 0, errors.Is(kafkaErr, kerr.DuplicateSequenceNumber):
		if code != 0 {
			base = checker.Unknown
		}
		b.done = true
		p.History.OKProduce(b.id, p.Now(), base)
	case again:
		p.client.SetLeaderStale(b.Partition)
	case kafka.IsBusy(code),
		errors.Is(kafkaErr, kerr.OutOfOrderSequenceNumber): // an earlier batch has to be sent again, too
	case kafka.IsFenced(code):
		p.checkFenced(t, code)
		t.fenced = true
	default:
		t.failed = true
	}
}

// finishRound continues when all requests have a response or an error.
func (p *txnProducer) finishRound(t *transaction) {
	done := true
	for _, b := range t.batches[:t.allowed] {
		done = done && b.done
	}
	switch {
	case t.fenced:
		p.abandon(t, "fenced")
	case t.failed:
	case !done:
		p.retry()
	default:
		t.allowed = min(len(t.batches), t.allowed+1+p.World.Rand.IntN(3))
		p.script.SleepBetween(0, p.params.Interval)
	}
}
