package quorum

import (
	"errors"
	"fmt"
	"path"

	"odradek/node/env"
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

	// StateCopyFile is the name of the second file.
	StateCopyFile = "odradek-quorum-state"
)

// stateFiles are quorum-state and its copy. If neither is intact, hasVoted and demoted are false.
type stateFiles struct {
	dir      string
	saved    voterState
	votedFor Voter  // of the state that was read
	hasVoted bool   // the files are those of a voter
	demoted  bool   // the files say that this node was a voter and became an observer
	sequence uint64 // of the last write
	stale    string // the file that was missing, damaged or older than the other when they were read
}

// readStateFiles reads the newer one of quorum-state and its copy.
func readStateFiles(t *env.Task, dir string) (*stateFiles, error) {
	intact := map[string]storedState{}
	var newest storedState
	for _, name := range []string{stateFile, StateCopyFile} {
		b, err := diskio.ReadFile(t, path.Join(dir, name))
		if errors.Is(err, env.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		s, err := parseState(b)
		if err != nil {
			continue
		}
		if len(intact) == 0 || s.isNewerThan(newest) {
			newest = s
		}
		intact[name] = s
	}
	if len(intact) == 0 {
		return &stateFiles{dir: dir}, nil
	}
	f := &stateFiles{
		dir: dir, saved: newest.voterState, votedFor: newest.votedFor,
		hasVoted: !newest.observes, demoted: newest.observes, sequence: newest.sequence,
	}
	for _, name := range []string{stateFile, StateCopyFile} {
		if s, ok := intact[name]; !ok || newest.isNewerThan(s) {
			f.stale = name
		}
	}
	return f, nil
}

// repair writes both files again if readStateFiles found one missing, damaged or older.
func (f *stateFiles) repair(t *env.Task) error {
	if f.stale == "" {
		return nil
	}
	t.Out().Logf(env.Info, "%s/%s is missing or not current: it is written from the other copy of term and vote",
		f.dir, f.stale)
	return f.rewrite(t)
}

// rewrite writes both files at a start. On a full disk it deletes a stale one instead, so
// that it cannot count after a loss of the other.
func (f *stateFiles) rewrite(t *env.Task) error {
	err := f.writeSaved(t, f.demoted)
	if !errors.Is(err, env.ErrNoSpace) {
		return err
	}
	if f.stale == "" {
		return nil
	}
	file := path.Join(f.dir, f.stale)
	if done := t.Do(env.Disk{Kind: env.Remove, Path: file}); done.Err != nil {
		return fmt.Errorf("remove %s: %w", file, done.Err)
	}
	return t.Do(env.Disk{Kind: env.SyncDir, Path: f.dir}).Err
}

// writeSaved writes the state that was read to both files. It must have the same vote, or none.
func (f *stateFiles) writeSaved(t *env.Task, observes bool) error {
	return f.write(t, f.saved, f.votedFor, observes)
}

// write makes a state durable in quorum-state, and then in its copy. It does not change saved.
func (f *stateFiles) write(t *env.Task, p voterState, votedFor Voter, observes bool) error {
	f.sequence++
	b, err := storedState{p, votedFor, observes, f.sequence}.encode()
	if err != nil {
		return err
	}
	if err := diskio.ReplaceFile(t, path.Join(f.dir, stateFile), b); err != nil {
		return err
	}
	return diskio.ReplaceFile(t, path.Join(f.dir, StateCopyFile), b)
}

// raiseTerm adopts the term of the log if it is later than the saved one, and reports whether it
// was. An entry proves that this node accepted its term. The node has not voted in it.
func (f *stateFiles) raiseTerm(term uint64) bool {
	if term <= f.saved.term {
		return false
	}
	f.saved.term, f.saved.vote = term, 0
	return true
}

// isOutdated reports whether the node lacks entries that it had acknowledged, see outdated.go.
func (f *stateFiles) isOutdated() bool { return f.saved.missingIndex != 0 }
