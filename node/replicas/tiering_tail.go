package replicas

import (
	"cmp"
	"time"

	"odradek/node/config"
	"odradek/node/meta"
	"odradek/node/storage"
	"odradek/node/tier"
)

// A few records at the end of the active segment are uploaded as the tail of the remote log (see package tier). The
// local log keeps the records of the tail, and each upload sends them again:
//
//	few new records                       --> a longer tail, in a pack with those of other partitions
//	many records, or the segment closes   --> a segment, which replaces the tail and small segments before it
//	no new records for tailLifetime       --> the same

const (
	// tailLifetime is for how long a tail stays that gets no new records. It keeps its whole pack from being deleted.
	tailLifetime = time.Hour
	// maxPackDelay is for how long a pack waits for the other jobs of the round.
	maxPackDelay = 250 * time.Millisecond
)

// rewritableFrom returns the offset from which on the open log can replace uploaded records.
func (j *tieringJob) rewritableFrom() int64 {
	r := j.r
	if r.log.StateIncomplete() { // it was not compared with the remote log
		return r.uploadStart()
	}
	return max(r.log.Start(), r.log.Compacted(), r.tiering.unreadableEnd)
}

// nextTailStart returns the offset at which the next tail would begin.
func (j *tieringJob) nextTailStart() int64 {
	r := j.r
	if r.remote.TailStart() < r.remote.End() {
		return r.remote.TailStart()
	}
	return r.uploadStart()
}

// localSegmentAt returns the local segment with an offset, or the first one after it. It is zero if there is none.
func (j *tieringJob) localSegmentAt(offset int64) storage.SegmentInfo {
	for s := range j.r.partition.Log().Reader().SegmentsFrom(offset) {
		return s
	}
	return storage.SegmentInfo{}
}

// isInActiveSegment reports whether the active segment has the record at an offset.
func (j *tieringJob) isInActiveSegment(offset int64) bool {
	return offset >= j.r.partition.Log().Start() && j.localSegmentAt(offset).IsActive
}

// uploadTail uploads the records before an offset as the tail, if they are few. It reports whether it has done so.
func (j *tieringJob) uploadTail(end int64) (bool, error) {
	r, from := j.r, j.nextTailStart()
	interval := r.s.shard.staticConfig.Duration(config.OdradekRemoteUploadIntervalMs)
	if !j.isInActiveSegment(from) || from < j.rewritableFrom() || j.isLocallyExpired(interval) {
		return false, nil
	}
	if j.hasLoweredOffsets() { // a restore that gives up a damaged tail must not lose them
		return false, nil
	}
	source := &uploadSource{job: j, from: from, end: end, replacedEnd: r.uploadStart(), isWhole: true}
	tail, err := tier.ReadTail(j.tiering.logOf(r, r.remote, j.t), r.s.shard.image.Version(), source, from)
	if tail == nil {
		return false, err
	}
	j.onPacking()
	next, err := tail.Upload(j.kind)
	if err := cmp.Or(err, j.checkWritable()); err != nil {
		return false, err
	}
	return true, j.commit(next)
}

// isTailOld reports whether the tail should become a segment although there are no new records. It notes since when
// the tail is the same.
func (j *tieringJob) isTailOld() bool {
	r, status := j.r, j.r.tiering
	if r.remote.Kind != j.kind || !r.remote.HasTail() || !r.remote.HasRecords() {
		return false
	}
	if status.tailNonce != r.remote.Tail.Nonce {
		status.tailNonce, status.tailSince = r.remote.Tail.Nonce, r.s.Now.Mono
	}
	age := r.s.Now.Mono - status.tailSince
	isOld := age >= cmp.Or(r.s.Out.Knobs.AuditPeriod, tailLifetime) || j.isLocallyExpired(age)
	return isOld || !j.isInActiveSegment(r.remote.TailStart())
}

// replaceTail replaces the tail by a segment.
func (j *tieringJob) replaceTail() error {
	r := j.r
	if err := cmp.Or(j.openLog(), j.checkWritable()); err != nil {
		return err
	}
	if r.partition.LastStable() < r.remote.End() || (j.kind == meta.Backup && j.hasOtherBackup()) {
		return storage.ErrBusy
	}
	return j.extend(r.remote.End(), r.remote.End())
}
