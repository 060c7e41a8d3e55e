package quorum

import (
	"errors"
	"slices"

	"odradek/node/env"
)

// With controller.quorum.bootstrap.servers (a dynamic quorum, KIP-853), "odradek format" writes
// the first checkpoint with the voters into the directory of each voter before it is started:
//
//	__cluster_metadata-0/00000000000000000000-0000000000.checkpoint

// BootstrapCheckpoint returns the name and the content of this file. All voters need a directory
// id and an endpoint, or the error is ErrVoters. The timestamp is in ms.
func BootstrapCheckpoint(timestamp int64, voters []Voter) (name string, file []byte, err error) {
	for _, v := range voters {
		if v.Dir.IsZero() || len(v.Endpoints) == 0 {
			return "", nil, errors.Join(ErrVoters, errors.New(v.String()+" needs a directory id and an endpoint"))
		}
	}
	c, err := newBootstrapCheckpoint(timestamp, voters)
	if err != nil {
		return "", nil, err
	}
	return c.name(), c.file, nil
}

// HasVote reports whether a directory belongs to a voter: its quorum-state says so, or it has none
// and its checkpoint or log names this node. Such a log may contain uncommitted entries.
func HasVote(t *env.Task, o Options) (bool, error) {
	q := newQuorum(o)
	if err := makeDir(t, o.Dir); err != nil {
		return false, err
	}
	hasVoted, err := q.readStateAndCheckpoint(t)
	if err != nil {
		return false, err
	}
	c := q.entries.snapshot
	switch {
	case hasVoted || q.demoted || c == nil:
		return hasVoted, nil
	case containsVoter(c.voters, o.Self):
		return true, nil
	}
	if err := q.openLog(t); err != nil {
		return false, err
	}
	err = q.readLog(t)
	isNamed := slices.ContainsFunc(q.entries.list, func(e *entry) bool { return containsVoter(e.voters, o.Self) })
	return isNamed, errors.Join(err, q.log.Close(t))
}

// MakeVoter turns the directory of a closed Observer into that of a voter. From then on the log
// may contain uncommitted entries, so OpenObserver refuses the directory.
func MakeVoter(t *env.Task, o Options) error {
	q := newQuorum(o)
	if hasVoted, err := q.readStateAndCheckpoint(t); err != nil || hasVoted {
		return err
	}
	q.entries.saved.missingIndex = 0 // the node was removed and added again, see MayVote
	return q.writeState(t, false)
}

// MakeObserver turns the directory of a closed Quorum, for which ShouldObserve was true, into that
// of an observer. The file quorum-state keeps term and vote, in case the node becomes a voter
// again. Without this file the directory would look like that of a voter that lost it.
func MakeObserver(t *env.Task, o Options) error {
	q := newQuorum(o)
	if _, err := q.readStateAndCheckpoint(t); err != nil || q.demoted {
		return err
	}
	return q.writeState(t, true)
}
