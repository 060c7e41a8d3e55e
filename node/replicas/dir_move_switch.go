package replicas

import (
	"cmp"
	"errors"
	"path"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/probe"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

// maxHoldTime is how long requests wait for a switch. Then they are refused: they may name other partitions, too.
const maxHoldTime = time.Second

// holdRequests lets new requests for the replica wait, stops its fetches and its coordinator, and keeps its log from
// being opened.
func (m *dirMove) holdRequests() {
	r := m.r
	r.jobs.add(jobSwitchDir)
	r.loadWaiters = append(r.loadWaiters, func() {}) // requests wait behind earlier ones
	r.s.SetTimer(m, maxHoldTime)
	r.notifyOwner()
}

// Fired refuses the requests that have waited for maxHoldTime. The deletion of the replica has to go on waiting.
func (m *dirMove) Fired() {
	r := m.r
	if r.state.isRemoved() {
		return
	}
	waiting := r.loadWaiters
	probe.When(len(waiting) > 1, "replicas: requests time out while a replica changes its directory")
	r.moving.isOverdue, r.loadWaiters = true, []func(){func() {}}
	for _, refuse := range waiting {
		refuse()
	}
}

// releaseRequests undoes holdRequests.
func (m *dirMove) releaseRequests() {
	r, s := m.r, m.r.s
	s.Timers.Cancel(m)
	r.jobs.remove(jobSwitchDir | jobAwaitAssignment) // the replica may have another directory now
	r.moving.isOverdue, r.moving.defersUploads = false, false
	s.dirAssignments.add(r)
	if r.state.needsLoad() {
		if !r.state.isRemoved() && !s.dirs.isAssigned(r.key, r.files.dir) {
			r.jobs.add(jobAwaitAssignment)
		}
		s.loader.prioritize(r)
		return
	}
	r.runLoadWaiters()
	r.notifyOwner()
	r.FetchReady()
}

// switchDir lets the replica use the copy. It returns storage.ErrBusy if the log cannot be closed now.
func (m *dirMove) switchDir() error {
	m.holdRequests()
	err := m.drain()
	if err == nil {
		err = m.closeLog()
	}
	if err == nil {
		err = m.copy.Complete(m.t)
	}
	if err == nil {
		err = m.commit()
	}
	if !errors.Is(err, env.ErrCancelled) {
		m.releaseRequests()
	}
	return err
}

// drain returns when nothing uses the log, and its segments are synced.
func (m *dirMove) drain() error {
	r := m.r
	isQuiet := func() bool { return r.activeReads == 0 && !r.partition.IsVerifying() && r.log.IsQuiescent() }
	for isSaved := false; ; isSaved = true {
		if err := m.await(func() bool { return isQuiet() || r.moving.isOverdue }); err != nil {
			return err
		}
		switch {
		case !isQuiet() || !m.isLogIntact():
			return storage.ErrBusy
		case isSaved && r.log.CanCloseForMove():
			return nil
		}
		if err := cmp.Or(r.log.SyncForMove(m.t), m.t.Yield()); err != nil {
			return err
		}
	}
}

// closeLog closes the log. The partition keeps it for its offsets, until it is opened again.
func (m *dirMove) closeLog() error {
	r, log := m.r, m.r.log
	r.s.shard.sendManifestEntries(r.files.dir.Path, r.files.updateManifestEntry(r.partition, log))
	r.log, r.files.wasOpen = nil, true
	r.transition(eventSuspended)
	err := log.CloseForMove(m.t)
	if err != nil && !errors.Is(err, env.ErrCancelled) && !errors.Is(err, env.ErrNoSpace) && r.state.isInService() {
		r.handleLogFailure(err)
	}
	return err
}

// commit gives the complete copy its name, assigns the replica to it, and deletes the original. If the new directory
// fails meanwhile, the original is assigned again.
func (m *dirMove) commit() error {
	if err := m.check(); err != nil {
		return err
	}
	err := m.copy.Rename(m.t, path.Join(m.To.Path, m.Name))
	if err == nil {
		err = cmp.Or(m.enterManifest(m.To), m.check())
	}
	if err == nil {
		err = m.assign(m.To)
	}
	if err == nil && m.mover.dirs.isUnusable(m.To) {
		probe.Reach("replicas: the target of a move fails after the controller has assigned it")
		err = cmp.Or(m.assign(m.r.files.dir), m.checkTarget())
	}
	if errors.Is(err, env.ErrCancelled) {
		return err
	}
	return cmp.Or(m.keepAssigned(m.To), err)
}

// enterManifest durably tells the manifest of a log directory which records the replica must have.
func (m *dirMove) enterManifest(d *logdir.Dir) error {
	if entry := m.r.files.manifestEntry; entry.HasRecords() {
		return m.mover.shard.awaitManifestEntry(m.t, d.Path, entry.Entry(m.Name))
	}
	return nil
}

// assign returns when the metadata have the replica in a log directory, or no longer have it. It cannot give up
// earlier: a request without a response may still be carried out.
func (m *dirMove) assign(d *logdir.Dir) error {
	r, s := m.r, m.mover.shard
	isDone := func() bool { return r.state.isRemoved() || m.mover.dirs.isAssigned(r.key, d) }
	for !isDone() {
		isRetryDue := false
		req := assignmentRequest([]*Replica{r})
		req.Directories[0].ID = d.ID
		s.sendToController(req, func(kmsg.Response) { s.After(assignmentRetryDelay, func() { isRetryDue = true }) })
		if err := m.t.Await(func() bool { return isRetryDue || isDone() }); err != nil || s.stopping {
			return env.ErrCancelled
		}
	}
	if r.state.isRemoved() {
		return errReplicaEnded
	}
	return nil
}

// resolveInterrupted keeps one of the two copies that an earlier process has left. Its requests are refused as soon as
// this process is registered.
func (m *dirMove) resolveInterrupted() error {
	r, s := m.r, m.r.s
	err := m.t.Await(func() bool {
		_, isInJournal := s.journals.old[m.Unused.Path][m.Name]
		return (s.shard.isRegistered() || r.state.isRemoved()) && !isInJournal && !s.journals.oldHave(&r.files)
	})
	if err == nil && !r.state.isRemoved() && s.dirs.isAssigned(r.key, m.Unused) {
		probe.Reach("replicas: a restart finds a move that the controller has recorded")
		err = m.enterManifest(m.Unused) // the metadata count even if this fails
	}
	if errors.Is(err, env.ErrCancelled) {
		return err
	}
	if err := m.keepAssigned(m.Unused); err != nil {
		return err
	}
	m.releaseRequests()
	return nil
}

// keepAssigned lets the replica use the copy that the metadata name, and deletes the other one. other is the log
// directory that it does not use now. The only possible error is env.ErrCancelled.
func (m *dirMove) keepAssigned(other *logdir.Dir) error {
	r, s := m.r, m.r.s
	hasMoved := !r.state.isRemoved() && s.dirs.isAssigned(r.key, other)
	if hasMoved {
		r.files.dir, other = other, r.files.dir
		s.dirs.found[m.Name] = r.files.dir
	}
	isOffline := s.dirs.isUnusable(r.files.dir)
	switch {
	case hasMoved && (r.state.isFailed() || isOffline): // one of the directories has failed during the switch
		s.replaceReplica(r, true)
	case isOffline || s.dirs.isUnusable(other): // the other copy may be the last one, or cannot be deleted
	default:
		return m.deleteCopy(other)
	}
	return nil
}

// deleteCopy renames the unused directory of the partition. It is removed after file.delete.delay.ms.
func (m *dirMove) deleteCopy(d *logdir.Dir) error {
	s := m.mover.shard
	s.sendManifestEntries(d.Path, manifest.DeletedEntry(m.Name))
	until := logdir.RemovalTime(s.Now, m.r.topic.config.FileDeleteDelayMs)
	kept, err := storage.RenameToDeleted(m.t, path.Join(d.Path, m.Name), env.NewUUID(s.rand), until)
	if errors.Is(err, env.ErrCancelled) {
		return err
	}
	m.checkCleanup(d, err)
	s.Out.Send(machine.ControllerIndex, message.DeletedDir{LogDir: d.Path, Path: kept, Until: until})
	return nil
}
