package quorum

import (
	"fmt"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"odradek/node/env"
	"odradek/node/probe"
)

// AddVoter proposes to add a voter. It should be running, and may be empty. An old voter with the
// same node id and another directory id must be removed first. The voter is added as soon as
// Voters returns it. Errors: those of Propose; ErrBusy also while another change of voters is not
// yet committed; ErrVoters if the resulting set is invalid.
func (q *Quorum) AddVoter(now env.Time, v Voter, out *env.Outbox) error {
	if v.Dir.IsZero() {
		return fmt.Errorf("%w: %v has no directory id", ErrVoters, v)
	}
	return q.proposeVoters(now, append(slices.Clone(q.applied.voters), v), out)
}

// RemoveVoter proposes to remove a voter. A leader that removes itself resigns afterwards.
func (q *Quorum) RemoveVoter(now env.Time, v Voter, out *env.Outbox) error {
	if !containsVoter(q.applied.voters, v) {
		return fmt.Errorf("%w: %v is not a voter", ErrVoters, v)
	}
	return q.proposeVoters(now, slices.DeleteFunc(slices.Clone(q.applied.voters), v.equals), out)
}

// UpdateVoter proposes other endpoints for a voter. It has the errors of AddVoter.
func (q *Quorum) UpdateVoter(now env.Time, v Voter, out *env.Outbox) error {
	voters := q.Voters()
	at := slices.IndexFunc(voters, v.equals)
	if at < 0 {
		return fmt.Errorf("%w: %v is not a voter", ErrVoters, v)
	}
	if q.leader.isLeaving { // see Propose
		return ErrNotLeader
	}
	voters[at] = v
	return q.proposeVoters(now, voters, out)
}

// Voters returns the voters after the last change that was committed and applied here.
func (q *Quorum) Voters() []Voter { return slices.Clone(q.applied.voters) }

// VotersInLog returns all voters that are named in the log, committed or not. For each node id the
// latest entry counts. A candidate may be named only in an uncommitted entry, and it has to
// receive the response to its vote request.
func (q *Quorum) VotersInLog() []Voter {
	all := slices.Clone(q.applied.voters)
	if len(all) == 0 && q.founder.candidate.Offset > 0 {
		all = slices.Clone(q.founder.configured)
	}
	for _, e := range q.log.entries.list {
		for _, v := range e.voters {
			all = append(slices.DeleteFunc(all, func(x Voter) bool { return x.ID == v.ID }), v)
		}
	}
	return all
}

// proposeVoters proposes a new set of voters that differs from the current one by one voter.
func (q *Quorum) proposeVoters(now env.Time, voters []Voter, out *env.Outbox) error {
	if err := q.checkLeading(); err != nil {
		return err
	}
	if err := checkVoters(voters); err != nil {
		return err
	}
	if q.applied.highWatermark < q.leader.voterChangeEnd {
		probe.Reach("quorum: a change of the voters is requested during another one")
		return fmt.Errorf("%w: another change of voters is in progress", ErrBusy)
	}
	batch := controlBatch(q.leader.nextPosition(), controlRecord(kraftVoters, now.Wall, encodeVoters(voters)))
	c := confChange(q.applied.voters, voters)
	if len(c.Changes) == 0 { // only endpoints differ; raft would drop an empty change
		c.Changes = []*pb.ConfChangeSingle{{Type: pb.ConfChangeUpdateNode.Enum()}}
	}
	c.Context = batch
	end, err := q.propose(now, batch, func() error { return q.rawNode.ProposeConfChange(c) }, out)
	if err == nil {
		q.leader.voterChangeEnd, q.leader.isLeaving = end, !containsVoter(voters, q.options.Self)
		probe.When(q.leader.isLeaving, "quorum: a leader removes itself")
	}
	return err
}

// confChange returns the change of raft's configuration from one set of voters to another.
func confChange(before, after []Voter) *pb.ConfChangeV2 {
	c := &pb.ConfChangeV2{}
	addMissing := func(kind pb.ConfChangeType, voters, others []Voter) {
		for _, v := range voters {
			if !containsVoter(others, v) {
				c.Changes = append(c.Changes, &pb.ConfChangeSingle{Type: kind.Enum(), NodeId: new(v.raftID())})
			}
		}
	}
	addMissing(pb.ConfChangeAddNode, after, before)
	addMissing(pb.ConfChangeRemoveNode, before, after)
	return c
}
