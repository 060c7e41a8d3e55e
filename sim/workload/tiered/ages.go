package tiered

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// AgedTopic has timestamps of one kind in each partition, so the age of a segment is that of its last record. A
// record may leave a tier only when a limit of that tier allows it, and must leave it when its time there has ended:
//
//	timestamp   its age counts in the store from   on the disks from
//	none        its append                         its append
//	future      the timestamp                      its append
//	others      the timestamp                      the timestamp
const AgedTopic = "aged"

// The partitions of the AgedTopic.
const (
	noTimestamps = iota
	futureTimestamps
	oldTimestamps
	currentTimestamps
	agedPartitions
)

// earliestLocal requests the start of the local log in ListOffsets (KIP-405).
const earliestLocal = -4

// agedLog is a partition of the AgedTopic, with the batches that were sent to it.
type agedLog struct {
	kafka.Partition
	batches []agedBatch
	end     int64 // after the last acknowledged one
}

// agedBatch is a batch with one record. Its times are in ms.
type agedBatch struct {
	offset            int64 // -1: it was not acknowledged
	bytes             int64
	timestamp, sentAt int64
}

// caller sends a request to the node with an index. It returns nil if there is no response.
type caller func(node int, req kmsg.Request) kmsg.Response

// writeAged creates the AgedTopic, writes to it, and checks where its logs begin.
func (x *Workload) writeAged(s *client.Script) {
	c := x.NewClient("ages")
	c.SetTimeout(300 * time.Millisecond)
	call := func(node int, req kmsg.Request) kmsg.Response {
		resp, _ := s.Call(c, node, req) // it is nil after an error
		return resp
	}
	configs := append(x.Params.Tiered.Ages.Configs(), "internal.segment.bytes", "1024",
		"message.timestamp.after.max.ms", strconv.FormatInt(400*workload.Day.Milliseconds(), 10),
		"min.insync.replicas", strconv.Itoa(x.Conditions.Cluster.MinISR))
	for _, t := range x.CreateTopicWith(s, AgedTopic, agedPartitions, configs) {
		x.aged = append(x.aged, &agedLog{Partition: t})
	}
	for !x.Stopped {
		l := x.aged[x.World.Rand.IntN(len(x.aged))]
		x.appendAged(call, l)
		if x.OneIn(2) {
			x.checkStarts(call, l)
		}
		s.Sleep(50 * time.Millisecond)
	}
}

func (x *Workload) appendAged(call caller, l *agedLog) {
	now, day := x.WallClock(), workload.Day.Milliseconds()
	timestamp := [agedPartitions]int64{record.NoTimestamp, now + 365*day, now - day, now}[l.Index]
	b := kafka.BuildBatch(record.NewBuilder(nil), []record.Record{{Timestamp: timestamp, Value: make([]byte, 250)}})
	req := &kmsg.ProduceRequest{Version: 9, Acks: -1, TimeoutMillis: 200}
	kafka.AddProducePartition(req, l.Partition, b)
	l.batches = append(l.batches, agedBatch{-1, int64(len(b)), timestamp, now})
	if resp := x.callLeader(call, l.Partition, req); resp != nil {
		_, offset := kafka.PartitionResult(resp.(*kmsg.ProduceResponse), l.Partition)
		l.batches[len(l.batches)-1].offset, l.end = offset, max(l.end, offset+1)
	}
}

// callLeader sends a request to the leader of a partition. It returns nil unless that succeeds.
func (x *Workload) callLeader(call caller, t kafka.Partition, req kmsg.Request) kmsg.Response {
	p := x.NewestPartition(t)
	if p == nil || p.Leader < 0 {
		return nil
	}
	resp := call(int(p.Leader)-1, req)
	if resp == nil || len(kafka.ErrorCodes(resp)) > 0 {
		return nil
	}
	return resp
}

// listOffset returns an offset of a partition, or -1.
func (x *Workload) listOffset(call caller, t kafka.Partition, spec int64) int64 {
	req := kafka.ListOffsetsRequest(t, -1, spec)
	req.Version = 8
	if resp := x.callLeader(call, t, req); resp != nil {
		return kafka.FirstOffsetResult(resp).Offset
	}
	return -1
}

// checkStarts reports an error if a record has left a tier too early. It returns the starts of the log; -1: unknown.
func (x *Workload) checkStarts(call caller, l *agedLog) (start, localStart int64) {
	k := x.Params.Tiered.Ages
	start = x.listOffset(call, l.Partition, checker.Earliest)
	localStart = x.listOffset(call, l.Partition, earliestLocal)
	if !x.Conditions.KeepsStorage() || !x.OutvotesWrongClocks() {
		return start, localStart
	}
	later := int64(0) // bytes that may follow the batch
	for _, b := range l.batches {
		if b.offset < 0 {
			later += b.bytes
		}
	}
	for _, b := range slices.Backward(l.batches) {
		if b.offset < 0 {
			continue
		}
		age := x.WallClock() - b.sentAt
		if b.timestamp >= 0 {
			age = x.WallClock() - b.timestamp
		}
		mayLeaveBoth := k.Total.Allows(age, later)
		mayLeaveDisks := mayLeaveBoth || k.OnDisks().Allows(max(age, x.WallClock()-b.sentAt), later)
		if len(x.Errors) == 0 && ((b.offset < start && !mayLeaveBoth) || (b.offset < localStart && !mayLeaveDisks)) {
			x.ReportError("deleted-early: %s-%d begins at %d, and on the disks at %d; but %+v is only %d ms old, "+
				"at most %d bytes follow it, and the limits are %+v",
				l.Topic, l.Index, start, localStart, b, age, later, k)
		}
		later += b.bytes
	}
	return start, localStart
}

// findOverdue describes a partition of the AgedTopic with records whose time has ended, or returns "".
func (x *Workload) findOverdue() string {
	k := x.Params.Tiered.Ages
	isTimed := x.Conditions.KeepsStorage() && !x.Conditions.Small && !x.Params.IsLong() && x.ExpiresOnTime()
	for _, l := range x.aged {
		start, localStart := x.checkStarts(x.client.Call, l)
		switch {
		case !isTimed:
		case k.Total.Time > 0 && l.Index != futureTimestamps && start < l.end:
			return fmt.Sprintf("%s-%d keeps offset %d beyond retention.ms", l.Topic, l.Index, start)
		case k.OnDisks().Time > 0 && localStart < l.end:
			return fmt.Sprintf("%s-%d keeps offset %d beyond local.retention.ms", l.Topic, l.Index, localStart)
		}
	}
	return ""
}
