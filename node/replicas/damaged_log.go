package replicas

import (
	"errors"
	"path"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/mutant"
	"odradek/node/storage"
)

// If files of one partition are missing or damaged, its log directory stays online. A new replica
// takes the place of the old one. It finds out which records it lacks, leaves the ISR, and copies
// them from other replicas:
//
//	log stops, or cannot be opened -> log directory there? -- no --> offline
//	      |                                    | yes
//	      |    files missing: opened again with what is left
//	      `--> files damaged: renamed, and an empty log instead, if there are other replicas

// maxRecoveries is how often one process replaces the replica of a partition.
const maxRecoveries = 5

// predecessor is what a new replica takes over from the one whose log failed.
type predecessor struct {
	manifestEntry storage.ExpectedLog
	recoveries    int // how often the replica was replaced so far
}

// handleLogFailure handles the error with which the log stopped or could not be opened. The replica
// is replaced if only its own files are missing or damaged; otherwise the log directory goes
// offline.
func (r *Replica) handleLogFailure(reason error) {
	s := r.s
	r.failure = reason
	switch {
	case !storage.IsDamage(reason) || mutant.On("H5"): // H5: one damaged partition takes the directory offline
		s.reportDir(r.dir, reason)
	case r.predecessor.recoveries == maxRecoveries:
		s.Out.Logf(env.Error, "%s is offline: %v. Its files were recovered %d times. Delete the directory and restart the node to copy it from other replicas", r.Path(), reason, maxRecoveries)
		r.partition.MarkStorageLost()
		r.reportLoss()
		log, held := r.log, r.newManifestEntry()
		s.Start(func(t *env.Task) error { return r.abandonLog(t, log, held) }, func(error) {})
	default:
		s.After(0, func() { r.recoverLog(reason) })
	}
}

// abandonLog closes a log that has failed. A journal may have the only copy of its last records. It
// keeps them until the manifest says which records the log had.
func (r *Replica) abandonLog(t *env.Task, log *storage.Log, held storage.ExpectedLog) error {
	if log == nil {
		return nil
	}
	_ = log.CloseWithoutSaving(t) // its error is known
	if !held.TopicID.IsZero() {
		if err := r.s.awaitManifestEntry(t, logdir.OpenLogRequest{Dir: r.dir.Path, Entries: held.ManifestEntry(r.name())}); err != nil && !errors.Is(err, env.ErrNoSpace) {
			return err
		}
	}
	log.DiscardJournaled(t.Now(), t.Out())
	return nil
}

// recoverLog replaces the replica, unless the whole log directory is missing.
func (r *Replica) recoverLog(reason error) {
	s := r.s
	r.checkDir(func() {
		sole, next := len(r.partition.State().Replicas) == 1, "The missing records are copied from other replicas"
		if sole {
			next = "There is no other replica to copy the missing records from"
		}
		s.Out.Logf(env.Error, "%s: files are missing or damaged: %v. %s", r.Path(), reason, next)
		s.replaceReplica(r, errors.Is(reason, env.ErrNotExist) || sole)
	})
}

// checkDir calls then if the log directory of the replica exists. Otherwise the directory goes
// offline.
func (r *Replica) checkDir(then func()) {
	s := r.s
	s.Start(func(t *env.Task) error {
		_, err := storage.ReadFile(t, path.Join(r.dir.Path, storage.MetaPropertiesFile))
		return err
	}, func(err error) {
		switch {
		case r.removalReason != nil || s.stopping || s.offline[r.dir.Path]:
		case err != nil:
			s.reportDir(r.dir, err)
		default:
			then()
		}
	})
}

// replaceReplica replaces a replica by a new one, which keeps the files or starts without any.
func (s *Set) replaceReplica(r *Replica, keepFiles bool) {
	next, log := predecessor{r.newManifestEntry(), r.predecessor.recoveries + 1}, r.log
	s.deleting[r.key] = true
	s.detach(r, kerr.NotLeaderForPartition)
	s.Start(func(t *env.Task) error {
		if err := r.abandonLog(t, log, next.manifestEntry); err != nil {
			return err
		}
		if keepFiles {
			return nil
		}
		return storage.ReplaceDamagedDir(t, r.logOptions())
	}, func(err error) {
		delete(s.deleting, r.key)
		if err != nil && !storage.IsDamage(err) { // the new replica finds out which files are missing
			s.reportDir(r.dir, err)
		}
		if t := s.image.TopicByID(r.key.Topic); t != nil && !s.stopping {
			s.predecessors[r.key] = next
			s.addReplica(t, r.key.Index)
			delete(s.predecessors, r.key)
		}
	})
}
