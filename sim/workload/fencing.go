package workload

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/record"
)

// fencingParams are the parameters of producers that send one request at a time, and know the response that each must
// get. Many of their requests break the rules: they repeat or skip sequence numbers, use old epochs, or are invalid.
// One is idempotent (fencing_idempotent.go). If the run has transactions, there is another one for each of the two
// protocols (fencing_txn.go), and one whose batches race with their markers (fencing_txn_races.go). Their records are
// not in the history.
type fencingParams struct {
	Steps int // of each producer in a run, about
}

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

func (fencingParams) define() definition {
	return definition{
		help:     "producers that repeat or skip sequence numbers, use old epochs, and send invalid batches",
		conflict: onlyWithinGuarantees,
		draw:     drawFencing,
		phases: func(e *environment) phases {
			x := &fencing{environment: e, bySentData: map[string]*fencingOutcome{}, sessions: map[txnSession]bool{}}
			return phases{
				setup: x.createTopics, start: x.start, resume: x.start, check: x.check, checkStable: x.changeConfigs,
				isIdle:  func() bool { return !slices.ContainsFunc(x.clients, (*fencingClient).isBusy) },
				pending: x.pending,
			}
		},
	}
}

// drawFencing adds the producers to most runs with transactions, and to a sixth of the others.
func drawFencing(k *Params, seed uint64, _ Conditions, always bool) {
	rng := env.RandStream(seed, 0, "fencing")
	if n := rng.IntN(6); n == 0 || (n < 5 && k.hasTransactions()) || always {
		k.Fencing.Steps = 40 + rng.IntN(60)
	}
}

// fencing is the state of the workload.
type fencing struct {
	*environment
	partitions    []topicPartition
	racePartition topicPartition // see fencing_txn_races.go
	clients       []*fencingClient
	names         int                        // of records, transactional ids and topics so far
	sessions      map[txnSession]bool        // that coordinators have given to the clients
	bySentData    map[string]*fencingOutcome // by the value of a transactional record
	outcomes      []*fencingOutcome
	retired       []*txnModel // transactional ids that are no longer used, and whose state is known
}

func (x *fencing) createTopics() error {
	k := x.params
	k.Retention, k.SegmentBytes, k.Expiry.LogBytes = 365*24*time.Hour, 1<<10, 0
	configs := append(k.topicConfigs(x.conditions.Cluster), "max.message.bytes", strconv.Itoa(fencingMaxBytes),
		"message.timestamp.before.max.ms", strconv.FormatInt(fencingMaxAge.Milliseconds(), 10))
	add := func(all []topicPartition) { x.partitions = append(x.partitions, all...) }
	x.createTopicWith(fencingTopic, 2, configs, add)
	x.createTopicWith(compactedFencingTopic, 1, slices.Concat(configs, []string{"cleanup.policy", "compact"}), add)
	x.ownTopics = append(x.ownTopics, fencingTopic, compactedFencingTopic)
	if k.hasTransactions() {
		x.createTopicWith(raceTopic, 1, configs, func(all []topicPartition) { x.racePartition = all[0] })
		x.ownTopics = append(x.ownTopics, raceTopic)
	}
	created := x.w.RunUntil(setupTimeout, func() bool {
		return len(x.partitions) == 3 && (x.racePartition.topic != "" || !k.hasTransactions())
	})
	return errorUnless(created, "the topics for fencing could not be created")
}

// start lets the clients work until the workload stops.
func (x *fencing) start() {
	if x.clients == nil {
		x.addClient("fencing-idempotent", (*fencingClient).useIdempotentSession)
		if x.txns != nil {
			x.addClient("fencing-v1", func(c *fencingClient) { c.useTransactionalID(true) })
			x.addClient("fencing-v2", func(c *fencingClient) { c.useTransactionalID(false) })
			x.addClient("fencing-races", (*fencingClient).raceTransactions)
		}
	}
	for _, c := range x.clients {
		c.run(func() {
			for !x.stopped {
				c.round(c)
			}
		})
	}
}

func (x *fencing) addClient(name string, round func(*fencingClient)) *fencingClient {
	c := &fencingClient{fencing: x, client: x.newClient(name), round: round, compressor: record.NewCompressor()}
	c.client.setTimeout(2 * time.Second)
	x.clients = append(x.clients, c)
	return c
}

func (x *fencing) pending() (text string) {
	for _, c := range x.clients {
		if c.isBusy() {
			text += fmt.Sprintf("%s waits: %s. ", c.client.name, c.problem)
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
	if x.txns == nil {
		return nil
	}
	c := x.addClient("fencing-final", nil)
	c.run(func() {
		c.checkOutcomes()
		c.checkRetired()
	})
	isDone := x.w.RunUntil(phaseTimeout, func() bool { return !c.isBusy() })
	return errorUnless(isDone, "the transactions for fencing could not be checked: "+x.pending())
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
	client     *client
	script     *script              // nil: the client is idle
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
	c.startScript(func(s *script) {
		c.script = s
		body()
		c.script = nil
	})
}

func (c *fencingClient) sleep(d time.Duration) {
	c.w.After(d, c.script.resume)
	c.script.suspend()
}

// pause waits between two steps.
func (c *fencingClient) pause() {
	c.sleep(c.w.RandomDuration(0, 2*c.params.Length/time.Duration(max(c.params.Fencing.Steps, 1))))
}

// backOff waits after a failure.
func (c *fencingClient) backOff() { c.sleep(c.w.RandomDuration(retryAfter, 4*retryAfter)) }

// fail reports a wrong response, and returns false.
func (c *fencingClient) fail(format string, args ...any) bool {
	c.reportError("at %v, %s: %s", c.w.Now(), c.client.name, fmt.Sprintf(format, args...))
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
		case isDefinite && len(c.nodes) == 1:
			return c.fail("%s", problem)
		}
		c.backOff()
	}
}

func never() bool { return false }

// callLeader sends a request to the leader of a partition. The error is errRefused if no leader is known.
func (c *fencingClient) callLeader(t topicPartition, req kmsg.Request) (kmsg.Response, error) {
	node, _, known := c.client.leader(t)
	if !known {
		return nil, errRefused
	}
	return c.script.call(c.client, node, req)
}

type produceResult = kmsg.ProduceResponseTopicPartition

// produce sends a batch once. If there is no response, the code is NOT_ENOUGH_REPLICAS if nothing was sent, and
// otherwise REQUEST_TIMED_OUT.
func (c *fencingClient) produce(t topicPartition, b record.Batch, version int16, txnID *string) produceResult {
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis, req.TransactionID = version, -1, 1000, txnID
	addProducePartition(req, t, b)
	resp, err := c.callLeader(t, req)
	got := produceResult{ErrorCode: kerr.RequestTimedOut.Code}
	if err == nil {
		got = resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0]
	} else if errors.Is(err, errRefused) {
		got.ErrorCode = kerr.NotEnoughReplicas.Code
	}
	_, isRetriable := classifyError(got.ErrorCode)
	if isRetriable || got.ErrorCode == kerr.OutOfOrderSequenceNumber.Code {
		c.client.setLeaderStale(t)
	}
	return got
}

// firstUnusedID is the first of the producer ids that no broker gives to a client. Only invalid batches have them.
const firstUnusedID = 1 << 50

// expectProducer checks what the leader of a partition knows about a producer.
func (c *fencingClient) expectProducer(
	t topicPartition, id int64, isVoid func() bool, isRight func(activeProducer) bool,
) bool {
	req := kmsg.NewPtrDescribeProducersRequest()
	req.Topics = []kmsg.DescribeProducersRequestTopic{{Topic: t.topic, Partitions: []int32{t.index}}}
	return c.expect(isVoid, func() (string, bool) {
		resp, err := c.callLeader(t, req)
		if err != nil || resp.(*kmsg.DescribeProducersResponse).Topics[0].Partitions[0].ErrorCode != 0 {
			c.client.setLeaderStale(t)
			return "DescribeProducers fails", false
		}
		found := activeProducer{ProducerID: -1}
		for _, p := range resp.(*kmsg.DescribeProducersResponse).Topics[0].Partitions[0].ActiveProducers {
			if p.ProducerID >= firstUnusedID {
				c.fail("%v has state for producer %d, whose only batch was invalid", t.forChecker(), p.ProducerID)
			}
			if p.ProducerID == id {
				found = p
			}
		}
		if found.ProducerID == id && isRight(found) {
			return "", true
		}
		c.client.setLeaderStale(t)
		return fmt.Sprintf("%v describes producer %d as %+v", t.forChecker(), id, found), true
	})
}

// codeName returns the name of an error code.
func codeName(code int16) string {
	if code == 0 {
		return "no error"
	}
	return kerr.TypedErrorForCode(code).Message
}
