package workload

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"odradek/checker"
	"odradek/node/record"
)

// LogParams are the parameters of the producers and consumers of the shared topics.
type LogParams struct {
	Producers []ProducerParams
	Consumers []ConsumerParams
}

func (LogParams) define() definition {
	return definition{
		phases: func(e *environment) phases {
			lw := &logWorkload{e}
			return phases{
				start: lw.start, isIdle: e.producers.isIdle, pending: e.producers.pending,
				resume: e.producers.resume, check: lw.finalRead, checkStable: lw.checkRetention,
			}
		},
		simplifications: logSimplifications,
		reductions:      []Reduction{dropProducer, dropConsumer, fewerBatches},
	}
}

// DrawLog draws one to three producers, and one or two consumers.
func DrawLog(rng *rand.Rand) (k LogParams) {
	for range 1 + rng.IntN(3) {
		k.Producers = append(k.Producers, drawProducer(rng))
	}
	for range 1 + rng.IntN(2) {
		k.Consumers = append(k.Consumers, drawConsumer(rng))
	}
	return k
}

func drawProducer(rng *rand.Rand) ProducerParams {
	k := ProducerParams{
		Version:         []int16{3, 7, 9, 11, 12, 13}[rng.IntN(6)],
		Acks:            []int16{-1, -1, -1, 1, 1, 0}[rng.IntN(6)],
		Idempotent:      rng.IntN(2) == 0,
		InFlight:        1 + rng.IntN(5),
		Records:         1 + rng.IntN(8),
		Padding:         []int{0, 20, 200, 900}[rng.IntN(4)],
		Codec:           record.Codec(rng.IntN(5)),
		Interval:        time.Duration(1+rng.IntN(20)) * time.Millisecond,
		DeliveryTimeout: []time.Duration{300 * time.Millisecond, 3 * time.Second, 30 * time.Second}[rng.IntN(3)],
		RetryBackoff: []time.Duration{
			40 * time.Millisecond, 100 * time.Millisecond, 500 * time.Millisecond,
		}[rng.IntN(3)],
		RequestTimeout: []time.Duration{150 * time.Millisecond, time.Second, 10 * time.Second}[rng.IntN(3)],
	}
	if k.Idempotent {
		k.Acks = -1
	}
	if k.Idempotent && rng.IntN(3) == 0 {
		k.FirstSequence = math.MaxInt32 - rng.Int32N(40)
	}
	k.SetsOffsets = !k.Idempotent && rng.IntN(4) == 0
	k.IdleTime = []time.Duration{0, 300 * time.Millisecond, 900 * time.Millisecond, 2 * time.Second}[rng.IntN(4)]
	k.Retries = k.Idempotent || (k.Acks != 0 && rng.IntN(2) == 0)
	if k.Version < 7 && k.Codec == record.Zstd {
		k.Codec = record.LZ4
	}
	return k
}

func drawConsumer(rng *rand.Rand) ConsumerParams {
	k := ConsumerParams{
		Version:           []int16{4, 7, 11, 12, 13, 16, 17, 18}[rng.IntN(8)],
		MaxBytes:          []int32{100, 2000, 1 << 20}[rng.IntN(3)],
		MaxPartitionBytes: []int32{100, 2000, 1 << 20}[rng.IntN(3)],
		MaxWait:           time.Duration(rng.IntN(200)) * time.Millisecond,
		Interval:          time.Duration(1+rng.IntN(30)) * time.Millisecond,
		SeekEvery:         []int{0, 5, 20}[rng.IntN(3)],
	}
	k.FetchSessions = k.Version >= 7 && rng.IntN(2) == 0
	return k
}

// logWorkload writes and reads the shared topics.
type logWorkload struct{ env *environment }

func (lw *logWorkload) start() {
	for i, k := range lw.env.params.Log.Producers {
		lw.env.startProducer(fmt.Sprintf("producer-%d", i), k, lw.env.randomPartitions())
	}
	for i, k := range lw.env.params.Log.Consumers {
		lw.env.newConsumer(consumerName(i), k, lw.env.randomPartitions()).start()
	}
}

// startProducer starts a producer that writes to some partitions.
func (e *environment) startProducer(name string, k ProducerParams, parts []topicPartition) {
	p := &producer{
		environment: e, client: e.newClient(name), process: e.newProcess(), params: k,
		producerID: -1, compressor: record.NewCompressor(), inFlightByNode: make([]int, len(e.nodes)),
	}
	p.client.setTimeout(k.RequestTimeout)
	for _, t := range parts {
		p.partitions = append(p.partitions, &partitionQueue{topicPartition: t})
	}
	e.producers.all = append(e.producers.all, p)
	p.start()
}

func consumerName(i int) string { return fmt.Sprintf("consumer-%d", i) }

// newConsumer returns a consumer of some partitions.
func (e *environment) newConsumer(name string, k ConsumerParams, parts []topicPartition) *consumer {
	c := &consumer{
		environment: e,
		client:      e.newClient(name),
		process:     e.newProcess(),
		params:      k,
		compressor:  record.NewCompressor(),
	}
	for _, t := range parts {
		c.cursors = append(c.cursors, &cursor{topicPartition: t, seeked: true})
	}
	return c
}

// producerSet has the producers without transactions, of all workloads.
type producerSet struct{ all []*producer }

// isIdle reports whether all batches of all producers have an outcome.
func (s *producerSet) isIdle() bool {
	return !slices.ContainsFunc(s.all, func(p *producer) bool { return !p.isIdle() })
}

// pending lists the producers that wait for responses.
func (s *producerSet) pending() string {
	var all []string
	for _, p := range s.all {
		if !p.isIdle() {
			all = append(all, fmt.Sprintf("%s has %d requests in flight", p.client.name, p.inFlight))
		}
	}
	return strings.Join(all, "; ")
}

func (s *producerSet) resume() {
	for _, p := range s.all {
		for _, f := range p.partitions {
			f.idleUntil, f.resumed = 0, true
			f.acked = f.acked && !p.mayHaveExpired(f)
		}
		p.start()
	}
}

// finalRead reads every partition from its start to its end.
func (lw *logWorkload) finalRead() error {
	lw.env.history.Annotate(lw.env.now(), checker.FinalRead, "")
	all := []*consumer{lw.env.finalConsumer("final", lw.env.partitions, false)}
	if lw.env.txns != nil {
		all[0].onRecord = lw.checkProcessed
		all = append(all, lw.env.finalConsumer("final-committed", lw.env.txns.partitions, true))
	}
	return errorUnless(lw.env.readToEnd(all...), "the final read did not reach the end of all partitions")
}

// finalConsumer returns a consumer that reads partitions from their start to their end.
func (e *environment) finalConsumer(name string, parts []topicPartition, committed bool) *consumer {
	c := e.newConsumer(name, ConsumerParams{
		Version:           12,
		MaxBytes:          1 << 20,
		MaxPartitionBytes: 1 << 16,
		Interval:          time.Millisecond,
		MaxWait:           time.Millisecond,
		ReadCommitted:     committed,
	}, parts)
	c.stopsAtEnd = true
	return c
}

// readToEnd runs consumers until they have reached the end of all their partitions. It returns false if that
// takes too long.
func (e *environment) readToEnd(all ...*consumer) bool {
	left := len(all)
	for _, c := range all {
		ended := false
		c.done = func() { // each fetcher of a consumer calls it
			if !ended {
				ended = true
				left--
			}
		}
		for _, p := range c.cursors {
			c.findRange(p)
		}
		c.start()
	}
	return e.w.RunUntil(phaseTimeout, func() bool { return left == 0 })
}

// checkProcessed reports an error unless all transactional groups have processed a record.
func (lw *logWorkload) checkProcessed(at topicPartition, x record.Record) {
	for _, g := range lw.env.groups {
		if g.params.Transactions != nil && lw.env.txns.lacksOutput(txnSource{g.name, at, x.Offset}) {
			lw.env.reportError("%s has committed an offset beyond offset %d of %s-%d, "+
				"but not the output for that record", g.name, x.Offset, at.topic, at.index)
		}
	}
}
