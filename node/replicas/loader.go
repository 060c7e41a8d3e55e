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
)

// maxParallelLoads bounds how many logs a shard opens at the same time.
const maxParallelLoads = 8

// Logs that are not needed yet are opened in the background, for retention and to find damaged
// records: 100 per second.
const (
	backgroundOpenInterval     = 100 * time.Millisecond
	backgroundOpensPerInterval = 10
)

// maxIndexBytes bounds the memory of a shard for indexes of older segments. It is enough for about
// 25 GB of batches of 4 KB.
const maxIndexBytes = 128 << 20

// loader opens the logs of a shard:
//
//	needed by a request, coordinators -> urgent ---.
//	new, or with other replicas ------> queue ------+--> opened, a few at a time
//	first ones of the rest -----------^            |
//	rest -----------------------------> background -'  slowly
//
// Replicas with followers or a leader are opened at once, because others fetch from them or they
// have to fetch. So the time of a start depends on the active partitions, not on all.
type loader struct {
	s                 *Set
	urgent            []*Replica
	queue             []*Replica
	background        []*Replica
	waitingForJournal []*Replica // until journals of earlier processes are replayed
	openAtStartLeft   int64      // how many more logs are queued that nothing needs yet; at first odradek.open.at.start
	scheduled         bool       // scheduleBackground has set its timer
	loading           int        // logs that are being opened
}

// add opens the log of a new replica, at once or in the background.
func (l *loader) add(r *Replica) {
	if meta.HasCoordinators(r.topic.name) {
		l.urgent = append(l.urgent, r)
		return
	}
	alone := len(r.partition.State().Replicas) == 1
	if !alone || l.s.foundDirs[r.name()] == nil {
		l.queue = append(l.queue, r)
		return
	}
	if l.openAtStartLeft--; l.openAtStartLeft >= 0 {
		l.queue = append(l.queue, r)
		return
	}
	l.background = append(l.background, r)
	l.scheduleBackground()
}

// scheduleBackground opens the logs of the background queue, a few after each pause.
func (l *loader) scheduleBackground() {
	if l.scheduled || len(l.background) == 0 || l.s.stopping {
		return
	}
	l.scheduled = true
	l.s.After(backgroundOpenInterval, func() {
		n := min(cmp.Or(l.s.Out.Knobs.BackgroundOpens, backgroundOpensPerInterval), len(l.background))
		for _, r := range l.background[:n] {
			if r.isClosed() && !r.retentionDue {
				r.checkFiles()
				continue
			}
			l.queue = append(l.queue, r)
		}
		l.background = l.background[n:]
		l.scheduled = false
		l.run()
		l.scheduleBackground()
	})
}

// prioritize opens the log of a replica before those that no request waits for. If it has failed, the
// requests get the error.
func (l *loader) prioritize(r *Replica) {
	switch {
	case r.loading:
	case r.failure != nil:
		r.runLoadWaiters()
	default:
		l.urgent = append(l.urgent, r)
		l.run()
	}
}

// next returns the next replica whose log can be opened now, or nil.
func (l *loader) next() *Replica {
	for _, from := range []*[]*Replica{&l.urgent, &l.queue} {
		for len(*from) > 0 {
			r := (*from)[0]
			(*from)[0] = nil
			*from = (*from)[1:]
			if r.canLoad() && !l.waitsForJournal(r) && !l.waitsForManifest(r) {
				return r
			}
		}
	}
	return nil
}

// canLoad reports whether the log is closed, is still needed, and waits for no change of the metadata.
func (r *Replica) canLoad() bool {
	isNeeded := r.removalReason == nil || len(r.loadWaiters) > 0
	return r.log == nil && r.failure == nil && isNeeded && !r.loading && !r.waitsForName && !r.waitsForAssignment
}

// waitsForJournal reports whether journals of earlier processes have records of the log that must
// be replayed first. If a request waits for the log, or it has coordinators, they are replayed next.
func (l *loader) waitsForJournal(r *Replica) bool {
	if _, held := l.s.oldJournals[r.dir.Path][r.name()]; !held || r.journalReplayed {
		return false
	}
	if len(r.loadWaiters) == 0 && !meta.HasCoordinators(r.topic.name) {
		l.waitingForJournal = append(l.waitingForJournal, r)
		return true
	}
	if !r.replayRequested {
		r.replayRequested = true
		machine.SendRequest(l.s.Machine, machine.ControllerIndex, 0, message.ReplayJournalRequest{Dir: r.dir.Path, Name: r.name()}, func(error) {
			r.journalReplayed = true
			l.prioritize(r)
		})
	}
	return true
}

// waitsForManifest reports whether the manifest still says that the log is closed. The entry is
// changed before the log is opened.
func (l *loader) waitsForManifest(r *Replica) bool {
	if r.listedAsClosed && !r.updatingManifest {
		r.updatingManifest = true
		machine.SendRequest(l.s.Machine, machine.ControllerIndex, 0, message.OpenLogRequest{Dir: r.dir.Path, Entries: r.updateManifestEntry()}, func(error) {
			r.listedAsClosed, r.updatingManifest = false, false
			if len(r.loadWaiters) > 0 {
				l.prioritize(r)
				return
			}
			l.queue = append(l.queue, r)
			l.run()
		})
	}
	return r.listedAsClosed
}

// resumeWaiting opens the logs that waited for journals.
func (l *loader) resumeWaiting() {
	l.queue = append(l.queue, l.waitingForJournal...)
	l.waitingForJournal = nil
	l.run()
}

// run opens logs until maxParallelLoads are being opened.
func (l *loader) run() {
	for l.loading < cmp.Or(l.s.Out.Knobs.ParallelLoads, maxParallelLoads) && !l.s.stopping {
		r := l.next()
		if r == nil {
			return
		}
		l.loading++
		r.loading = true
		r.loadTask = l.s.Start(r.load, func(err error) {
			l.loading--
			r.logLoaded(err)
			l.run()
		})
	}
}

// loadRetry is the timer that opens a log again, after the disk was full, the directory name was
// taken, or files were removed in the meantime.
type loadRetry struct{ r *Replica }

// loadRetryInterval is the pause before a log is opened again.
const loadRetryInterval = time.Second

// Fired opens the log again.
func (x *loadRetry) Fired() { x.r.s.loader.prioritize(x.r) }

// retryLoad opens the log again after a pause, and logs the reason once.
func (r *Replica) retryLoad(err error) {
	if !r.loadRetried {
		r.loadRetried = true
		r.s.Out.Logf(env.Warn, "%s cannot be opened: %v. The node tries again every %v", r.Path(), err, loadRetryInterval)
	}
	r.s.Timers.Set(&loadRetry{r}, r.s.Now.Mono+loadRetryInterval)
}

// isRenameFailure reports whether a log could not be opened because a directory of another topic is
// in its place and cannot be renamed. That affects only this partition.
func isRenameFailure(err error) bool {
	return errors.Is(err, storage.ErrNotRenamed) && !mutant.On("H4") // H4: it counts as a failed disk
}

// logLoaded is called when the log was opened, or could not be.
func (r *Replica) logLoaded(err error) {
	r.loading, r.loadTask = false, nil
	r.markActive()
	switch {
	case errors.Is(err, env.ErrNoSpace), (isRenameFailure(err) || errors.Is(err, env.ErrNotExist)) && r.removalReason == nil:
		if r.retryLoad(err); errors.Is(err, env.ErrNotExist) {
			r.checkDir(func() {})
		}
		return
	case err != nil:
		r.s.Out.Logf(env.Error, "%s cannot be opened: %v", r.Path(), err)
		if r.failure = err; !isRenameFailure(err) {
			r.handleLogFailure(err)
		}
	}
	r.loadRetried = false
	r.reportLoss()
	r.runLoadWaiters()
	r.s.owner.ReplicaChanged(r)
	if r.isOpen() {
		r.partition.LogAdvanced(r.s.Now, r.s.Out) // the leader may have deleted records
	}
	if r.retentionDue && r.isOpen() {
		r.log.Retain(r.s.Now, r.partition.HighWatermark(), r.s.Out)
	}
	r.retentionDue = false
	if r.fetcher != nil {
		r.fetcher.schedule(r) // responses that arrived while the log was being opened were dropped
	}
}

// runLoadWaiters calls the functions that wait for the log.
func (r *Replica) runLoadWaiters() {
	for len(r.loadWaiters) > 0 {
		f := r.loadWaiters[0]
		r.loadWaiters = r.loadWaiters[1:]
		f()
	}
}
