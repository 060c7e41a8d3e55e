package replicas

import (
	"errors"
	"path"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/storage/diskio"
)

// maxPreferredDirs bounds the memory for the log directories of replicas that do not exist.
const maxPreferredDirs = 100_000

// MoveRequest moves replicas to other log directories (KIP-113). Every shard gets it, because it is not known which
// one will have a partition of a future topic. The response has an error code for each part; 0 for those of other
// shards.
type MoveRequest struct{ Parts []MovePart }

// MovePart is one partition of a MoveRequest.
type MovePart struct {
	Key  meta.PartitionKey // without a topic if there is none with the name
	Name string            // of the partition's directory
	Dir  string
}

// Serve replies when the moves would continue after a restart.
func (q MoveRequest) Serve(s *Set, _ int, reply func([]int16)) {
	cause := s.Out.Cause
	key := func(p *MovePart) meta.PartitionKey { return p.Key }
	forEach(s, q.Parts, key, func(*MovePart, *Replica) bool { return true }, reply,
		func(p *MovePart, r *Replica, err error, code *int16, finish func()) {
			if !p.Key.Topic.IsZero() && p.Key.Shard(s.shard.staticConfig.NumShards) != s.Index {
				finish()
				return
			}
			s.mover.request(p, r, err, cause, func(err error) {
				*code = ErrorCode(err)
				finish()
			})
		})
}

// request carries out one part. unusable is why r is nil or has failed.
func (x *mover) request(p *MovePart, r *Replica, unusable error, cause *env.Cause, done func(error)) {
	to, err := x.findTarget(p, r)
	switch {
	case err != nil:
		done(err)
	case r == nil:
		if len(x.dirs.preferred) < maxPreferredDirs && x.replicas.byKey[p.Key] == nil {
			x.dirs.preferred[p.Name] = to
		}
		if unusable == kerr.NotLeaderForPartition {
			unusable = kerr.ReplicaNotAvailable
		}
		done(unusable)
	case unusable != nil:
		done(unusable)
	case r.files.dir == to:
		x.cancel(r)
		done(nil)
	case r.moving.wanted != nil && r.moving.wanted.To == to:
		done(nil)
	default:
		x.begin(r, to, cause, done)
	}
}

// findTarget returns the log directory that a part names, or the error for the client. r may be nil.
func (x *mover) findTarget(p *MovePart, r *Replica) (*logdir.Dir, error) {
	at := slices.IndexFunc(x.dirs.all, func(d *logdir.Dir) bool { return path.Clean(d.Path) == path.Clean(p.Dir) })
	switch {
	case len(p.Name) > logdir.MaxMovableName:
		return nil, kerr.InvalidTopicException
	case at < 0:
		return nil, kerr.LogDirNotFound
	}
	to, cordoned := x.dirs.all[at], x.shard.config.List(config.CordonedLogDirs)
	isCancellation := r != nil && r.files.dir == to && r.moving.wanted != nil
	switch {
	case x.dirs.isUnusable(to):
		return nil, kerr.KafkaStorageError
	case !isCancellation && (slices.Contains(cordoned, "*") || slices.Contains(cordoned, to.Path)):
		return nil, kerr.InvalidReplicaAssignment
	}
	return to, nil
}

// begin creates the work directory of a move, and queues it. It cancels an earlier move of the replica.
func (x *mover) begin(r *Replica, to *logdir.Dir, cause *env.Cause, done func(error)) {
	m := &dirMove{Move: logdir.NewMove(r.files.name, to, env.NewUUID(x.shard.rand)), mover: x, r: r}
	if err := m.checkTarget(); err != nil {
		done(err)
		return
	}
	x.cancel(r)
	r.moving.wanted = m
	x.shard.Out.LogLimited(env.Info, "%s is being moved to %s. Cause: AlterReplicaLogDirs of %s",
		r.Path(), to.Path, cause.Client())
	x.shard.Start(func(t *env.Task) error {
		return diskio.DoInOrder(t,
			env.Disk{Kind: env.Mkdir, Path: m.WorkDir}, env.Disk{Kind: env.SyncDir, Path: to.Path})
	}, func(err error) {
		if err != nil && r.moving.wanted == m {
			r.moving.wanted = nil
		}
		if err != nil && !errors.Is(err, env.ErrNoSpace) {
			x.shard.reportDir(to, err)
		}
		x.enqueue(m)
		done(err)
	})
}
