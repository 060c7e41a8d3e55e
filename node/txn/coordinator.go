package txn

import (
	"container/list"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/wire"
)

// Config configures a Coordinator. It is read at each use, so its owner may change it between steps.
type Config struct {
	Expiration      time.Duration // transactional.id.expiration.ms
	ExpirationCheck time.Duration // transaction.remove.expired.transaction.cleanup.interval.ms
	RetryFor        time.Duration // add.partitions.to.txn.retry.backoff.max.ms
	RecordVersion   int16         // of new records: 1 if transaction.version is at least 1, else 0
	FirstEpoch      int16         // of a new producer id: 0, except in the simulator
	Knobs           env.Knobs
}

// Cluster is what a Coordinator needs to know about the cluster.
type Cluster interface {
	// NextProducerID returns an unused producer id. It returns false if there is none now; the caller
	// responds with an error after which the client tries again.
	NextProducerID() (id int64, ok bool)
	// Partition returns a partition of the topic that has this name now, or false.
	Partition(topic string, index int32) (coordinator.Partition, bool)
	// OffsetsPartition returns the partition of __consumer_offsets that stores a group, or false.
	OffsetsPartition(group string) (index int32, ok bool)
	// MaxBatchBytes returns the size limit of a batch in __transaction_state.
	MaxBatchBytes() int
}

// Coordinator holds the transactional ids of one partition of __transaction_state.
type Coordinator struct {
	config  *Config
	cluster Cluster
	epoch   int32 // leader epoch of the partition, which markers carry
	timers  env.Timers[timer]

	transactions map[string]*transaction // by transactional id
	byUpdate     list.List               // the same, least recently updated first
	unfinished   map[string]*transaction // those that are ongoing, or whose markers are being written
	resized      []string                // ids, since the last TakeResized

	now     env.Time             // of the current step
	out     *coordinator.Outcome // of the current step
	records []coordinator.Record // of the current step
}

// timer is a deadline. Values are comparable: setting an equal timer again moves it.
type timer interface{ fire(c *Coordinator) }

// New returns an empty Coordinator for one leader epoch of the partition.
func New(config *Config, cluster Cluster, epoch int32) *Coordinator {
	return &Coordinator{
		config:       config,
		cluster:      cluster,
		epoch:        epoch,
		transactions: map[string]*transaction{},
		unfinished:   map[string]*transaction{},
	}
}

// step runs a step, and returns its records in as few batches as hold them. Each record is a complete state, so
// a batch may end after any of them.
func (c *Coordinator) step(now env.Time, out *coordinator.Outcome, do func()) {
	c.now, c.out, c.records = now, out, nil
	do()
	for rest := c.records; len(rest) > 0; {
		room, n := coordinator.NewRoom(c.cluster.MaxBatchBytes()), 0
		for n < len(rest) && room.Take(rest[n]) {
			n++
		}
		n = max(n, 1) // after the limit was lowered: the log decides
		out.Batches = append(out.Batches, coordinator.Batch{Records: rest[:n]})
		rest = rest[n:]
	}
}

// Loaded continues what an earlier Coordinator has begun: timeouts, and the writing of markers.
func (c *Coordinator) Loaded(now env.Time, out *coordinator.Outcome) {
	c.step(now, out, func() {
		for _, id := range sortedKeys(c.unfinished) {
			if t := c.unfinished[id]; t.isEnding() {
				c.writeMarkers(t)
			} else {
				c.startTimeout(t)
			}
		}
		c.timers.Set(expiryTimer{}, now.Mono+min(c.config.ExpirationCheck, firstExpiryCheck))
	})
}

// Handle handles a request. InitProducerId must have a transactional id.
func (c *Coordinator) Handle(now env.Time, req *coordinator.Request, out *coordinator.Outcome) {
	c.step(now, out, func() {
		if resp := c.handle(req); resp != nil {
			c.respond(req.Token, resp)
		}
	})
}

// handle returns the response to a request, or nil if it waits.
func (c *Coordinator) handle(req *coordinator.Request) kmsg.Response {
	switch body := req.Body.(type) {
	case *kmsg.InitProducerIDRequest:
		return c.initProducerID(body)
	case *kmsg.AddPartitionsToTxnRequest:
		return c.addPartitions(req.Token, body)
	case *kmsg.AddOffsetsToTxnRequest:
		return c.addOffsets(body)
	case *kmsg.EndTxnRequest:
		return c.endTxn(body)
	case *kmsg.DescribeTransactionsRequest:
		return c.describe(body)
	case *kmsg.ListTransactionsRequest:
		return c.list(body)
	}
	return wire.ErrorResponse(req.Body, kerr.UnsupportedVersion.Code)
}

// respond sends a response after the records of this step are committed.
func (c *Coordinator) respond(to coordinator.Token, resp kmsg.Response) {
	c.out.Responses = append(c.out.Responses, coordinator.Response{To: to, Response: resp})
}

// NextTimer returns the time for the next call of HandleTimer; false: none.
func (c *Coordinator) NextTimer() (at time.Duration, any bool) { return c.timers.Next() }

// HandleTimer runs the timers that are due, until one leaves work for the next step.
func (c *Coordinator) HandleTimer(now env.Time, out *coordinator.Outcome) {
	c.step(now, out, func() {
		for !out.HasMore {
			t, due := c.timers.Pop(now.Mono)
			if !due {
				return
			}
			t.fire(c)
		}
	})
}
