package recovery

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path"
	"slices"

	"odradek/node/config"
	"odradek/node/controller/metalog"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/quorum"
)

// Apply makes the log of the plan that of the controller. It returns the paths at which old ones are kept.
// rng is for a directory id.
//
//	write the new log beside the old one -> take over the object store -> rename the old one -> rename the new one
//
// The recovery takes effect with the last step. Before it, Read finds the same copies again, so that a repetition
// has the same result.
func Apply(t *env.Task, b *config.Broker, p *Plan, rng *rand.Rand) (kept []string, err error) {
	dir := b.MetadataDir()
	props, err := readProperties(t, dir, b.NodeID)
	if err == nil && props.ClusterID == "" {
		props = logdir.MetaProperties{ClusterID: p.ClusterID, NodeID: b.NodeID, DirectoryID: env.NewUUID(rng)}
		err = logdir.WriteMetaProperties(t, dir, props)
	}
	if err != nil {
		return nil, err
	}
	if err := do(t, env.Disk{Kind: env.SyncDir, Path: path.Dir(path.Clean(dir))}); errors.Is(err, env.ErrCancelled) {
		return nil, err // other errors: the parent is not ours, so the directory is not new
	}
	values := make([][]byte, len(p.Records))
	for i, r := range p.Records {
		values[i] = meta.Encode(nil, r)
	}
	self := quorum.Voter{ID: b.NodeID, Dir: props.DirectoryID, Endpoints: metalog.VoterEndpoints(b)}
	fresh := path.Join(dir, newLog)
	if err := do(t, env.Disk{Kind: env.Remove, Path: fresh}); err != nil {
		return nil, err
	}
	if err := p.Log.Write(t, fresh, self, slices.Values(values)); err != nil {
		return nil, err
	}
	if err := p.takeOverStore(t, b); err != nil {
		return nil, err
	}
	kept, err = setAsideLogs(t, b)
	if err != nil {
		return nil, err
	}
	return kept, renameDurably(t, fresh, path.Join(dir, currentLog))
}

// Sync makes a recovery durable whose process may have ended just after its last step.
func Sync(t *env.Task, b *config.Broker) error {
	return do(t, env.Disk{Kind: env.SyncDir, Path: b.MetadataDir()})
}

// ErrOnlyVoter means that Join would set aside the log that the other nodes have to copy.
var ErrOnlyVoter = errors.New("this node is the only voter of a recovered quorum, and the others join it: start it. " +
	"If the quorum was rebuilt again on another node, repeat this command with --force")

// CheckJoin returns ErrOnlyVoter for the node on which the quorum was rebuilt.
func CheckJoin(s *Survey) error {
	c := s.current()
	if c == nil || c.History.Generation <= 1 || c.History.Generation < s.History.Generation {
		return nil
	}
	if len(c.Voters) == 1 && s.isAmong(c.Voters) {
		return ErrOnlyVoter
	}
	return nil
}

// Join sets the metadata log of a node aside, so that it copies the recovered one at its next start. It returns the
// paths at which logs are kept. The history of the old log is emptied, unless it only names its successor.
func Join(t *env.Task, b *config.Broker) (kept []string, err error) {
	kept, err = setAsideLogs(t, b)
	if err != nil {
		return nil, err
	}
	for _, dir := range logdir.AllDirs(b) {
		history, err := quorum.ReadHistory(t, dir)
		if errors.Is(err, quorum.ErrHistory) || history.End() > 0 {
			// It fits any log, and keeps the node from founding a new cluster beside its partitions.
			err = quorum.WriteHistory(t, dir, &quorum.History{Identity: quorum.Unidentified})
		}
		if err == nil {
			err = do(t, env.Disk{Kind: env.SyncDir, Path: dir})
		}
		if err != nil {
			return nil, err
		}
	}
	return kept, nil
}

// setAsideLogs renames the metadata log in each directory of a node to a name that is not in use.
func setAsideLogs(t *env.Task, b *config.Broker) (kept []string, err error) {
	for _, dir := range logdir.AllDirs(b) {
		names, err := subdirs(t, dir)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(names, currentLog) {
			continue
		}
		n := 1
		for slices.Contains(names, logdir.KeptLog(n)) {
			n++
		}
		to := path.Join(dir, logdir.KeptLog(n))
		if err := renameDurably(t, path.Join(dir, currentLog), to); err != nil {
			return nil, err
		}
		kept = append(kept, to)
	}
	return kept, nil
}

func renameDurably(t *env.Task, from, to string) error {
	if err := do(t, env.Disk{Kind: env.Rename, Path: from, To: to}); err != nil {
		return err
	}
	return do(t, env.Disk{Kind: env.SyncDir, Path: path.Dir(to)})
}

func do(t *env.Task, op env.Disk) error {
	if err := t.Do(op).Err; err != nil {
		return fmt.Errorf("%v %s: %w", op.Kind, op.Path, err)
	}
	return nil
}
