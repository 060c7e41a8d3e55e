package replicas

import (
	"errors"
	"path"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/storage"
	"odradek/node/storage/diskio"
	"odradek/node/storage/loss"
	"odradek/node/storage/manifest"
)

// If files of one partition are missing or damaged, its log directory stays online. A new replica
// takes the place of the old one. It finds out which records it lacks, leaves the ISR, and copies
// them from other replicas. If it remains the leader, it needs a new leader epoch:
//
//	log stops, or cannot be opened -> log directory there? -- no --> offline
//	      |                                    | yes
//	      |    files missing: opened again with what is left
//	      `--> files damaged: renamed, and an empty log instead, if other replicas have taken over

// maxRecoveries is how often one process replaces the replica of a partition.
const maxRecoveries = 5

// predecessor is what a new replica takes over from the one whose log failed.
type predecessor struct {
	manifestEntry manifest.ExpectedLog
	recoveries    int // how often the replica was replaced so far
}

// handleLogFailure handles the error with which the log stopped or could not be opened. The replica
// is replaced if only its own files are missing or damaged; otherwise the log directory goes
// offline.
func (r *Replica) handleLogFailure(reason error) {
	s := r.s
	r.fail(reason)
	switch {
	case !storage.IsDamage(reason):
		s.shard.reportDir(r.files.dir, reason)
	case r.recoveries == maxRecoveries:
		s.Out.Logf(env.Error, "%s is offline: %v. Its files were recovered %d times. "+
			"If the partition has a leader, stop the node, move the directory out of the log directory, "+
			"and start the node to copy the records. "+
			"If it has none, keep the directory: it may be the last copy", r.Path(), reason, maxRecoveries)
		r.partition.Loss().Declare(loss.RepeatedFailures)
		r.reportLoss()
		log, held := r.log, r.files.newManifestEntry(r.partition, r.log)
		s.Start(func(t *env.Task) error { return r.files.abandon(t, log, held) }, func(error) {})
	default:
		s.After(0, func() { r.recoverLog(reason) })
	}
}

// recoverLog replaces the replica, unless the whole log directory is missing.
func (r *Replica) recoverLog(reason error) {
	s := r.s
	r.checkDir(func() {
		next := "The missing records are copied from other replicas"
		if len(r.partition.State().Replicas) == 1 {
			next = "There is no other replica to copy the missing records from"
		}
		s.Out.Logf(env.Error, "%s: files are missing or damaged: %v. %s", r.Path(), reason, next)
		isMissing := errors.Is(reason, env.ErrNotExist)
		switch hasPeers := len(r.partition.State().Replicas) > 1; {
		case hasPeers && r.log == nil && !isMissing: // opening it again would fail again
			r.partition.Loss().Declare(loss.CannotOpen)
		case hasPeers && r.recoveries == maxRecoveries-1: // it can be opened, but fails each time afterwards
			r.partition.Loss().Declare(loss.RepeatedFailures)
		default:
			s.replaceReplica(r, isMissing || !r.isRedundant())
			return
		}
		r.reportLoss()
		r.setAsideOnceRedundant()
	})
}

// setAsideOnceRedundant replaces the replica by one without files, as soon as others have taken over.
func (r *Replica) setAsideOnceRedundant() {
	switch {
	case r.state.isRemoved() || r.s.shard.stopping:
	case r.isRedundant():
		r.s.replaceReplica(r, false)
	default:
		r.s.After(tickPeriod, r.setAsideOnceRedundant)
	}
}

// isRedundant reports whether the partition does not depend on the files of this replica: it has a
// leader, and this replica is in neither ISR nor ELR. Until then the accident that damaged them may have
// hit all replicas, and their intact part may be the last copy.
func (r *Replica) isRedundant() bool {
	state := r.partition.State()
	return state.Leader >= 0 && !state.IsElectable(r.s.shard.nodeID())
}

// checkDir calls then if the log directory of the replica exists. Otherwise the directory goes
// offline.
func (r *Replica) checkDir(then func()) {
	s := r.s
	s.Start(func(t *env.Task) error {
		_, err := diskio.ReadFile(t, path.Join(r.files.dir.Path, logdir.MetaPropertiesFile))
		return err
	}, func(err error) {
		switch {
		case r.state.isRemoved() || s.shard.stopping || s.dirs.offline[r.files.dir.Path]:
		case err != nil:
			s.shard.reportDir(r.files.dir, err)
		default:
			then()
		}
	})
}

// replaceReplica replaces a replica by a new one, which keeps the files or starts without any.
func (s *Set) replaceReplica(r *Replica, keepFiles bool) {
	next, log := predecessor{r.files.newManifestEntry(r.partition, r.log), r.recoveries + 1}, r.log
	s.deleting[r.key] = true
	s.detach(r, kerr.NotLeaderForPartition)
	s.Start(func(t *env.Task) error {
		if err := r.files.abandon(t, log, next.manifestEntry); err != nil {
			return err
		}
		if keepFiles {
			return nil
		}
		return storage.ReplaceDamagedDir(t, r.logOptions())
	}, func(err error) {
		delete(s.deleting, r.key)
		if err != nil && !storage.IsDamage(err) { // the new replica finds out which files are missing
			s.shard.reportDir(r.files.dir, err)
		}
		if t := s.shard.image.TopicByID(r.key.Topic); t != nil && !s.shard.stopping {
			s.addReplica(t, r.key.Index, next)
		}
	})
}
