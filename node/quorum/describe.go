package quorum

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/tracker"

	"odradek/node/env"
)

// Description is the state of the quorum as DescribeQuorum reports it (KIP-595, KIP-836).
type Description struct {
	Leader        int32 // node id; -1: unknown
	Epoch         int32
	HighWatermark int64
	Voters        []Replica
	DroppedFrames int64 // frames that were damaged, or meant for another cluster or directory
}

// Replica is the progress of one voter. Only the leader knows more than the field Voter.
type Replica struct {
	Voter        Voter
	LogEndOffset int64 // -1: unknown
	LastFetch    int64 // wall clock of the last response, in ms; -1: unknown
	LastCaughtUp int64 // wall clock when it last had the whole log of the leader, in ms; -1: unknown
}

// Describe returns the state of the quorum.
func (q *Quorum) Describe(now env.Time) Description {
	d := Description{
		Leader: q.reported.leader, Epoch: q.reported.epoch, HighWatermark: q.applied.highWatermark,
		DroppedFrames: q.peers.dropped,
	}
	for _, p := range q.progress() {
		switch {
		case q.leader.term == 0:
			d.Voters = append(d.Voters, Replica{p.voter, -1, -1, -1})
		case p.voter.equals(q.options.Self):
			d.Voters = append(d.Voters, Replica{p.voter, q.leader.nextOffset, now.Wall, now.Wall})
		default:
			d.Voters = append(d.Voters, q.leader.describeFollower(p))
		}
	}
	return d
}

// progress is the index up to which a voter's log is known to match the log of this leader.
type progress struct {
	voter Voter
	match uint64 // index of the last entry that is known to be in the voter's log
	end   int64  // offset after that entry; -1: unknown
}

// progress returns how much of this leader's log each voter is known to have, in the order of
// Voters.
func (q *Quorum) progress() []progress {
	all := make([]progress, len(q.applied.voters))
	for i, v := range q.applied.voters {
		all[i] = progress{voter: v, end: q.log.entries.offsetAfter(0)}
	}
	if q.rawNode == nil {
		return all
	}
	q.rawNode.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
		for i := range all {
			if all[i].voter.raftID() == id {
				all[i].match, all[i].end = p.Match, q.log.entries.offsetAfter(p.Match)
			}
		}
	})
	return all
}

// Status is what the metrics show of a node's metadata log.
type Status struct {
	Epoch                 int32 // the last one in which the node was a voter
	Vote                  int32 // node id that it voted for in that epoch; -1: none
	HighWatermark, LogEnd int64
}

// Status returns the state of this voter.
func (q *Quorum) Status() Status {
	votedFor, _ := q.voterByRaftID(q.state.saved.vote)
	return newStatus(q.state.saved, votedFor, q.applied)
}

// Status returns the state of this observer.
func (o *Observer) Status() Status { return newStatus(o.state.saved, o.state.votedFor, o.applied) }

func newStatus(saved voterState, votedFor Voter, applied *applier) Status {
	s := Status{Epoch: int32(saved.term), Vote: -1}
	s.HighWatermark, s.LogEnd = applied.highWatermark, applied.log.entries.endOffset()
	if saved.vote == votedFor.raftID() {
		s.Vote = votedFor.ID
	}
	return s
}
