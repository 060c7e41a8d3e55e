package replicas

import (
	"cmp"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/loss"
	"odradek/node/storage/producers"
	"odradek/node/tier"
)

// An elected replica lacks uploaded records after "odradek cluster recover --from URL", after an unclean election, or
// if it is the only one and has lost files:
//
//	tiered   the local log begins again where the remote one ends; nothing is downloaded
//	backup   an empty local log gets all records; one that has records is kept, and replaces the backup

// lacksUploaded implements partition.State.LacksUploaded.
func (r *Replica) lacksUploaded(l *storage.Log) bool {
	switch remote := r.remote; remote.Kind {
	case meta.Tiered:
		// Records since the last unclean election come from a leader that has made this comparison.
		isUnchecked := l.Epochs().EpochAt(l.End()-1) < r.partition.State().UncleanEpoch
		return l.End() < remote.End() || (isUnchecked && divergesFrom(l, remote))
	case meta.Backup:
		return remote.IsDownloading || (l.End() == l.Start() && l.End() < remote.End())
	}
	return false
}

// divergesFrom reports whether a log that reaches the end of a remote one has another record there.
func divergesFrom(l *storage.Log, remote *meta.RemoteLog) bool {
	last := remote.List.End - 1
	return last >= l.Start() && !l.StateIncomplete() && l.Epochs().EpochAt(last) != remote.List.LastEpoch
}

// restore lets the replica lead, or hands over to one that may have more.
func (j *tieringJob) restore() error {
	r := j.r
	if err := j.openLog(); err != nil || !r.partition.NeedsRestore() {
		return err
	}
	switch {
	case r.log.CheckAppendable() != nil:
		return storage.ErrBusy
	case r.partition.State().NumElectable() > 1:
		r.s.Out.Logf(env.Error, "%s: STORAGE LOSS: %v. This replica leaves the ISR and follows the next leader",
			r.Path(), loss.BelowUploaded)
		r.partition.Loss().Declare(loss.BelowUploaded)
		r.reportLoss()
		return nil
	case r.remote.Kind == meta.Tiered:
		return j.continueTiered()
	case j.hasOtherKind() && r.topic.config.Tiering.IsCopyDisabled: // other configs drop it after the download
		return j.drop()
	}
	return j.downloadBackup()
}

// restartLog empties the local log.
func (j *tieringJob) restartLog(start int64, known *producers.State) error {
	return j.await(func(done func(error)) {
		if !j.r.partition.NeedsRestore() {
			done(storage.ErrBusy)
			return
		}
		j.r.partition.RestartLog(j.t.Now(), start, known, j.t.Out(), func(err error) {
			j.r.notifyOwner()
			done(err)
		})
	})
}

// continueTiered lets the local log begin at the end of the remote one. It needs the producers from the store.
func (j *tieringJob) continueTiered() error {
	r := j.r
	var known *producers.State
	remote := j.tiering.logOf(r, r.remote, j.t)
	err := remote.Repeat(func() (err error) {
		known, err = remote.Producers()
		return err
	})
	if err != nil && !tier.IsDamage(err) {
		return err
	}
	if err != nil {
		j.t.Out().Logf(env.Warn, "%s: the producers of the uploaded records are unknown, so a retry of one of them "+
			"would be stored twice: %v", r.files.name, err)
		known = producers.New()
	}
	if err := j.restartLog(r.remote.End(), known); err != nil {
		return err
	}
	j.t.Out().LogLimited(env.Info, "%s: the log continues at offset %d, after the records in the store",
		r.files.name, r.log.Start())
	return nil
}

// downloadBackup copies the backup into the local log. The metadata say that this is in progress, so that it is
// repeated after a crash.
func (j *tieringJob) downloadBackup() error {
	r := j.r
	if next := *r.remote; !next.IsDownloading {
		next.IsDownloading = true
		if err := j.commit(next); err != nil {
			return err
		}
	}
	remote := r.remote
	if !remote.IsDownloading {
		return storage.ErrBusy // an earlier proposal was committed instead
	}
	if err := j.restartLog(remote.Start, producers.New()); err != nil {
		return err
	}
	next := *remote
	next.IsDownloading = false
	d := tier.Download{Log: j.tiering.logOf(r, remote, j.t), Append: j.appendDownloaded, LeaderEpoch: j.epoch}
	if limits := tier.NewLimits(r.s.shard.image, r.topic.name); limits != nil && remote.IsRestored {
		d.Offsets, next.IsRestored = limits, false
	}
	if err := d.Run(); err != nil {
		return err
	}
	if d.Offsets != nil {
		next.RestoredEnd = r.log.End()
	}
	j.t.Out().LogLimited(env.Info, "%s: the records before offset %d are restored from the store",
		r.files.name, remote.End())
	return j.commit(next)
}

// appendDownloaded appends batches, and waits until they are stored.
func (j *tieringJob) appendDownloaded(batches []byte) error {
	r, l := j.r, j.r.log
	if !j.isCurrent() || !r.partition.NeedsRestore() {
		return storage.ErrBusy
	}
	if r.IsFull() {
		return env.ErrNoSpace
	}
	r.scheduleSync()
	for b := range record.Batches(batches) {
		if err := l.AppendFollower(j.t.Now(), b, j.t.Out()); err != nil {
			return err
		}
	}
	end := l.End()
	err := j.awaitThat(func() bool { return l.AckLimit() >= l.End() || l.CheckAppendable() != nil })
	if l.AckLimit() < end {
		return cmp.Or(err, env.ErrNoSpace) // any other failure ends the job
	}
	return err
}
