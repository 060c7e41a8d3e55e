package fencing

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// The topics of the workload, with two partitions and one.
const (
	fencingTopic          = "fencing"
	compactedFencingTopic = "fencing-compacted"
)

// Limits of these topics.
const (
	fencingMaxBytes = 900                 // max.message.bytes
	fencingMaxAge   = 60 * 24 * time.Hour // message.timestamp.before.max.ms
)

// Phases returns what the clients do in a run.
func Phases(e *client.Env) client.Phases {
	x := &fencing{Env: e, bySentData: map[string]*fencingOutcome{}, sessions: map[kafka.ProducerSession]bool{}}
	return client.Phases{
		Setup: x.createTopics, Start: x.start, Resume: x.start, Check: x.check, CheckStable: x.changeConfigs,
		IsIdle:  func() bool { return !slices.ContainsFunc(x.clients, (*fencingClient).isBusy) },
		Pending: x.pending,
	}
}

// fencing is the state of the workload.
type fencing struct {
	*client.Env
	partitions    []kafka.Partition
	racePartition kafka.Partition // see txn_races.go
	clients       []*fencingClient
	names         int                            // of records, transactional ids and topics so far
	sessions      map[kafka.ProducerSession]bool // that coordinators have given to the clients
	bySentData    map[string]*fencingOutcome     // by the value of a transactional record
	outcomes      []*fencingOutcome
	retired       []*txnModel // transactional ids that are no longer used, and whose state is known
}

func (x *fencing) createTopics() error {
	k := x.Params
	k.Retention, k.SegmentBytes, k.Expiry.LogBytes = 365*24*time.Hour, 1<<10, 0
	configs := append(k.TopicConfigs(x.Conditions.Cluster), "max.message.bytes", strconv.Itoa(fencingMaxBytes),
		"message.timestamp.before.max.ms", strconv.FormatInt(fencingMaxAge.Milliseconds(), 10))
	names := []string{fencingTopic, compactedFencingTopic}
	if k.HasTransactions() {
		names = append(names, raceTopic)
	}
	x.OwnTopics = append(x.OwnTopics, names...)
	created := x.RunScripts(client.SetupTimeout, len(names), func(s *client.Script, i int) {
		x.createTopic(s, names[i], configs)
	})
	return client.ErrorUnless(created, "the topics for fencing could not be created")
}

func (x *fencing) createTopic(s *client.Script, name string, configs []string) {
	count := int32(1)
	switch name {
	case fencingTopic:
		count = 2
	case compactedFencingTopic:
		configs = slices.Concat(configs, []string{"cleanup.policy", "compact"})
	}
	all := x.CreateTopicWith(s, name, count, configs)
	if name == raceTopic {
		x.racePartition = all[0]
	} else {
		x.partitions = append(x.partitions, all...)
	}
}

// start lets the clients work until the workload stops.
func (x *fencing) start() {
	if x.clients == nil {
		x.addClient("fencing-idempotent", (*fencingClient).useIdempotentSession)
		if x.Params.HasTransactions() {
			x.addClient("fencing-v1", func(c *fencingClient) { c.useTransactionalID(true) })
			x.addClient("fencing-v2", func(c *fencingClient) { c.useTransactionalID(false) })
			x.addClient("fencing-races", (*fencingClient).raceTransactions)
		}
	}
	for _, c := range x.clients {
		c.run(func() {
			for !x.Stopped {
				c.round(c)
			}
		})
	}
}

func (x *fencing) addClient(name string, round func(*fencingClient)) *fencingClient {
	c := &fencingClient{fencing: x, client: x.NewClient(name), round: round, compressor: record.NewCompressor()}
	c.client.SetTimeout(2 * time.Second)
	x.clients = append(x.clients, c)
	return c
}

func (x *fencing) pending() (text string) {
	for _, c := range x.clients {
		if c.isBusy() {
			text += fmt.Sprintf("%s waits: %s. ", c.client.Name, c.problem)
		}
	}
	return text
}

// newName returns a name that is unique in the run.
func (x *fencing) newName() string {
	x.names++
	return fmt.Sprintf("fencing-%d", x.names)
}

// check reads what the transactions have written, and looks for their ids.
func (x *fencing) check() error {
	if !x.Params.HasTransactions() {
		return nil
	}
	c := x.addClient("fencing-final", nil)
	c.run(func() {
		c.checkOutcomes()
		c.checkRetired()
	})
	isDone := x.World.RunUntil(client.PhaseTimeout, func() bool { return !c.isBusy() })
	return client.ErrorUnless(isDone, "the transactions for fencing could not be checked: "+x.pending())
}

// changeConfigs checks the effect of changed topic configs.
func (x *fencing) changeConfigs() error {
	if err := x.changePolicy(); err != nil {
		return err
	}
	return x.limitStateRecords()
}

// fencingClient is one of the producers. Its methods return when they have a response.
type fencingClient struct {
	*fencing
	client     *client.Client
	script     *client.Script       // nil: the client is idle
	round      func(*fencingClient) // uses one producer id or transactional id
	compressor *record.Compressor
	problem    string // with the last response
}

func (c *fencingClient) isBusy() bool { return c.script != nil }

// run starts the client, unless it is busy.
func (c *fencingClient) run(body func()) {
	if c.isBusy() {
		return
	}
	c.StartScript(func(s *client.Script) {
		c.script = s
		body()
		c.script = nil
	})
}

// pause waits between two steps.
func (c *fencingClient) pause() {
	c.script.SleepBetween(0, 2*c.Params.Length/time.Duration(max(c.Params.Fencing.Steps, 1)))
}

// backOff waits after a failure.
func (c *fencingClient) backOff() {
	c.script.SleepBetween(client.RetryAfter, 4*client.RetryAfter)
}

// fail reports a wrong response, and returns false.
func (c *fencingClient) fail(format string, args ...any) bool {
	c.ReportError("at %v, %s: %s", c.World.Now(), c.client.Name, fmt.Sprintf(format, args...))
	return false
}

// expect repeats attempt until that returns no problem, and reports whether it did. It gives up as soon as isVoid
// reports that a timeout or an expiry may explain the problem. A definite problem is an error on a single node. In a
// cluster it may come from a deposed leader: then it is an error if it lasts, since the client does not become idle.
func (c *fencingClient) expect(isVoid func() bool, attempt func() (problem string, isDefinite bool)) bool {
	hasDefinite := false
	for {
		problem, isDefinite := attempt()
		if isDefinite || !hasDefinite {
			c.problem, hasDefinite = problem, isDefinite
		}
		switch {
		case problem == "":
			return true
		case isVoid():
			return false
		case isDefinite && !c.MayBeDeposed():
			return c.fail("%s", problem)
		}
		c.backOff()
	}
}

func never() bool { return false }

// callLeader sends a request to the leader of a partition. The error is ErrRefused if no leader is known.
func (c *fencingClient) callLeader(t kafka.Partition, req kmsg.Request) (kmsg.Response, error) {
	node, _, known := c.client.Leader(t)
	if !known {
		return nil, client.ErrRefused
	}
	return c.script.Call(c.client, node, req)
}

type produceResult = kmsg.ProduceResponseTopicPartition

// produce sends a batch once. If there is no response, the code is NOT_ENOUGH_REPLICAS if nothing was sent, and
// otherwise REQUEST_TIMED_OUT.
func (c *fencingClient) produce(t kafka.Partition, b record.Batch, version int16, txnID *string) produceResult {
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis, req.TransactionID = version, -1, 1000, txnID
	kafka.AddProducePartition(req, t, b)
	resp, err := c.callLeader(t, req)
	got := produceResult{ErrorCode: kerr.RequestTimedOut.Code}
	if err == nil {
		got = resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0]
	} else if errors.Is(err, client.ErrRefused) {
		got.ErrorCode = kerr.NotEnoughReplicas.Code
	}
	_, isRetriable := kafka.ClassifyError(got.ErrorCode)
	if isRetriable || got.ErrorCode == kerr.OutOfOrderSequenceNumber.Code {
		c.client.SetLeaderStale(t)
	}
	return got
}

// firstUnusedID is the first of the producer ids that no broker gives to a client. Only invalid batches have them.
const firstUnusedID = 1 << 50

// expectProducer checks what the leader of a partition knows about a producer.
func (c *fencingClient) expectProducer(
	t kafka.Partition, id int64, isVoid func() bool, isRight func(kafka.ActiveProducer) bool,
) bool {
	req := kmsg.NewPtrDescribeProducersRequest()
	req.Topics = []kmsg.DescribeProducersRequestTopic{{Topic: t.Topic, Partitions: []int32{t.Index}}}
	return c.expect(isVoid, func() (string, bool) {
		resp, err := c.callLeader(t, req)
		if err != nil || resp.(*kmsg.DescribeProducersResponse).Topics[0].Partitions[0].ErrorCode != 0 {
			c.client.SetLeaderStale(t)
			return "DescribeProducers fails", false
		}
		found := kafka.ActiveProducer{ProducerID: -1}
		for _, p := range resp.(*kmsg.DescribeProducersResponse).Topics[0].Partitions[0].ActiveProducers {
			if p.ProducerID >= firstUnusedID {
				c.fail("%v has state for producer %d, whose only batch was invalid", t.ForChecker(), p.ProducerID)
			}
			if p.ProducerID == id {
				found = p
			}
		}
		if found.ProducerID == id && isRight(found) {
			return "", true
		}
		c.client.SetLeaderStale(t)
		return fmt.Sprintf("%v describes producer %d as %+v", t.ForChecker(), id, found), true
	})
}
