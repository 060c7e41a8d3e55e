package replicas

import (
	"cmp"
	"errors"
	"time"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

// The log of an idle replica is closed. Its start and end offsets are kept in memory.
//
//	open --not used for odradek.rest.ms--> closed, then entered in the manifest
//	  ^                                                                    |
//	  '-- the entry is removed from the manifest <-- a read, or an append --'
//
// Such a replica still leads or follows, and stays in the ISR. Logs that were closed when the node
// stopped are not opened by the next start.

const (
	closeIdlePeriod = time.Second
	closedPerRound  = 100 // logs that are closed, or saved before that, in one round
)

// isClosed reports whether the log is closed and its start and end offsets are known.
func (r *Replica) isClosed() bool {
	return r.log == nil && r.partition.Log() != nil && r.failure == nil && r.removalReason == nil && len(r.loadWaiters) == 0
}

// canServeNow reports whether a request can be served at once. Some requests need only the start
// and end offsets of the log, others the open log.
func (r *Replica) canServeNow(offsetsOnly bool) bool {
	if !offsetsOnly {
		r.lastUsed = r.s.Now.Mono
	}
	return offsetsOnly || r.log != nil
}

// hasLogBounds reports whether the start and end offsets of the log are known, open or closed.
func (r *Replica) hasLogBounds() bool { return r.failure == nil && r.partition.Log() != nil }

// attachClosed leaves the log of a new replica closed if it was closed properly, or does not exist
// yet. It reports whether it did.
func (r *Replica) attachClosed() bool {
	s, name := r.s, r.name()
	rest, known := s.closedLogs[name]
	_, hasOldJournal := s.oldJournals[r.dir.Path][name]
	r.listedAsClosed = known // even if the entry cannot be used here: it has to be replaced
	switch {
	case meta.HasCoordinators(r.topic.name):
		return false // clients need its groups or transactions at once
	case s.foundDirs[name] == nil && r.manifestEntry.HasRecords():
		return false // its directory is missing
	case s.foundDirs[name] == nil && !hasOldJournal:
		rest, known = manifest.IdleLog{}, false
	case !known || rest.TopicID != r.key.Topic:
		return false
	}
	r.partition.Attach(s.Now, storage.NewIdleLog(rest, &r.topic.log))
	r.markActive()
	if known {
		s.loader.background = append(s.loader.background, r)
		s.loader.scheduleBackground()
	}
	return true
}

// markIdle notes that the replica is idle since now, so that its log can be closed later.
func (r *Replica) markIdle() {
	if r.isOpen() && !r.idle && r.s.closeAfter > 0 {
		r.idle = true
		r.s.idle = append(r.s.idle, idleReplica{r, r.s.Now.Mono})
	}
}

// idleReplica is a replica that has been idle since a time.
type idleReplica struct {
	r     *Replica
	since time.Duration
}

// closeIdle closes logs that were not used for odradek.rest.ms.
func (s *Set) closeIdle() {
	due := s.Now.Mono - s.closeAfter
	limit := cmp.Or(s.Out.Knobs.IdleCloses, closedPerRound)
	for left := limit; left > 0 && len(s.idle) > 0 && s.idle[0].since <= due && !s.stopping; {
		r := s.idle[0].r
		s.idle[0].r = nil
		s.idle = s.idle[1:]
		if r.idle = false; r.active || r.removalReason != nil {
			continue // it is marked again when it becomes idle, or it was removed
		}
		if r.isOpen() && r.lastUsed <= due {
			if left--; !r.closeIfUnused() {
				r.saveAndClose()
			}
		}
		r.markIdle()
	}
}

// isUnused reports whether no task uses the log and no request waits for it.
func (r *Replica) isUnused() bool {
	if r.hasNoEligibleReplica() {
		return false // the election needs its end: see LogEnds
	}
	return r.activeReads == 0 && len(r.loadWaiters) == 0 && r.repair == nil && !r.mustRefetch && !r.verifying &&
		!r.partition.Loss().IsPending() && !r.partition.IsVerifying() && r.partition.HighWatermark() == r.log.End() && !meta.HasCoordinators(r.topic.name)
}

// saveAndClose writes a checkpoint, and then closes the log.
func (r *Replica) saveAndClose() {
	r.s.Start(r.log.Checkpoint, func(err error) { // LogFailed handles errors
		if err == nil && r.isOpen() && r.removalReason == nil && !r.active {
			r.closeIfUnused()
		}
	})
}

// closeIfUnused closes the log unless it is in use. It returns false if the log needs a checkpoint
// first.
func (r *Replica) closeIfUnused() bool {
	rest, ok := r.idleLog()
	if !ok || !r.isUnused() || r.s.stopping {
		return ok
	}
	log := r.log
	r.log, r.loading, r.reopened = nil, true, true
	r.partition.AttachClosed(storage.NewIdleLog(rest, &r.topic.log))
	r.s.Start(log.Close, func(err error) { r.logClosed(rest, err) })
	return true
}

// idleLog returns the description with which the log may be closed, see storage.Log.Idle.
func (r *Replica) idleLog() (manifest.IdleLog, bool) {
	rest, ok := r.log.Idle()
	if r.topic.log.Compact {
		rest.Backlog = r.log.Backlog(r.s.Now.Earliest())
	}
	return rest, ok && !r.partition.Loss().IsFlagged()
}

// logClosed is called when the log is closed. The manifest gets its offsets, so that the next start
// need not open it.
func (r *Replica) logClosed(rest manifest.IdleLog, err error) {
	s := r.s
	switch r.loading = false; {
	case errors.Is(err, env.ErrNoSpace): // the next start has to open the log
	case err != nil && mutant.On("H28"): // H28: a partition that vanishes while it is closed counts as a failed disk
		s.reportDir(r.dir, err)
	case err != nil:
		r.handleLogFailure(err)
		r.runLoadWaiters()
		s.owner.ReplicaChanged(r)
	case !rest.TopicID.IsZero():
		r.listedAsClosed = true
		r.manifestEntry = rest.Expected()
		s.Out.Send(machine.ControllerIndex, message.ManifestEntries{Dir: r.dir.Path, Entries: rest.Entry(r.name())})
	}
	if len(r.loadWaiters) > 0 {
		s.loader.prioritize(r)
	}
}

// checkFiles opens a closed log if some of its files are missing, to find out what is lost.
func (r *Replica) checkFiles() {
	dir, bytes := r.Path(), r.partition.Log().Size()
	r.s.Start(func(t *env.Task) error {
		if !storage.HasSegmentBytes(t, dir, bytes) && r.isClosed() {
			r.reopen()
		}
		return nil
	}, func(error) {})
}

// isOpening reports whether a request waits for the log to be opened.
func (r *Replica) isOpening() bool { return r.log == nil && len(r.loadWaiters) > 0 }

// readLog runs a task that reads the log. The log stays open until it ends.
func (r *Replica) readLog(run func(*env.Task) error, done func(error)) {
	r.activeReads++
	r.s.Start(run, func(err error) {
		r.activeReads--
		r.lastUsed = r.s.Now.Mono
		done(err)
	})
}

// reopen opens a closed log in the background.
func (r *Replica) reopen() { r.s.withReplica(r.key, func(*Replica, error) {}) }
