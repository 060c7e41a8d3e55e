package active

import (
	"slices"
	"time"

	"odradek/node/access"
	"odradek/node/access/limit"
	"odradek/node/assert"
	"odradek/node/config"
	"odradek/node/controller/metalog"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
)

// Controller is the active controller of a node. It exists on every node, and works between Activate and Resign.
type Controller struct {
	node        *local.Node
	log         *metalog.Log
	decisions   *meta.Controller
	afterReplay func(done func())
	authorizer  *access.Authorizer // nil: every client may do everything
	voters      voterChanges

	queue      *queue        // of the current epoch; nil: this node is not active
	commitTime metrics.Meter // in ns
	sizes      prefixSizes   // of the current epoch
	refusals   limit.Refusals
}

// Intervals and timeouts of the active controller.
const (
	// sessionCheckInterval is how often the active controller checks the sessions of brokers.
	sessionCheckInterval = 100 * time.Millisecond
	// DisconnectGrace and newControllerGrace shorten the sessions of brokers. A broker that is
	// alive sends a heartbeat at once when its connection to the active controller breaks, or when
	// there is a new active controller. If none arrives in this time, the broker is fenced. In the
	// worst case this causes an unnecessary election.
	DisconnectGrace    = 500 * time.Millisecond
	newControllerGrace = 3 * time.Second

	logEndsTimeout       = 5 * time.Second // for which a requested election waits for reports, see meta.LogEnd
	electionAdviceCheck  = 5 * time.Second
	electionAdvicePeriod = time.Minute
)

// New returns a controller that is not active. afterReplay calls done when the shards have replayed the current
// metadata. Without an authorizer, changes of ACLs are refused.
func New(
	node *local.Node, log *metalog.Log, decisions *meta.Controller, afterReplay func(done func()),
	authorizer *access.Authorizer,
) *Controller {
	return &Controller{
		node: node, log: log, decisions: decisions, afterReplay: afterReplay, authorizer: authorizer,
		voters: voterChanges{node, log.Replica, log.Observers, log.Addresses},
	}
}

// IsActive reports whether this node decides the changes of the metadata.
func (c *Controller) IsActive() bool { return c.queue != nil }

// Scope returns the scope of the epoch in which this node is active, or nil.
func (c *Controller) Scope() *machine.Scope {
	if c.queue == nil {
		return nil
	}
	return c.queue.scope
}

// Epoch returns the epoch in which this node is active, if it is.
func (c *Controller) Epoch() (epoch int32, isActive bool) {
	if c.queue == nil {
		return 0, false
	}
	return c.queue.epoch, true
}

// Activate gives all brokers new sessions and starts the periodic checks. In a new cluster it creates the initial
// metadata.
func (c *Controller) Activate(epoch int32) {
	if c.queue != nil {
		assert.Failf("the controller of epoch %d becomes active in epoch %d, and has not resigned",
			c.queue.epoch, epoch)
	}
	q := &queue{
		node: c.node, replica: c.log.Replica, guard: c.log.Guard, afterReplay: c.afterReplay,
		commitTime: &c.commitTime, epoch: epoch, scope: c.node.NewScope(),
	}
	c.queue, c.sizes = q, prefixSizes{byBroker: map[int32]*brokerSizes{}}
	c.decisions.Activate(c.node.Now.Mono, newControllerGrace)
	c.suspectVoters()
	if c.node.Image.Version() < 0 {
		q.proposeInternal("the cluster is new", c.firstRecords)
	} else if len(c.node.Config.FileUsers) > 0 {
		q.proposeInternal("the initial users of the configuration", c.initialUsers)
	}
	q.scope.Every(sessionCheckInterval, func() {
		q.changeLog.flushIfDue(c.node.Now.Mono, c.node.Out)
		c.expireSessions()
	})
	q.scope.Every(electionAdviceCheck, (&electionAdvice{node: c.node}).check)
	balancePeriod := c.node.Config.Duration(config.LeaderImbalanceCheckIntervalSeconds)
	q.scope.Every(balancePeriod, func() { q.proposeUntilDone("auto.leader.rebalance.enable", c.decisions.Balance) })
	uncleanPeriod := c.node.Config.Duration(config.UncleanLeaderElectionIntervalMs)
	q.scope.Every(uncleanPeriod, func() {
		q.proposeUntilDone("unclean.leader.election.enable", c.decisions.ElectUnclean)
	})
}

// Resign fails all pending changes, if this node is active.
func (c *Controller) Resign() {
	if q := c.queue; q != nil {
		c.queue = nil
		q.close()
	}
}

// Tick keeps the sessions of brokers alive while decisions are suspended: all heartbeats are refused then.
func (c *Controller) Tick() {
	if c.IsActive() && c.log.Guard.IsSuspended() {
		c.decisions.Activate(c.node.Now.Mono, newControllerGrace)
	}
}

// CauseOfCommit returns the request whose records are being committed, or nil.
func (c *Controller) CauseOfCommit() *env.Cause {
	if c.queue == nil || c.queue.current == nil {
		return nil
	}
	return c.queue.current.cause
}

// Committed must be called when the records before end, proposed in an epoch, are applied to the image.
func (c *Controller) Committed(end int64, epoch int32) {
	if c.queue != nil {
		c.queue.committed(end, epoch)
	}
}

// SuspectBroker shortens the session of a broker to DisconnectGrace, if this node is active.
func (c *Controller) SuspectBroker(id int32, brokerEpoch int64) {
	if c.IsActive() {
		c.decisions.Suspect(c.node.Now.Mono, id, brokerEpoch, DisconnectGrace)
	}
}

// suspectVoters shortens the sessions of brokers on controllers to which this node has no
// connection, though they were just asked for their vote. Usually this is the node that was the
// active controller before.
func (c *Controller) suspectVoters() {
	for _, v := range c.log.Replica.KnownVoters() {
		if b := c.node.Image.Broker(v.ID); b != nil && c.log.Peers.IsDisconnected(v.ID) {
			c.SuspectBroker(b.ID, b.Epoch)
		}
	}
}

// expireSessions fences the brokers whose session has expired by now. The decision may come much later, but must not
// use that time: the heartbeats that arrive meanwhile wait behind it in the queue.
func (c *Controller) expireSessions() {
	now := c.node.Now.Mono
	if at, ok := c.decisions.NextExpiry(); ok && at <= now {
		const cause = "no heartbeat within broker.session.timeout.ms, or soon after a connection was lost"
		c.queue.proposeInternal(cause, func() []meta.Record { return c.decisions.Expire(now) })
	}
}

// firstRecords returns the records with which a new cluster begins.
func (c *Controller) firstRecords() []meta.Record {
	records := meta.BootstrapRecords(c.node.Config.Int(config.MinInsyncReplicas))
	records = append(records, meta.LevelRecord(c.log.Versions.FirstLevel()))
	return append(records, c.initialUsers()...)
}

// initialUsers returns the records for the first SCRAM users: in a new cluster, or one without users.
func (c *Controller) initialUsers() []meta.Record {
	image, settings := c.node.Image, c.node.Config
	switch {
	case image.Version() < 0:
		return meta.CredentialRecords(slices.Concat(settings.FormatUsers, settings.FileUsers))
	case len(image.Credentials()) == 0:
		return meta.CredentialRecords(settings.FileUsers)
	}
	return nil
}

// electionAdvice informs the operator of partitions that stay offline without an unclean election.
type electionAdvice struct {
	node *local.Node
	next time.Duration // not before this time
}

func (a *electionAdvice) check() {
	count, first := a.node.Image.PartitionsWithoutEligibleReplica()
	if count == 0 {
		a.next = 0
	}
	if count == 0 || a.node.Now.Mono < a.next {
		return
	}
	a.next = a.node.Now.Mono + electionAdvicePeriod
	a.node.Out.Advisef(env.Advice{Action: env.ElectLongestLogs}, env.Error,
		"%d partitions are offline, such as %s: every replica has lost files, "+
			"so none is known to have all committed records. Start all brokers, with all their disks. "+
			"Then this command elects the replicas with the longest logs: "+
			"odradek cluster elect-leaders --bootstrap-server HOST:PORT", count, first)
}
