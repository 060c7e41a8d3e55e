package workload

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/wire"
	"odradek/sim/world"
)

// TopicPrefix is the prefix of the names of the topics that all workloads share.
const TopicPrefix = "topic-"

// Driver takes the workloads of a run through their phases (phases.go). It holds what their clients share.
type Driver struct {
	w          *world.World
	nodes      []*world.Node // the brokers; clients do not use other nodes
	params     Params
	conditions Conditions
	plan       faults.Plan
	config     *config.Broker // see setting
	workloads  []phases
	startedAt  time.Duration // when the clients started; 0: they have not
	stopped    bool          // clients start no new requests
	scripts    []*script     // that may be waiting

	history      *checker.History
	processes    int32    // of the history
	clientErrors []string // wrong responses that the history does not show

	topicNames  []string         // of the shared topics
	partitions  []topicPartition // of the shared topics
	ownTopics   []string         // of single workloads
	values      *values
	producerIDs map[int64]string         // name of the producer that got each producer id
	knownEnds   map[topicPartition]int64 // by partition: the largest end of the log that any client has seen

	// The state of a workload is here only if others use it.
	admin     *admin
	producers []*producer
	groups    []*group
	txns      *transactions // nil: clients use no transactions
	table     *keyTable     // nil: there is no compacted topic
	knownLogs knownLogs     // nil: no client compares lookups with the logs
}

// NewDriver returns a Driver for a world that has its nodes. plan has the faults of the run; the caller
// schedules them.
func NewDriver(w *world.World, k Params, c Conditions, plan faults.Plan) *Driver {
	later, _ := k.RoundFaults() // the round with the error reports it
	plan = slices.Concat(plan, later)
	return &Driver{
		w: w, nodes: w.Nodes()[:c.Cluster.Brokers], params: k, conditions: c, plan: plan, history: checker.NewHistory(),
		values: &values{format: k.Formats}, producerIDs: map[int64]string{}, knownEnds: map[topicPartition]int64{},
	}
}

// History returns the operations of all clients so far.
func (d *Driver) History() *checker.History { return d.history }

// Errors returns the wrong responses that the history does not show.
func (d *Driver) Errors() []string { return d.clientErrors }

// StartedAt returns the virtual time at which the clients started; 0 if they have not.
func (d *Driver) StartedAt() time.Duration { return d.startedAt }

// KnownEnd returns the largest end of a partition's log that any client has seen.
func (d *Driver) KnownEnd(topic string, id env.UUID, partition int32) int64 {
	return d.knownEnds[topicPartition{topic, id, partition}]
}

// Sender sends a request to a random broker, and calls done exactly once, with the response or an error.
type Sender func(req kmsg.Request, done func(kmsg.Response, error))

// NewSender returns the Sender of a new client whose operations are not in the history.
func (d *Driver) NewSender(clientID string) Sender {
	c := d.newClient(clientID)
	return func(req kmsg.Request, done func(kmsg.Response, error)) { c.send(d.randomNode(), req, false, done) }
}

// retryAfter is about how long simulated clients wait after a failure. Most draw the pause at random.
const retryAfter = 20 * time.Millisecond

// noteEnd notes that a log has committed records up to end.
func (d *Driver) noteEnd(t topicPartition, end int64) { d.knownEnds[t] = max(d.knownEnds[t], end) }

// noteProducerID reports an error if a producer id was given before, unless that was for the same transactional id.
// owner is that id, or else a unique name.
func (d *Driver) noteProducerID(id int64, owner string) {
	if other, isGiven := d.producerIDs[id]; isGiven && other != owner {
		d.reportError("%s got producer id %d, which %s has already", owner, id, other)
	}
	d.producerIDs[id] = owner
}

// reportError records a response that a correct broker cannot give, if the history of records
// and offsets does not show the error.
func (d *Driver) reportError(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	d.clientErrors = append(d.clientErrors, text)
	d.history.Mark(d.now(), checker.WrongResponse, text)
}

// now returns the virtual time for the history, in nanoseconds.
func (d *Driver) now() int64 { return int64(d.w.Now()) }

// wallClock returns the clients' wall clock in milliseconds.
func (d *Driver) wallClock() int64 { return d.w.WallClock() }

// TopicNames returns the topics of all clients.
func (d *Driver) TopicNames() []string {
	all := slices.Concat(d.topicNames, d.ownTopics)
	if d.txns != nil {
		all = append(all, d.txns.topics...)
	}
	if d.table != nil {
		all = append(all, CompactedTopic)
	}
	return all
}

// newProcess returns a new process number for the history.
func (d *Driver) newProcess() int32 {
	d.processes++
	return d.processes
}

// randomVersion returns a random version of the request, at least low, that the broker and the
// client support.
func (d *Driver) randomVersion(req kmsg.Request, low int16) int16 {
	api := wire.APIForKey(req.Key())
	low, high := max(low, api.Min), min(api.Max, req.MaxVersion())
	return low + int16(d.w.Rand.IntN(int(high-low)+1))
}

// undisturbed reports whether no leader can change during the workload, because there are
// no faults, reassignments or gaps.
func (d *Driver) undisturbed() bool {
	return len(d.plan) == 0 && !d.conditions.LosesQuorum && d.params.Admin.ReassignEvery == 0 && !d.params.IsLong()
}

// randomPartitions returns a random choice of partitions, at least one.
func (d *Driver) randomPartitions() []topicPartition {
	var some []topicPartition
	for _, t := range d.partitions {
		if d.w.Rand.IntN(3) > 0 {
			some = append(some, t)
		}
	}
	if len(some) == 0 {
		some = append(some, d.partitions[d.w.Rand.IntN(len(d.partitions))])
	}
	return some
}

// hasExactClocks reports whether the wall clocks of all nodes are that of the clients.
func (d *Driver) hasExactClocks() bool {
	return !slices.ContainsFunc(d.plan, func(f faults.Fault) bool { return f.Kind == faults.Clock })
}

// outvotesWrongClocks reports whether nothing may expire early: the clocks are exact, or a minority is wrong by days.
// A node tolerates small errors, and relies on its monotonic clock while its wall clock is wrong.
func (d *Driver) outvotesWrongClocks() bool {
	wrong := map[int]bool{}
	for _, f := range d.plan {
		if f.Kind == faults.Clock && f.Delay.Abs() < time.Hour {
			return false
		}
		if f.Kind == faults.Clock {
			wrong[f.On] = true
		}
	}
	drifts := slices.ContainsFunc(d.plan, func(f faults.Fault) bool { return f.Kind == faults.Drift && wrong[f.On] })
	return !drifts && 2*len(wrong) < len(d.w.Nodes())
}

// createTopics creates the shared topics. It returns false if that takes too long.
func (d *Driver) createTopics() bool {
	d.admin = d.newAdmin()
	found := make([][]topicPartition, d.params.Topics)
	for i := range found {
		name := fmt.Sprintf("%s%d", TopicPrefix, i)
		d.topicNames = append(d.topicNames, name)
		d.createTopic(name, d.params.Partitions, func(all []topicPartition) { found[i] = all })
	}
	isMissing := func(all []topicPartition) bool { return all == nil }
	done := d.w.RunUntil(setupTimeout, func() bool { return !slices.ContainsFunc(found, isMissing) })
	d.partitions = slices.Concat(found...)
	return done
}

// createTopic creates a topic, retries until it exists, and calls done with its partitions.
func (d *Driver) createTopic(name string, partitions int32, done func([]topicPartition)) {
	configs := append(d.params.topicConfigs(d.conditions.Cluster), d.flushConfigs()...)
	d.createTopicWith(name, partitions, configs, done)
}

// createTopicWith is createTopic with a configuration: names and values in turn.
func (d *Driver) createTopicWith(name string, partitions int32, configs []string, done func([]topicPartition)) {
	again := func() { d.w.After(retryAfter, func() { d.createTopicWith(name, partitions, configs, done) }) }
	d.admin.createTopicWith(name, partitions, configs, func(ok bool) {
		if !ok {
			again()
			return
		}
		d.admin.describeTopic(name, func(t *kmsg.MetadataResponseTopic) {
			if t == nil || len(t.Partitions) < int(partitions) {
				again() // the node that answered does not have the new metadata yet
				return
			}
			var all []topicPartition
			for p := range t.Partitions {
				all = append(all, topicPartition{name, t.TopicID, int32(p)})
			}
			done(all)
		})
	})
}

// oneIn reports true in one of n cases, and never if n is 0.
func (d *Driver) oneIn(n int) bool { return n > 0 && d.w.Rand.IntN(n) == 0 }
