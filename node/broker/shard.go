package broker

import (
	"cmp"
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access"
	"odradek/node/access/quota"
	"odradek/node/config"
	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/group"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/txn"
	"odradek/node/wire"
)

// shard has connections and partitions. It is a machine of the node, with index 1 or higher; the
// controller is machine 0.
type shard struct {
	machine.Machine
	node       *node
	replicas   *replicas.Set
	parser     *wire.Parser
	rand       *rand.Rand
	compressor *record.Compressor
	image      *meta.Image     // replayed metadata, shared with the replicas
	versions   pendingVersions // metadata changes that are being carried out
	isStale    bool            // the image is outdated, see message.MetadataStale
	config     *config.Broker  // configuration of the node with the dynamic configs of brokers

	authorizer *access.Authorizer // nil: every client may do everything
	aclChanges uint64             // number of replayed changes of ACLs

	conns           map[env.ConnID]*conn
	replyBytes      map[int16]int // size of the last response by API key, for connections without one
	quotas          quotaUsage
	memory          shares // bytes of the requests that have started
	descriptions    shares // number of such requests; see isDescription
	metadataCache   metadataCache
	configCalls     queue[*call]            // large DescribeConfigs requests; the first one is being carried out
	unread          int                     // bytes of responses in memory that clients have not read
	metadataWaits   []*metadataWait         // Metadata requests that wait for leaders
	pingers         map[int32]*leaderPinger // by broker id
	fetches         map[uint64]*fetch       // by number
	remoteFetches   map[remoteFetch]*fetch  // of this shard's sessions, by the shard of the connection
	sessions        sessions
	lastFetch       uint64 // number of the last fetch
	producerIDs     producerIDBlock
	produceResponse kmsg.ProduceResponse // used for every Produce, to save memory

	requests  requestMetrics
	throttles [quota.Request + 1]int64 // times that a client was above a quota of each kind
	lags      lagLookups
	leaders   *partitionLeaders

	coordinators           map[meta.PartitionKey]*partitionCoordinator
	leaderClient           *coordinator.LeaderClient // for messages of the coordinators
	groupConfig            group.Config
	groupLogSettings       coordinator.Settings
	lastCoordinatorRequest uint64 // number of the last request to a coordinator
	transactionConfig      txn.Config
	transactionLogSettings coordinator.Settings
	creatingTopics         map[string]bool // topics of coordinators that are being created
}

// newShard returns a shard without replicas.
func newShard(n *node, index int, rng *rand.Rand) *shard {
	s := &shard{
		node: n, parser: wire.NewParser(n.limits), rand: rng, compressor: record.NewCompressor(), image: meta.NewImage(),
		conns:         map[env.ConnID]*conn{},
		replyBytes:    map[int16]int{},
		quotas:        newQuotaUsage(n.config),
		memory:        newShares(max(n.runningBytes, minRunningBytes)),
		descriptions:  newShares(maxDescriptions),
		pingers:       map[int32]*leaderPinger{},
		fetches:       map[uint64]*fetch{},
		remoteFetches: map[remoteFetch]*fetch{},

		coordinators:   map[meta.PartitionKey]*partitionCoordinator{},
		creatingTopics: map[string]bool{},
	}
	s.Index = index
	s.LogLevels, _ = n.config.LogLevels()
	s.authorizer = access.NewAuthorizer(n.config, s.image, &s.Machine)
	s.replicas = replicas.New(&s.Machine, n.config, s, s.image, s.compressor, rng)
	s.sessions = newSessions(s)
	s.leaders = &partitionLeaders{s, map[linkKey]*machine.Link{}}
	s.leaderClient = coordinator.NewLeaderClient(&s.Machine, s.leaders)
	s.MetadataVersion = s.image.Version
	machine.AddReceiver(&s.Machine, s)
	machine.AddReceiver[message.Shard](&s.Machine, s)
	return s
}

// ReplicaChanged starts or ends the coordinator of a replica. shard implements replicas.Owner.
func (s *shard) ReplicaChanged(r *replicas.Replica) { s.updateCoordinator(r) }

// WakeFetch lets a fetch read again.
func (s *shard) WakeFetch(id uint64) {
	if f := s.fetches[id]; f != nil {
		f.wake()
	}
}

// ConfigChanged takes the node's configuration with the dynamic configs of brokers.
func (s *shard) ConfigChanged(c *config.Broker) {
	s.config = c
	s.configureGroups()
	s.configureTransactions()
	s.limitConnections()
}

// maxStall is how long a log may wait for its disk before the node gives up its leaderships.
// Shorter stalls are normal while the kernel writes back its cache.
const maxStall = 5 * time.Second

// DiskStalled reports whether a log has waited for its disk for maxStall.
func (s *shard) DiskStalled() bool {
	return s.replicas.DiskStall() >= cmp.Or(s.Out.Knobs.DiskStall, maxStall)
}

// LogEnds returns the ends of logs for an unclean election.
func (s *shard) LogEnds(keys []meta.PartitionKey) []meta.LogEnd { return s.replicas.LogEnds(keys) }

// SetMetadataStale sets whether Metadata requests are refused.
func (s *shard) SetMetadataStale(isStale bool) { s.isStale = isStale }

// Stop closes the connections and logs of the shard.
func (s *shard) Stop(reply func(message.StopReport)) {
	for _, id := range s.sortedConns() {
		s.close(s.conns[id], "")
	}
	s.replicas.Close(reply)
}

// Step carries out one event.
func (s *shard) Step(now env.Time, ev env.Event, out *env.Outbox) {
	if len(s.quotas.served) > 0 {
		s.Now, s.Out = now, out
		s.quotas.chargeLastStep(now.Mono)
	}
	s.Run(s, now, ev, out)
	if _, isLast := ev.(env.Drained); isLast {
		s.quotas.forgetStep()
	}
}

// Event handles an event of a client's connection, or the end of a batch of events.
func (s *shard) Event(ev env.Event) {
	switch ev := ev.(type) {
	case env.Started:
		s.memory.limit = cmp.Or(s.Out.Knobs.RunningBytes, s.memory.limit)
		s.descriptions.limit = cmp.Or(s.Out.Knobs.Descriptions, s.descriptions.limit)
	case env.ConnOpened:
		s.opened(ev)
	case *env.Request:
		s.received(ev)
	case env.SASLStep:
		s.saslStep(ev)
	case env.Sent:
		s.sent(ev)
	case env.ConnClosed:
		s.disconnected(ev)
	case env.Probe:
		s.ServeScrape(ev, s.node.config.MetricsLimit(), s.addMetrics)
	case env.Drained:
		s.leaderClient.Drained() // before the replicas: they sync what it appends
		s.replicas.Drained()
	}
}

// sendToShard sends a request to a shard of the node. If it is this shard, done may be called
// before sendToShard returns.
func sendToShard[A any](s *shard, to int, q machine.Request[*shard, A], done func(A)) {
	machine.SendPeerRequest(s, to, s.image.Version(), q, done)
}

// sendToReplicas sends a request to the replicas of a shard. If it is this shard, done may be
// called before sendToReplicas returns.
func sendToReplicas[A any](s *shard, to int, q machine.Request[*replicas.Set, A], done func(A)) {
	machine.SendPeerRequest(s.replicas, to, s.image.Version(), q, done)
}

// sendToController sends a request that changes metadata to the active controller. done gets nil if
// there was no response: the change may or may not have been made.
func (s *shard) sendToController(req kmsg.Request, done func(kmsg.Response)) {
	s.replicas.SendToController(req, done)
}
