package workload

import (
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
)

// producer writes batches to its partitions until the workload stops. It behaves as a Kafka
// client: batches of a partition stay in order, several requests may be in flight, and if
// Retries is set a failed batch is sent again until its delivery timeout.
type producer struct {
	*environment
	client         *client
	process        int32
	params         ProducerParams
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

// ProducerParams are drawn for each producer.
type ProducerParams struct {
	Version         int16
	Acks            int16
	Idempotent      bool
	InFlight        int
	Records         int // per batch, at most
	Padding         int // bytes per record, at most
	Codec           record.Codec
	Interval        time.Duration
	Retries         bool          // send a failed batch again; always set if Idempotent
	DeliveryTimeout time.Duration // delivery.timeout.ms
	RequestTimeout  time.Duration // request.timeout.ms
	RetryBackoff    time.Duration // retry.backoff.ms
	FirstSequence   int32         // first sequence number of a session
	IdleTime        time.Duration // sometimes the producer does not write to a partition for this time; 0: never
	MaxBatches      int           // batches per partition; 0: no limit
	SetsOffsets     bool          // some batches have a base offset, which the broker refuses
}

// sequenceAfter returns the sequence number n records after seq. It does not call the broker's
// own function, which would hide the broker's mistakes.
func sequenceAfter(seq int32, n int) int32 { return int32((int64(seq) + int64(n)) % (1 << 31)) }

// partitionQueue holds the batches of one partition that have no outcome yet, oldest first. The
// batches that are in flight come first.
type partitionQueue struct {
	topicPartition
	nextSequence int32 // sequence number of the next new batch
	batches      []*batch
	created      int // batches created so far
	inFlight     int
	node         int           // index of the node to which the batches in flight were sent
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
	if p.stopped && p.isIdle() {
		return
	}
	p.send()
	p.w.After(p.params.Interval+p.w.RandomDuration(0, p.params.Interval), p.step)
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
	for node := range p.nodes {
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
		if at, _, known := p.client.leader(f.topicPartition); !known || at != node {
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
	p.client.send(node, req, p.params.Acks == 0, func(resp kmsg.Response, err error) {
		p.inFlightByNode[node]--
		p.handleResponse(sent, batches, resp, err)
	})
}

// mustWait reports whether the next batch of a partition has to wait for those in flight. It
// has to wait while batches are being retried, and while batches are in flight to another
// leader, because it could overtake them. In a cluster it also waits until the first batch of a
// session is acknowledged: a new leader that does not know the session would accept the second
// batch as the first.
func (p *producer) mustWait(f *partitionQueue, node int) bool {
	return f.inFlight > 0 && (f.retrying || f.node != node || (p.params.Idempotent && !f.acked && len(p.nodes) > 1))
}

// nextBatch returns the batch of a partition to send now: the oldest one that is not in flight,
// or a new one. It returns nil if the partition has to wait.
func (p *producer) nextBatch(f *partitionQueue, node int) *batch {
	if p.mustWait(f, node) {
		return nil
	}
	f.retrying, f.node = false, node
	if len(f.batches) == 0 {
		if p.isIdling(f) {
			return nil
		}
		if b := p.createProbe(f); b != nil {
			return b
		}
	} else if f.batches[0].isProbe {
		return nil
	}
	for _, b := range f.batches {
		if !b.inFlight {
			return p.recordSent(f, b)
		}
	}
	if p.stopped || (p.params.MaxBatches > 0 && f.created >= p.params.MaxBatches) ||
		len(f.batches) >= p.params.InFlight || p.w.Rand.IntN(3) == 0 {
		return nil
	}
	b := &batch{
		records: p.values.newRecords(p.w.Rand, 1+p.w.Rand.IntN(p.params.Records), p.wallClock(), p.params.Padding),
	}
	if !p.params.Idempotent { // its state would expire by these timestamps
		p.values.format.varyTimestamps(p.w.Rand, b.records)
	}
	b.sequence = f.nextSequence
	f.nextSequence = sequenceAfter(f.nextSequence, len(b.records))
	f.batches = append(f.batches, b)
	f.created++
	return p.recordSent(f, b)
}

// recordSent notes that a batch is in flight. The first time it also records the batch in the history.
func (p *producer) recordSent(f *partitionQueue, b *batch) *batch {
	b.inFlight = true
	f.inFlight++
	if !b.recorded {
		b.recorded, b.created = true, p.w.Now()
		x := checker.Produce{
			Producer: checker.Unknown, Sequence: b.sequence, Acks: int8(p.params.Acks), Resends: p.params.Retries,
		}
		if p.params.Idempotent {
			x.Producer, x.Epoch = p.producerID, p.epoch
		}
		for _, r := range b.records {
			x.Records = append(x.Records, checkerRecord(r, checker.Unknown))
		}
		b.id = p.history.InvokeProduce(p.process, p.now(), f.forChecker(), x)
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
	if p.params.SetsOffsets && p.w.Rand.IntN(5) == 0 {
		build.BaseOffset = p.w.Rand.Int64N(1000)
	}
	raw := buildBatch(build, b.records)
	p.history.AddAttempt(b.id, len(raw))
	addProducePartition(req, f.topicPartition, raw)
}

// addProducePartition adds the batch of a partition to a request.
func addProducePartition(req *kmsg.ProduceRequest, f topicPartition, b record.Batch) {
	x := kmsg.NewProduceRequestTopicPartition()
	x.Partition, x.Records = f.index, b
	for i := range req.Topics {
		if req.Topics[i].Topic == f.topic {
			req.Topics[i].Partitions = append(req.Topics[i].Partitions, x)
			return
		}
	}
	t := kmsg.NewProduceRequestTopic()
	t.Topic, t.TopicID = f.topic, f.topicID
	t.Partitions = append(t.Partitions, x)
	req.Topics = append(req.Topics, t)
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
			p.client.setLeaderStale(f.topicPartition)
		}
		p.handleOutcome(f, batches[i], resp, err)
	}
}

// backOff prevents new requests for a random part of the retry backoff.
func (p *producer) backOff() {
	if !p.params.Idempotent {
		// the next connection promises no order relative to this one, so it counts as another process
		p.process = p.newProcess()
	}
	if p.backingOff {
		return
	}
	p.backingOff = true
	p.w.After(p.w.RandomDuration(p.params.RetryBackoff/2, p.params.RetryBackoff), func() { p.backingOff = false })
}

// handleOutcome records the outcome of a batch in the history, or schedules a retry.
func (p *producer) handleOutcome(f *partitionQueue, b *batch, resp kmsg.Response, err error) {
	if b.isProbe {
		p.finishProbe(f, b, resp, err)
		return
	}
	if p.params.Acks == 0 && err == nil {
		p.complete(f, b, func() { p.history.OK(b.id, p.now()) })
		return
	}
	if err != nil {
		b.possiblyAppended = b.possiblyAppended || !errors.Is(err, errRefused)
		p.retry(f, b, err.Error())
		return
	}
	code, base := partitionResult(resp.(*kmsg.ProduceResponse), f)
	failed, again := classifyError(code)
	b.possiblyAppended = b.possiblyAppended || !failed
	if again {
		p.client.setLeaderStale(f.topicPartition)
	}
	switch kafkaErr := kerr.ErrorForCode(code); {
	case code == 0:
		f.acked, f.ackedAt = f.acked || p.producerID >= 0, b.created
		if p.params.Acks < 0 {
			p.noteEnd(f.topicPartition, base+int64(len(b.records)))
		}
		p.complete(f, b, func() { p.history.OKProduce(b.id, p.now(), base) })
	case errors.Is(kafkaErr, kerr.DuplicateSequenceNumber) && p.params.Idempotent:
		p.complete(f, b, func() { p.history.OKProduce(b.id, p.now(), checker.Unknown) })
	case errors.Is(kafkaErr, kerr.OutOfOrderSequenceNumber) && p.params.Idempotent && len(p.nodes) > 1:
		// a deposed leader that does not know of its successor lacks the batches since
		p.client.setLeaderStale(f.topicPartition)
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

// partitionResult returns the error code and the base offset that a response has for a
// partition.
func partitionResult(resp *kmsg.ProduceResponse, f *partitionQueue) (code int16, base int64) {
	for i := range resp.Topics {
		t := &resp.Topics[i]
		if t.Topic != f.topic && (resp.Version < 13 || t.TopicID != f.topicID) {
			continue
		}
		for j := range t.Partitions {
			if x := &t.Partitions[j]; x.Partition == f.index {
				return x.ErrorCode, x.BaseOffset
			}
		}
	}
	return kerr.UnknownServerError.Code, -1
}

// retry keeps a batch in the queue, so that it is sent again, unless retries are off or its
// delivery timeout has passed.
func (p *producer) retry(f *partitionQueue, b *batch, reason string) {
	if p.params.Retries && p.w.Now() < b.created+p.params.DeliveryTimeout {
		f.retrying = p.params.Idempotent
		return
	}
	p.abandon(f, b, reason)
}

// abandon ends a batch without success. It is recorded as failed only if no attempt can have
// appended it; otherwise its fate is unknown.
func (p *producer) abandon(f *partitionQueue, b *batch, reason string) {
	p.complete(f, b, func() {
		if b.possiblyAppended {
			p.history.Indeterminate(b.id, p.now(), reason)
		} else {
			p.history.Fail(b.id, p.now(), reason)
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
		p.reportError("%s sent its batches to %s-%d in order, but got OUT_OF_ORDER_SEQUENCE_NUMBER for sequence %d",
			p.client.name, f.topic, f.index, b.sequence)
	}
	p.epoch++ // the epoch is common to all partitions
	for _, x := range p.partitions {
		x.retrying, x.nextSequence = true, 0
		for _, y := range x.batches {
			y.sequence = x.nextSequence
			x.nextSequence = sequenceAfter(x.nextSequence, len(y.records))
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
	req.Version = p.randomVersion(req, 0)
	p.client.send(p.randomNode(), req, false, func(resp kmsg.Response, err error) {
		p.initializing = false
		got, ok := resp.(*kmsg.InitProducerIDResponse)
		if err != nil || !ok || got.ErrorCode != 0 {
			p.backOff()
			return
		}
		p.noteProducerID(got.ProducerID, fmt.Sprintf("%s at %v", p.client.name, p.w.Now()))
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
		p.complete(f, b, func() { p.history.Indeterminate(b.id, p.now(), "the producer session ended") })
	}
}
