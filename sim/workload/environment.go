package workload

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/config"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/wire"
	"odradek/sim/world"
)

// TopicPrefix is the prefix of the names of the topics that all workloads share.
const TopicPrefix = "topic-"

// environment is what the clients of a run share: the world, the parameters, the history and the topics. It knows
// nothing of the phases, except that the Driver sets stopped.
type environment struct {
	w          *world.World
	nodes      []*world.Node // the brokers; clients do not use other nodes
	params     Params
	conditions Conditions
	plan       faults.Plan
	config     *config.Broker // see setting
	stopped    bool           // clients start no new requests
	scripts    []*script      // that may be waiting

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
	producers producerSet
	groups    []*group
	txns      *transactions    // nil: clients use no transactions
	table     *keyTable        // nil: there is no compacted topic
	queue     []topicPartition // of the share group; nil: there is none
	tiers     *tiers           // nil: there is no object store
	knownLogs knownLogs        // nil: no client compares lookups with the logs
}

// retryAfter is about how long simulated clients wait after a failure. Most draw the pause at random.
const retryAfter = 20 * time.Millisecond

// noteEnd notes that a log has committed records up to end.
func (e *environment) noteEnd(t topicPartition, end int64) { e.knownEnds[t] = max(e.knownEnds[t], end) }

// noteProducerID reports an error if a producer id was given before, unless that was for the same transactional id.
// owner is that id, or else a unique name.
func (e *environment) noteProducerID(id int64, owner string) {
	if other, isGiven := e.producerIDs[id]; isGiven && other != owner {
		e.reportError("%s got producer id %d, which %s has already", owner, id, other)
	}
	e.producerIDs[id] = owner
}

// reportError records a response that a correct broker cannot give, if the history of records
// and offsets does not show the error.
func (e *environment) reportError(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	e.clientErrors = append(e.clientErrors, text)
	e.history.Annotate(e.now(), checker.WrongResponse, text)
}

// now returns the virtual time for the history, in nanoseconds.
func (e *environment) now() int64 { return int64(e.w.Now()) }

// wallClock returns the clients' wall clock in milliseconds.
func (e *environment) wallClock() int64 { return e.w.WallClock() }

// allTopics returns the topics of all clients.
func (e *environment) allTopics() []string {
	all := slices.Concat(e.topicNames, e.ownTopics)
	if e.txns != nil {
		all = append(all, e.txns.topics...)
	}
	if e.table != nil {
		all = append(all, CompactedTopic)
	}
	return all
}

// newProcess returns a new process number for the history.
func (e *environment) newProcess() int32 {
	e.processes++
	return e.processes
}

// randomVersion returns a random version of the request, at least low, that the broker and the
// client support.
func (e *environment) randomVersion(req kmsg.Request, low int16) int16 {
	api := wire.APIForKey(req.Key())
	low, high := max(low, api.Min), min(api.Max, req.MaxVersion())
	return low + int16(e.w.Rand.IntN(int(high-low)+1))
}

// undisturbed reports whether no leader can change during the workload, because there are
// no faults, reassignments or gaps. A move between log directories restarts a coordinator.
func (e *environment) undisturbed() bool {
	hasMoves := e.params.Admin.ReassignEvery > 0 || e.params.Scaling.Broker > 0
	hasMoves = hasMoves || (e.params.Moves.Pause > 0 && e.conditions.Cluster.LogDirs > 1)
	return len(e.plan) == 0 && !e.conditions.LosesQuorum && !hasMoves && !e.params.IsLong()
}

// randomPartitions returns a random choice of partitions, at least one.
func (e *environment) randomPartitions() []topicPartition {
	var some []topicPartition
	for _, t := range e.partitions {
		if e.w.Rand.IntN(3) > 0 {
			some = append(some, t)
		}
	}
	if len(some) == 0 {
		some = append(some, e.partitions[e.w.Rand.IntN(len(e.partitions))])
	}
	return some
}

// hasExactClocks reports whether the wall clocks of all nodes are that of the clients.
func (e *environment) hasExactClocks() bool {
	return !slices.ContainsFunc(e.plan, func(f faults.Fault) bool { return f.Kind == faults.Clock })
}

// outvotesWrongClocks reports whether nothing may expire early: the clocks are exact, or a minority is wrong by days.
// A node tolerates small errors, and relies on its monotonic clock while its wall clock is wrong.
func (e *environment) outvotesWrongClocks() bool {
	wrong := map[int]bool{}
	for _, f := range e.plan {
		if f.Kind == faults.Clock && f.Delay.Abs() < time.Hour {
			return false
		}
		if f.Kind == faults.Clock {
			wrong[f.On] = true
		}
	}
	drifts := slices.ContainsFunc(e.plan, func(f faults.Fault) bool { return f.Kind == faults.Drift && wrong[f.On] })
	return !drifts && 2*len(wrong) < len(e.w.Nodes())
}

// createTopic creates a topic, retries until it exists, and calls done with its partitions.
func (e *environment) createTopic(name string, partitions int32, done func([]topicPartition)) {
	configs := slices.Concat(e.params.topicConfigs(e.conditions.Cluster), e.flushConfigs(), e.params.tieredConfigs())
	e.createTopicWith(name, partitions, configs, done)
}

// createTopicWith is createTopic with a configuration: names and values in turn.
func (e *environment) createTopicWith(name string, partitions int32, configs []string, done func([]topicPartition)) {
	again := func() { e.w.After(retryAfter, func() { e.createTopicWith(name, partitions, configs, done) }) }
	e.admin.createTopicWith(name, partitions, configs, func(ok bool) {
		if !ok {
			again()
			return
		}
		e.admin.describeTopic(name, func(t *kmsg.MetadataResponseTopic) {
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
func (e *environment) oneIn(n int) bool { return n > 0 && e.w.Rand.IntN(n) == 0 }

// setting returns a period in the static configuration of the brokers.
func (e *environment) setting(key config.DurationKey) time.Duration {
	if e.config == nil {
		c := e.conditions.Cluster
		loaded, _, err := config.Load(append(c.Settings(0), e.params.Settings(c)...), nil)
		if err != nil {
			panic("sim: " + err.Error())
		}
		e.config = loaded
	}
	return e.config.Duration(key)
}

// eventually runs the world until check returns "". After the timeout it reports the result of check as an error.
func (e *environment) eventually(timeout time.Duration, check func() string) {
	limit := e.w.Now() + timeout
	for problem := check(); problem != ""; problem = check() {
		before := e.w.Now()
		if before >= limit {
			e.reportError("%s", problem)
			return
		}
		e.w.RunFor(timeout / 50)
		if e.w.Now() == before { // the run has failed
			return
		}
	}
}

// newestPartition returns the newest metadata of a partition that any node has, or nil.
func (e *environment) newestPartition(t topicPartition) *meta.Partition {
	im := e.w.NewestImage()
	if im == nil || im.TopicByID(t.topicID) == nil {
		return nil
	}
	return im.TopicByID(t.topicID).Partition(t.index)
}

// eachReplicaFile calls visit for each file of a broker's replica of the partition p, ordered by name.
func (e *environment) eachReplicaFile(
	t topicPartition, p *meta.Partition, id int32, visit func(file string, data []byte),
) {
	disk, name := e.nodes[nodeIndex(id, 0)].Disk(), logdir.DirName(t.topic, t.index)
	assigned, _ := p.DirOf(id)
	disk.EachWritten(disk.AssignedLogDirOf(name, assigned)+"/"+name, visit)
}

// keepsAllFiles reports whether no fault of the run removes or damages files.
func (e *environment) keepsAllFiles() bool {
	return e.conditions.keepsStorage() && !e.conditions.LosesMetadata
}
