package broker

import (
	"math/rand/v2"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access"
	"odradek/node/access/limit"
	"odradek/node/config"
	"odradek/node/delivery"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/replicas"
)

// shard has connections and partitions. It is a machine of the node, with index 1 or higher; the
// controller is machine 0. It passes events and metadata changes to its parts, and has the handlers of the APIs. No
// part refers to the shard.
type shard struct {
	machine.Machine
	node       *node
	image      *meta.Image        // replayed metadata, shared with the parts
	versions   pendingVersions    // metadata changes that are being carried out
	isStale    bool               // the image is outdated, see message.MetadataStale
	config     *config.Broker     // configuration of the node with the dynamic configs of brokers
	authorizer *access.Authorizer // nil: every client may do everything

	replicas      *replicas.Set
	router        *router
	conns         *connections
	quotas        *quotas
	limits        *limit.Ledger
	fetches       *fetches
	lags          *lagLookups
	coordinators  *coordinators
	producerIDs   *producerIDs
	metadataWaits *metadataWaits

	shareSessions   *delivery.Sessions
	sharePartitions *delivery.Partitions

	metadataCache   metadataCache
	configCalls     queue[*call]         // large DescribeConfigs requests; the first one is being carried out
	produceResponse kmsg.ProduceResponse // used for every Produce, to save memory
}

// newShard returns a shard without replicas.
func newShard(n *node, index int, rng *rand.Rand) *shard {
	image := meta.NewImage()
	s := &shard{node: n, image: image}
	m := &s.Machine
	m.Index, m.MetadataVersion = index, image.Version
	m.LogLevels, _ = n.config.LogLevels()
	s.authorizer = access.NewAuthorizer(n.config, image, m)
	s.limits = limit.NewLedger(m, n.shards)
	s.replicas = replicas.New(m, n.config, s, image, record.NewCompressor(), rng)
	s.replicas.Limits = s.limits
	s.router = &router{shards: n.shards, image: image, replicas: s.replicas}
	s.quotas = newQuotas(m, n, image)
	m.Quotas = s.quotas
	s.conns = newConnections(m, n, image, s.authorizer, s.quotas, s.dispatch)
	s.conns.limits = s.limits
	s.fetches = newFetches(m, n.config, s.router, s.authorizer, rng)
	s.producerIDs = &producerIDs{machine: m, image: image, sendToController: s.replicas.SendToController}

	links := newBrokerLinks(n.config.NodeID, s.replicas.NewBrokerLink)
	s.metadataWaits = newMetadataWaits(m, image, links)
	topics := newCoordinatorTopics(image, len(n.config.Voters), s.replicas.SendToController)
	s.lags = newLagLookups(m, s.router, links, s.quotas)
	kinds := newCoordinatorKinds(m, image, rng, topics, s.producerIDs, s.lags)
	s.coordinators = newCoordinators(m, s.router, s.authorizer, links, topics, kinds)
	s.lags.coordinators = s.coordinators

	machine.AddReceiver(m, s.fetches)
	machine.AddReceiver(m, s.coordinators)
	machine.AddReceiver(m, s.quotas)
	machine.AddReceiver[message.Shard](m, s)
	machine.AddReceiver(m, s)

	forDelivery := &delivery.Shard{Machine: m, Shards: n.shards, Image: image, Config: n.config, Limits: s.limits}
	s.shareSessions = delivery.NewSessions(forDelivery, s.authorizer)
	s.sharePartitions = delivery.NewPartitions(forDelivery, s.replicas, deliveryCluster{s.coordinators}, s.authorizer)
	return s
}

// ReplicaChanged updates the coordinator and the share partitions of a replica. shard implements replicas.Owner.
func (s *shard) ReplicaChanged(r *replicas.Replica) {
	s.coordinators.update(r)
	s.sharePartitions.ReplicaChanged(r)
}

// WakeFetch lets a fetch read again.
func (s *shard) WakeFetch(id uint64) { s.fetches.wake(id) }

// VerifyTransaction checks with its coordinator that the partition of a replica belongs to a transaction.
func (s *shard) VerifyTransaction(
	r *replicas.Replica, x *replicas.Transaction, p partition.Producer, done func(error),
) {
	s.coordinators.verifyTransaction(r, x, p, done)
}

// ConfigChanged takes the node's configuration with the dynamic configs of brokers.
func (s *shard) ConfigChanged(c *config.Broker) {
	s.config, s.sharePartitions.Config = c, c
	s.limits.Configure(c)
	s.coordinators.configure(c)
	s.quotas.limitConnections(c)
}

// SlowDirs returns the log directories in which a log has waited for its disk for seconds.
func (s *shard) SlowDirs() []string { return s.replicas.SlowDirs() }

// LogEnds returns the ends of logs for an unclean election.
func (s *shard) LogEnds(keys []meta.PartitionKey) []meta.LogEnd { return s.replicas.LogEnds(keys) }

// SetMetadataStale sets whether Metadata requests are refused.
func (s *shard) SetMetadataStale(isStale bool) { s.isStale = isStale }

// Stop closes the connections and logs of the shard.
func (s *shard) Stop(reply func(message.StopReport)) {
	s.conns.closeAll()
	s.replicas.Close(reply)
}

// Step carries out one event.
func (s *shard) Step(now env.Time, ev env.Event, out *env.Outbox) {
	if s.quotas.isMeasuring() {
		s.Now, s.Out = now, out
		s.quotas.chargeLastStep()
	}
	s.Run(s, now, ev, out)
	if _, isLast := ev.(env.Drained); isLast {
		s.quotas.forgetStep()
	}
}

// Event handles a scrape, the end of a batch of events, or an event of a client's connection.
func (s *shard) Event(ev env.Event) {
	switch x := ev.(type) {
	case env.Probe:
		s.ServeScrape(x, s.node.config.MetricsLimit(), s.addMetrics)
	case env.Drained:
		s.coordinators.leaderClient.Drained() // before the replicas: they sync what it appends
		s.replicas.Drained()
	default:
		s.conns.handleEvent(ev)
	}
}

// addMetrics adds all metrics of the shard.
func (s *shard) addMetrics(out *machine.Scrape) {
	s.conns.requests.addMetrics(out, s.Now.Mono)
	s.conns.errors.addMetrics(out)
	out.Add(metrics.Denials, s.authorizer.Denials())
	s.quotas.addMetrics(out)
	s.limits.AddMetrics(out, s.image.Owners().Usage())
	s.replicas.AddMetrics(out)
	s.coordinators.addMetrics(out)
	s.shareSessions.AddMetrics(out)
	s.sharePartitions.AddMetrics(out, isGroupLabel)
}
