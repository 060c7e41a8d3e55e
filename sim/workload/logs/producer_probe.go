package logs

import (
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/exemption"
	"odradek/sim/workload"
	"odradek/sim/workload/kafka"
)

// probeGap is the size of the gap that a probe leaves in the sequence numbers. It is larger
// than all that a run sends, so that later batches cannot close the gap before the probe
// arrives.
const probeGap = 1 << 20

// createProbe sometimes returns a batch that leaves a gap in the sequence numbers of an
// acknowledged session. The broker must refuse it. A broker that accepts it has forgotten the
// state of the producer and would accept duplicates, too.
func (p *producer) createProbe(f *partitionQueue) *batch {
	often := 12
	if f.resumed {
		often = 2
	}
	f.resumed = false
	if !p.params.Idempotent || !f.acked || p.Stopped || p.World.Rand.IntN(often) > 0 {
		return nil
	}
	b := &batch{
		records:  p.Values.NewRecords(p.World.Rand, 1, p.WallClock(), 0),
		isProbe:  true,
		sequence: kafka.SequenceAfter(f.nextSequence, probeGap),
	}
	f.batches = append(f.batches, b)
	return p.recordSent(f, b)
}

// mayHaveExpired reports whether the broker may have deleted the state of the producer for a partition, during the
// gaps of a long run.
func (p *producer) mayHaveExpired(f *partitionQueue) bool {
	limit := workload.DefaultProducerExpiration
	if p.Env.Params.Expiry.Producers > 0 {
		limit = workload.ProducerExpiration
	}
	isOld := p.World.Now()-f.ackedAt > limit-10*time.Minute
	return p.Env.Params.IsLong() && (p.Exempts(exemption.ExpiredProducer, isOld) || !p.OutvotesWrongClocks())
}

// isIdling reports whether the producer currently leaves a partition idle, and sometimes starts
// such a pause. It is long enough for the broker to delete all records of the producer and to
// restart.
func (p *producer) isIdling(f *partitionQueue) bool {
	if f.idleUntil > 0 && p.World.Now() >= f.idleUntil {
		f.idleUntil, f.resumed = 0, true
	} else if f.idleUntil == 0 && p.params.IdleTime > 0 && !p.Stopped && p.World.Rand.IntN(20) == 0 {
		f.idleUntil = p.World.Now() + p.World.RandomDuration(p.params.IdleTime/2, p.params.IdleTime)
	}
	return f.idleUntil > 0 && !p.Stopped
}

// finishProbe records the outcome of a probe. Success is an error of the broker. The probe is
// retried only once, after the error with which a leader refuses the first batch of an unknown producer.
func (p *producer) finishProbe(f *partitionQueue, b *batch, resp kmsg.Response, err error) {
	if err != nil {
		p.complete(f, b, func() { p.History.Indeterminate(b.id, p.Now(), err.Error()) })
		return
	}
	code, base := kafka.PartitionResult(resp.(*kmsg.ProduceResponse), f.Partition)
	if code == 0 {
		p.ReportError("%s-%d accepted sequence %d of %s, which leaves a gap",
			f.Topic, f.Index, b.sequence, p.client.Name)
		p.complete(f, b, func() { p.History.OKProduce(b.id, p.Now(), base) })
		p.resetProducerID()
		return
	}
	if code == kerr.NotLeaderForPartition.Code && !b.possiblyAppended {
		b.possiblyAppended = true
		return
	}
	kafkaErr := kerr.ErrorForCode(code)
	p.complete(f, b, func() {
		if failed, _ := kafka.ClassifyError(code); failed || errors.Is(kafkaErr, kerr.OutOfOrderSequenceNumber) {
			p.History.Fail(b.id, p.Now(), kafkaErr.Error())
		} else {
			p.History.Indeterminate(b.id, p.Now(), kafkaErr.Error())
		}
	})
}
