package torture

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
)

// workloadKind describes a workload.
type workloadKind struct {
	name  string
	unit  string     // of its successes
	needs []kmsg.Key // besides Metadata, Produce and Fetch
	start func(*workload)
}

const (
	logWorkload         = "log"
	classicWorkload     = "classic"
	consumerWorkload    = "consumer"
	transactionWorkload = "transactions"
	compactionWorkload  = "compaction"
	shareWorkload       = "share"
	keyOrderWorkload    = "key-order"
)

var workloadKinds = []workloadKind{
	{logWorkload, "records", nil, startLog},
	{classicWorkload, "offset commits", []kmsg.Key{kmsg.FindCoordinator, kmsg.OffsetCommit, kmsg.OffsetFetch,
		kmsg.JoinGroup, kmsg.SyncGroup, kmsg.Heartbeat, kmsg.LeaveGroup}, startClassicGroup},
	{consumerWorkload, "offset commits", []kmsg.Key{kmsg.FindCoordinator, kmsg.OffsetCommit, kmsg.OffsetFetch,
		kmsg.ConsumerGroupHeartbeat}, startConsumerGroup},
	{transactionWorkload, "transactions", []kmsg.Key{kmsg.FindCoordinator, kmsg.InitProducerID,
		kmsg.AddPartitionsToTxn, kmsg.EndTxn}, startTransactions},
	{compactionWorkload, "records", []kmsg.Key{kmsg.InitProducerID}, startCompaction},
	{shareWorkload, "accepted records", shareAPIs, startShareGroup},
	{keyOrderWorkload, "accepted records", shareAPIs, startKeyOrder},
}

// clients is what the clients of all workloads share.
type clients struct {
	config  Config
	history *Recorder

	running     context.Context // when it ends, clients complete their operations and return
	connected   context.Context // when it ends, they are closed
	stop, abort context.CancelFunc
	all         sync.WaitGroup
	processes   atomic.Int32
}

// newProcess returns a number for a sequential client in the history.
func (c *clients) newProcess() int32 { return c.processes.Add(1) }

// spawn calls use in a goroutine, again and again with a new client, until the workloads stop.
func (c *clients) spawn(use func(*kgo.Client), opts ...kgo.Opt) {
	c.all.Go(func() {
		for isRunning := true; isRunning; isRunning = sleep(c.running, retryPause) {
			cl, err := c.config.newClient(opts...)
			if err != nil {
				c.config.Log(fmt.Sprint("cannot create a client: ", err))
				return
			}
			closeOnce := sync.OnceFunc(cl.Close)
			release := context.AfterFunc(c.connected, closeOnce)
			use(cl)
			release()
			closeOnce()
		}
	})
}

// stopWithin stops all clients. It closes those that have not returned after a time, or when ctx ends.
func (c *clients) stopWithin(ctx context.Context, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	context.AfterFunc(ctx, c.abort)
	c.stop()
	c.all.Wait()
}

// request sends a request once, and waits for at most the request timeout.
func (c *clients) request(ctx context.Context, to kmsg.Requestor, req kmsg.Request) (kmsg.Response, error) {
	ctx, cancel := context.WithTimeout(ctx, c.config.RequestTimeout)
	defer cancel()
	return to.Request(ctx, req)
}

// hedgeDelay is how long a lookup waits for a broker before it also tries the next one.
const hedgeDelay = 500 * time.Millisecond

// lookUp sends a request that any broker can serve, and returns the first result. A suspended broker must not delay
// it by a whole timeout, which would count as unavailability.
func (c *clients) lookUp(ctx context.Context, cl *kgo.Client, newRequest func() kmsg.Request) (kmsg.Response, error) {
	type result struct {
		resp kmsg.Response
		err  error
	}
	const attempts = 3
	results := make(chan result, attempts)
	for attempt := 0; ; attempt++ {
		if attempt < attempts {
			go func() {
				resp, err := c.request(ctx, cl, newRequest())
				results <- result{resp, err}
			}()
		}
		select {
		case r := <-results:
			return r.resp, r.err
		case <-time.After(hedgeDelay):
		}
	}
}

// workload is a running workload.
type workload struct {
	*clients
	kind       workloadKind
	topic      string // also the name of its group, and the prefix of its transactional ids
	topicID    [16]byte
	partitions int32
	interval   time.Duration // between two of its records
	progress   *progress
	sent       sync.Map // the recordFields of each record, by its number
	table      *table   // only in the workload compaction

	commitsOffsets bool // its transactions have offsets of its group
}

func (w *workload) hasGroup() bool {
	return w.kind.name == classicWorkload || w.kind.name == consumerWorkload || w.hasShareGroup() || w.commitsOffsets
}

func (w *workload) hasTransactions() bool {
	return w.kind.name == transactionWorkload || w.kind.name == shareWorkload
}

func (w *workload) partition(index int32) checker.TP {
	return checker.TP{Topic: w.topic, Partition: index}
}

// pollPause returns the time between two fetches of a client.
func (w *workload) pollPause() time.Duration {
	return min(max(5*w.interval, 10*time.Millisecond), time.Second)
}

// describe returns the metadata of topics, from any broker.
func (c *clients) describe(ctx context.Context, cl *kgo.Client, topics ...string) (*kmsg.MetadataResponse, error) {
	resp, err := c.lookUp(ctx, cl, func() kmsg.Request {
		req := kmsg.NewPtrMetadataRequest()
		req.AllowAutoTopicCreation, req.Topics = false, []kmsg.MetadataRequestTopic{}
		for _, topic := range topics {
			req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
		}
		return req
	})
	if err != nil {
		return nil, err
	}
	metadata := resp.(*kmsg.MetadataResponse)
	if len(metadata.Topics) != len(topics) {
		return nil, errIncomplete
	}
	for _, t := range metadata.Topics {
		if t.Topic == nil {
			return nil, errIncomplete
		}
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil {
			return nil, fmt.Errorf("topic %s: %w", *t.Topic, err)
		}
	}
	return metadata, nil
}

func startLog(w *workload) {
	w.progress = newProgress(int(w.partitions))
	w.startProducers(2, w.newRecord, w.countWrite)
	w.startReaders()
}
