package controller

import (
	"math/rand/v2"
	"slices"
	"time"

	"odradek/node/access"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/quorum"
	"odradek/node/storage/manifest"
	"odradek/node/wire"
)

// Controller is machine 0 of a node. See the package comment.
type Controller struct {
	machine.Machine
	config        *config.Broker // of this node, without dynamic settings
	shards        int            // number of shards
	rand          *rand.Rand
	image         *meta.Image     // the committed metadata
	dirs          []*logdir.Dir   // all log directories, including offline ones
	offlineDirs   map[string]bool // by path
	dirFailures   []string        // path and reason of each offline directory
	unreadDirs    []env.UUID      // ids that the directories may have which could not be read at the start
	metadataDir   string          // the directory with the metadata log, see metadata_dir.go
	cleanDirs     []string        // directories that the previous process closed cleanly
	metadataDirID env.UUID        // id of the directory with the metadata log

	authorizer *access.Authorizer // nil: every client may do everything

	deletedDirs *deletedDirs
	diskSpaces  []*diskSpace // of the log directories' disks

	level         meta.Level            // the finalized level for which levelFinalized was called
	isSavingLevel bool                  // see saveLevel
	peerVersions  map[int32]peerVersion // by node id

	history      quorum.History // what this node knows to be committed
	historyFiles []*historyFile
	conflicts    logConflicts
	watch        quorumWatch

	fetchedClusterID string // from another controller; "": was not requested

	quorum         *quorum.Quorum           // nil: this node is not a voter, or is still starting
	puller         *metadataPuller          // nil: this node is a voter, or is still starting
	switchingRole  bool                     // between voter and observer
	lostVote       bool                     // the node was a voter; its log may still name it
	damagedLog     *damagedLog              // nil: the metadata log can be used
	pendingPulls   []*pendingPull           // requests of observers that wait for new records
	observers      map[int32]*observerState // by node id; only on a voter
	leader         int32                    // node id of the active controller; -1: unknown
	decisions      *meta.Controller         // makes the decisions of the active controller
	active         *activeController        // nil: this node is not the active controller
	registration   *registration
	removalCheck   *removalCheck
	clock          *clockCheck
	links          map[int32]*machine.Link  // to the controllers of other nodes
	clientLink     *machine.Link            // to the active controller, for requests of clients; may be nil
	conns          map[env.ConnID]*peerConn // connections of other nodes and of tools to this controller
	backlog        backlog
	heartbeatConns map[int32]*peerConn // the connections of the last heartbeats, by broker id

	startup          *logdir.Startup             // what was found on disk; nil once the shards have it
	oldJournals      []*oldJournals              // journals of the previous process
	manifests        map[string]*manifest.Writer // by path of the log directory
	outdatedDirs     []string                    // paths of log directories that are older copies
	renewingMark     bool                        // the log directories are getting a new storage mark
	shardsStarted    bool                        // the shards have what was found on disk
	replayedVersions []int64                     // metadata version of each shard
	stalledShards    []bool                      // shards that do not finish their step
	replayWaiters    []replayWaiter
	deletionWaiters  []replayWaiter
	wasReady         bool // see checkReady
	isMetadataStale  bool // see checkStale
	stopping         bool // Shutdown was received

	logEnds  logEndReporter
	counters counters

	hasPublishedSecurity bool // the world has the credentials of the metadata

	stoppingSince time.Duration
	hasStopped    bool // the effect Stopped was emitted
}

// SetReplayed records the metadata version that the shard with this machine index has replayed.
func (c *Controller) SetReplayed(shard int, version int64) {
	c.replayedVersions[shard-1] = version
	c.notifyReplayWaiters()
}

// replayWaiter is a function to call when all shards have replayed a metadata version.
type replayWaiter struct {
	version int64
	done    func()
}

// New returns the controller of a node with this number of shards. It uses rng for all random
// values.
func New(settings *config.Broker, shards int, rng *rand.Rand) *Controller {
	c := &Controller{config: settings, shards: shards, rand: rng, image: meta.NewImage(), offlineDirs: map[string]bool{}, leader: noNode,
		links: map[int32]*machine.Link{}, conns: map[env.ConnID]*peerConn{}, heartbeatConns: map[int32]*peerConn{}, manifests: map[string]*manifest.Writer{}, replayedVersions: make([]int64, shards), stalledShards: make([]bool, shards)}
	c.metadataDir = settings.MetadataDir()
	c.LogLevels, _ = settings.LogLevels()
	c.backlog.byClient = map[wire.Sender]int{}
	c.peerVersions = map[int32]peerVersion{}
	c.deletedDirs = &deletedDirs{c: c, missed: map[env.UUID]int64{}, moved: map[meta.PartitionKey]bool{}}
	c.clock = &clockCheck{c: c}
	c.removalCheck = &removalCheck{c: c}
	c.registration = &registration{c: c, epoch: -1, incarnation: env.NewUUID(rng)}
	for i := range c.replayedVersions {
		c.replayedVersions[i] = -1
	}
	c.authorizer = access.NewAuthorizer(settings, c.image, &c.Machine)
	c.decisions = meta.NewController(c.image, settings, rng)
	c.decisions.SupportedLevels = c.supportedLevels
	machine.AddReceiver(&c.Machine, c)
	machine.AddReceiver[message.Controller](&c.Machine, c)
	return c
}

// noNode is the node id of an unknown node.
const noNode = -1

// Step handles one event.
func (c *Controller) Step(now env.Time, ev env.Event, out *env.Outbox) { c.Run(c, now, ev, out) }

// Event handles an event of the node or of a connection.
func (c *Controller) Event(ev env.Event) {
	switch ev := ev.(type) {
	case env.Started:
		c.decisions.Knobs = c.Out.Knobs
		c.startNode()
	case env.Drained:
		if log := c.replica(); log != nil {
			log.Drained(c.Now, c.Out)
		}
	case env.Shutdown:
		c.shutdown()
	case env.Probe:
		c.probe(ev)
	case env.Stalled:
		c.shardStalled(ev)
	default:
		c.connEvent(ev)
	}
}

// broadcast sends a change to all shards.
func (c *Controller) broadcast(ch message.Change) {
	for i := range c.shards {
		c.Out.Send(i+1, ch)
	}
}

// afterReplay calls done when all shards that are not stalled have replayed the current metadata.
func (c *Controller) afterReplay(done func()) {
	c.replayWaiters = append(c.replayWaiters, replayWaiter{c.image.Version(), done})
	c.notifyReplayWaiters()
}

// AfterDeletions is afterReplay, but also waits for stalled shards: they delete directories by name when they continue.
func (c *Controller) AfterDeletions(done func()) {
	if mutant.On("H25") { // H25: a shard that was stalled removes the directory of a new topic
		c.afterReplay(done)
		return
	}
	c.deletionWaiters = append(c.deletionWaiters, replayWaiter{c.image.Version(), done})
	c.notifyReplayWaiters()
}

// notifyReplayWaiters calls the functions whose version was replayed by the shards that they wait for.
func (c *Controller) notifyReplayWaiters() {
	notifyUpTo(&c.replayWaiters, c.replayedByAllShards)
	notifyUpTo(&c.deletionWaiters, func() int64 { return slices.Min(c.replayedVersions) })
}

// notifyUpTo calls and removes the first waiters, as long as their version is replayed.
func notifyUpTo(waiters *[]replayWaiter, replayed func() int64) {
	for len(*waiters) > 0 && (*waiters)[0].version <= replayed() {
		first := (*waiters)[0]
		*waiters = (*waiters)[1:]
		first.done()
	}
}

// replayedByAllShards returns the latest metadata version that all shards have replayed. A stalled
// shard does not count: if this node is the active controller, it must be able to elect other
// leaders for the partitions of this shard.
func (c *Controller) replayedByAllShards() int64 {
	least := c.image.Version()
	for i, v := range c.replayedVersions {
		if !c.stalledShards[i] {
			least = min(least, v)
		}
	}
	return least
}
