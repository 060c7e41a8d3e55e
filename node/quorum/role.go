package quorum

import (
	"errors"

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
	if err := makeDir(t, o.Dir); err != nil {
		return false, err
	}
	state, log, err := readDirectory(t, o)
	if err != nil {
		return false, err
	}
	c := log.entries.snapshot
	switch {
	case log.candidate != nil && !state.demoted:
		return true, nil
	case state.hasVoted || state.demoted || c == nil:
		return state.hasVoted, nil
	case containsVoter(c.voters, o.Self):
		return true, nil
	}
	if err := log.open(t, newTaskRunner(o), o.Rand, func(env.Time, *env.Outbox) {}); err != nil {
		return false, err
	}
	err = log.readEntries(t)
	return log.entries.namesVoterAfter(0, o.Self), errors.Join(err, log.segments.Close(t))
}

// MakeVoter turns the directory of a closed Observer into that of a voter. From then on the log
// may contain uncommitted entries, so OpenObserver refuses the directory.
func MakeVoter(t *env.Task, o Options) error {
	state, _, err := readDirectory(t, o)
	if err != nil || state.hasVoted {
		return err
	}
	state.saved.missingIndex = 0 // the node was removed and added again, see MayVote
	return state.writeSaved(t, false)
}

// MakeObserver turns the directory of a closed Quorum, for which ShouldObserve was true, into that
// of an observer. The file quorum-state keeps term and vote, in case the node becomes a voter
// again. Without this file the directory would look like that of a voter that lost it.
func MakeObserver(t *env.Task, o Options) error {
	state, _, err := readDirectory(t, o)
	if err != nil || state.demoted {
		return err
	}
	return state.writeSaved(t, true)
}
