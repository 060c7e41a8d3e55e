package quorum

import (
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/storage/diskio"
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

// receivedHello is the latest hello of another voter.
type receivedHello struct {
	from  Voter // the sender, with its directory id
	hello hello
}

// sendHellos tells all other voters that this one has no data, and asks them for the same
// information.
func (q *Quorum) sendHellos(now env.Time, out *env.Outbox) {
	for _, v := range q.options.Voters {
		if v.ID != q.options.Self.ID {
			q.sendHello(Voter{ID: v.ID}, true, out)
		}
	}
	if q.ticks == explainWaitTicks {
		q.explainWait(out)
	}
	q.bootstrap(now, out)
}

// explainWaitTicks is the tick at which an empty voter logs for which voters it waits: after 10 s.
const explainWaitTicks = 50 * heartbeatTicks

// explainWait logs the voters that prevent the creation of the quorum.
func (q *Quorum) explainWait(out *env.Outbox) {
	ids := q.configuredIDs()
	for _, id := range ids {
		switch h, received := q.hellos[id]; {
		case id == q.options.Self.ID:
		case !received && q.otherClusters[id] != "":
			out.Logf(env.Warn, "node %d belongs to cluster %s, and this node to %s. To add this node to a running cluster, give it that "+
				"cluster.id or none. To found a cluster, set the same cluster.id and controller.quorum.voters on all nodes. "+
				"Empty the log directories of the new nodes before their next start", id, q.otherClusters[id], q.options.ClusterID)
		case !received && len(q.otherClusters) > 0:
		case !received:
			out.Logf(env.Warn, "the first start of a cluster needs all voters, and node %d has not answered: start it. "+
				"If controller.quorum.voters of a new cluster is wrong, correct it and empty the log directories", id)
		case !slices.Equal(h.hello.voterIDs, ids):
			out.Logf(env.Warn, "node %d has the voters %v, and this node %v: set the same controller.quorum.voters on all nodes", id, h.hello.voterIDs, ids)
		}
	}
}

// IsFounding reports whether this voter has no data and knows of no quorum.
func (q *Quorum) IsFounding() bool {
	return q.entries.snapshot == nil && q.rawNode == nil && !q.bootstrapping
}

// NoteOtherCluster notes that a configured voter belongs to another cluster, for explainWait.
func (q *Quorum) NoteOtherCluster(node int32, cluster string) {
	if q.IsFounding() && slices.Contains(q.configuredIDs(), node) {
		q.otherClusters[node] = cluster
	}
}

// sendHello tells another voter whether this one is empty, and which voters it is configured with.
func (q *Quorum) sendHello(to Voter, wantsReply bool, out *env.Outbox) {
	h := hello{wantsReply: wantsReply, empty: q.history.Generation == 0, voterIDs: q.configuredIDs()}
	q.send(helloKind, to, h.encode(), out)
}

// configuredIDs returns the sorted node ids of the voters in this node's configuration.
func (q *Quorum) configuredIDs() (ids []int32) {
	for _, v := range q.options.Voters {
		ids = append(ids, v.ID)
	}
	slices.Sort(ids)
	return ids
}

// receiveHello handles a hello. "No data" counts only in a response to this directory id: an older
// hello may have been sent before its sender received any data.
func (q *Quorum) receiveHello(now env.Time, e *envelope, out *env.Outbox) {
	h, err := decodeHello(e.payload)
	if err != nil {
		q.droppedFrames++
		return
	}
	if h.wantsReply {
		q.sendHello(e.from, false, out)
	}
	if q.rawNode != nil || q.bootstrapping || q.lostVote != nil {
		return
	}
	if !h.empty {
		q.startRaft(now, out) // the quorum exists, and its leader may send the log
		return
	}
	if !e.to.Dir.IsZero() {
		q.hellos[e.from.ID] = receivedHello{e.from, h}
		q.bootstrap(now, out)
	}
}

// bootstrap writes the first checkpoint if this voter has to create the quorum, and starts raft.
func (q *Quorum) bootstrap(now env.Time, out *env.Outbox) {
	voters, ok := q.bootstrapVoters()
	if q.bootstrapping || !ok || q.history.Generation != 0 {
		return
	}
	q.bootstrapping = true
	c, err := newBootstrapCheckpoint(now.Wall, voters)
	if err != nil {
		q.fail(now, err, out)
		return
	}
	q.startTask(now, out, func(t *env.Task) error {
		return diskio.ReplaceFile(t, path.Join(q.options.Dir, c.name()), c.file)
	}, func(now env.Time, out *env.Outbox) {
		q.entries.snapshot, q.history.Identity = c, c.history.Identity
		q.startRaft(now, out)
		for _, v := range q.options.Voters {
			if v.ID != q.options.Self.ID {
				q.sendHello(Voter{ID: v.ID}, false, out)
			}
		}
	})
}

// bootstrapVoters returns all voters with their directory ids. ok is false unless all of them are
// known to be empty and this one has the smallest node id.
func (q *Quorum) bootstrapVoters() (voters []Voter, ok bool) {
	ids := q.configuredIDs()
	if len(ids) == 0 || ids[0] != q.options.Self.ID {
		return nil, false
	}
	for _, v := range q.options.Voters {
		if v.ID == q.options.Self.ID {
			v.Dir = q.options.Self.Dir
		} else {
			hello, received := q.hellos[v.ID]
			if !received || !slices.Equal(hello.hello.voterIDs, ids) {
				return nil, false
			}
			v.Dir = hello.from.Dir
		}
		voters = append(voters, v)
	}
	return voters, true
}

// newBootstrapCheckpoint returns the first checkpoint of a cluster. It contains only the voters.
func newBootstrapCheckpoint(timestamp int64, voters []Voter) (*checkpoint, error) {
	if err := checkVoters(voters); err != nil {
		return nil, err
	}
	c := &checkpoint{index: bootstrapIndex, voters: voters}
	return c, c.build(timestamp, func(func([]byte) bool) {})
}
