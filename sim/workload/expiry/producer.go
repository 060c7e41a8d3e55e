package expiry

import (
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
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
	p.StartScript(p.run)
	return p
}

// isIdle reports whether all batches have an outcome. p may be nil.
func (p *expiringProducer) isIdle() bool { return p == nil || p.request == nil }

// run uses one session after the other, until the workload stops.
func (p *expiringProducer) run(s *client.Script) {
	if !p.setLimit(s) {
		return
	}
	for p.beginSession(s) {
		for ; ; p.pause(s) {
			hasEnded := p.handleOffset(p.send(s))
			if hasEnded {
				break
			}
			if p.World.Now() > p.expiresAt && p.LosesMetadata() {
				p.trySetLimit(s) // an old copy of the metadata may lack it
			}
		}
	}
}

func (p *expiringProducer) pause(s *client.Script) {
	s.SleepBetween(client.RetryAfter, 10*client.RetryAfter)
}

// setLimit repeats trySetLimit until it succeeds. It returns false if the workload stops first.
func (p *expiringProducer) setLimit(s *client.Script) bool {
	for ; !p.Stopped; p.pause(s) {
		isSet := p.trySetLimit(s)
		if isSet {
			return true
		}
	}
	return false
}

// trySetLimit sets producer.id.expiration.ms as a dynamic config of all brokers, and reports whether that succeeded.
func (p *expiringProducer) trySetLimit(s *client.Script) bool {
	limit := strconv.FormatInt(workload.ProducerExpiration.Milliseconds(), 10)
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeBroker,
		Configs:      []kafka.ConfigOp{{Name: "producer.id.expiration.ms", Value: &limit}},
	}}
	resp, err := s.Call(p.client, p.RandomNode(), req)
	return err == nil && resp.(*kmsg.IncrementalAlterConfigsResponse).Resources[0].ErrorCode == 0
}

// beginSession gets a producer id, and creates a batch. It returns false if the workload stops first.
func (p *expiringProducer) beginSession(s *client.Script) bool {
	p.request = nil
	for ; ; p.pause(s) {
		resp, err := s.Call(p.client, p.RandomNode(), kmsg.NewPtrInitProducerIDRequest())
		if p.Stopped {
			return false
		}
		if got, _ := resp.(*kmsg.InitProducerIDResponse); err == nil && got.ErrorCode == 0 {
			p.NoteProducerID(got.ProducerID, p.client.Name+" at "+p.World.Now().String())
			p.createBatch(got.ProducerID, got.ProducerEpoch)
			return true
		}
	}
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

// send sends the batch until it is acknowledged, and returns its offset.
func (p *expiringProducer) send(s *client.Script) int64 {
	for ; ; p.pause(s) {
		node, _, known := p.client.Leader(p.partition)
		if !known {
			continue
		}
		p.History.AddAttempt(p.id, len(p.request.Topics[0].Partitions[0].Records))
		resp, err := s.Call(p.client, node, p.request)
		if got, _ := resp.(*kmsg.ProduceResponse); err == nil && got.Topics[0].Partitions[0].ErrorCode == 0 {
			return got.Topics[0].Partitions[0].BaseOffset
		}
		p.client.SetLeaderStale(p.partition)
	}
}

// handleOffset checks an acknowledgement, and reports whether the session has ended. The last one continues after the
// workload until it has expired.
func (p *expiringProducer) handleOffset(offset int64) bool {
	p.NoteEnd(p.partition, offset+1)
	hasExpired := p.offset >= 0 && offset != p.offset
	if hasExpired && p.World.Now() < p.expiresAt && p.OutvotesWrongClocks() {
		p.ReportError("at %v a batch is at the offsets %d and %d of %v, but its producer expires at %v",
			p.World.Now(), p.offset, offset, p.partition.ForChecker(), p.expiresAt)
	}
	mustExpire := p.ExpiresOnTime()
	p.offset = offset
	if hasExpired || (p.Stopped && !mustExpire) {
		p.History.OKProduce(p.id, p.Now(), offset)
		return true
	}
	return false
}
