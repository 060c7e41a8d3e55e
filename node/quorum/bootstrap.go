package quorum

import (
	"slices"

	"odradek/node/env"
)

// With controller.quorum.voters, the voters create the quorum themselves when all of them are new.
// The voter with the smallest node id does it, once all others have reported that they have no
// data:
//
//	all voters are empty    -> the first checkpoint, 0-0, with all voters (node id, directory id) -> raft
//	one voter is not empty  -> raft with an empty log: this voter answers vote requests, and waits until a
//	                           leader that counts it among its voters sends a snapshot
//
// So a voter that lost its disk does not create a second quorum; it waits until it is added again.
// This does not protect against several voters losing their disks while the quorum is being
// created: records committed at that time may be lost. Any loss of a majority has this effect.

// founder exchanges hellos with the configured voters, and finds out from them whether this voter
// has to create the quorum.
type founder struct {
	peers         *peers
	history       *History
	configured    []Voter                 // without directory ids
	hellos        map[int32]receivedHello // by node id; only while this voter is empty
	otherClusters map[int32]string        // cluster ids that differ from this one, by node id; the same
	hasStarted    bool                    // the first checkpoint is being written, or was
	candidate     LogEnd                  // of this voter, see bootstrap_adopted.go; zero: none
}

// receivedHello is the latest hello of another voter.
type receivedHello struct {
	from  Voter // the sender, with its directory id
	hello hello
}

// broadcast sends a hello to all other configured voters.
func (f *founder) broadcast(wantsReply bool, out *env.Outbox) {
	for _, v := range f.configured {
		if v.ID != f.peers.self.ID {
			f.sendHello(Voter{ID: v.ID}, wantsReply, f.candidate, out)
		}
	}
}

// sendHello tells another voter whether this one is empty, and which voters it is configured with.
func (f *founder) sendHello(to Voter, wantsReply bool, end LogEnd, out *env.Outbox) {
	h := hello{wantsReply: wantsReply, empty: f.history.Generation == 0, voterIDs: f.configuredIDs()}
	h.candidate = end
	f.peers.send(helloKind, to, h.encode(), out)
}

// configuredIDs returns the sorted node ids of the voters in this node's configuration.
func (f *founder) configuredIDs() (ids []int32) {
	for _, v := range f.configured {
		ids = append(ids, v.ID)
	}
	slices.Sort(ids)
	return ids
}

// bootstrapVoters returns all voters with their directory ids. ok is false unless all of them are
// known to be empty and this one has to create the quorum.
func (f *founder) bootstrapVoters() (voters []Voter, ok bool) {
	ids := f.configuredIDs()
	if !slices.Contains(ids, f.peers.self.ID) || !f.hasBestCandidate() {
		return nil, false
	}
	for _, v := range f.configured {
		if v.ID == f.peers.self.ID {
			v.Dir = f.peers.self.Dir
		} else {
			hello, received := f.hellos[v.ID]
			if !received || !hello.hello.empty || !slices.Equal(hello.hello.voterIDs, ids) {
				return nil, false
			}
			v.Dir = hello.from.Dir
		}
		voters = append(voters, v)
	}
	return voters, true
}

// explainWait logs the voters that prevent the creation of the quorum.
func (f *founder) explainWait(out *env.Outbox) {
	if f.lacksCandidates() {
		out.Logf(env.Warn, "this node has the metadata of Kafka, but most voters are empty: stop them, "+
			`give them the directories that they had with Kafka, and run "odradek adopt"`)
	}
	ids := f.configuredIDs()
	for _, id := range ids {
		switch h, received := f.hellos[id]; {
		case id == f.peers.self.ID:
		case received && !h.hello.empty:
			out.Logf(env.Warn, "node %d has files of Odradek that are older than the metadata of Kafka on this node: "+
				`stop it, run "odradek adopt --undo" and then "odradek adopt" there, and start it `+
				`(docs/operate/adopt.md)`, id)
		case f.candidate.Offset > 0 && (!received || !slices.Equal(h.hello.voterIDs, ids)):
			out.Logf(env.Warn, "the first start after an adoption needs all voters %v, and node %d has not answered, "+
				`or has other voters. Stop Kafka there, run "odradek adopt" and start it: Kafka and Odradek cannot `+
				`be in one cluster. If the voters were being changed, run "odradek adopt --undo" on all nodes, `+
				"and let Kafka complete that", ids, id)
		case !received && f.otherClusters[id] != "":
			out.Logf(env.Warn, "node %d belongs to cluster %s, and this node to %s. "+
				"To add this node to a running cluster, give it that cluster.id or none. "+
				"To found a cluster, set the same cluster.id and controller.quorum.voters on all nodes. "+
				"Empty the log directories of the new nodes before their next start",
				id, f.otherClusters[id], f.peers.clusterID)
		case !received && len(f.otherClusters) > 0:
		case !received:
			out.Logf(env.Warn, "the first start of a cluster needs all voters, and node %d has not answered: "+
				"start it. If controller.quorum.voters of a new cluster is wrong, correct it and "+
				"empty the log directories", id)
		case !slices.Equal(h.hello.voterIDs, ids):
			out.Logf(env.Warn, "node %d has the voters %v, and this node %v: "+
				"set the same controller.quorum.voters on all nodes", id, h.hello.voterIDs, ids)
		}
	}
}

// sendHellos tells all other voters that this one has no data, and asks them for the same
// information.
func (q *Quorum) sendHellos(now env.Time, out *env.Outbox) {
	q.founder.broadcast(true, out)
	if q.ticks == explainWaitTicks {
		q.founder.explainWait(out)
	}
	q.bootstrap(now, out)
}

// explainWaitTicks is the tick at which an empty voter logs for which voters it waits: after 10 s.
const explainWaitTicks = 50 * heartbeatTicks

// IsFounding reports whether this voter has no data and knows of no quorum.
func (q *Quorum) IsFounding() bool {
	return q.log.entries.snapshot == nil && q.rawNode == nil && !q.founder.hasStarted
}

// NoteOtherCluster notes that a configured voter belongs to another cluster, for explainWait.
func (q *Quorum) NoteOtherCluster(node int32, cluster string) {
	if q.IsFounding() && slices.Contains(q.founder.configuredIDs(), node) {
		q.founder.otherClusters[node] = cluster
	}
}

// receiveHello handles a hello. "No data" counts only in a response to this directory id: an older
// hello may have been sent before its sender received any data.
func (q *Quorum) receiveHello(now env.Time, e *envelope, out *env.Outbox) {
	h, err := decodeHello(e.payload)
	if err != nil {
		q.peers.dropped++
		return
	}
	if h.wantsReply {
		q.founder.sendHello(e.from, false, q.endFor(h), out)
	}
	if q.rawNode != nil || q.founder.hasStarted || q.lostVote != nil {
		return
	}
	if !h.empty && h.candidate.compare(q.founder.candidate) < 0 {
		q.founder.hellos[e.from.ID] = receivedHello{e.from, h} // it blocks the start, see bootstrap_adopted.go
		return
	}
	if !h.empty {
		q.startRaft(now, out) // the quorum exists, and its leader may send the log
		return
	}
	if !e.to.Dir.IsZero() {
		q.founder.hellos[e.from.ID] = receivedHello{e.from, h}
		q.bootstrap(now, out)
	}
}

// bootstrap writes the first checkpoint if this voter has to create the quorum, and starts raft.
func (q *Quorum) bootstrap(now env.Time, out *env.Outbox) {
	voters, ok := q.founder.bootstrapVoters()
	if q.founder.hasStarted || !ok || q.log.history.Generation != 0 {
		return
	}
	q.founder.hasStarted = true
	if q.log.candidate != nil {
		q.continueCandidate(now, voters, out)
		return
	}
	c, err := newBootstrapCheckpoint(now.Wall, voters)
	if err != nil {
		q.tasks.fail(now, err, out)
		return
	}
	write := func(t *env.Task) error { return c.write(t, q.options.Dir) }
	q.tasks.start(now, out, write, func(now env.Time, out *env.Outbox) {
		q.log.entries.snapshot, q.log.history.Identity = c, c.history.Identity
		q.startRaft(now, out)
		q.founder.broadcast(false, out)
	})
}

// newBootstrapCheckpoint returns the first checkpoint of a cluster. It contains only the voters.
func newBootstrapCheckpoint(timestamp int64, voters []Voter) (*checkpoint, error) {
	if err := checkVoters(voters); err != nil {
		return nil, err
	}
	c := &checkpoint{index: bootstrapIndex, voters: voters}
	return c, c.build(timestamp, func(func([]byte) bool) {})
}
