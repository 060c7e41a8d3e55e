package workload

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"odradek/checker"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// modelClient is the only user of a few groups and topics. It makes one random change at a time, keeps a model of
// what the coordinator must have then, and compares every response with it:
//
//	commit, delete, transaction --> offsets --+                    group_model_offsets.go, _expiry.go, _txn.go
//	join, leave, subscribe -------> members --+--> fetch, describe, list       _members.go, _describe.go
//	create, enlarge, delete ------> topics ---+                                _topics.go
//
// Its parts are a coordinatorLink (_link.go), a modelAdmin (_topics.go) and a modelProducer (_producer.go). A
// modelGroup makes the comparisons that need no further requests.
//
// Between two changes the state is in the log, and so the comparisons hold after any fault and reload. If a fault
// leaves the state of a group unknown, the client abandons it and takes another. The history has none of these
// operations.
type modelClient struct {
	*environment
	model    modelParams
	reporter *modelReporter
	link     *coordinatorLink
	metadata modelAdmin
	txn      modelProducer

	topics    *modelTopics
	groups    []*modelGroup
	unused    []string        // names for further groups
	serial    int             // makes offsets and names unique
	memberIDs map[string]bool // all that the coordinator has given out
}

// modelParams are drawn for the modelClient of a run.
type modelParams struct {
	Interval           time.Duration // between two changes, at most
	Partitions         int32         // of the largest topic
	MemberEvery        int           // one change in this many is one of members; 0: none
	TopicEvery         int           // one change in this many is one of topics; 0: none
	AssignmentInterval time.Duration // consumer.assignment.interval.ms of the groups
	MigrationPolicy    string        // group.consumer.migration.policy
	Codec              record.Codec  // offsets.topic.compression.codec
	SmallBatches       bool          // group ids are long, and few records fit into a batch of __consumer_offsets
	Compacts           bool          // __consumer_offsets is compacted often, and soon loses its tombstones
}

// Limits that the brokers or the groups get as settings.
const (
	modelMaxMembers    = 5
	modelMetadataBytes = 40
	modelBatchBytes    = 8192
	modelHeartbeat     = 77 * time.Millisecond
	modelTimeout       = 24 * day // of sessions and rebalances: no member is removed by a timer
)

// drawModel adds a modelClient to a third of the runs with groups.
func drawModel(k *Params, seed uint64, c Conditions) {
	rng := env.RandStream(seed, 0, "group model")
	if rng.IntN(3) > 0 || !k.HasGroups() || onlyWithAllMetadata(c) != "" {
		return
	}
	m := modelParams{
		Interval:           time.Duration(8+rng.IntN(30)) * time.Millisecond,
		Partitions:         world.OneOf[int32](rng, 2, 4, 7),
		MemberEvery:        world.OneOf(rng, 0, 2, 2, 3, 6),
		TopicEvery:         world.OneOf(rng, 0, 12, 25),
		AssignmentInterval: world.OneOf(rng, 0, 0, 20*time.Millisecond),
		MigrationPolicy:    world.OneOf(rng, "bidirectional", "bidirectional", "upgrade", "downgrade", "disabled"),
		Codec:              world.OneOf(rng, record.None, record.None, record.Snappy, record.LZ4),
		SmallBatches:       rng.IntN(4) == 0,
		Compacts:           rng.IntN(3) == 0,
	}
	if slices.ContainsFunc(k.Groups.Groups, groupParams.hasBothProtocols) {
		m.MigrationPolicy = "bidirectional"
	}
	if m.SmallBatches {
		m.Partitions = 12
	}
	k.Groups.Model = m
}

func modelSettings(all Params) (settings []config.Setting) {
	k := all.Groups.Model
	if k == (modelParams{}) {
		return nil
	}
	if k.Compacts && len(all.Compaction.Writers) == 0 {
		settings = append(settings, cluster.Millis("log.cleaner.backoff.ms", 200*time.Millisecond))
	}
	return append(settings,
		cluster.Number("group.max.size", modelMaxMembers),
		cluster.Number("group.consumer.max.size", modelMaxMembers),
		cluster.Number("offset.metadata.max.bytes", modelMetadataBytes),
		cluster.Number("offsets.topic.compression.codec", int64(k.Codec)),
		cluster.Millis("group.max.session.timeout.ms", modelTimeout),
		cluster.Millis("group.consumer.max.session.timeout.ms", modelTimeout),
		config.Setting{Key: "group.consumer.migration.policy", Value: k.MigrationPolicy},
	)
}

// modelGroup is what the coordinator must have of a group.
type modelGroup struct {
	reporter    *modelReporter
	name        string
	isAbandoned bool // its state is unknown
	isAbsent    bool // it certainly does not exist

	// offsets has several values for a partition from a write with an unknown outcome to the next fetch.
	offsets map[checker.TP][]modelOffset
	pending map[checker.TP]modelOffset // of the open transaction

	members      []*modelMember
	removed      *modelMember // the last one that has left or was replaced
	isConsumer   bool         // while it has members: its type is that of KIP-848
	protocolType string
	epoch        int32         // the highest generation or member epoch; 0: the group may have started again
	isChanging   bool          // members or topics are changing
	emptySince   time.Duration // a classic group has lost its last member, at this time or later; 0: it has not
	changedAt    time.Duration // when the last change of members or the last transaction had ended
	patternsDue  time.Duration // from then on regular expressions must find all their topics
}

// newModelClient returns the client, or nil if the run has none.
func (e *environment) newModelClient() *modelClient {
	k := e.params.Groups.Model
	if k == (modelParams{}) {
		return nil
	}
	c := &modelClient{environment: e, model: k, memberIDs: map[string]bool{}}
	prefix := "gm-"
	if k.SmallBatches {
		prefix += strings.Repeat("x", 600)
	}
	names := namesInOnePartition(prefix, 14, e.params.Groups.OffsetsPartitions)
	c.reporter, c.topics = &modelReporter{env: e}, &modelTopics{}
	c.link = &coordinatorLink{
		env: e, reporter: c.reporter, topics: c.topics, client: e.newClient("gm"),
		barrierGroup: names[0], hasSmallBatches: k.SmallBatches, node: -1,
	}
	c.metadata = modelAdmin{env: e, link: c.link, topics: c.topics}
	c.txn = modelProducer{env: e, link: c.link}
	c.unused = names[1:]
	return c
}

// addTo adds the work of the client to the phases of the groups.
func (c *modelClient) addTo(p phases) phases {
	start, beforeRestart := p.start, p.beforeRestart
	p.setup = func() error { return c.await("create its topics", c.setUp) }
	p.start = func() {
		start()
		c.run(c.work)
	}
	p.isIdle = func() bool { return c.link.script.isDone }
	p.pending = func() string { return "the client with a model of its groups waits for " + c.link.lastRequest }
	p.beforeRestart = func() error {
		c.reporter.hasRestarted = true
		return beforeRestart()
	}
	p.resume = func() { c.run(c.resumeWork) }
	p.check = func() error {
		err := c.await("make its last checks", c.checkAtEnd)
		if err == nil {
			c.checkMetrics()
		}
		return err
	}
	return p
}

// run starts a part of the client's work.
func (c *modelClient) run(part func()) {
	c.startScript(func(s *script) {
		c.link.script = s
		part()
	})
}

// await runs the world until a part of the client's work is done.
func (c *modelClient) await(goal string, part func()) error {
	c.run(part)
	if c.w.RunUntil(phaseTimeout+c.expiryDelay(), func() bool { return c.link.script.isDone }) {
		return nil
	}
	return fmt.Errorf("the client with a model of its groups could not %s: it waits for %s", goal, c.link.lastRequest)
}

// work makes random changes until the workload stops.
func (c *modelClient) work() {
	for !c.stopped {
		g := c.pickGroup()
		switch {
		case g == nil:
			return
		case c.oneIn(c.model.TopicEvery):
			c.changeTopic()
		case c.oneIn(c.model.MemberEvery):
			c.changeMembers(g)
		case c.oneIn(4) && c.usesTransactions():
			c.transact(g)
		case c.oneIn(6):
			c.inspect(g)
		default:
			c.useOffsets(g)
		}
		c.link.sleep(c.model.Interval)
	}
}

// pickGroup returns one of at most two groups, or nil if all were abandoned.
func (c *modelClient) pickGroup() *modelGroup {
	c.groups = slices.DeleteFunc(c.groups, func(g *modelGroup) bool { return g.isAbandoned })
	if len(c.unused) > 1 && (len(c.groups) == 0 || (len(c.groups) == 1 && c.oneIn(10))) {
		c.groups = append(c.groups, &modelGroup{
			reporter: c.reporter, name: c.unused[0], isAbsent: true,
			offsets: map[checker.TP][]modelOffset{}, pending: map[checker.TP]modelOffset{},
		})
		c.unused = c.unused[1:]
	}
	if len(c.groups) == 0 {
		return nil
	}
	return world.OneOf(c.w.Rand, c.groups...)
}

// resumeWork compares all groups with their models after a reload, lets their members continue, and works again.
func (c *modelClient) resumeWork() {
	for _, g := range c.groups {
		c.verify(g)
		c.keepGroup(g)
	}
	c.work()
}

// verify compares the offsets and the members of a group with its model.
func (c *modelClient) verify(g *modelGroup) {
	c.fetchAll(g)
	c.describe(g)
	c.list(g)
}

// checkAtEnd verifies the groups, and that an empty one is deleted with its last offset.
func (c *modelClient) checkAtEnd() {
	for _, g := range c.groups {
		for c.patternDelay() <= time.Second && g.hasPatterns() && c.w.Now() < g.patternsDue {
			c.link.sleep(c.patternDelay() / 4)
		}
		c.keepGroup(g)
		c.verify(g)
	}
	c.awaitExpiry()
}

// fail reports a response that no fault explains, and abandons the group.
func (g *modelGroup) fail(format string, args ...any) {
	if !g.isAbandoned {
		name := strings.ReplaceAll(g.name, "x", "")
		g.reporter.report("group %s: %s", name, fmt.Sprintf(format, args...))
	}
	g.isAbandoned = true
}

// failUnlessDisturbed is fail for a response that a reload during a change may explain.
func (g *modelGroup) failUnlessDisturbed(format string, args ...any) {
	if g.reporter.isUndisturbed() {
		g.fail(format, args...)
	}
	g.isAbandoned = true
}

// modelReporter reports the errors that a modelClient and its parts find.
type modelReporter struct {
	env          *environment
	hasRestarted bool // the nodes may have been restarted at the end of the workload
}

// report reports a wrong response, with the time.
func (r *modelReporter) report(format string, args ...any) {
	r.env.reportError("at %v, %s", r.env.w.Now(), fmt.Sprintf(format, args...))
}

// isUndisturbed reports whether no coordinator can have loaded its groups again.
func (r *modelReporter) isUndisturbed() bool { return r.env.undisturbed() && !r.hasRestarted }
