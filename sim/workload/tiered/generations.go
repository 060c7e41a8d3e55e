package tiered

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/tier/bucket"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// After a restore during the workload, the new cluster is read before its clients start. The result connects two
// histories, so that both are checked without an exemption:
//
//	history of the checkpoint's cluster   ... produce  produce  commit  | fetch of the restored records: must fit
//	history of the new cluster                      produce of these records, commit of the restored offset | ...

// restoredMember is the member that has committed the restored offsets, in the new history.
const restoredMember = "restored"

// Restored is the result of a restore.
type Restored struct {
	Image      *meta.Image // with which the new cluster has begun
	Checkpoint bucket.Checkpoint
	// LacksOffsets means that the restore has reported missing records of __consumer_offsets. Without a tail, a group
	// has an earlier commit, which may be from before the origin.
	LacksOffsets bool
}

// restoredRead is a read of a restored cluster.
type restoredRead struct {
	*Workload
	Restored
	origin *checker.History // of the cluster that has written the checkpoint
}

// Continue reads a restored cluster, and adds what it has to the origin and to the new history. It reports an error
// unless the logs end and the groups continue where the restore has announced it. It skips a topic that is in use.
func (x *Workload) Continue(restored Restored, origin *checker.History, groups []string, inUse string) {
	r := restoredRead{x, restored, origin}
	for t := range r.Image.Topics() {
		for _, p := range t.Partitions {
			at := kafka.Partition{Topic: t.Name, TopicID: t.ID, Index: p.Index}
			isShared := slices.Contains(x.Partitions, at)
			if len(x.Errors) > 0 || t.Name == inUse || (!isShared && !t.RemoteLog(p.Index).HasRecords()) {
				continue
			}
			l := x.readCommitted(at, true)
			r.checkBounds(l)
			if !isShared {
				continue
			}
			r.continueLog(l)
			r.retryLastBatch(l)
			for _, group := range groups {
				r.continueGroup(group, l)
			}
		}
	}
}

func (r restoredRead) remoteLog(t kafka.Partition) *meta.RemoteLog {
	return r.Image.TopicByID(t.TopicID).RemoteLog(t.Index)
}

func (r restoredRead) checkBounds(l *kafka.CommittedLog) {
	remote := r.remoteLog(l.Partition)
	mayExpire := r.Params.Retention > 0 || !slices.Contains(r.Partitions, l.Partition)
	isWrongEnd := l.End < remote.End() || (remote.Kind == meta.Tiered && l.End > remote.End())
	isWrongStart := remote.Kind == meta.Tiered && (l.Start < remote.Start || (l.Start > remote.Start && !mayExpire))
	if len(r.Errors) == 0 && (isWrongEnd || isWrongStart) {
		r.ReportError("after the restore, %s-%d has the offsets %d to %d instead of %d to %d",
			l.Topic, l.Index, l.Start, l.End, remote.Start, remote.End())
	}
}

// continueLog adds the restored records of a shared topic to both histories. In the new one, placeholders
// stand for those that are deleted.
func (r restoredRead) continueLog(l *kafka.CommittedLog) {
	tp, now, process := l.ForChecker(), r.Now(), r.NewProcess()
	l.Records = slices.DeleteFunc(l.Records, func(x record.Record) bool { return x.Offset < l.Start }) // by retention
	r.addFetch(r.origin, l.Partition, checker.Fetch{From: l.Start, Seek: true}, l.Records)
	var all []checker.Record
	for offset := range l.Start {
		value := r.History.Text(fmt.Sprint("deleted ", tp, " ", offset))
		all = append(all, checker.Record{Offset: checker.Unknown, Timestamp: checker.Unknown, Value: value})
	}
	for _, x := range l.Records {
		all = append(all, client.CheckerRecord(x, checker.Unknown))
	}
	if len(all) > 0 {
		produce := checker.Produce{Producer: checker.Unknown, Acks: -1, Records: all}
		r.History.OKProduce(r.History.InvokeProduce(process, now, tp, produce), now, 0)
	}
	if l.Start > 0 {
		r.History.OKDeleteRecords(r.History.InvokeDeleteRecords(process, now, tp, l.Start), now, l.Start)
	}
	r.NoteEnd(l.Partition, l.End)
}

// addFetch adds a fetch to a history that says nothing about the start and the end of the log.
func (r restoredRead) addFetch(h *checker.History, t kafka.Partition, f checker.Fetch, records []record.Record) {
	result := checker.FetchResult{HighWatermark: checker.Unknown, LogStart: checker.Unknown}
	for _, x := range records {
		result.Records = append(result.Records, client.CheckerRecord(x, x.Offset))
	}
	h.OKFetch(h.InvokeFetch(r.NewProcess(), r.Now(), t.ForChecker(), f), r.Now(), result)
}

// retryLastBatch sends the last restored batch of an idempotent producer again, as if its response had been lost.
func (r restoredRead) retryLastBatch(l *kafka.CommittedLog) {
	if l.LastIdempotent == nil || !r.mayBeRetried(l) {
		return
	}
	b := slices.Clone(l.LastIdempotent)
	record.Assign(b, 0, -1)
	req := &kmsg.ProduceRequest{Version: 9, Acks: -1, TimeoutMillis: 200}
	kafka.AddProducePartition(req, l.Partition, b)
	if resp := r.callLeader(r.client.Call, l.Partition, req); resp != nil {
		_, offset := kafka.PartitionResult(resp.(*kmsg.ProduceResponse), l.Partition)
		if offset != l.LastIdempotent.BaseOffset() {
			r.ReportError("after the restore, a retry of the batch at offset %d of %s-%d is stored at %d",
				l.LastIdempotent.BaseOffset(), l.Topic, l.Index, offset)
		}
	}
}

// mayBeRetried reports whether the last batch of an idempotent producer was one of its last five at the time of the
// checkpoint. A producer has no more in flight, and a log remembers no more.
func (r restoredRead) mayBeRetried(l *kafka.CommittedLog) bool {
	b := l.LastIdempotent
	at := slices.IndexFunc(l.Records, func(x record.Record) bool { return x.Offset == b.BaseOffset() })
	if at < 0 || !r.ExpiresOnTime() {
		return false
	}
	until, sent := time.Duration(r.Checkpoint.Time-world.WallStart+1)*time.Millisecond, 0
	for id := range checker.ID(r.origin.Len()) {
		op := r.origin.Op(id)
		isOwn := op.Kind == checker.ProduceOp && op.TP == l.ForChecker() && op.Producer == b.ProducerID()
		if isOwn && op.Invoke <= int64(until) && (sent > 0 || op.Records[0].Value == client.NumberOf(l.Records[at])) {
			sent++
		}
	}
	return 0 < sent && sent <= 5
}

// continueGroup checks the restored offset of a group, and adds it to the new history.
func (r restoredRead) continueGroup(group string, l *kafka.CommittedLog) {
	offset, metadata := r.fetchOffset(group, l.Partition)
	if offset < 0 {
		return
	}
	tp, now, remote := l.ForChecker(), r.Now(), r.remoteLog(l.Partition)
	committed := r.findCommit(group, tp, metadata)
	if committed < 0 && r.LacksOffsets {
		committed = offset
	}
	if committed < 0 || offset != min(committed, remote.RestoredEnd, remote.End()) {
		r.ReportError("after the restore, %s has the offset %d for %v, which was restored up to %d; "+
			"its commit %q had %d", group, offset, tp, remote.RestoredEnd, metadata, committed)
	}
	by, process := checker.Membership{Group: group, Generation: int32(checker.Unknown)}, r.NewProcess()
	if at := slices.IndexFunc(l.Records, func(x record.Record) bool { return x.Offset == offset-1 }); at >= 0 {
		processed := checker.Fetch{From: offset - 1, Seek: true, Membership: by}
		r.addFetch(r.History, l.Partition, processed, l.Records[at:at+1])
	}
	by.MemberID = restoredMember
	commit := checker.Commit{Membership: by, Node: checker.Unknown, Offset: offset, Metadata: metadata}
	r.History.OK(r.History.InvokeOffsetCommit(process, now, tp, commit), now)
}

// findCommit returns the offset of a commit in the origin that was not refused, or -1.
func (r restoredRead) findCommit(group string, tp checker.TP, metadata string) int64 {
	for id := range checker.ID(r.origin.Len()) {
		op := r.origin.Op(id)
		isIt := op.Kind == checker.OffsetCommitOp && op.TP == tp && op.Membership.Group == group
		if isIt && op.Metadata == metadata && op.Outcome != checker.Fail {
			return op.Offset
		}
	}
	return -1
}

// fetchOffset returns the committed offset of a group, or -1. Only the coordinator responds without an error.
func (r restoredRead) fetchOffset(group string, t kafka.Partition) (offset int64, metadata string) {
	req := &kmsg.OffsetFetchRequest{Version: 7, Group: group, RequireStable: true}
	req.Topics = []kmsg.OffsetFetchRequestTopic{{Topic: t.Topic, Partitions: []int32{t.Index}}}
	offset = -1
	if len(r.Errors) > 0 || !r.Image.HasTopic(meta.OffsetsTopic) {
		return offset, ""
	}
	r.Eventually(30*time.Second, func() string {
		for node := range r.Nodes {
			resp, ok := r.client.Call(node, req).(*kmsg.OffsetFetchResponse)
			if ok && len(kafka.ErrorCodes(resp)) == 0 {
				p := resp.Topics[0].Partitions[0]
				offset, metadata = p.Offset, *p.Metadata
				return ""
			}
		}
		return fmt.Sprintf("after the restore, no node has the offsets of %s", group)
	})
	return offset, metadata
}
