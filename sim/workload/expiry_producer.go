package workload

import (
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
	"odradek/sim/world"
)

// producerExpiration is producer.id.expiration.ms in runs with an expiringProducer. It counts from
// the timestamp of a producer's last batch, so that only producers with old timestamps reach it.
const producerExpiration = time.Hour

// expiringProducer sends one batch again and again. Its timestamp is so old that the producer id
// expires soon. Until then the broker must recognize the batch as a duplicate; later it must append
// it again:
//
//	set the limit -> new producer id and batch -> send -> the same offset -> send ... -> another offset
//	                 ^-------------------------------------------------------------------'
//
// The history has the batch as one without idempotence, which may be in the log several times.
type expiringProducer struct {
	*environment
	client    *client
	partition topicPartition
	request   *kmsg.ProduceRequest // nil: no batch is in use
	id        checker.ID
	offset    int64 // of the last acknowledgement; -1: there was none
	expiresAt time.Duration
}

// startExpiringProducer starts an expiringProducer. It returns nil if the parameters ask for none.
func (e *environment) startExpiringProducer() *expiringProducer {
	if e.params.Expiry.Producers == 0 {
		return nil
	}
	p := &expiringProducer{environment: e, client: e.newClient("expiring-producer")}
	p.client.setTimeout(time.Second)
	p.setLimit()
	return p
}

// isIdle reports whether all batches have an outcome. p may be nil.
func (p *expiringProducer) isIdle() bool { return p == nil || p.request == nil }

// later calls next after a pause.
func (p *expiringProducer) later(next func()) {
	p.w.After(p.w.RandomDuration(retryAfter, 10*retryAfter), next)
}

// setLimit sets producer.id.expiration.ms as a dynamic config of all brokers.
func (p *expiringProducer) setLimit() {
	if p.stopped {
		return
	}
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeBroker,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{
			{Name: "producer.id.expiration.ms", Value: new(strconv.FormatInt(producerExpiration.Milliseconds(), 10))},
		}}}
	p.client.send(p.randomNode(), req, false, func(resp kmsg.Response, err error) {
		if err != nil || resp.(*kmsg.IncrementalAlterConfigsResponse).Resources[0].ErrorCode != 0 {
			p.later(p.setLimit)
			return
		}
		p.initProducerID()
	})
}

// initProducerID begins a session.
func (p *expiringProducer) initProducerID() {
	p.request = nil
	p.client.send(p.randomNode(), kmsg.NewPtrInitProducerIDRequest(), false, func(resp kmsg.Response, err error) {
		switch got, _ := resp.(*kmsg.InitProducerIDResponse); {
		case p.stopped:
		case err != nil || got.ErrorCode != 0:
			p.later(p.initProducerID)
		default:
			p.noteProducerID(got.ProducerID, p.client.name+" at "+p.w.Now().String())
			p.createBatch(got.ProducerID, got.ProducerEpoch)
			p.send()
		}
	})
}

// createBatch creates the only batch of a session.
func (p *expiringProducer) createBatch(producerID int64, epoch int16) {
	t := p.partitions[p.w.Rand.IntN(len(p.partitions))]
	p.partition, p.offset, p.expiresAt = t, -1, (p.w.Now() + p.params.Expiry.Producers).Truncate(time.Millisecond)
	records := p.values.newRecords(p.w.Rand, 1, 0, 0)
	r := &records[0]
	r.Timestamp = world.WallStart + (p.expiresAt - producerExpiration).Milliseconds()
	build := record.NewBuilder(nil)
	build.ProducerID, build.ProducerEpoch, build.BaseSequence = producerID, epoch, 0
	p.request = p.admin.recordFor(t.topicID, t.index)
	p.request.Topics[0].Partitions[0].Records = buildBatch(build, records)
	p.id = p.history.InvokeProduce(p.newProcess(), p.now(), t.forChecker(),
		checker.Produce{
			Producer: checker.Unknown,
			Acks:     -1,
			Resends:  true,
			Records:  []checker.Record{checkerRecord(*r, checker.Unknown)},
		})
}

// send sends the batch, and repeats it after an error.
func (p *expiringProducer) send() {
	node, _, known := p.client.leader(p.partition)
	if !known {
		p.later(p.send)
		return
	}
	p.history.AddAttempt(p.id, len(p.request.Topics[0].Partitions[0].Records))
	p.client.send(node, p.request, false, func(resp kmsg.Response, err error) {
		if err != nil || resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode != 0 {
			p.client.setLeaderStale(p.partition)
			p.later(p.send)
			return
		}
		p.handleOffset(resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].BaseOffset)
	})
}

// handleOffset checks an acknowledgement. The last session continues after the workload until it
// has expired, unless logs are closed meanwhile: their producers do not expire.
func (p *expiringProducer) handleOffset(offset int64) {
	p.noteEnd(p.partition, offset+1)
	hasExpired := p.offset >= 0 && offset != p.offset
	if hasExpired && p.w.Now() < p.expiresAt && p.outvotesWrongClocks() {
		p.reportError("at %v a batch is at the offsets %d and %d of %v, but its producer expires at %v",
			p.w.Now(), p.offset, offset, p.partition.forChecker(), p.expiresAt)
	}
	mustExpire := p.hasExactClocks() && p.conditions.Cluster.IdleTimeout == 0
	p.offset = offset
	if hasExpired || (p.stopped && !mustExpire) {
		p.history.OKProduce(p.id, p.now(), offset)
		p.initProducerID()
		return
	}
	p.later(p.send)
}
