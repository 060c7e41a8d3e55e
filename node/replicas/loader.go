package replicas

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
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
	shard    *shard
	replicas *replicaTable
	journals *journals

	urgent            []*Replica
	queue             []*Replica
	background        []*Replica
	waitingForJournal []*Replica // until journals of earlier processes are replayed
	openAtStartLeft   int64      // how many more logs are queued that nothing needs yet; at first odradek.open.at.start
	scheduled         bool       // scheduleBackground has set its timer
	loading           int        // logs that are being opened
	progress          loadProgress
}

// withReplica calls f with the replica of a partition when its log is open, at once or later, or
// with the error why there is none. Calls for one replica keep their order.
func (l *loader) withReplica(key meta.PartitionKey, f func(*Replica, error)) {
	switch r := l.replicas.byKey[key]; {
	case r == nil && l.shard.image.Partition(key) != nil:
		f(nil, kerr.NotLeaderForPartition)
	case r == nil:
		f(nil, kerr.UnknownTopicOrPartition)
	case r.moving.isOverdue:
		r.callWith(f)
	case r.state.needsLoad() || len(r.loadWaiters) > 0:
		r.loadWaiters = append(r.loadWaiters, func() { r.callWith(f) })
		l.prioritize(r)
	default:
		r.callWith(f)
	}
}

// reopen opens a closed log, and does not wait for that.
func (l *loader) reopen(r *Replica) { l.withReplica(r.key, func(*Replica, error) {}) }

// add opens the log of a new replica, at once or in the background. exists says that its directory was found at the
// start.
func (l *loader) add(r *Replica, exists bool) {
	if meta.HasCoordinators(r.topic.name) {
		l.urgent = append(l.urgent, r)
		return
	}
	alone := len(r.partition.State().Replicas) == 1
	if !alone || !exists {
		l.queue = append(l.queue, r)
		return
	}
	l.openAtStartLeft--
	if l.openAtStartLeft >= 0 {
		l.queue = append(l.queue, r)
		return
	}
	l.background = append(l.background, r)
	l.scheduleBackground()
}

// scheduleBackground opens the logs of the background queue, a few after each pause.
func (l *loader) scheduleBackground() {
	if l.scheduled || len(l.background) == 0 || l.shard.stopping {
		return
	}
	l.scheduled = true
	l.shard.After(backgroundOpenInterval, func() {
		n := min(cmp.Or(l.shard.Out.Knobs.BackgroundOpens, backgroundOpensPerInterval), len(l.background))
		for _, r := range l.background[:n] {
			if r.isClosed() && !r.jobs.has(jobRetention) {
				l.checkFiles(r)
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

// checkFiles opens a closed log if some of its files are missing, to find out what is lost.
func (l *loader) checkFiles(r *Replica) {
	dir, bytes := r.Path(), r.partition.Log().Size()
	l.shard.Start(func(t *env.Task) error {
		if !storage.HasSegmentBytes(t, dir, bytes) && r.isClosed() {
			l.reopen(r)
		}
		return nil
	}, func(error) {})
}

// prioritize opens the log of a replica before those that no request waits for. If it has failed, the
// requests get the error.
func (l *loader) prioritize(r *Replica) {
	switch {
	case r.jobs.has(jobOpen | jobClose | jobSwitchDir):
	case r.state.isFailed():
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
			switch {
			case !r.canLoad():
			case l.journals.oldHave(&r.files) && !r.files.journalReplayed:
				l.awaitJournal(r)
			case r.files.listedAsClosed:
				l.updateManifest(r)
			default:
				return r
			}
		}
	}
	return nil
}

// canLoad reports whether the log has to be opened, is still needed, and no job is in the way.
func (r *Replica) canLoad() bool {
	isNeeded := !r.state.isRemoved() || len(r.loadWaiters) > 0
	return r.state.needsLoad() && isNeeded && !r.jobs.has(jobOpen|jobClose|jobAwaitName|jobAwaitAssignment|jobSwitchDir)
}

// awaitJournal opens a log when the journals of earlier processes are replayed. If a request waits for the log, or
// it has coordinators, its records are replayed next.
func (l *loader) awaitJournal(r *Replica) {
	switch {
	case len(r.loadWaiters) == 0 && !meta.HasCoordinators(r.topic.name):
		l.waitingForJournal = append(l.waitingForJournal, r)
	case !r.jobs.has(jobReplayJournal):
		r.jobs.add(jobReplayJournal)
		req := message.ReplayJournalRequest{Dir: r.files.dir.Path, Name: r.files.name}
		machine.SendRequest(l.shard.Machine, machine.ControllerIndex, 0, req, func(error) {
			r.jobs.remove(jobReplayJournal)
			r.files.journalReplayed = true
			l.prioritize(r)
		})
	}
}

// updateManifest replaces the entry that lists a log as closed, and then opens the log.
func (l *loader) updateManifest(r *Replica) {
	if r.jobs.has(jobUpdateManifest) {
		return
	}
	r.jobs.add(jobUpdateManifest)
	req := message.OpenLogRequest{Dir: r.files.dir.Path, Entries: r.files.updateManifestEntry(r.partition, r.log)}
	machine.SendRequest(l.shard.Machine, machine.ControllerIndex, 0, req, func(error) {
		r.jobs.remove(jobUpdateManifest)
		r.files.listedAsClosed = false
		if len(r.loadWaiters) > 0 {
			l.prioritize(r)
			return
		}
		l.queue = append(l.queue, r)
		l.run()
	})
}

// resumeWaiting opens the logs that waited for journals.
func (l *loader) resumeWaiting() {
	l.queue = append(l.queue, l.waitingForJournal...)
	l.waitingForJournal = nil
	l.run()
}

// run opens logs until maxParallelLoads are being opened.
func (l *loader) run() {
	for l.loading < cmp.Or(l.shard.Out.Knobs.ParallelLoads, maxParallelLoads) && !l.shard.stopping {
		r := l.next()
		if r == nil {
			return
		}
		l.loading++
		l.progress.started++
		r.jobs.add(jobOpen)
		l.shard.Start(r.load, func(err error) {
			l.loading--
			r.logLoaded(err)
			l.run()
		})
	}
}

// loadRetry is the timer that opens a log again, after the disk was full, the directory name was
// taken, or files were removed in the meantime.
type loadRetry struct {
	loader  *loader
	replica *Replica
}

// loadRetryInterval is the pause before a log is opened again.
const loadRetryInterval = time.Second

// Fired opens the log again.
func (x *loadRetry) Fired() { x.loader.prioritize(x.replica) }

// retry opens a log again after a pause, and logs the reason once.
func (l *loader) retry(r *Replica, err error) {
	if !r.jobs.has(jobRetryOpen) {
		r.jobs.add(jobRetryOpen)
		l.shard.Out.Logf(env.Warn, "%s cannot be opened: %v. The node tries again every %v",
			r.Path(), err, loadRetryInterval)
	}
	l.shard.SetTimer(&loadRetry{l, r}, loadRetryInterval)
}
