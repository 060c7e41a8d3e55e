package replicas

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

// The log of an idle replica is closed. Its start and end offsets are kept in memory.
//
//	open --not used for log.max.idle.ms--> closed, then entered in the manifest
//	  ^                                                                    |
//	  '-- the entry is removed from the manifest <-- a read, or an append --'
//
// Such a replica still leads or follows, and stays in the ISR. Logs that were closed when the node
// stopped are not opened by the next start.

const (
	closeIdlePeriod = time.Second
	closedPerRound  = 100 // logs that are closed, or saved before that, in one round
)

// idleLogs closes the logs of replicas that have been idle for some time.
type idleLogs struct {
	shard      *shard
	closeAfter time.Duration // 0: never
	queue      []idleReplica // those idle longest first
}

// idleReplica is a replica that has been idle since a time.
type idleReplica struct {
	r     *Replica
	since time.Duration
}

// add records that a replica is idle since now.
func (l *idleLogs) add(r *Replica) {
	if r.state == stateOpen && !r.jobs.has(jobIdleCheck) && l.closeAfter > 0 {
		r.jobs.add(jobIdleCheck)
		l.queue = append(l.queue, idleReplica{r, l.shard.Now.Mono})
		if len(l.queue) == 1 {
			l.schedule()
		}
	}
}

// dropRemoved frees the memory of the replicas that were removed. Otherwise a client that creates and deletes topics
// would keep all of them for closeAfter.
func (l *idleLogs) dropRemoved() {
	l.queue = slices.DeleteFunc(l.queue, func(x idleReplica) bool { return x.r.state.isRemoved() })
}

// schedule sets the timer for the next round, if a replica is idle.
func (l *idleLogs) schedule() {
	if len(l.queue) > 0 && !l.shard.stopping {
		untilDue := l.queue[0].since + l.closeAfter - l.shard.Now.Mono
		l.shard.SetTimer(l, max(untilDue, min(l.closeAfter, closeIdlePeriod)))
	}
}

// Fired closes logs that were not used for closeAfter.
func (l *idleLogs) Fired() {
	due := l.shard.Now.Mono - l.closeAfter
	left := cmp.Or(l.shard.Out.Knobs.IdleCloses, closedPerRound)
	for left > 0 && len(l.queue) > 0 && l.queue[0].since <= due && !l.shard.stopping {
		r := l.queue[0].r
		l.queue[0].r = nil
		l.queue = l.queue[1:]
		r.jobs.remove(jobIdleCheck)
		if r.jobs.has(jobPeriodic) || r.state != stateOpen {
			continue // it is added again when it becomes idle
		}
		if r.lastUsed <= due {
			left--
			l.close(r)
		}
		if !meta.HasCoordinators(r.topic.name) { // such a log gets its checkpoint, but stays open
			l.add(r)
		}
	}
	l.schedule()
}

// close closes a log unless it is in use, after a checkpoint if it needs one.
func (l *idleLogs) close(r *Replica) {
	if _, isSaved := r.idleLog(); isSaved {
		r.closeIfUnused()
		return
	}
	l.shard.Start(r.log.Checkpoint, func(err error) { // LogFailed handles errors
		if err == nil && r.state == stateOpen && !r.jobs.has(jobPeriodic) {
			r.closeIfUnused()
		}
	})
}

// attachClosed leaves the log of a new replica closed if it was closed properly, or does not exist
// yet. Otherwise the replica stays unopened. exists says that its directory was found at the start.
func (r *Replica) attachClosed(exists bool) {
	s := r.s
	idle, known := s.startup.closed[r.files.name]
	r.files.listedAsClosed = known // even if the entry cannot be used here: it has to be replaced
	switch {
	case meta.HasCoordinators(r.topic.name):
		return // clients need its groups or transactions at once
	case !exists && r.files.manifestEntry.HasRecords():
		return // its directory is missing
	case !exists && !s.journals.oldHave(&r.files):
		idle, known = manifest.IdleLog{}, false
	case !known || idle.TopicID != r.key.Topic:
		return
	}
	r.partition.Attach(s.Now, storage.NewIdleLog(idle, &r.topic.log))
	r.transition(eventClosed)
	r.setActive()
	if known {
		s.loader.background = append(s.loader.background, r)
		s.loader.scheduleBackground()
	}
}

// isUnused reports whether no task uses the open log and no request waits for it.
func (r *Replica) isUnused() bool {
	p := r.partition
	switch {
	case p.State().NumElectable() == 0:
		return false // the election needs its end: see LogEnds
	case r.activeReads > 0 || r.jobs.has(jobRepair|jobVerify) || r.log.HasUncheckedSizes():
		return false
	case len(r.loadWaiters) > 0 || r.fetching.mustRefetch || p.IsVerifying():
		return false
	}
	return !p.Loss().IsPending() && p.HighWatermark() == r.log.End() && !meta.HasCoordinators(r.topic.name)
}

// closeIfUnused closes the log, unless it is in use or needs a checkpoint.
func (r *Replica) closeIfUnused() {
	idle, isSaved := r.idleLog()
	if !isSaved || !r.isUnused() || r.s.shard.stopping || r.moving.isRunning {
		return
	}
	log := r.log
	r.log, r.files.wasOpen = nil, true
	r.transition(eventClosed)
	r.jobs.add(jobClose)
	r.partition.AttachClosed(storage.NewIdleLog(idle, &r.topic.log))
	r.s.Start(log.Close, func(err error) { r.logClosed(idle, err) })
}

// idleLog returns the description with which the log may be closed, see storage.Log.Idle.
func (r *Replica) idleLog() (manifest.IdleLog, bool) {
	idle, ok := r.log.Idle()
	if r.topic.log.Compact {
		idle.Backlog = r.log.Backlog(r.s.Now.Earliest())
	}
	return idle, ok && !r.partition.Loss().IsFlagged()
}

// logClosed is called when the log is closed.
func (r *Replica) logClosed(idle manifest.IdleLog, err error) {
	s := r.s
	r.jobs.remove(jobClose)
	switch {
	case errors.Is(err, env.ErrNoSpace): // the next start has to open the log
	case err != nil:
		r.handleLogFailure(err)
		r.runLoadWaiters()
		r.notifyOwner()
	case !idle.TopicID.IsZero():
		r.files.listAsClosed(idle)
	}
	if len(r.loadWaiters) > 0 {
		s.loader.prioritize(r)
	}
}
