package quorum

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"odradek/node/env"
)

// Description is the state of the quorum as DescribeQuorum reports it (KIP-595, KIP-836).
type Description struct {
	Leader        int32 // node id; -1: unknown
	Epoch         int32
	HighWatermark int64
	Voters        []Replica
	DroppedFrames int64 // see Quorum.DroppedFrames
}

// Replica is the progress of one voter. Only the leader knows more than the field Voter.
type Replica struct {
	Voter        Voter
	LogEndOffset int64 // -1: unknown
	LastFetch    int64 // wall clock of the last response, in ms; -1: unknown
	LastCaughtUp int64 // wall clock when it last had the whole log of the leader, in ms; -1: unknown
}

// fetchTime is when a voter last responded and when it was last caught up; wall clock, in ms.
type fetchTime struct{ last, caughtUp int64 }

// Describe returns the state of the quorum.
func (q *Quorum) Describe(now env.Time) Description {
	d := Description{Leader: q.reported.leader, Epoch: q.reported.epoch, HighWatermark: q.highWatermark, DroppedFrames: q.droppedFrames}
	progress := q.progress()
	for i, v := range q.voters {
		r := Replica{v, -1, -1, -1}
		if q.leaderTerm != 0 {
			r = q.replica(now, progress[i])
		}
		d.Voters = append(d.Voters, r)
	}
	return d
}

// replica returns the progress of one voter.
func (q *Quorum) replica(now env.Time, p progress) Replica {
	if p.voter.equals(q.options.Self) {
		return Replica{p.voter, q.nextOffset, now.Wall, now.Wall}
	}
	r := Replica{p.voter, q.entries.offsetAfter(p.match), -1, -1}
	if at, ok := q.fetchTimes[p.voter.raftID()]; ok {
		r.LastFetch, r.LastCaughtUp = at.last, at.caughtUp
	}
	return r
}

// recordFetch notes the time of a follower's response. In Kafka followers fetch; here the response
// to an append or a heartbeat has the same meaning.
func (q *Quorum) recordFetch(now env.Time, m *pb.Message) {
	if q.leaderTerm == 0 || q.failed != nil || m.GetType() != pb.MsgAppResp && m.GetType() != pb.MsgHeartbeatResp {
		return
	}
	at, ok := q.fetchTimes[m.GetFrom()]
	if !ok {
		at.caughtUp = -1
	}
	at.last = now.Wall
	for _, p := range q.progress() {
		if p.voter.raftID() == m.GetFrom() && q.entries.offsetAfter(p.match) == q.nextOffset {
			at.caughtUp = now.Wall
		}
	}
	q.fetchTimes[m.GetFrom()] = at
}

// progress is the index up to which a voter's log is known to match the log of this leader.
type progress struct {
	voter Voter
	match uint64 // index of the last entry that is known to be in the voter's log
}

// progress returns how much of this leader's log each voter is known to have, in the order of
// Quorum.voters.
func (q *Quorum) progress() []progress {
	all := make([]progress, len(q.voters))
	for i, v := range q.voters {
		all[i].voter = v
	}
	if q.rawNode == nil {
		return all
	}
	q.rawNode.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
		for i := range all {
			if all[i].voter.raftID() == id {
				all[i].match = p.Match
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
	s := Status{Epoch: int32(q.entries.saved.term), Vote: -1, HighWatermark: q.highWatermark, LogEnd: q.entries.endOffset()}
	if v, ok := q.voterByRaftID(q.entries.saved.vote); ok {
		s.Vote = v.ID
	}
	return s
}

// Status returns the state of this observer.
func (o *Observer) Status() Status { return o.quorum.Status() }
