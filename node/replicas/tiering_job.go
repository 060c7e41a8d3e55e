package replicas

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/probe"
	"odradek/node/storage"
	"odradek/node/tier"
	"odradek/node/wire"
)

// commitRetryPause is the time until a proposal is sent again that the metadata do not show.
const commitRetryPause = 500 * time.Millisecond

// tieringJob is the work of an elected replica on its remote log, within one leader epoch.
type tieringJob struct {
	tiering *tiering
	r       *Replica
	epoch   int32
	kind    meta.RemoteKind // that the configs of the topic ask for
	t       *env.Task
	hasMore bool // it has left records for the next job, so that other partitions get their turn

	onPacking func() // is called before it waits for a pack
	isPacking bool   // see tiering.packing
}

func (x *tiering) newJob(r *Replica) *tieringJob {
	return &tieringJob{tiering: x, r: r, epoch: r.partition.State().LeaderEpoch, kind: r.topic.remoteKind()}
}

// tieringSteps are the parts of a job, in their order. One that fails does not keep the others from running.
var tieringSteps = []struct {
	name  string
	isDue func(*tieringJob) bool
	run   func(*tieringJob) error
}{
	{"local records before the start are not deleted", (*tieringJob).isLocalStartBehind, (*tieringJob).advanceLocal},
	{"the remote log is not dropped", (*tieringJob).hasOtherKind, (*tieringJob).drop},
	{"damaged objects are not replaced", (*tieringJob).isRepairDue, (*tieringJob).repair},
	{"retention in the store has failed", (*tieringJob).isTrimDue, (*tieringJob).trim},
	{"an upload has failed; its records stay on the disks", (*tieringJob).isUploadDue, (*tieringJob).upload},
	{"the newest uploaded records stay in their pack", (*tieringJob).isTailOld, (*tieringJob).replaceTail},
}

// isDue reports whether run has something to do. It needs neither the store nor an open log.
func (j *tieringJob) isDue() bool {
	for _, step := range tieringSteps {
		if step.isDue(j) {
			return true
		}
	}
	return false
}

func (j *tieringJob) run(t *env.Task) (first error) {
	j.t = t
	if j.isCurrent() && j.r.partition.NeedsRestore() {
		if err := j.restore(); err != nil {
			return fmt.Errorf("the partition is offline until its log is restored from the store: %w", err)
		}
		return nil
	}
	for _, step := range tieringSteps {
		if j.checkWritable() != nil || !step.isDue(j) {
			continue
		}
		err := step.run(j)
		if errors.Is(err, env.ErrCancelled) {
			return err
		}
		if err != nil && first == nil {
			first = fmt.Errorf("%s: %w", step.name, err)
		}
	}
	return first
}

// isCurrent reports whether the replica is still elected, and the topic has the same kind of remote log.
func (j *tieringJob) isCurrent() bool {
	r, s := j.r, j.r.partition.State()
	isUsable := r.state.isInService() && r.partition.Failure() == nil && !r.partition.Loss().IsPending()
	isElected := s.Leader == r.s.shard.nodeID() && s.LeaderEpoch == j.epoch
	return isUsable && isElected && !r.s.shard.stopping && r.topic.remoteKind() == j.kind
}

// checkWritable returns an error if the job must not go on changing the store.
func (j *tieringJob) checkWritable() error {
	if !j.isCurrent() || !j.r.Leads() || !j.tiering.isWritable {
		return kerr.NotLeaderForPartition
	}
	return nil
}

// await calls start, and waits until that calls done. It fails if the job is not current any more.
func (j *tieringJob) await(start func(done func(error))) (result error) {
	if !j.isCurrent() {
		return kerr.NotLeaderForPartition
	}
	isDone := false
	start(func(err error) { isDone, result = true, err })
	return cmp.Or(j.awaitThat(func() bool { return isDone }), result)
}

// awaitThat waits for a condition. It fails if the job is not current any more.
func (j *tieringJob) awaitThat(condition func() bool) error {
	err := j.t.Await(func() bool { return condition() || !j.isCurrent() })
	if err == nil && !j.isCurrent() {
		probe.When(j.isPacking, "replicas: a leader is deposed while its tail waits for a pack")
		return kerr.NotLeaderForPartition
	}
	return err
}

// openLog opens the local log. It stays open until the job ends.
func (j *tieringJob) openLog() error {
	return j.await(func(done func(error)) {
		j.tiering.loader.withReplica(j.r.key, func(_ *Replica, err error) { done(err) })
	})
}

// commit proposes the next version of the remote log, and waits until this node has replayed a next one.
func (j *tieringJob) commit(next meta.RemoteLog) error {
	return j.propose(next, func() bool { return j.r.remote.Version != next.Version })
}

// propose sends a proposal to the controller until isDone. Only the metadata show the result.
func (j *tieringJob) propose(next meta.RemoteLog, isDone func() bool) error {
	s, key := j.tiering.shard, j.r.key
	proposal := meta.Encode(nil, &meta.RemoteLogRecord{TopicID: key.Topic, PartitionID: key.Index, Log: next})
	for j.isCurrent() && !isDone() {
		isRetryDue, isRefused := false, false
		req := &wire.AlterRemoteLogRequest{LeaderEpoch: j.epoch, Proposal: proposal}
		s.sendToController(req, func(resp kmsg.Response) {
			result, _ := resp.(*wire.AlterRemoteLogResponse)
			isRefused = result != nil && result.ErrorCode == kerr.PolicyViolation.Code
			s.After(cmp.Or(s.Out.Knobs.StorePause, commitRetryPause), func() { isRetryDue = true })
		})
		if err := j.awaitThat(func() bool { return isRetryDue || isDone() }); err != nil {
			return err
		}
		if isRefused {
			return fmt.Errorf("the metadata are too large; delete topics or configs: %w", kerr.PolicyViolation)
		}
	}
	return j.awaitThat(isDone)
}

// isLocalStartBehind reports whether the local log has records that are deleted in the remote one.
func (j *tieringJob) isLocalStartBehind() bool { return j.r.logStart() > j.r.partition.Log().Start() }

func (j *tieringJob) advanceLocal() error { return j.deleteLocal(j.r.logStart()) }

// deleteLocal deletes the local records before an offset.
func (j *tieringJob) deleteLocal(before int64) error {
	if err := j.openLog(); err != nil {
		return err
	}
	return j.await(func(done func(error)) {
		finish := func(_ env.Time, err error, _ *env.Outbox) { done(err) }
		j.r.log.Retention().AdvanceStart(j.t.Now(), before, j.t.Out(), finish)
	})
}

// hasOtherKind reports whether the configs of the topic no longer ask for the remote log.
func (j *tieringJob) hasOtherKind() bool {
	return j.r.remote.Kind != meta.NotRemote && j.r.remote.Kind != j.kind
}

// drop gives up all remote records.
func (j *tieringJob) drop() error {
	old := j.r.remote
	err := j.commit(meta.RemoteLog{Version: old.Version, IsRestored: old.IsRestored, RestoredEnd: old.RestoredEnd})
	if err == nil && old.HasRecords() {
		j.t.Out().LogLimited(env.Info, "%s: records %d to %d are deleted in the store. Cause: the configs of the topic",
			j.r.files.name, old.Start, old.End()-1)
	}
	return err
}

// retention returns the offset before which remote records are deleted, and which further ones may be. A backup
// follows the local log.
func (j *tieringJob) retention() (start int64, limits tier.Retention) {
	r, c := j.r, &j.r.topic.config
	if r.remote.Kind == meta.Backup && r.topic.name == meta.ShareStateTopic {
		return r.remote.Start, limits // it may lack the snapshots that have replaced the pruned records
	}
	if r.remote.Kind == meta.Backup {
		return max(r.remote.Start, r.partition.Log().Start()), limits
	}
	if c.Delete && c.RetentionMs >= 0 {
		limits.Before = r.s.Now.Earliest() - c.RetentionMs
	}
	if c.Delete && c.RetentionBytes >= 0 {
		limits.ExcessBytes = r.remote.List.Bytes - c.RetentionBytes
		for s := range r.partition.Log().Reader().SegmentsFrom(r.remote.End()) {
			if s.Base >= r.remote.End() { // no record counts twice (KAFKA-20732)
				limits.ExcessBytes += s.Size
			}
		}
	}
	return r.remote.Start, limits
}

func (j *tieringJob) isTrimDue() bool {
	l := j.r.remote
	if l.Kind != j.kind || l.List.Segments == 0 {
		return false
	}
	start, limits := j.retention()
	return start > l.Start || l.Oldest.End <= start || limits.Covers(&l.Oldest)
}

// trim removes the oldest segments from the remote log.
func (j *tieringJob) trim() error {
	old, c := j.r.remote, j.r.topic.config
	start, limits := j.retention()
	w, err := tier.NewWriter(j.tiering.logOf(j.r, old, j.t), j.tiering.shard.image.Version(), start)
	if err != nil {
		return j.replaceIfUnusable(err)
	}
	if err := w.Trim(limits); err != nil {
		return j.replaceIfUnusable(err)
	}
	next, err := w.Finish(old.Kind)
	if err != nil {
		return err
	}
	if now := &j.r.topic.config; now.RetentionMs != c.RetentionMs || now.RetentionBytes != c.RetentionBytes {
		probe.Reach("replicas: retention changes while objects are chosen for deletion")
		return nil // the next round decides with the new limits
	}
	if err := j.commit(next); err != nil || next.Start <= start {
		return err
	}
	j.t.Out().LogLimited(env.Info, "%s: records %d to %d are deleted. Cause: retention.ms=%d, retention.bytes=%d",
		j.r.files.name, start, next.Start-1, c.RetentionMs, c.RetentionBytes)
	j.hasMore = true // the local log may have them, too
	return nil
}

func (j *tieringJob) isRepairDue() bool {
	r := j.r
	isUploading := r.remote.Kind == j.kind && r.remote.HasRecords() && !r.topic.config.Tiering.IsCopyDisabled
	return isUploading && len(r.tiering.damage) > 0 && !slices.Equal(r.tiering.damage, r.tiering.repaired)
}

// repair uploads the records again that are damaged in the store, as far as the local log has them.
func (j *tieringJob) repair() (err error) {
	status := j.r.tiering
	damage := status.damage
	if j.kind == meta.Tiered {
		err = j.replaceDamaged(damage)
	} else if damage[0].Version > j.r.remote.Oldest.Version { // otherwise it was replaced after the audit
		err = j.replaceIfUnusable(fmt.Errorf("%s: %w", damage[0].Cause, tier.ErrDamaged))
	}
	if err == nil {
		status.repaired = damage
	}
	return err
}

// replaceDamaged is repair for a tiered log.
func (j *tieringJob) replaceDamaged(damage []meta.RemoteDamage) error {
	r := j.r
	if err := cmp.Or(j.openLog(), j.checkWritable()); err != nil {
		return err
	}
	old, from := r.remote, r.log.Start()
	if r.partition.LastStable() < old.End() {
		return storage.ErrBusy
	}
	remote, version := j.tiering.logOf(r, old, j.t), r.s.shard.image.Version()
	w, isChanged := tier.NewUnreadWriter(remote, version), false
	sourceOf := func(from, to int64) tier.Source { return &uploadSource{job: j, from: from, end: to, isWhole: true} }
	for _, d := range damage {
		isReplaced, err := w.Replace(d, from, sourceOf)
		if err != nil {
			return err
		}
		isChanged = isChanged || isReplaced
	}
	if !isChanged {
		return nil
	}
	next, err := w.Finish(old.Kind)
	err = cmp.Or(err, j.checkWritable())
	if err == nil {
		err = j.commit(next)
	}
	if err == nil {
		j.t.Out().LogLimited(env.Info, "%s: records that were damaged in the store are uploaded again", r.files.name)
	}
	return err
}

// replaceIfUnusable replaces a backup with a missing or damaged object. It returns other errors.
func (j *tieringJob) replaceIfUnusable(err error) error {
	if j.r.remote.Kind == meta.Backup && tier.IsDamage(err) {
		j.t.Out().LogLimited(env.Warn, "%s: %v. The backup is uploaded again", j.r.files.name, err)
		return j.uploadBackupAgain()
	}
	return err
}

// deleteRecords deletes the records before an offset in both tiers, without a request to the store. The remote start
// moves first: otherwise a failure would leave a gap.
func (r *Replica) deleteRecords(before int64, timeout time.Duration, done func(error)) {
	isRemoteBehind := func() bool {
		if r.remote.Kind == meta.Tiered {
			return r.remote.Start < before
		}
		return r.topic.remoteKind() == meta.Tiered // an upload may be in progress
	}
	if !isRemoteBehind() {
		r.log.Retention().AdvanceStart(r.s.Now, before, r.s.Out, func(_ env.Time, err error, _ *env.Outbox) {
			if err == nil && isRemoteBehind() { // the topic has just become tiered
				probe.Reach("replicas: a topic becomes tiered during DeleteRecords")
				r.deleteRecords(before, timeout, done)
				return
			}
			done(err)
		})
		return
	}
	j, deadline := r.s.tiering.newJob(r), r.s.Now.Mono+timeout
	r.readLog(func(t *env.Task) error {
		j.t = t
		proposal := meta.RemoteLog{Kind: meta.Tiered, Version: meta.OnlyStart, Start: before}
		if err := j.propose(proposal, func() bool { return !isRemoteBehind() || t.Now().Mono > deadline }); err != nil {
			return err
		}
		if isRemoteBehind() {
			return kerr.RequestTimedOut
		}
		return j.deleteLocal(before)
	}, done)
}
