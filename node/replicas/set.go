package replicas

import (
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/decompress"
	"odradek/node/storage/segment"
)

// Set manages the replicas of a shard. It creates and deletes them as the metadata say, serves the requests for
// them, and starts the periodic work of its parts. It runs within the steps of the shard's machine.
type Set struct {
	*machine.Machine
	Limits *limit.Ledger // of the shard; the owner replaces it before Open

	shard      *shard
	owner      Owner
	compressor *record.Compressor // of coordinators
	pacer      *decompress.Pacer  // of the batches of clients
	allocator  storage.Allocator  // of the writes of all logs
	indexes    *segment.IndexCache

	topics       map[env.UUID]*topic
	replicas     replicaTable
	deleting     map[meta.PartitionKey]bool // partitions whose directories are being deleted
	deletedNames map[string]int             // number of deleted topics whose directories may still exist, by name
	startup      startupLogs

	// Requests.
	unsynced       []*Replica // logs with records to sync at the end of the batch of events
	writeGroup     writeGroup
	refused        refusedBatches
	watches        map[watchKey]*watch
	timeSearches   timeSearches
	leaderThrottle throttle // for records sent to followers
	prefixLimits   prefixLimits
	traffic        traffic // of all topics, including deleted ones

	// Files.
	dirs           logDirs
	dirAssignments dirAssignments
	journals       journals
	loader         loader
	mover          mover

	// Replication.
	fetchers   fetchers
	isrChanges isrChanges
	obstacles  obstacleLog

	// Periodic work.
	active         activeReplicas
	idleLogs       idleLogs
	checkpointer   checkpointer
	highWatermarks highWatermarks
	scrubber       scrubber
	sizeChecker    sizeChecker
	repairer       repairer
	cleaner        cleaner
	tiering        *tiering
	slowDirs       []string // see SlowDirs
	expiryCheck    int64    // time of the last expireProducers, in ms; 0: there was none
}

// Owner is the shard that a Set belongs to.
type Owner interface {
	// ReplicaChanged is called when a replica begins or ceases to lead, and when its log was opened
	// or repaired or has failed.
	ReplicaChanged(*Replica)
	// WakeFetch is called when a partition that a fetch waits for has changed.
	WakeFetch(id uint64)
	// VerifyTransaction asks the coordinator of a transaction whether the partition of a replica belongs
	// to it, or adds the partition. done gets the error for the client, or nil.
	VerifyTransaction(r *Replica, x *Transaction, p partition.Producer, done func(error))
	// ConfigChanged is called when the dynamic configs of brokers have changed.
	ConfigChanged(*config.Broker)
}

// New returns a Set without replicas; Open creates them.
func New(m *machine.Machine, node *config.Broker, owner Owner, image *meta.Image, codecs *record.Compressor,
	rng *rand.Rand) *Set {
	sh := &shard{Machine: m, staticConfig: node, image: image, rand: rng}
	s := &Set{
		Machine: m, shard: sh, owner: owner, compressor: codecs, pacer: decompress.NewPacer(),
		Limits:         new(limit.Ledger),
		topics:         map[env.UUID]*topic{},
		replicas:       replicaTable{byKey: map[meta.PartitionKey]*Replica{}},
		deleting:       map[meta.PartitionKey]bool{},
		deletedNames:   map[string]int{},
		writeGroup:     writeGroup{machine: m},
		refused:        refusedBatches{first: map[refusalKey]refusal{}},
		watches:        map[watchKey]*watch{},
		timeSearches:   timeSearches{},
		leaderThrottle: throttle{shard: sh, key: config.LeaderReplicationThrottledRate},
		dirs:           logDirs{shard: sh, offline: map[string]bool{}, space: map[string]logdir.Space{}},
		isrChanges:     isrChanges{shard: sh},
		idleLogs:       idleLogs{shard: sh, closeAfter: node.Duration(config.LogMaxIdleMs)},
	}
	s.pacer.Machine = m
	s.dirAssignments = dirAssignments{shard: sh, dirs: &s.dirs}
	s.journals = journals{shard: sh, dirs: &s.dirs}
	s.loader = loader{shard: sh, replicas: &s.replicas, journals: &s.journals}
	s.dirs.preferred = map[string]*logdir.Dir{}
	s.mover = mover{shard: sh, replicas: &s.replicas, dirs: &s.dirs}
	s.mover.throttle = throttle{shard: sh, key: config.ReplicaAlterLogDirsIOMaxBytesPerSecond}
	s.fetchers = newFetchers(sh, &s.loader)
	s.checkpointer = checkpointer{shard: sh, replicas: &s.replicas, active: &s.active}
	s.highWatermarks = highWatermarks{shard: sh, active: &s.active}
	s.prefixLimits = prefixLimits{shard: sh, replicas: &s.replicas, byPrefix: map[string]*prefixUsage{}}
	s.sizeChecker = sizeChecker{shard: sh}
	s.scrubber = scrubber{shard: sh, replicas: &s.replicas, loader: &s.loader}
	s.repairer = repairer{shard: sh, active: &s.active, links: map[int32]*machine.Link{}}
	s.cleaner = cleaner{shard: sh, replicas: &s.replicas, loader: &s.loader, roundTimes: map[*topic]time.Duration{}}
	s.tiering = newTiering(sh, &s.loader)
	machine.AddReceiver(m, s)
	machine.AddReceiver[message.Replicas](m, s)
	return s
}

// Dirs returns the log directories of the node.
func (s *Set) Dirs() []*logdir.Dir { return s.dirs.all }

// IsOffline reports whether a log directory has failed.
func (s *Set) IsOffline(dir string) bool { return s.dirs.offline[dir] }

// IsFull reports whether a log directory refuses records for lack of space.
func (s *Set) IsFull(dir string) bool { return s.dirs.isFull(dir) }

// IsCordoned reports whether a log directory is closed for new replicas (KIP-1066).
func (s *Set) IsCordoned(d *logdir.Dir) bool { return s.dirs.isCordoned(d) }

// SlowDirs returns the log directories in which a log has waited for its disk for maxStall.
func (s *Set) SlowDirs() []string { return s.slowDirs }

// Get returns the replica of a partition, or nil.
func (s *Set) Get(key meta.PartitionKey) *Replica { return s.replicas.byKey[key] }

// All returns all replicas in the order of their keys. The caller must not change the slice.
func (s *Set) All() []*Replica { return s.replicas.all() }

// NewBrokerLink returns a new connection to a broker's listener for other brokers. It is closed whenever another
// process of that broker registers. The Set keeps every link, so callers must reuse theirs.
func (s *Set) NewBrokerLink(node int32) *machine.Link { return s.shard.newBrokerLink(node) }

// SendToController sends a request that changes metadata to the active controller. done gets nil if
// there is no response.
func (s *Set) SendToController(req kmsg.Request, done func(kmsg.Response)) {
	s.shard.sendToController(req, done)
}

// Drained is called at the end of a batch of events. It syncs all logs that were written to, so
// that one sync covers the whole batch.
func (s *Set) Drained() {
	s.pacer.Drained()
	logs := s.unsynced
	s.unsynced = s.unsynced[:0]
	s.writeGroup.begin(logs)
	for _, r := range logs {
		r.jobs.remove(jobSync)
		if r.log != nil {
			r.log.Drained(s.Now, s.Out)
		}
	}
	for _, j := range s.journals.all {
		j.Drained(s.Now, s.Out)
	}
}
