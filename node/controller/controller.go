package controller

import (
	"math/rand/v2"
	"strconv"

	"odradek/node/access"
	"odradek/node/config"
	"odradek/node/controller/active"
	"odradek/node/controller/clock"
	"odradek/node/controller/metalog"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/tier/bucket"
	"odradek/node/wire"
)

// Controller is machine 0 of a node. See the package comment.
type Controller struct {
	machine.Machine
	node      *local.Node
	decisions *meta.Controller
	access    accessRules

	onDecision func(first int64, im *meta.Image) // see ObserveDecisions; may be nil

	dirs         *logdir.Manager
	log          *metalog.Log
	active       *active.Controller
	clock        *clock.Check
	store        *bucket.Keeper
	shards       *shardSet
	publisher    *publisher
	stale        *staleCheck
	registration *registration
	lifecycle    *lifecycle
	readiness    *readiness
	forwarder    *forwarder
	server       *peerServer
}

// New returns the controller of a node with this number of shards. It uses rng for all random
// values.
func New(settings *config.Broker, shards int, rng *rand.Rand) *Controller {
	c := &Controller{}
	c.LogLevels, _ = settings.LogLevels()
	node := &local.Node{Machine: &c.Machine, Config: settings, Image: meta.NewImage(), Rand: rng, Shards: shards}
	incarnation := env.NewUUID(rng)
	c.node = node
	c.access = accessRules{node, access.NewAuthorizer(settings, node.Image, node.Machine)}
	c.shards = newShardSet(node)
	c.publisher = &publisher{node: node}

	c.dirs = logdir.NewManager(node, c)
	c.log = metalog.New(node, c.dirs.Set, c)
	c.decisions = meta.NewController(node.Image, settings, rng)
	c.decisions.SupportedLevels = c.log.Versions.SupportedLevels
	c.active = active.New(node, c.log, c.decisions, c.shards.afterReplay, c.access.authorizer)
	c.store = bucket.NewKeeper(node, c.log.History(), c.active.Scope)
	c.decisions.SetStoreObstacle(c.store.Obstacle)

	router := router{node, c.access, c.active, c.log.Peers}
	api := localAPI{node, c.access, c.decisions, c.log}
	backlog := &backlog{node: node, byClient: map[wire.Sender]*clientBacklog{}}
	c.forwarder = &forwarder{node, router, api, backlog}
	c.server = &peerServer{
		node: node, access: c.access, log: c.log, router: router, api: api, backlog: backlog,
		onBrokerLost: c.active.SuspectBroker,
		conns:        map[env.ConnID]*peerConn{}, heartbeats: map[int32]*peerConn{},
	}

	c.stale = &staleCheck{node: node, dirs: c.dirs}
	c.registration = &registration{
		node: node, dirs: c.dirs, shards: c.shards, router: router, stale: c.stale,
		logEnds: logEndReporter{node: node}, incarnation: incarnation, epoch: notRegistered,
	}
	c.clock = clock.NewCheck(node, c.log.Replica.KnownVoters, c.registration.allow)
	c.lifecycle = &lifecycle{
		node: node, dirs: c.dirs, log: c.log, registration: c.registration,
		clock: c.clock, store: c.store, publisher: c.publisher, access: c.access, tick: c.tick,
	}
	c.readiness = &readiness{node: node, log: c.log, space: c.dirs.Space, registration: c.registration}
	machine.AddReceiver[message.Controller](&c.Machine, c)
	return c
}

// Step handles one event.
func (c *Controller) Step(now env.Time, ev env.Event, out *env.Outbox) { c.Run(c, now, ev, out) }

// Event handles an event of the node or of a connection.
func (c *Controller) Event(ev env.Event) {
	switch ev := ev.(type) {
	case env.Started:
		c.decisions.Knobs = c.Out.Knobs
		c.lifecycle.start("")
	case env.Drained:
		c.log.Replica.Drained()
	case env.Shutdown:
		c.lifecycle.shutdown()
	case env.Probe:
		c.probe(ev)
	case env.Stalled:
		c.shards.setStalled(ev.Machine, ev.Stalled)
		c.registration.heartbeatNow() // the check in progress gets no response from a stalled shard
	case env.DirStalled:
		c.dirs.Stalls.Update(ev)
	default:
		c.server.event(ev)
	}
}

// tick is called every quorum.TickInterval, once the metadata log is open.
func (c *Controller) tick() {
	c.log.Tick()
	c.clock.Tick()
	c.active.Tick()
	c.log.Check()
	c.lifecycle.loadIfCaughtUp() // the last missing record may be a control record, which is not passed to Replayed
}

// probe handles a probe of the world.
func (c *Controller) probe(p env.Probe) {
	if p.Kind == env.ReadinessProbe {
		c.ServeProbe(p, func(scan *machine.Scan) any { return c.readiness.check(scan) })
		return
	}
	c.ServeScrape(p, c.node.Config.MetricsLimit(), c.addMetrics)
}

// addMetrics adds all metrics of machine 0.
func (c *Controller) addMetrics(out *machine.Scrape) {
	out.Add(metrics.Denials, c.access.authorizer.Denials())
	c.dirs.Set.AddMetrics(out)
	c.dirs.Space.AddMetrics(out)
	out.AddOmitted("topics", c.node.Image.TopicCount()-out.Limit)
	if advertised := c.node.Config.Advertised; c.node.Shards > 0 && len(advertised) > 0 {
		out.Add(metrics.BrokerInfo, 1, strconv.Itoa(int(c.node.ID())), advertised[0].Address())
	}
	c.clock.AddMetrics(out)
	c.store.AddMetrics(out)
	c.log.AddMetrics(out)
	c.active.AddMetrics(out)
}
