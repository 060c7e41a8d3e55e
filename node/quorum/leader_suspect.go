package quorum

import (
	"slices"

	"go.etcd.io/raft/v3"

	"odradek/node/env"
)

// campaignSpacingTicks is the time between the elections that the voters start when all of them
// suspect the same leader. It keeps them from splitting the vote.
const campaignSpacingTicks = 2

// SuspectLeader tells the voter that the leader may have failed, because the connection to it was
// closed. The voter forgets the leader, so that it can vote for another one, and starts an
// election soon. Each voter waits for a different time. If the leader is alive, the other voters
// still follow it and reject raft's pre-vote, so nothing changes.
func (q *Quorum) SuspectLeader(now env.Time, leader int32, out *env.Outbox) {
	if q.tasks.failed != nil || q.rawNode == nil || q.reported.leader != leader || leader == q.options.Self.ID {
		return
	}
	q.callRaft(now, out, q.rawNode.ForgetLeader)
	q.campaignTicks = 1 + campaignSpacingTicks*campaignRank(q.applied.voters, q.options.Self.ID, leader)
	q.processReady(now, out)
}

// campaignRank returns the position of a voter among those that can replace a leader, by node
// id.
func campaignRank(voters []Voter, self, leader int32) int {
	var ids []int32
	for _, v := range voters {
		if v.ID != leader {
			ids = append(ids, v.ID)
		}
	}
	slices.Sort(ids)
	return max(slices.Index(ids, self), 0)
}

// campaignIfDue starts an election when the ticks set by SuspectLeader are over and there is still
// no leader.
func (q *Quorum) campaignIfDue() error {
	if q.campaignTicks == 0 {
		return nil
	}
	q.campaignTicks--
	if q.campaignTicks > 0 || q.rawNode.BasicStatus().Lead != raft.None {
		return nil
	}
	return q.rawNode.Campaign()
}
