package expiry

import (
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
	"odradek/sim/exemption"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// expiringProducer sends one batch again and again. Its timestamp is so old that the producer id
// expires soon. Until then the broker must recognize the batch as a duplicate; later it must append
// it again:
//
//	set the limit -> new producer id and batch -> send -> the same offset -> send ... -> another offset
//	                 ^-------------------------------------------------------------------'
//
// The history has the batch as one without idempotence, which may be in the log several times.
type expiringProducer struct {
	*client.Env
	client    *client.Client
	partition kafka.Partition
	request   *kmsg.ProduceRequest // nil: no batch is in use
	id        checker.ID
	offset    int64 // of the last acknowledgement; -1: there was none
	expiresAt time.Duration
}

// startExpiringProducer starts an expiringProducer. It returns nil if the parameters ask for none.
func startExpiringProducer(e *client.Env) *expiringProducer {
	if e.Params.Expiry.Producers == 0 {
		return nil
	}
	p := &expiringProducer{Env: e, client: e.NewClient("expiring-producer")}
	p.client.SetTimeout(time.Second)
	p.setLimit()
	return p
}

// isIdle reports whether all batches have an outcome. p may be nil.
func (p *expiringProducer) isIdle() bool { return p == nil || p.request == nil }

// later calls next after a pause.
func (p *expiringProducer) later(next func()) {
	p.World.After(p.World.RandomDuration(client.RetryAfter, 10*client.RetryAfter), next)
}

// setLimit sets producer.id.expiration.ms as a dynamic config of all brokers.
func (p *expiringProducer) setLimit() {
	if p.Stopped {
		return
	}
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeBroker,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{
			{
				Name:  "producer.id.expiration.ms",
				Value: new(strconv.FormatInt(workload.ProducerExpiration.Milliseconds(), 10)),
			},
		}}}
	p.client.Send(p.RandomNode(), req, false, func(resp kmsg.Response, err error) {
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
	p.client.Send(p.RandomNode(), kmsg.NewPtrInitProducerIDRequest(), false, func(resp kmsg.Response, err error) {
		switch got, _ := resp.(*kmsg.InitProducerIDResponse); {
		case p.Stopped:
		case err != nil || got.ErrorCode != 0:
			p.later(p.initProducerID)
		default:
			p.NoteProducerID(got.ProducerID, p.client.Name+" at "+p.World.Now().String())
			p.createBatch(got.ProducerID, got.ProducerEpoch)
			p.send()
		}
	})
}

// createBatch creates the only batch of a session.
func (p *expiringProducer) createBatch(producerID int64, epoch int16) {
	t := p.Partitions[p.World.Rand.IntN(len(p.Partitions))]
	p.partition, p.offset, p.expiresAt = t, -1, (p.World.Now() + p.Params.Expiry.Producers).Truncate(time.Millisecond)
	records := p.Values.NewRecords(p.World.Rand, 1, 0, 0)
	r := &records[0]
	r.Timestamp = world.WallStart + (p.expiresAt - workload.ProducerExpiration).Milliseconds()
	build := record.NewBuilder(nil)
	build.ProducerID, build.ProducerEpoch, build.BaseSequence = producerID, epoch, 0
	p.request = p.RecordFor(t.TopicID, t.Index)
	p.request.Topics[0].Partitions[0].Records = kafka.BuildBatch(build, records)
	p.id = p.History.InvokeProduce(p.NewProcess(), p.Now(), t.ForChecker(),
		checker.Produce{
			Producer: checker.Unknown,
			Acks:     -1,
			Resends:  true,
			Records:  []checker.Record{client.CheckerRecord(*r, checker.Unknown)},
		})
}

// send sends the batch, and repeats it after an error.
func (p *expiringProducer) send() {
	node, _, known := p.client.Leader(p.partition)
	if !known {
		p.later(p.send)
		return
	}
	p.History.AddAttempt(p.id, len(p.request.Topics[0].Partitions[0].Records))
	p.client.Send(node, p.request, false, func(resp kmsg.Response, err error) {
		if err != nil || resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode != 0 {
			p.client.SetLeaderStale(p.partition)
			p.later(p.send)
			return
		}
		p.handleOffset(resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].BaseOffset)
	})
}

// handleOffset checks an acknowledgement. The last session continues after the workload until it
// has expired, unless logs are closed meanwhile: their producers do not expire.
func (p *expiringProducer) handleOffset(offset int64) {
	p.NoteEnd(p.partition, offset+1)
	hasExpired := p.offset >= 0 && offset != p.offset
	if hasExpired && p.World.Now() < p.expiresAt && p.OutvotesWrongClocks() {
		p.ReportError("at %v a batch is at the offsets %d and %d of %v, but its producer expires at %v",
			p.World.Now(), p.offset, offset, p.partition.ForChecker(), p.expiresAt)
	}
	mustExpire := p.ExpiresOnTime() && !p.Excuses(exemption.IdleProducerState, p.Conditions.Cluster.IdleTimeout > 0)
	p.offset = offset
	if hasExpired || (p.Stopped && !mustExpire) {
		p.History.OKProduce(p.id, p.Now(), offset)
		p.initProducerID()
		return
	}
	p.later(p.send)
}
