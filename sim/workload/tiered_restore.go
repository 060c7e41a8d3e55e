package workload

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/record"
)

// committedLog is what a consumer with read_committed gets of a partition.
type committedLog struct {
	topicPartition
	start, end int64
	records    []record.Record
	codecs     *record.Compressor
}

// CheckRestore reads all topics, calls restore, and compares them with what the new cluster has. restore must destroy
// all nodes, call its argument, and start the restored ones. It returns the restored remote logs.
func (d *Driver) CheckRestore(restore func(destroyed func()) (*meta.Image, error)) error {
	x := d.env.tiers
	if _, hasHead := d.env.w.Store.Object("head"); !hasHead {
		return nil // the upgrade is not finalized
	}
	x.w.RunFor(lastFetches) // the history must not get responses of the new cluster
	if !x.w.RunUntil(setupTimeout, x.w.AllUp) {
		return errors.New("not all nodes run at the end")
	}
	var old []*committedLog
	last := x.w.NewestImage()
	for _, name := range append(x.allTopics(), meta.OffsetsTopic) {
		t := last.Topic(name)
		for i := 0; t != nil && i < len(t.Partitions); i++ {
			old = append(old, x.readCommitted(topicPartition{name, t.ID, int32(i)}, false))
		}
	}
	image, err := restore(func() {
		if x.rollBack != nil {
			x.rollBack()
		}
	})
	if err != nil {
		return err
	}
	for _, before := range old {
		t := image.TopicByID(before.topicID)
		if t == nil || t.Partition(before.index) == nil || len(x.clientErrors) > 0 {
			continue // it is newer than the checkpoint
		}
		after := x.readCommitted(before.topicPartition, true)
		if problem := x.compareRestored(before, after, image); problem != "" && len(x.clientErrors) == 0 {
			x.reportError("after the restore, %s-%d %s", before.topic, before.index, problem)
		}
	}
	return nil
}

// compareRestored returns what is wrong with a restored log, or "".
func (x *tiers) compareRestored(before, after *committedLog, image *meta.Image) string {
	remote := image.TopicByID(before.topicID).RemoteLog(before.index)
	from, to := max(before.start, after.start), min(before.end, remote.End())
	isOutside := func(r record.Record) bool { return r.Offset < from || r.Offset >= to }
	switch {
	case after.end < remote.End() || (remote.Kind == meta.Tiered && after.end > remote.End()):
		return fmt.Sprintf("ends at %d instead of %d", after.end, remote.End())
	case after.start > remote.Start && after.start > before.start && x.w.NothingDeleted:
		return fmt.Sprintf("begins at %d instead of %d", after.start, remote.Start)
	case x.conditions.ExceedsGuarantees || x.conditions.LosesMetadata:
		return ""
	case remote.Kind != meta.Backup:
		want, got := slices.DeleteFunc(before.records, isOutside), slices.DeleteFunc(after.records, isOutside)
		if !slices.EqualFunc(want, got, isRestoredRecord) {
			return fmt.Sprintf("has %d records from %d to %d, which differ from the %d old ones",
				len(got), from, to, len(want))
		}
		return ""
	}
	want, got := latestByKey(before.records), latestByKey(after.records)
	for _, key := range slices.Sorted(maps.Keys(want)) {
		w, g := want[key], got[key]
		isReplaced := g.Offset >= remote.End() || (before.topic == meta.OffsetsTopic && g.Key == nil) // it may expire
		if !isOutside(w) && !isReplaced && !bytes.Equal(w.Value, g.Value) {
			return fmt.Sprintf("has offset %d for the key %q instead of %d", g.Offset, key, w.Offset)
		}
	}
	if before.topic == meta.OffsetsTopic {
		return findOffsetBeyondEnd(got, image)
	}
	return ""
}

func isRestoredRecord(a, b record.Record) bool {
	return a.Offset == b.Offset && a.Timestamp == b.Timestamp && bytes.Equal(a.Key, b.Key) &&
		bytes.Equal(a.Value, b.Value)
}

func latestByKey(records []record.Record) map[string]record.Record {
	latest := map[string]record.Record{}
	for _, r := range records {
		if r.Key != nil {
			latest[string(r.Key)] = r
		}
	}
	return latest
}

// findOffsetBeyondEnd describes a committed offset with which a group would skip new records, or returns "".
func findOffsetBeyondEnd(records map[string]record.Record, image *meta.Image) string {
	for _, encoded := range slices.Sorted(maps.Keys(records)) {
		var key kmsg.OffsetCommitKey
		var value kmsg.OffsetCommitValue
		if key.ReadFrom([]byte(encoded)) != nil || key.Version > 1 || value.ReadFrom(records[encoded].Value) != nil {
			continue
		}
		t := image.Topic(key.Topic)
		if t != nil && t.Partition(key.Partition) != nil && value.Offset > t.RemoteLog(key.Partition).End() {
			return fmt.Sprintf("has the offset %d of group %s for %s-%d, which ends at %d",
				value.Offset, key.Group, key.Topic, key.Partition, t.RemoteLog(key.Partition).End())
		}
	}
	return ""
}

// readCommitted reads a partition up to its last stable offset. With isRestored no transaction may stay open.
func (x *tiers) readCommitted(t topicPartition, isRestored bool) *committedLog {
	l := &committedLog{topicPartition: t, codecs: x.codecs}
	x.eventually(30*time.Second, func() string {
		p := x.newestPartition(t)
		if p == nil || p.Leader < 0 {
			return fmt.Sprintf("%s-%d has no leader", t.topic, t.index)
		}
		if problem := x.readFrom(int(p.Leader)-1, l, isRestored); problem != "" {
			return fmt.Sprintf("%s-%d cannot be read at offset %d: %s", t.topic, t.index, l.end, problem)
		}
		return ""
	})
	return l
}

// readFrom continues to read a log from its leader. It returns why it has not reached the end, or "".
func (x *tiers) readFrom(node int, l *committedLog, isRestored bool) string {
	var bounds [2]int64
	for i, spec := range []int64{-2, -1} {
		req := listOffsetsRequest(l.topicPartition, -1, spec)
		req.Version = 7
		resp := x.client.call(node, req)
		if resp == nil || len(errorCodes(resp)) > 0 {
			return "its start or end is unknown"
		}
		bounds[i] = firstOffsetResult(resp).Offset
	}
	l.start, l.end = bounds[0], max(l.end, bounds[0])
	for l.end < bounds[1] {
		req := kmsg.NewPtrFetchRequest()
		req.Version, req.IsolationLevel = 11, 1
		addFetchPartition(req, &cursor{topicPartition: l.topicPartition, position: l.end}, -1, 1<<20)
		resp, ok := x.client.call(node, req).(*kmsg.FetchResponse)
		if !ok || len(resp.Topics) == 0 {
			return "no response"
		}
		p, before := &resp.Topics[0].Partitions[0], l.end
		if p.ErrorCode == 0 && l.end >= p.LastStableOffset && !isRestored {
			break
		}
		l.add(p)
		if l.end == before {
			return fmt.Sprintf("error %d, last stable offset %d", p.ErrorCode, p.LastStableOffset)
		}
	}
	return ""
}

// add adds the records of a response that are not aborted.
func (l *committedLog) add(p *kmsg.FetchResponseTopicPartition) {
	aborted, isAborting := p.AbortedTransactions, map[int64]bool{}
	for b, err := range record.Batches(p.RecordBatches) {
		if err != nil || record.Check(b) != nil {
			return
		}
		for ; len(aborted) > 0 && aborted[0].FirstOffset <= b.LastOffset(); aborted = aborted[1:] {
			isAborting[aborted[0].ProducerID] = true
		}
		if b.IsControl() {
			delete(isAborting, b.ProducerID())
		}
		isVisible := !b.IsControl() && (!b.IsTransactional() || !isAborting[b.ProducerID()])
		for r, err := range record.Records(b, l.codecs, 0) {
			if err == nil && isVisible && r.Offset >= l.end {
				l.records = append(l.records, r)
			}
		}
		l.end = b.NextOffset()
	}
}
