package replicas

import (
	"errors"

	"odradek/node/env"
	"odradek/node/storage"
	"odradek/node/storage/loss"
)

// logOptions returns the options with which the log is opened.
func (r *Replica) logOptions() storage.Options {
	s, files := r.s, &r.files
	return storage.Options{
		Dir: r.Path(), TopicID: r.key.Topic, Config: &r.topic.log, Owner: r,
		OnChange: func() { r.s.replicas.changes.add(r) },
		Tasks:    &s.Tasks, Rand: s.shard.rand, Pacer: s.pacer, Allocator: &s.allocator, IndexCache: s.indexes,
		Journal:            s.journals.in(files.dir.Path),
		OldJournalEnd:      func() int64 { return s.journals.oldEnd(files) },
		Reopened:           files.wasOpen,
		Expected:           files.manifestEntry,
		PreviousTopic:      s.dirs.previousTopic(files, r.partition.Log()),
		RegisterInManifest: files.enterManifest,
		Summarize:          true,
		Repairable:         len(r.partition.State().Replicas) > 1,
	}
}

// load opens the log. If its directory belongs to a deleted topic of the same name, the directory
// is renamed first.
func (r *Replica) load(t *env.Task) error {
	dir, o := r.Path(), r.logOptions()
	l, report, err := storage.Open(t, o)
	if errors.Is(err, storage.ErrOtherTopic) {
		t.Out().Logf(env.Warn, "%s: %v. The directory is renamed and not used", dir, err)
		if err = r.s.journals.awaitOld(t, r.files.dir.Path); err != nil {
			return err
		}
		if err = storage.RenameToStray(t, dir, env.NewUUID(r.s.shard.rand)); err == nil {
			o.PreviousTopic = env.UUID{}
			l, report, err = storage.Open(t, o)
		}
	}
	if err != nil {
		return err
	}
	delete(r.s.dirs.manifestTopics, r.files.name) // partition.metadata has the id now
	if report.HasLoss() {
		r.partition.Loss().SetFlagged()
	} else if closed := r.partition.Log(); closed != nil && l.End() < closed.End() {
		report.Loss = loss.BelowClosedLog // files were removed or replaced while the log was closed
	}
	if closed := r.partition.Log(); closed != nil && !report.HasLoss() {
		l.Continue(closed)
	}
	r.log = l
	r.transition(eventOpened)
	r.s.repairer.found += len(report.Damaged)
	switch {
	case !report.HasLoss():
	case len(r.partition.State().Replicas) > 1:
		r.partition.Loss().Declare(report.Loss)
	case r.partition.Log() != nil: // a sole replica keeps what it has, but clients may know the previous end
		r.renewLeaderEpoch()
	}
	if len(report.Damaged) > 0 {
		r.reportDamage()
	}
	r.partition.Attach(t.Now(), l)
	if r.s.expiryCheck > 0 { // a closed log has missed it
		l.ExpireProducers(r.s.expiryCheck, r.s.shard.config.ProducerExpirationMs)
	}
	r.s.sizeChecker.add(r)
	report.Log(t.Out(), dir)
	return nil
}

// isRenameFailure reports whether a log could not be opened because a directory of another topic is
// in its place and cannot be renamed. That affects only this partition.
func isRenameFailure(err error) bool {
	return errors.Is(err, storage.ErrNotRenamed)
}

// logLoaded is called when the log was opened, or could not be.
func (r *Replica) logLoaded(err error) {
	r.jobs.remove(jobOpen)
	r.setActive()
	isMissing := errors.Is(err, env.ErrNotExist)
	switch {
	case errors.Is(err, env.ErrNoSpace), (isMissing || isRenameFailure(err)) && !r.state.isRemoved():
		r.s.loader.retry(r, err)
		if isMissing {
			r.checkDir(func() {})
		}
		return
	case err != nil:
		r.s.Out.Logf(env.Error, "%s cannot be opened: %v", r.Path(), err)
		r.fail(err)
		if !isRenameFailure(err) {
			r.handleLogFailure(err)
		}
	}
	r.jobs.remove(jobRetryOpen)
	r.reportLoss()
	r.runLoadWaiters()
	r.notifyOwner()
	if r.state.isOpen() {
		r.partition.LogAdvanced(r.s.Now, r.s.Out) // the leader may have deleted records
	}
	if r.jobs.has(jobRetention) && r.state.isOpen() {
		r.log.Retention().Retain(r.s.Now, r.retentionLimit(), r.s.Out)
	}
	r.jobs.remove(jobRetention)
	r.FetchReady() // responses that arrived while the log was being opened were dropped
}

// runLoadWaiters calls the functions that wait for the log.
func (r *Replica) runLoadWaiters() {
	for len(r.loadWaiters) > 0 {
		f := r.loadWaiters[0]
		r.loadWaiters = r.loadWaiters[1:]
		f()
	}
}
