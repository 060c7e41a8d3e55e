package quorum

import (
	"errors"
	"fmt"
	"path"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/diskio"
)

// Term and vote are kept in two files with the same content, because tools for Kafka delete
// quorum-state (Strimzi does before every start). Both are durable before a message depends on them,
// so either one is enough:
//
//	one is missing, damaged or older --> the other one counts, and both are written again
//	both are                         --> the other voters are asked for their terms (lost_vote.go)
const (
	stateFile = "quorum-state" // as in Kafka

	// StateCopyFile is the name of the second file. The first release does not update it.
	StateCopyFile = "odradek-quorum-state"
)

// readState reads the newer one of quorum-state and its copy. hasVoted is false if neither is
// intact, or if the node is an observer now.
func (q *Quorum) readState(t *env.Task) (hasVoted bool, err error) {
	intact := map[string]storedState{}
	var newest storedState
	for _, name := range []string{stateFile, StateCopyFile} {
		b, err := diskio.ReadFile(t, path.Join(q.options.Dir, name))
		if errors.Is(err, env.ErrNotExist) {
			continue
		}
		if err != nil {
			return false, err
		}
		s, err := parseState(b)
		if err != nil || (name == StateCopyFile && mutant.On("N1")) { // N1: term and vote are in one place only
			continue
		}
		if len(intact) == 0 || s.isNewerThan(newest) {
			newest = s
		}
		intact[name] = s
	}
	if len(intact) == 0 {
		return false, nil
	}
	q.entries.saved, q.hasVoted, q.demoted = newest.voterState, !newest.observes, newest.observes
	q.stateSequence, q.staleStateFile = newest.sequence, ""
	if newest.vote != 0 {
		q.senders[newest.vote] = newest.votedFor // its identity is needed to write the file again
	}
	for _, name := range []string{stateFile, StateCopyFile} {
		if s, ok := intact[name]; !ok || newest.isNewerThan(s) {
			q.staleStateFile = name
		}
	}
	return q.hasVoted, nil
}

// repairStateFiles writes both files again if readState found one missing, damaged or older.
func (q *Quorum) repairStateFiles(t *env.Task) error {
	if q.staleStateFile == "" {
		return nil
	}
	t.Out().Logf(env.Info, "%s/%s is missing or not current: it is written from the other copy of term and vote",
		q.options.Dir, q.staleStateFile)
	return q.rewriteStateFiles(t)
}

// rewriteStateFiles writes both files at a start. On a full disk it deletes a stale one instead, so
// that it cannot count after a loss of the other.
func (q *Quorum) rewriteStateFiles(t *env.Task) error {
	err := q.writeState(t, q.demoted)
	if !errors.Is(err, env.ErrNoSpace) {
		return err
	}
	if q.staleStateFile == "" {
		return nil
	}
	file := path.Join(q.options.Dir, q.staleStateFile)
	if done := t.Do(env.Disk{Kind: env.Remove, Path: file}); done.Err != nil {
		return fmt.Errorf("remove %s: %w", file, done.Err)
	}
	return t.Do(env.Disk{Kind: env.SyncDir, Path: q.options.Dir}).Err
}

// writeState writes the saved state to both files.
func (q *Quorum) writeState(t *env.Task, observes bool) error {
	return q.writeStateFiles(t, q.entries.saved, observes)
}

// writeStateFiles makes a state durable in quorum-state, and then in its copy.
func (q *Quorum) writeStateFiles(t *env.Task, p voterState, observes bool) error {
	votedFor, isKnown := q.voterByRaftID(p.vote)
	if p.vote != 0 && !isKnown {
		return fmt.Errorf("write %s: a vote for the unknown voter %x", stateFile, p.vote)
	}
	q.stateSequence++
	b, err := storedState{p, votedFor, observes, q.stateSequence}.encode()
	if err != nil {
		return err
	}
	if err := diskio.ReplaceFile(t, path.Join(q.options.Dir, stateFile), b); err != nil {
		return err
	}
	return diskio.ReplaceFile(t, path.Join(q.options.Dir, StateCopyFile), b)
}
