package logs

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"odradek/checker"
	"odradek/node/record"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// Workload writes and reads the shared topics. Other workloads start their producers and consumers with it.
type Workload struct {
	env       *client.Env
	producers []*producer // without transactions, of all workloads
	Checks    ReadChecks
}

// ReadChecks are checks that other workloads add to the consumers. Each may be nil.
type ReadChecks struct {
	// Batch gets every intact batch that any consumer reads.
	Batch func(reader string, at kafka.Partition, b record.Batch, compressor *record.Compressor)
	// Committed gets every record that any consumer reads with read_committed.
	Committed func(reader string, at kafka.Partition, r record.Record)
	// Final gets every record of the shared topics at the end of the run.
	Final func(at kafka.Partition, r record.Record)
}

// New returns the workload of a run.
func New(e *client.Env) *Workload { return &Workload{env: e} }

// Phases returns what the clients do in a run.
func (lw *Workload) Phases() client.Phases {
	return client.Phases{
		Start: lw.start, IsIdle: lw.isIdle, Pending: lw.pending,
		Resume: lw.resume, Check: lw.finalRead, CheckStable: lw.checkRetention,
	}
}

func (lw *Workload) start() {
	for i, k := range lw.env.Params.Log.Producers {
		lw.StartProducer(fmt.Sprintf("producer-%d", i), k, lw.env.RandomPartitions())
	}
	for i, k := range lw.env.Params.Log.Consumers {
		lw.NewConsumer(ConsumerName(i), k, lw.env.RandomPartitions()).Start()
	}
}

// StartProducer starts a producer that writes to some partitions.
func (lw *Workload) StartProducer(name string, k workload.ProducerParams, parts []kafka.Partition) {
	e := lw.env
	p := &producer{
		Env: e, client: e.NewClient(name), process: e.NewProcess(), params: k,
		producerID: -1, compressor: record.NewCompressor(), inFlightByNode: make([]int, len(e.Nodes)),
	}
	p.client.SetTimeout(k.RequestTimeout)
	for _, t := range parts {
		p.partitions = append(p.partitions, &partitionQueue{Partition: t})
	}
	lw.producers = append(lw.producers, p)
	p.start()
}

// ConsumerName returns the client id of the consumer with an index in LogParams.
func ConsumerName(i int) string { return fmt.Sprintf("consumer-%d", i) }

// NewConsumer returns a consumer of some partitions.
func (lw *Workload) NewConsumer(name string, k workload.ConsumerParams, parts []kafka.Partition) *Consumer {
	c := lw.NewReader(lw.env.NewClient(name), lw.env.NewProcess(), k)
	for _, t := range parts {
		c.cursors = append(c.cursors, &Cursor{Partition: t, Seeked: true})
	}
	return c
}

// NewReader returns a consumer without partitions, for a client that sends its own Fetch requests.
func (lw *Workload) NewReader(c *client.Client, process int32, k workload.ConsumerParams) *Consumer {
	return &Consumer{
		Env: lw.env, checks: &lw.Checks, Client: c, process: process, params: k,
		compressor: record.NewCompressor(),
	}
}

// ProducerNames returns the client ids of the producers that have started.
func (lw *Workload) ProducerNames() []string {
	return kafka.MapEach(lw.producers, func(p *producer) string { return p.client.Name })
}

// isIdle reports whether all batches of all producers have an outcome.
func (lw *Workload) isIdle() bool {
	return !slices.ContainsFunc(lw.producers, func(p *producer) bool { return !p.isIdle() })
}

// pending lists the producers that wait for responses.
func (lw *Workload) pending() string {
	var all []string
	for _, p := range lw.producers {
		if !p.isIdle() {
			all = append(all, fmt.Sprintf("%s has %d requests in flight", p.client.Name, p.inFlight))
		}
	}
	return strings.Join(all, "; ")
}

func (lw *Workload) resume() {
	for _, p := range lw.producers {
		for _, f := range p.partitions {
			f.idleUntil, f.resumed = 0, true
			f.acked = f.acked && !p.mayHaveExpired(f)
		}
		p.start()
	}
}

// finalRead reads every partition from its start to its end.
func (lw *Workload) finalRead() error {
	lw.env.History.Annotate(lw.env.Now(), checker.FinalRead, "")
	all := []*Consumer{lw.FinalConsumer("final", lw.env.Partitions, false)}
	all[0].OnRecord = lw.Checks.Final
	if lw.env.TxnPartitions != nil {
		all = append(all, lw.FinalConsumer("final-committed", lw.env.TxnPartitions, true))
	}
	return client.ErrorUnless(lw.ReadToEnd(all...), "the final read did not reach the end of all partitions")
}

// FinalConsumer returns a consumer that reads partitions from their start to their end.
func (lw *Workload) FinalConsumer(name string, parts []kafka.Partition, committed bool) *Consumer {
	c := lw.NewConsumer(name, workload.ConsumerParams{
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

// ReadToEnd runs consumers until they have reached the end of all their partitions. It returns false if that
// takes too long.
func (lw *Workload) ReadToEnd(all ...*Consumer) bool {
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
			c.StartScript(func(s *client.Script) { c.findRange(s, p) })
		}
		c.Start()
	}
	return lw.env.World.RunUntil(client.PhaseTimeout, func() bool { return left == 0 })
}
