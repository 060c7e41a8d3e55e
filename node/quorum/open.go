package quorum

import (
	"fmt"
	"path"

	"odradek/node/env"
)

// Open reads the directory of a voter and passes the latest snapshot to the owner, if there is
// one. Call Start next. ErrLost means that the voter must not vote under its current identity.
func Open(t *env.Task, o Options) (*Quorum, error) {
	if err := makeDir(t, o.Dir); err != nil {
		return nil, err
	}
	state, log, err := readDirectory(t, o)
	if err != nil {
		return nil, err
	}
	q := newQuorum(o, state, log)
	if err := log.open(t, q.tasks, o.Rand, q.logAdvanced); err != nil {
		return nil, err
	}
	if err := log.checkHasCheckpoint(); err != nil {
		return nil, err
	}
	if err := log.readEntries(t); err != nil {
		return nil, err
	}
	if err := q.checkVoteKnown(t); err != nil {
		return nil, err
	}
	if err := log.mergeHistory(); err != nil {
		return nil, err
	}
	if err := log.checkSoleVoter(o.Self, o.Voters); err != nil {
		return nil, err
	}
	q.endAtOpen = log.segments.End()
	q.applied.loadSnapshot(t.Now(), t.Out())
	return q, nil
}

// readDirectory reads quorum-state and the latest checkpoint. The log is not open yet.
func readDirectory(t *env.Task, o Options) (*stateFiles, *metadataLog, error) {
	state, err := readStateFiles(t, o.Dir)
	if err != nil {
		return nil, nil, err
	}
	log := newMetadataLog(o)
	return state, log, log.readCheckpoint(t)
}

// makeDir creates a directory if it is missing, and makes its entry durable.
func makeDir(t *env.Task, dir string) error {
	for _, d := range []env.Disk{{Kind: env.Mkdir, Path: dir}, {Kind: env.SyncDir, Path: path.Dir(dir)}} {
		if done := t.Do(d); done.Err != nil {
			return fmt.Errorf("%v %s: %w", d.Kind, d.Path, done.Err)
		}
	}
	return nil
}
