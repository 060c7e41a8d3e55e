package workload

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/env"
	"odradek/sim/world"
)

// Driver takes the workloads of a run through their phases (phases.go), and checks the cluster as a whole.
type Driver struct {
	env       *environment
	workloads []phases
	startedAt time.Duration // when the clients started; 0: they have not
	allowed   []string      // anomalies that a command has announced
}

// NewDriver returns a Driver for a world that has its nodes. plan has the faults of the run; the caller
// schedules them.
func NewDriver(w *world.World, k Params, c Conditions, plan faults.Plan) *Driver {
	later, _ := k.RoundFaults() // the round with the error reports it
	return &Driver{env: &environment{
		w: w, nodes: w.Nodes()[:c.Cluster.Brokers], params: k, conditions: c, plan: slices.Concat(plan, later),
		history: checker.NewHistory(), values: &values{format: k.Formats},
		producerIDs: map[int64]string{}, knownEnds: map[topicPartition]int64{},
	}}
}

// History returns the operations of all clients so far.
func (d *Driver) History() *checker.History { return d.env.history }

// Errors returns the wrong responses that the history does not show.
func (d *Driver) Errors() []string { return d.env.clientErrors }

// StartedAt returns the virtual time at which the clients started; 0 if they have not.
func (d *Driver) StartedAt() time.Duration { return d.startedAt }

// KnownEnd returns the largest end of a partition's log that any client has seen.
func (d *Driver) KnownEnd(topic string, id env.UUID, partition int32) int64 {
	return d.env.knownEnds[topicPartition{topic, id, partition}]
}

// Sender sends a request to a random broker, and calls done exactly once, with the response or an error.
type Sender func(req kmsg.Request, done func(kmsg.Response, error))

// NewSender returns the Sender of a new client whose operations are not in the history.
func (d *Driver) NewSender(clientID string) Sender {
	c := d.env.newClient(clientID)
	return func(req kmsg.Request, done func(kmsg.Response, error)) { c.send(d.env.randomNode(), req, false, done) }
}

// createTopics creates the shared topics. It returns false if that takes too long.
func (d *Driver) createTopics() bool {
	d.env.admin = d.env.newAdmin()
	found := make([][]topicPartition, d.env.params.Topics)
	for i := range found {
		name := fmt.Sprintf("%s%d", TopicPrefix, i)
		d.env.topicNames = append(d.env.topicNames, name)
		d.env.createTopic(name, d.env.params.Partitions, func(all []topicPartition) { found[i] = all })
	}
	isMissing := func(all []topicPartition) bool { return all == nil }
	done := d.env.w.RunUntil(setupTimeout, func() bool { return !slices.ContainsFunc(found, isMissing) })
	d.env.partitions = slices.Concat(found...)
	return done
}

// TopicNames returns the topics of all clients.
func (d *Driver) TopicNames() []string { return d.env.allTopics() }

// WaitInSync waits until every node reports that every partition has a leader and all replicas in sync.
func (d *Driver) WaitInSync() error { return d.env.newHealthCheck().waitInSync() }

// WaitStable waits until no leader and no ISR has changed for a while and all nodes report the
// same. The result of metadataVersion must not change either.
func (d *Driver) WaitStable(metadataVersion func() int64) error {
	return d.env.newHealthCheck().waitStable(metadataVersion)
}

// Close ends the clients that wait. It is called at the end of a run.
func (d *Driver) Close() {
	for _, s := range d.env.scripts {
		s.stop()
	}
}
