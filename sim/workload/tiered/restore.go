package tiered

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
	"odradek/sim/exemption"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// CheckRestore reads all topics, calls restore, and compares them with what the new cluster has. restore must destroy
// all nodes, call its argument, and start the restored ones. It returns the restored remote logs.
func (x *Workload) CheckRestore(restore func(destroyed func()) (*meta.Image, error)) error {
	x.World.RunFor(client.LastFetches) // the history must not get responses of the new cluster
	if !x.World.RunUntil(client.SetupTimeout, x.World.AllUp) {
		return errors.New("not all nodes run at the end")
	}
	var old []*kafka.CommittedLog
	last := x.World.NewestImage()
	for _, name := range append(x.AllTopics(), meta.OffsetsTopic) {
		t := last.Topic(name)
		for i := 0; t != nil && i < len(t.Partitions); i++ {
			old = append(old, x.readCommitted(kafka.Partition{Topic: name, TopicID: t.ID, Index: int32(i)}, false))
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
		t := image.TopicByID(before.TopicID)
		if t == nil || t.Partition(before.Index) == nil || len(x.Errors) > 0 {
			continue // it is newer than the checkpoint
		}
		after := x.readCommitted(before.Partition, true)
		if problem := x.compareRestored(before, after, image); problem != "" && len(x.Errors) == 0 {
			x.ReportError("after the restore, %s-%d %s", before.Topic, before.Index, problem)
		}
	}
	return nil
}

// compareRestored returns what is wrong with a restored log, or "".
func (x *Workload) compareRestored(before, after *kafka.CommittedLog, image *meta.Image) string {
	remote := image.TopicByID(before.TopicID).RemoteLog(before.Index)
	from, to := max(before.Start, after.Start), min(before.End, remote.End())
	isOutside := func(r record.Record) bool { return r.Offset < from || r.Offset >= to }
	switch {
	case after.End < remote.End() || (remote.Kind == meta.Tiered && after.End > remote.End()):
		return fmt.Sprintf("ends at %d instead of %d", after.End, remote.End())
	case after.Start > remote.Start && after.Start > before.Start && x.World.NothingDeleted:
		return fmt.Sprintf("begins at %d instead of %d", after.Start, remote.Start)
	case x.Exempts(exemption.NoCopyLeft, x.Conditions.ExceedsGuarantees):
		return ""
	case remote.Kind != meta.Backup:
		want, got := slices.DeleteFunc(before.Records, isOutside), slices.DeleteFunc(after.Records, isOutside)
		if !slices.EqualFunc(want, got, isRestoredRecord) {
			return fmt.Sprintf("has %d records from %d to %d, which differ from the %d old ones",
				len(got), from, to, len(want))
		}
		return ""
	}
	want, got := kafka.LatestByKey(before.Records), kafka.LatestByKey(after.Records)
	for _, key := range slices.Sorted(maps.Keys(want)) {
		w, g := want[key], got[key]
		isReplaced := g.Offset >= remote.End() || (before.Topic == meta.OffsetsTopic && g.Key == nil) // it may expire
		if !isOutside(w) && !isReplaced && !bytes.Equal(w.Value, g.Value) {
			return fmt.Sprintf("has offset %d for the key %q instead of %d", g.Offset, key, w.Offset)
		}
	}
	if before.Topic == meta.OffsetsTopic {
		return findOffsetBeyondEnd(got, image)
	}
	return ""
}

func isRestoredRecord(a, b record.Record) bool {
	return a.Offset == b.Offset && a.Timestamp == b.Timestamp && bytes.Equal(a.Key, b.Key) &&
		bytes.Equal(a.Value, b.Value)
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
func (x *Workload) readCommitted(t kafka.Partition, isRestored bool) *kafka.CommittedLog {
	l := &kafka.CommittedLog{Partition: t, Codecs: x.codecs}
	x.Eventually(30*time.Second, func() string {
		p := x.NewestPartition(t)
		if p == nil || p.Leader < 0 {
			return fmt.Sprintf("%s-%d has no leader", t.Topic, t.Index)
		}
		if problem := x.readFrom(int(p.Leader)-1, l, isRestored); problem != "" {
			return fmt.Sprintf("%s-%d cannot be read at offset %d: %s", t.Topic, t.Index, l.End, problem)
		}
		return ""
	})
	return l
}

// readFrom continues to read a log from its leader. It returns why it has not reached the end, or "".
func (x *Workload) readFrom(node int, l *kafka.CommittedLog, isRestored bool) string {
	var bounds [2]int64
	for i, spec := range []int64{-2, -1} {
		req := kafka.ListOffsetsRequest(l.Partition, -1, spec)
		req.Version = 7
		resp := x.client.Call(node, req)
		if resp == nil || len(kafka.ErrorCodes(resp)) > 0 {
			return "its start or end is unknown"
		}
		bounds[i] = kafka.FirstOffsetResult(resp).Offset
	}
	l.Start, l.End = bounds[0], max(l.End, bounds[0])
	for l.End < bounds[1] {
		req := kmsg.NewPtrFetchRequest()
		req.Version, req.IsolationLevel = 11, 1
		kafka.AddFetchPartition(req, l.Partition, l.End, -1, 1<<20)
		resp, ok := x.client.Call(node, req).(*kmsg.FetchResponse)
		if !ok || len(resp.Topics) == 0 {
			return "no response"
		}
		p, before := &resp.Topics[0].Partitions[0], l.End
		if p.ErrorCode == 0 && l.End >= p.LastStableOffset && !isRestored {
			break
		}
		l.Add(p)
		if l.End == before {
			return fmt.Sprintf("error %d, last stable offset %d", p.ErrorCode, p.LastStableOffset)
		}
	}
	return ""
}
