package replicas

import (
	"cmp"
	"errors"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/segment"
	"odradek/node/tier"
)

const (
	// commitBytes is after how many uploaded bytes of a tiered log they are committed.
	commitBytes = 1 << 30
	// spareSegments is how many small segments a backup may have before it is replaced.
	spareSegments = 256
)

// uploadStart returns the first offset that is neither uploaded nor deleted.
func (r *Replica) uploadStart() int64 { return max(r.remote.End(), r.partition.Log().Start()) }

// isUploadDue reports whether records should be uploaded now. It notes since when they wait.
func (j *tieringJob) isUploadDue() bool {
	r, status := j.r, j.r.tiering
	if j.kind == meta.NotRemote || j.hasOtherKind() || r.topic.config.Tiering.IsCopyDisabled {
		return false
	}
	if r.partition.LastStable() <= r.uploadStart() && !j.hasOtherBackup() {
		status.waitingSince = 0
		return false
	}
	status.waitingSince = cmp.Or(status.waitingSince, r.s.Now.Mono)
	if j.kind == meta.Backup || r.log == nil {
		return j.isOverdue()
	}
	return j.uploadEnd() > r.uploadStart()
}

// isFlushing reports whether "odradek backup flush" waits for records that are not uploaded.
func (j *tieringJob) isFlushing() bool { return j.tiering.uploadedEnd(j.r) < j.r.tiering.flushEnd }

// isOverdue reports whether records have waited so long that they are uploaded before their segment is closed. That is
// so at each multiple of the upload interval: the tails of all partitions then share few packs.
func (j *tieringJob) isOverdue() bool {
	now, since := j.r.s.Now.Mono, j.r.tiering.waitingSince
	interval := j.r.s.shard.staticConfig.Duration(config.OdradekRemoteUploadIntervalMs)
	isNextInterval := interval == 0 || since < now.Truncate(interval)
	return isNextInterval || j.isLocallyExpired(now-since) || j.hasLoweredOffsets() || j.isFlushing()
}

// isLocallyExpired reports whether records of an age should leave the disks.
func (j *tieringJob) isLocallyExpired(age time.Duration) bool {
	localMs := j.r.topic.config.Tiering.LocalRetentionMs
	return j.kind == meta.Tiered && localMs >= 0 && age.Milliseconds() >= localMs
}

// hasLoweredOffsets reports whether the backup lacks offsets that a restore has lowered. See meta.RemoteLog.
func (j *tieringJob) hasLoweredOffsets() bool {
	return j.kind == meta.Backup && j.r.remote.End() < j.r.remote.RestoredEnd
}

// uploadEnd returns the offset up to which a tiered log is uploaded now.
func (j *tieringJob) uploadEnd() int64 {
	r, c := j.r, &j.r.topic.config.Tiering
	end, stable, isOverdue := r.uploadStart(), r.partition.LastStable(), j.isOverdue()
	if j.isFlushing() {
		return max(end, stable)
	}
	laterBytes := int64(0)
	for s := range r.log.Reader().SegmentsFrom(end) {
		laterBytes += s.Size
	}
	for s := range r.log.Reader().SegmentsFrom(end) {
		laterBytes -= s.Size
		age := r.s.Now.Wall - s.Timestamp // negative: a timestamp in the future must not keep the segment on the disk
		isOld := c.CopyLagMs == 0 || (c.CopyLagMs > 0 && (age >= c.CopyLagMs || age < 0))
		isBehind := c.CopyLagBytes >= 0 && laterBytes >= c.CopyLagBytes
		isComplete := !s.IsActive && s.End <= stable
		if (!isOld && !isBehind) || (!isComplete && !isOverdue) {
			break
		}
		end = min(s.End, stable)
	}
	return end
}

// hasOtherBackup reports whether the backup has records that the log lacks. An unclean election has given them up.
func (j *tieringJob) hasOtherBackup() bool {
	l, remote := j.r.partition.Log(), j.r.remote
	return remote.Kind == meta.Backup && (l.End() < remote.End() || divergesFrom(l, remote))
}

// canExtendBackup reports whether new records can be added to the backup, and that is worth it. They cannot if the
// cleaner has removed tombstones or markers that it lacks.
func (j *tieringJob) canExtendBackup() bool {
	l, remote := j.r.log, j.r.remote
	isCompact := remote.List.Bytes <= 2*l.Size() && remote.List.Segments <= spareSegments+2*l.Size()/tier.SegmentBytes
	return isCompact && remote.End() > l.Start() && !j.hasOtherBackup() && l.PurgeID(remote.End()) == 0
}

// upload adds records to the remote log.
func (j *tieringJob) upload() error {
	r := j.r
	if err := cmp.Or(j.openLog(), j.checkWritable()); err != nil {
		return err
	}
	if j.kind == meta.Backup && !j.canExtendBackup() {
		return j.uploadBackupAgain()
	}
	started, end := r.s.Now.Mono, r.partition.LastStable()
	if j.kind == meta.Tiered {
		end = j.uploadEnd()
	}
	if end <= r.uploadStart() {
		r.tiering.waitingSince = started // remote.copy.lag.* delays it: the log need not stay open
		return nil
	}
	isDone, err := j.uploadTail(end)
	if isDone && err == nil {
		r.tiering.waitingSince = started
	}
	if isDone || err != nil {
		return err
	}
	return j.extend(r.uploadStart(), end)
}

// extend uploads the records [from, end) as segments. The first one also gets the tail, and small segments before it.
func (j *tieringJob) extend(from, end int64) error {
	r := j.r
	w, err := tier.NewWriter(j.tiering.logOf(r, r.remote, j.t), r.s.shard.image.Version(), r.remote.Start)
	if err != nil {
		return j.replaceIfUnusable(err)
	}
	source := &uploadSource{job: j, end: end, replacedEnd: from}
	source.from, err = w.Rewind(from, j.rewritableFrom(), j.localSegmentAt(j.nextTailStart()).Base)
	if err != nil {
		return j.replaceIfUnusable(err)
	}
	return j.copy(w, source)
}

// uploadBackupAgain replaces the backup by a copy of the whole log.
func (j *tieringJob) uploadBackupAgain() error {
	r := j.r
	if err := cmp.Or(j.openLog(), j.checkWritable()); err != nil {
		return err
	}
	if !r.partition.Leader().IsLatestOffsetKnown() {
		return storage.ErrBusy // the copy might be shorter than the backup
	}
	start := r.log.Start()
	w := tier.NewEmptyWriter(j.tiering.logOf(r, r.remote, j.t), r.s.shard.image.Version(), start)
	return j.copy(w, &uploadSource{job: j, from: start, end: r.partition.LastStable(), purgeID: r.log.PurgeID(start)})
}

// copy uploads the records of a source, and commits them. A tiered log keeps those before a failure.
func (j *tieringJob) copy(w *tier.Writer, source *uploadSource) error {
	started := j.t.Now().Mono
	end, failure := w.Upload(source, source.from)
	hasProgress := end > max(source.from, source.replacedEnd)
	if failure != nil && (j.kind == meta.Backup || !hasProgress || errors.Is(failure, env.ErrCancelled)) {
		return failure
	}
	if err := j.checkWritable(); err != nil {
		return err
	}
	next, err := w.Finish(j.kind)
	if err != nil {
		return err
	}
	j.hasMore = end < source.end
	if !j.hasMore && hasProgress {
		j.r.tiering.waitingSince = started
	}
	return cmp.Or(j.commit(next), failure)
}

// uploadSource gives the records [from, end) of a leader's log to a tier.Writer.
type uploadSource struct {
	job         *tieringJob
	from, end   int64
	replacedEnd int64  // the records before this offset replace intact ones in the store
	purgeID     uint64 // with which a backup is read, see storage.Log.PurgeID
	bytes       int64  // read so far
	isWhole     bool   // it does not end after commitBytes
}

// Remaining implements tier.Source.
func (u *uploadSource) Remaining(from int64) int64 {
	r := u.job.r
	isEnough := u.job.kind == meta.Tiered && u.bytes >= cmp.Or(r.s.Out.Knobs.RemoteCommitBytes, commitBytes)
	if from >= u.end || (isEnough && !u.isWhole && from > u.replacedEnd) {
		return 0
	}
	for s := range r.log.Reader().SegmentsFrom(from) {
		return max(s.Size, 1)
	}
	return 1 // Read says what has happened
}

// Read implements tier.Source.
func (u *uploadSource) Read(t *env.Task, dst []byte, from int64, maxBytes int) (v storage.Verified, err error) {
	r, throttle := u.job.r, &u.job.tiering.copyThrottle
	for err == nil && throttle.isExceeded() && u.job.isCurrent() {
		err = r.s.Sleep(t, throttleRetryInterval)
	}
	if err := cmp.Or(err, u.job.checkWritable()); err != nil {
		return v, err
	}
	if u.job.kind == meta.Backup && from < r.log.Compacted() {
		r.KeepTombstones()
	}
	v, err = r.log.Reader().ReadVerified(t, dst, from, maxBytes, u.end)
	if err != nil {
		return u.handleReadError(dst, from, err)
	}
	if err := u.job.checkWritable(); err != nil {
		return v, err // the log may have been truncated
	}
	throttle.count(len(v.Buffer) - len(dst))
	u.bytes += int64(len(v.Buffer) - len(dst))
	if u.job.kind == meta.Backup {
		v.EndsSegment = false // retention does not delete its segments one by one
		return v, u.followCleaner(from)
	}
	return v, nil
}

// followCleaner keeps a backup complete although the log is compacted during its upload. The records that were just
// read may lack keys whose later values are in any closed segment.
func (u *uploadSource) followCleaner(from int64) error {
	r := u.job.r
	if id := r.log.PurgeID(from); id != 0 && id != u.purgeID {
		return storage.ErrBusy
	}
	for s := range r.log.Reader().SegmentsFrom(u.end) {
		if !s.IsActive && from < r.log.Compacted() {
			u.end = max(u.end, min(s.End, r.partition.LastStable()))
		}
	}
	return nil
}

// handleReadError lets damaged records be repaired. If no other replica can have them, it returns an empty batch in
// their place: otherwise nothing after them could ever leave the disk.
func (u *uploadSource) handleReadError(dst []byte, from int64, err error) (v storage.Verified, _ error) {
	r := u.job.r
	if errors.Is(err, env.ErrCancelled) || u.job.checkWritable() != nil {
		return v, err
	}
	if from < r.log.Start() {
		return v, storage.ErrBusy
	}
	if segment.IsCorrupt(err) {
		r.Verify(from)
	}
	damaged, isKnown := errors.AsType[*segment.DamagedError](err)
	if from < u.replacedEnd && (isKnown || segment.IsCorrupt(err)) {
		r.tiering.unreadableEnd = u.replacedEnd // the next job keeps the uploaded records
		return v, err
	}
	if !isKnown || len(r.partition.State().Replicas) > 1 {
		return v, err
	}
	epochs := r.log.Epochs()
	v.End = epochs.NextStart(from, min(damaged.To, u.end))
	gap := record.Gap{
		From:         from,
		To:           v.End,
		LeaderEpoch:  epochs.EpochAt(from),
		MaxTimestamp: r.s.Now.Wall,
		Horizon:      record.NoTimestamp,
	}
	r.s.Out.Logf(env.Error, "%s: records %d to %d are not uploaded: they are damaged, and there is no other replica. "+
		"Consumers that read from the store skip these offsets", r.Path(), from, v.End-1)
	v.Buffer = append(dst, gap.Batch()...)
	return v, nil
}

// Producers implements tier.Source.
func (u *uploadSource) Producers(end int64) []byte {
	if u.job.kind != meta.Tiered || !u.job.isCurrent() || u.job.r.log.Producers().IsEmpty() {
		return nil
	}
	return u.job.r.log.Producers().Before(end).Encode(nil)
}
