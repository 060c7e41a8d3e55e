package replicas

import (
	"math/rand/v2"
	"time"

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
	"odradek/node/storage/journal"
	"odradek/node/storage/manifest"
	"odradek/node/storage/segment"
)

// Set manages the replicas of a shard: it opens and closes their logs, follows leaders, and does
// periodic work. It runs within the steps of the shard's machine.
type Set struct {
	*machine.Machine
	staticConfig *config.Broker // configuration of the node, without dynamic configs
	owner        Owner
	rand         *rand.Rand
	compressor   *record.Compressor // of coordinators
	pacer        *decompress.Pacer  // of the batches of clients
	allocator    storage.Allocator  // of the writes of all logs
	image        *meta.Image

	incarnation env.UUID       // id of this process in the broker registration
	config      *config.Broker // configuration of the node with the dynamic configs of brokers

	topics         map[env.UUID]*topic
	replicas       map[meta.PartitionKey]*Replica
	sorted         []*Replica                 // all replicas in the order of their keys; nil: to be sorted again
	deleting       map[meta.PartitionKey]bool // partitions whose directories are being deleted
	deletedNames   map[string]int             // names of deleted topics whose directories may still exist, with the number of deletions
	fetchers       map[int32]*fetcher         // by the leader's broker id
	isrChanges     isrChanges
	dirAssignments dirAssignments
	loader         loader
	writeGroup     writeGroup
	dirty          []*Replica     // logs with records to sync
	active         activeReplicas // replicas that periodic work looks at
	idle           []idleReplica  // replicas whose logs may be closed, those idle longest first
	closeAfter     time.Duration  // logs that were idle for this time are closed (odradek.rest.ms)
	unsaved        int64          // bytes past the recovery points of all logs, as last counted
	watches        map[watchKey]*watch

	dirs             []*logdir.Dir
	absentDirs       []env.UUID                    // see logdir.Startup
	oldJournals      map[string]logdir.JournalEnds // what journals of earlier processes have, by log directory
	journals         []*journal.Journal            // one for each of dirs, in their order; empty if journals are off
	indexes          *segment.IndexCache
	foundDirs        map[string]*logdir.Dir            // log directories of the partition directories found at the start
	manifestTopics   map[string]env.UUID               // of foundDirs, see logdir.Startup
	closedLogs       map[string]manifest.IdleLog       // during Open: logs that were closed when the node stopped
	manifestLogs     map[string]manifest.ExpectedLog   // during Open: logs that have records according to the manifests
	predecessors     map[meta.PartitionKey]predecessor // while a replica is being replaced
	offline          map[string]bool                   // log directories that have failed, by path
	dirSpace         map[string]logdir.Space           // whether the disk is full or nearly so, by path of the log directory
	scrubber         scrubber
	cleaner          cleaner
	repairs          repairer
	leaderThrottle   throttle      // for records sent to followers
	followerThrottle throttle      // for records fetched from leaders
	checkpointing    bool          // a periodic checkpoint is running
	diskStall        time.Duration // for how long a log has waited for its disk
	isOpening        bool          // Open is running
	stopping         bool

	journalsHaveSuffix bool // see journal.Options.HasSuffix

	traffic                traffic // of all topics, including deleted ones
	isrShrinks, isrExpands int64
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
func New(m *machine.Machine, node *config.Broker, owner Owner, image *meta.Image, codecs *record.Compressor, rng *rand.Rand) *Set {
	s := &Set{
		Machine: m, staticConfig: node, owner: owner, rand: rng, compressor: codecs, image: image,
		topics:       map[env.UUID]*topic{},
		replicas:     map[meta.PartitionKey]*Replica{},
		deleting:     map[meta.PartitionKey]bool{},
		deletedNames: map[string]int{},
		fetchers:     map[int32]*fetcher{},
		watches:      map[watchKey]*watch{},
		offline:      map[string]bool{},
		predecessors: map[meta.PartitionKey]predecessor{},
		dirSpace:     map[string]logdir.Space{},
		pacer:        decompress.NewPacer(),
	}
	s.closeAfter = node.Duration(config.OdradekRestMs)
	s.loader.s, s.isrChanges.s, s.scrubber.s, s.cleaner.s, s.writeGroup.s = s, s, s, s, s
	s.dirAssignments.s = s
	s.leaderThrottle.key = config.LeaderReplicationThrottledRate
	s.followerThrottle.key = config.FollowerReplicationThrottledRate
	s.repairs = repairer{s: s, links: map[int32]*machine.Link{}}
	machine.AddReceiver(m, s)
	machine.AddReceiver[message.Replicas](m, s)
	return s
}

// Dirs returns the log directories of the node.
func (s *Set) Dirs() []*logdir.Dir { return s.dirs }

// IsOffline reports whether a log directory has failed.
func (s *Set) IsOffline(dir string) bool { return s.offline[dir] }

// DiskStall returns for how long a log has been waiting for its disk.
func (s *Set) DiskStall() time.Duration { return s.diskStall }

// Get returns the replica of a partition, or nil.
func (s *Set) Get(key meta.PartitionKey) *Replica { return s.replicas[key] }

// Drained is called at the end of a batch of events. It syncs all logs that were written to, so
// that one sync covers the whole batch.
func (s *Set) Drained() {
	s.pacer.Drained()
	logs := s.dirty
	s.dirty = s.dirty[:0]
	s.writeGroup.begin(logs)
	for _, r := range logs {
		r.dirty = false
		if r.log != nil {
			r.log.Drained(s.Now, s.Out)
		}
	}
	for _, j := range s.journals {
		j.Drained(s.Now, s.Out)
	}
}
