package logs

import (
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
	"odradek/sim/exemption"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// producer writes batches to its partitions until the workload stops. It behaves as a Kafka
// client: batches of a partition stay in order, several requests may be in flight, and if
// Retries is set a failed batch is sent again until its delivery timeout.
type producer struct {
	*client.Env
	client         *client.Client
	process        int32
	params         workload.ProducerParams
	partitions     []*partitionQueue
	producerID     int64
	epoch          int16
	firstEpoch     int16 // the epoch that the broker assigned; epoch may have been increased since
	inFlight       int   // requests in flight
	inFlightByNode []int // by node index
	initializing   bool
	backingOff     bool
	compressor     *record.Compressor
}

// partitionQueue holds the batches of one partition that have no outcome yet, oldest first. The
// batches that are in flight come first.
type partitionQueue struct {
	kafka.Partition
	nextSequence int32 // sequence number of the next new batch
	batches      []*batch
	created      int // batches created so far
	inFlight     int
	node         int           // index of the node to which the batches in flight were sent
	wasKnown     bool          // that node knew the topic then; it is kept up to date until the first acknowledgement
	retrying     bool          // no batch is sent until all in flight are answered; then the first one is sent again
	acked        bool          // the broker has acknowledged a batch of this session
	ackedAt      time.Duration // when the last acknowledged batch was created
	idleUntil    time.Duration // the producer does not write to the partition before this time
	resumed      bool          // the producer has just begun to write again
}

// batch is a batch of a producer, from its creation to its outcome.
type batch struct {
	records          []record.Record
	id               checker.ID
	recorded         bool // the batch is in the history
	possiblyAppended bool // an earlier attempt may have appended the batch
	created          time.Duration
	sequence         int32
	inFlight         bool
	isProbe          bool // the batch leaves a gap in the sequence numbers on purpose
}

func (p *producer) start() { p.step() }

// step sends all batches that may be sent now and schedules the next step.
func (p *producer) step() {
	if p.HasEnded || (p.Stopped && p.isIdle()) {
		return
	}
	p.send()
	p.World.After(p.params.Interval+p.World.RandomDuration(0, p.params.Interval), p.step)
}

// isIdle reports whether all batches have an outcome.
func (p *producer) isIdle() bool {
	for _, f := range p.partitions {
		if len(f.batches) > 0 {
			return false
		}
	}
	return p.inFlight == 0
}

// send sends what is possible to each node. An idempotent producer first needs a producer id.
func (p *producer) send() {
	switch {
	case p.backingOff || p.initializing:
		return
	case p.params.Idempotent && p.producerID < 0:
		p.initProducerID()
		return
	}
	for node := range p.Nodes {
		p.sendTo(node)
	}
}

// sendTo sends one request with a batch for each partition that a node leads.
func (p *producer) sendTo(node int) {
	if p.inFlightByNode[node] >= p.params.InFlight {
		return
	}
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis = p.params.Version, p.params.Acks, 5000
	var sent []*partitionQueue
	var batches []*batch
	for _, f := range p.partitions {
		if at, _, known := p.client.Leader(f.Partition); !known || at != node {
			continue
		}
		if b := p.nextBatch(f, node); b != nil {
			sent, batches = append(sent, f), append(batches, b)
			p.addBatch(req, f, b)
		}
	}
	if len(sent) == 0 {
		return
	}
	p.inFlight++
	p.inFlightByNode[node]++
	p.client.Send(node, req, p.params.Acks == 0, func(resp kmsg.Response, err error) {
		p.inFlightByNode[node]--
		p.handleResponse(sent, batches, resp, err)
	})
}

// mustWait reports whether the next batch of a partition has to wait for those in flight. It has to
// wait while batches are being retried. Only a new batch of an idempotent producer goes to another
// leader than those in flight, as with the Java client.
func (p *producer) mustWait(f *partitionQueue, node int) bool {
	switch {
	case f.inFlight == 0:
		return false
	case f.retrying:
		return true
	case p.Exempts(exemption.WrappedSequence, p.wrapsUnacknowledged(f) && (f.node != node || !f.wasKnown)):
		return true
	case f.node == node:
		return false
	}
	isNew := f.inFlight == len(f.batches)
	return !p.params.Idempotent || !isNew || p.Exempts(exemption.OrderAfterExpiry, f.ackedAt > 0 && p.mayHaveExpired(f))
}

// wrapsUnacknowledged reports whether the next batch may have sequence number 0, although it is not the first one of
// its session, and no earlier one was acknowledged.
func (p *producer) wrapsUnacknowledged(f *partitionQueue) bool {
	next := f.nextSequence
	if f.inFlight < len(f.batches) {
		next = f.batches[f.inFlight].sequence
	}
	return p.params.Idempotent && !f.acked && next == 0
}

// nextBatch returns the batch of a partition to send now: the oldest one that is not in flight,
// or a new one. It returns nil if the partition has to wait.
func (p *producer) nextBatch(f *partitionQueue, node int) *batch {
	if p.mustWait(f, node) {
		return nil
	}
	if !f.acked {
		im := p.Nodes[node].Image()
		f.wasKnown = im != nil && im.TopicByID(f.TopicID) != nil && (f.wasKnown || f.inFlight == 0)
	}
	f.retrying, f.node = false, node
	if len(f.batches) == 0 {
		if p.isIdling(f) {
			return nil
		}
		if b := p.createProbe(f); b != nil {
			return b
		}
	} else if f.batches[0].isProbe && f.batches[0].inFlight {
		return nil
	}
	for _, b := range f.batches {
		if !b.inFlight {
			return p.recordSent(f, b)
		}
	}
	if p.Stopped || (p.params.MaxBatches > 0 && f.created >= p.params.MaxBatches) ||
		len(f.batches) >= p.params.InFlight || p.World.Rand.IntN(3) == 0 {
		return nil
	}
	count := 1 + p.World.Rand.IntN(p.params.Records)
	b := &batch{records: p.Values.NewRecords(p.World.Rand, count, p.WallClock(), p.params.Padding)}
	if !p.params.Idempotent { // its state would expire by these timestamps
		p.Values.VaryTimestamps(p.World.Rand, b.records)
	}
	b.sequence = f.nextSequence
	f.nextSequence = kafka.SequenceAfter(f.nextSequence, len(b.records))
	f.batches = append(f.batches, b)
	f.created++
	return p.recordSent(f, b)
}

// recordSent notes that a batch is in flight. The first time it also records the batch in the history.
func (p *producer) recordSent(f *partitionQueue, b *batch) *batch {
	b.inFlight = true
	f.inFlight++
	if !b.recorded {
		b.recorded, b.created = true, p.World.Now()
		x := checker.Produce{
			Producer: checker.Unknown, Sequence: b.sequence, Acks: int8(p.params.Acks), Resends: p.params.Retries,
		}
		if p.params.Idempotent {
			x.Producer, x.Epoch = p.producerID, p.epoch
		}
		for _, r := range b.records {
			x.Records = append(x.Records, client.CheckerRecord(r, checker.Unknown))
		}
		b.id = p.History.InvokeProduce(p.process, p.Now(), f.ForChecker(), x)
	}
	return b
}

// addBatch encodes a batch and adds it to a request.
func (p *producer) addBatch(req *kmsg.ProduceRequest, f *partitionQueue, b *batch) {
	build := record.NewBuilder(p.compressor)
	build.Codec = p.params.Codec
	if p.params.Idempotent {
		build.ProducerID, build.ProducerEpoch, build.BaseSequence = p.producerID, p.epoch, b.sequence
	}
	if p.params.SetsOffsets && p.World.Rand.IntN(5) == 0 {
		build.BaseOffset = p.World.Rand.Int64N(1000)
	}
	raw := kafka.BuildBatch(build, b.records)
	p.History.AddAttempt(b.id, len(raw))
	kafka.AddProducePartition(req, f.Partition, raw)
}

// handleResponse handles the response, or the error, for all batches of a request.
func (p *producer) handleResponse(sent []*partitionQueue, batches []*batch, resp kmsg.Response, err error) {
	p.inFlight--
	for i, b := range batches {
		b.inFlight = false
		sent[i].inFlight--
	}
	if err != nil {
		p.backOff()
	}
	for i, f := range sent {
		if err != nil {
			p.client.SetLeaderStale(f.Partition)
		}
		p.handleOutcome(f, batches[i], resp, err)
	}
}

// backOff prevents new requests for a random part of the retry backoff.
func (p *producer) backOff() {
	if !p.params.Idempotent {
		// the next connection promises no order relative to this one, so it counts as another process
		p.process = p.NewProcess()
	}
	if p.backingOff {
		return
	}
	p.backingOff = true
	pause := p.World.RandomDuration(p.params.RetryBackoff/2, p.params.RetryBackoff)
	p.World.After(pause, func() { p.backingOff = false })
}

// handleOutcome records the outcome of a batch in the history, or schedules a retry.
func (p *producer) handleOutcome(f *partitionQueue, b *batch, resp kmsg.Response, err error) {
	if b.isProbe {
		p.finishProbe(f, b, resp, err)
		return
	}
	if p.params.Acks == 0 && err == nil {
		p.complete(f, b, func() { p.History.OK(b.id, p.Now()) })
		return
	}
	if err != nil {
		b.possiblyAppended = b.possiblyAppended || !errors.Is(err, client.ErrRefused)
		p.retry(f, b, err.Error())
		return
	}
	code, base := kafka.PartitionResult(resp.(*kmsg.ProduceResponse), f.Partition)
	failed, again := kafka.ClassifyError(code)
	b.possiblyAppended = b.possiblyAppended || !failed
	if again {
		p.client.SetLeaderStale(f.Partition)
	}
	switch kafkaErr := kerr.ErrorForCode(code); {
	case code == 0:
		f.acked, f.ackedAt = f.acked || p.producerID >= 0, b.created
		if p.params.Acks < 0 {
			p.NoteEnd(f.Partition, base+int64(len(b.records)))
		}
		p.complete(f, b, func() { p.History.OKProduce(b.id, p.Now(), base) })
	case errors.Is(kafkaErr, kerr.DuplicateSequenceNumber) && p.params.Idempotent:
		p.complete(f, b, func() { p.History.OKProduce(b.id, p.Now(), checker.Unknown) })
	case errors.Is(kafkaErr, kerr.OutOfOrderSequenceNumber) && p.params.Idempotent && p.MayBeDeposed():
		// a deposed leader that does not know of its successor lacks the batches since
		p.client.SetLeaderStale(f.Partition)
		p.backOff()
		p.retry(f, b, kafkaErr.Error())
	case errors.Is(kafkaErr, kerr.OutOfOrderSequenceNumber) && p.params.Idempotent:
		p.handleOutOfOrder(f, b)
	case again:
		p.backOff()
		p.retry(f, b, kafkaErr.Error())
	default:
		p.abandon(f, b, kafkaErr.Error())
	}
}

// retry keeps a batch in the queue, so that it is sent again, unless retries are off or its
// delivery timeout has passed.
func (p *producer) retry(f *partitionQueue, b *batch, reason string) {
	if p.params.Retries && p.World.Now() < b.created+p.params.DeliveryTimeout {
		f.retrying = p.params.Idempotent
		return
	}
	p.abandon(f, b, reason)
}

// abandon ends a batch without success. It is recorded as failed only if no attempt can have
// appended it; otherwise its fate is unknown.
func (p *producer) abandon(f *partitionQueue, b *batch, reason string) {
	p.complete(f, b, func() {
		if p.Exempts(exemption.UnknownOutcome, b.possiblyAppended) {
			p.History.Indeterminate(b.id, p.Now(), reason)
		} else {
			p.History.Fail(b.id, p.Now(), reason)
		}
	})
	p.resetProducerID()
}

// handleOutOfOrder handles OUT_OF_ORDER_SEQUENCE_NUMBER as KIP-360 describes. Behind a batch
// that will be retried the error is expected. For the oldest batch the producer increases its
// epoch and restarts the sequence numbers.
func (p *producer) handleOutOfOrder(f *partitionQueue, b *batch) {
	f.retrying = true
	if f.batches[0] != b {
		return
	}
	if p.producerID >= 0 && p.epoch == p.firstEpoch {
		p.ReportError("%s sent its batches to %s-%d in order, but got OUT_OF_ORDER_SEQUENCE_NUMBER for sequence %d",
			p.client.Name, f.Topic, f.Index, b.sequence)
	}
	p.epoch++ // the epoch is common to all partitions
	for _, x := range p.partitions {
		x.retrying, x.nextSequence = true, 0
		for _, y := range x.batches {
			y.sequence = x.nextSequence
			x.nextSequence = kafka.SequenceAfter(x.nextSequence, len(y.records))
		}
	}
}

// resetProducerID makes the producer request a new producer id, because the state of the old
// one is unknown.
func (p *producer) resetProducerID() {
	if p.params.Idempotent {
		p.producerID = -1
	}
}

// complete records the outcome of a batch and removes it from its queue.
func (p *producer) complete(f *partitionQueue, b *batch, outcome func()) {
	outcome()
	for i, x := range f.batches {
		if x == b {
			f.batches = append(f.batches[:i], f.batches[i+1:]...)
			return
		}
	}
}

// initProducerID requests a producer id as soon as no request is in flight.
func (p *producer) initProducerID() {
	if p.inFlight > 0 {
		return
	}
	p.initializing = true
	req := kmsg.NewPtrInitProducerIDRequest()
	req.Version = p.RandomVersion(req, 0)
	p.client.Send(p.RandomNode(), req, false, func(resp kmsg.Response, err error) {
		p.initializing = false
		got, ok := resp.(*kmsg.InitProducerIDResponse)
		if err != nil || !ok || got.ErrorCode != 0 {
			p.backOff()
			return
		}
		p.NoteProducerID(got.ProducerID, fmt.Sprintf("%s at %v", p.client.Name, p.World.Now()))
		p.producerID, p.epoch, p.firstEpoch = got.ProducerID, got.ProducerEpoch, got.ProducerEpoch
		for _, f := range p.partitions {
			f.nextSequence, f.acked = p.params.FirstSequence, false
			p.abandonSession(f)
		}
	})
}

// abandonSession ends the batches of the old session. They may have been appended; sending them
// again could duplicate them.
func (p *producer) abandonSession(f *partitionQueue) {
	for len(f.batches) > 0 {
		b := f.batches[0]
		p.complete(f, b, func() { p.History.Indeterminate(b.id, p.Now(), "the producer session ended") })
	}
}
