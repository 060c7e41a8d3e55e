package metalog

import (
	"cmp"
	"errors"
	"fmt"
	"iter"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/storage/diskio"
	"odradek/node/wire"
)

// NoNode is the node id of an unknown node.
const NoNode = -1

// Log is the metadata log of this node. It applies the committed records to the node's image.
type Log struct {
	Replica   *Replica
	Peers     *Peers
	Pulls     *PullServer
	Observers *Observers
	Guard     *Guard
	Versions  *Versions
	Addresses *Addresses

	node     *local.Node
	listener Listener
	history  *history
	role     *role
	watch    *watch
	prober   *prober
	removal  *removalCheck
	counters counters
}

// Listener gets the changes of the metadata and of the active controller.
type Listener interface {
	// Replaying is called before committed records are applied to the image. It returns the request that has caused
	// them, or nil.
	Replaying(records []meta.Record) *env.Cause
	// Replayed is called when they are applied. epoch is that of the leader that has proposed them.
	Replayed(change message.Change, epoch int32)
	// SnapshotLoaded is called when a snapshot has replaced the image.
	SnapshotLoaded(change message.Change)
	// Progressed is called when Replica.IsCaughtUp may have become true without new records.
	Progressed()
	// Leading is called when this node has become the active controller.
	Leading(epoch int32)
	// Following is called when another node is the active controller, or none. This node may have been it before.
	Following()
	// LeaderChanged is called when an observer has learned of another active controller, or the connection to the
	// active controller has ended.
	LeaderChanged()
}

// New returns the metadata log of a node. It does not touch the disk before Open.
func New(node *local.Node, dirs *logdir.Set, listener Listener) *Log {
	replica := &Replica{node: node, dirs: dirs}
	history := &history{node: node, dirs: dirs}
	guard := &Guard{node: node, dirs: dirs, replica: replica, history: history, aheadNodes: map[int32]*aheadNode{}}
	peers := &Peers{
		node: node, replica: replica, guard: guard, onLeaderLost: listener.LeaderChanged,
		leader: NoNode, links: map[int32]*machine.Link{},
	}
	versions := &Versions{node: node, replica: replica, byNode: map[int32]peerVersion{}}
	observers := &Observers{node: node, replica: replica, byNode: map[int32]*observerState{}, hadVote: map[int32]bool{}}
	watch := &watch{node: node, replica: replica, peers: peers, guard: guard, history: history, observers: observers}
	l := &Log{
		Replica: replica, Peers: peers, Observers: observers, Guard: guard, Versions: versions,
		Addresses: &Addresses{node: node, replica: replica, peers: peers, guard: guard, refused: map[int32]string{}},
		Pulls: &PullServer{
			node: node, replica: replica, peers: peers, guard: guard, versions: versions, observers: observers,
		},
		node: node, listener: listener, history: history, watch: watch,
		prober:  &prober{node: node, replica: replica, peers: peers, guard: guard, history: history},
		removal: &removalCheck{node: node, replica: replica, peers: peers, guard: guard},
	}
	l.role = &role{
		node: node, dirs: dirs, replica: replica, history: history, guard: guard, watch: watch,
		owner: l, onStarted: listener.Progressed,
		newPuller: func() *puller {
			return &puller{
				node: node, replica: replica, peers: peers, guard: guard, versions: versions, watch: watch,
				onLeaderChange: listener.LeaderChanged, onProgress: listener.Progressed,
				scope: node.NewScope(), links: map[string]*machine.Link{},
			}
		},
	}
	return l
}

// Open reads the history and opens the log, in its role.
func (l *Log) Open(t *env.Task) error {
	if err := l.history.read(t); err != nil {
		return err
	}
	return l.role.openInOnlineDir(t)
}

// Start joins the quorum. From now on Tick and Check must be called every quorum.TickInterval.
func (l *Log) Start() {
	l.watch.noteLeader()
	l.role.join()
}

// Tick advances the replica, or looks for the replacement of a damaged one.
func (l *Log) Tick() {
	l.Replica.tick()
	l.role.checkDamage()
}

// Check compares this node with the quorum, reports problems, and changes the role if necessary.
func (l *Log) Check() {
	l.history.save()
	l.Guard.tick()
	l.watch.tick(l.role.damage() != nil)
	l.prober.tick(l.watch.ticks)
	l.removal.tick()
	l.Addresses.tick()
	l.Observers.noteVoters()
	l.role.switchIfDue()
}

// CheckHealth returns nil if the metadata can change and reach this node, and else the reason and the remedy.
func (l *Log) CheckHealth() error { return cmp.Or(l.role.damage(), l.watch.checkQuorum()) }

// IsSuperseded reports whether this node has met a recovered log, and is about to stop.
func (l *Log) IsSuperseded() bool { return l.history.isSuperseded() }

// Closer returns a function that saves the history and closes the log; nil while the log is not open.
func (l *Log) Closer() func(*env.Task) error {
	log := l.Replica.current()
	if log == nil {
		return nil
	}
	return func(t *env.Task) error {
		l.history.close(t)
		return log.Close(t)
	}
}

// ReceiveRaft passes a message to the quorum. sender is nil if it is unknown.
func (l *Log) ReceiveRaft(r *wire.RaftRequest, sender *Position) {
	q := l.Replica.Voter()
	if q == nil || !l.Versions.acceptsRaft(r) {
		return
	}
	l.counters.received++
	l.counters.receivedBytes += int64(len(r.Frame))
	if err := q.Receive(l.node.Now, r.Frame, l.node.Out); err != nil && sender != nil {
		l.Guard.noteConflict(*sender, err)
	}
}

// The following methods implement quorum.Owner.

// Send sends a frame of the quorum to another controller.
func (l *Log) Send(to int32, frame []byte, _ *env.Outbox) {
	if m := l.Replica.monitor; m != nil {
		m.Sending(frame)
	}
	if link := l.Peers.linkTo(to); link != nil {
		l.counters.sent++
		l.counters.sentBytes += int64(len(frame))
		req := &wire.RaftRequest{Frame: frame}
		req.Tags = l.Versions.tags()
		link.Post(wire.AppendRequest(nil, 0, "odradek", l.Guard.withPosition(req)))
	}
}

// Committed applies committed records to the image.
func (l *Log) Committed(_ env.Time, first int64, values [][]byte, epoch int32, out *env.Outbox) {
	if first+int64(len(values)) <= l.node.Image.Version()+1 || l.node.HasStopped() {
		return // already replayed: the log was reopened
	}
	records := make([]meta.Record, len(values))
	for i, v := range values {
		r, err := meta.Decode(v)
		if err != nil {
			l.node.Stop(fmt.Errorf("cannot read record %d of the metadata log: %w", first+int64(i), err))
			return
		}
		records[i] = r
	}
	cause := l.listener.Replaying(records)
	out.For(cause, func() { l.replay(first, records) })
	if l.node.HasStopped() {
		return
	}
	l.Replica.lastEpoch = epoch
	l.counters.countCommitted(l.node.Now.Mono, records, l.Replica.IsLeading())
	l.listener.Replayed(message.Change{First: first, Records: records, Cause: cause}, epoch)
}

// CommittedControl advances the version of the image, as a snapshot does that ends with the batch. So nodes with the
// same log have the same version, and can wait for each other's. An image without records keeps the version -1.
func (l *Log) CommittedControl(now env.Time, last int64, epoch int32, out *env.Outbox) {
	if l.node.Image.Version() >= 0 {
		l.Committed(now, last, [][]byte{meta.Encode(nil, &meta.NoOpRecord{})}, epoch, out)
	}
}

// replay applies committed records to the image. It stops the node if one does not fit.
func (l *Log) replay(first int64, records []meta.Record) {
	image := l.node.Image
	for i, r := range records {
		if err := image.Replay(first+int64(i), r); err != nil {
			l.node.Stop(fmt.Errorf("the metadata log is inconsistent: %w. "+
				"If other controllers have a working quorum, run %s. Otherwise %s", err, joinCommand, recoverAdvice))
			return
		}
	}
}

// Leading makes this node the active controller.
func (l *Log) Leading(_ env.Time, epoch int32, out *env.Outbox) {
	out.Logf(env.Info, "this node is the active controller, epoch %d", epoch)
	l.Peers.setLeader(l.node.ID())
	l.Replica.isLeading = true
	l.Guard.forgetAheadNodes()
	l.listener.Leading(epoch)
}

// Following is called when another node is the active controller, or none is known.
func (l *Log) Following(_ env.Time, leader, epoch int32, out *env.Outbox) {
	if leader == NoNode {
		out.Logf(env.Info, "no active controller is known, epoch %d: waiting for an election", epoch)
	} else {
		out.Logf(env.Info, "the active controller is node %d, epoch %d", leader, epoch)
	}
	l.Peers.setLeader(leader)
	l.Replica.isLeading = false
	l.listener.Following()
}

// LoadSnapshot replaces the image.
func (l *Log) LoadSnapshot(_ env.Time, end int64, _ int32, values iter.Seq[[]byte], _ *env.Outbox) {
	image := l.node.Image
	if end <= image.Version()+1 {
		return
	}
	var records []meta.Record
	for v := range values {
		r, err := meta.Decode(v)
		if err != nil {
			l.node.Stop(fmt.Errorf("cannot read the metadata snapshot at offset %d: %w", end, err))
			return
		}
		records = append(records, r)
	}
	*image = *meta.ImageFromSnapshot(image.ClusterID, end, records)
	l.listener.SnapshotLoaded(message.Change{IsSnapshot: true, First: end - int64(len(records)), Records: records})
}

// Snapshot returns the image as records.
func (l *Log) Snapshot() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for r := range l.node.Image.Records() {
			if !yield(meta.Encode(nil, r)) {
				return
			}
		}
	}
}

// Failed is called when the log cannot be used any more.
func (l *Log) Failed(_ env.Time, err error, _ *env.Outbox) {
	if errors.Is(err, diskio.ErrNewerFormat) {
		err = tooOld(l.node.Config, err)
	}
	if !l.node.IsShuttingDown() {
		l.role.fail(explainHistory(l.Replica.path(), err))
	}
}

// History returns what this node knows to be committed. It grows in place.
func (l *Log) History() *quorum.History { return &l.history.known }
