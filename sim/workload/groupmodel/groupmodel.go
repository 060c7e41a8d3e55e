package groupmodel

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"odradek/checker"
	"odradek/node/meta"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/world"
)

// modelClient makes the changes and the comparisons.
type modelClient struct {
	*client.Env
	model    workload.GroupModelParams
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
func newModelClient(e *client.Env) *modelClient {
	k := e.Params.Groups.Model
	if k == (workload.GroupModelParams{}) {
		return nil
	}
	c := &modelClient{Env: e, model: k, memberIDs: map[string]bool{}}
	prefix := "gm-"
	if k.SmallBatches {
		prefix += strings.Repeat("x", 600)
	}
	names := namesInOnePartition(prefix, 14, e.Params.Groups.OffsetsPartitions)
	c.reporter, c.topics = &modelReporter{env: e}, &modelTopics{}
	c.link = &coordinatorLink{
		env: e, reporter: c.reporter, topics: c.topics, client: e.NewClient("gm"),
		barrierGroup: names[0], hasSmallBatches: k.SmallBatches, node: -1,
	}
	c.metadata = modelAdmin{env: e, link: c.link, topics: c.topics}
	c.txn = modelProducer{env: e, link: c.link}
	c.unused = names[1:]
	return c
}

// Phases returns what the client does in a run, which is nothing unless the parameters of the groups have a model.
func Phases(e *client.Env) client.Phases {
	c := newModelClient(e)
	if c == nil {
		return client.Phases{}
	}
	return client.Phases{
		Setup:   func() error { return c.await("create its topics", c.setUp) },
		Start:   func() { c.run(c.work) },
		IsIdle:  func() bool { return c.link.script.IsDone },
		Pending: func() string { return "the client with a model of its groups waits for " + c.link.lastRequest },
		Resume:  func() { c.run(c.resumeWork) },
		Check: func() error {
			err := c.await("make its last checks", c.checkAtEnd)
			if err == nil {
				c.checkMetrics()
			}
			return err
		},
	}
}

// run starts a part of the client's work.
func (c *modelClient) run(part func()) {
	c.StartScript(func(s *client.Script) {
		c.link.script = s
		part()
	})
}

// await runs the world until a part of the client's work is done.
func (c *modelClient) await(goal string, part func()) error {
	c.run(part)
	if c.World.RunUntil(client.PhaseTimeout+c.expiryDelay(), func() bool { return c.link.script.IsDone }) {
		return nil
	}
	return fmt.Errorf("the client with a model of its groups could not %s: it waits for %s", goal, c.link.lastRequest)
}

// work makes random changes until the workload stops.
func (c *modelClient) work() {
	for !c.Stopped {
		g := c.pickGroup()
		switch {
		case g == nil:
			return
		case c.OneIn(c.model.TopicEvery):
			c.changeTopic()
		case c.OneIn(c.model.MemberEvery):
			c.changeMembers(g)
		case c.OneIn(4) && c.usesTransactions():
			c.transact(g)
		case c.OneIn(6):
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
	if len(c.unused) > 1 && (len(c.groups) == 0 || (len(c.groups) == 1 && c.OneIn(10))) {
		c.groups = append(c.groups, &modelGroup{
			reporter: c.reporter, name: c.unused[0], isAbsent: true,
			offsets: map[checker.TP][]modelOffset{}, pending: map[checker.TP]modelOffset{},
		})
		c.unused = c.unused[1:]
	}
	if len(c.groups) == 0 {
		return nil
	}
	return world.OneOf(c.World.Rand, c.groups...)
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
		for c.patternDelay() <= time.Second && g.hasPatterns() && c.World.Now() < g.patternsDue {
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

// failUnlessReloaded is fail for a response that a reload during a change may explain.
func (g *modelGroup) failUnlessReloaded(format string, args ...any) {
	if !g.reporter.mayHaveReloaded() {
		g.fail(format, args...)
	}
	g.isAbandoned = true
}

// modelReporter reports the errors that a modelClient and its parts find.
type modelReporter struct {
	env    *client.Env
	tenure world.Tenure // of the coordinator before the last barrier
}

// report reports a wrong response, with the time.
func (r *modelReporter) report(format string, args ...any) {
	r.env.ReportError("at %v, %s", r.env.World.Now(), fmt.Sprintf(format, args...))
}

// mayHaveReloaded reports whether the coordinator may have loaded its groups again since the last barrier.
func (r *modelReporter) mayHaveReloaded() bool {
	return r.env.MayHaveReloaded(r.tenure, r.env.Nodes[r.tenure.Node].Tenure(meta.OffsetsTopic))
}
