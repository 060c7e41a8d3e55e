package modelbroker

import (
	"bytes"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/wholebatch"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/wire"
)

// modelBroker is a minimal broker with one partition, topic-0-0, in one file: it writes, syncs,
// then replies. With repliesBeforeSync it has a bug that the simulator must find.
type modelBroker struct {
	repliesBeforeSync bool
	file              env.FileID
	log               []byte // all batches
	next              int64  // offset
	durable           int    // bytes of log that are certainly durable
	syncing           int    // bytes of log that the running sync covers
	waiting           []ack
	stopped           bool
	loading           bool
	shutdown          bool
}

// ack is a Produce response that waits until the first at bytes of the log are durable.
type ack struct {
	at    int
	reply *env.Reply
}

const modelLogPath = "/data/log"

func (k *modelBroker) Discard() {}

func (k *modelBroker) Step(_ env.Time, ev env.Event, out *env.Outbox) {
	switch ev := ev.(type) {
	case env.Started:
		k.open(out)
	case *env.DiskDone:
		k.done(ev, out)
	case *env.Request:
		k.request(ev, out)
	case env.Drained:
		k.sync(out)
	case env.Shutdown:
		k.shutdown = true
	}
	if k.shutdown && !k.stopped && k.durable == len(k.log) {
		k.stop(nil, out)
	}
}

func (k *modelBroker) stop(err error, out *env.Outbox) {
	k.stopped = true
	out.Emit(env.Stopped{Err: err})
}

func (k *modelBroker) open(out *env.Outbox) {
	k.loading, k.file = true, out.NewFile()
	out.Disk(env.Disk{Kind: env.Open, File: k.file, Path: modelLogPath, Flags: env.Create})
	out.Disk(env.Disk{Kind: env.SyncDir, Path: "/data"})
	out.Disk(env.Disk{Kind: env.Read, File: k.file, Len: 1 << 30})
}

func (k *modelBroker) done(d *env.DiskDone, out *env.Outbox) {
	switch {
	case k.stopped:
	case d.Err != nil:
		k.stop(d.Err, out) // the next process recovers the log
	case d.Kind == env.Read:
		k.recover(d.Data, out)
	case d.Kind == env.Sync && k.loading:
		k.loading = false
		k.durable = len(k.log)
		out.Emit(env.Ready{})
	case d.Kind == env.Sync:
		k.durable, k.syncing = k.syncing, 0
		for len(k.waiting) > 0 && k.waiting[0].at <= k.durable {
			out.Emit(k.waiting[0].reply)
			k.waiting = k.waiting[1:]
		}
	}
}

// recover keeps the batches before the first torn one and writes them again: a sync of the
// previous process may have failed, and then no later sync would save them.
func (k *modelBroker) recover(stored []byte, out *env.Outbox) {
	for b, err := range record.Batches(stored) {
		if err != nil || record.Check(b) != nil || b.BaseOffset() != k.next {
			break
		}
		k.log, k.next = append(k.log, b...), b.NextOffset()
	}
	out.Disk(env.Disk{Kind: env.Truncate, File: k.file, Off: int64(len(k.log))})
	out.Disk(env.Disk{Kind: env.Write, File: k.file, Data: bytes.Clone(k.log)})
	out.Disk(env.Disk{Kind: env.Sync, File: k.file})
}

func (k *modelBroker) sync(out *env.Outbox) {
	if !k.loading && !k.stopped && k.syncing == 0 && k.durable < len(k.log) {
		k.syncing = len(k.log)
		out.Disk(env.Disk{Kind: env.Sync, File: k.file})
	}
}

func (k *modelBroker) request(r *env.Request, out *env.Outbox) {
	req, err := wire.ParseRequest(r.Frame, wire.DefaultLimits)
	if err != nil || k.stopped {
		out.Emit(env.CloseConn{Conn: r.Conn, Reason: "refused"})
		return
	}
	resp := req.Response()
	switch body := req.Body.(type) {
	case *kmsg.ProduceRequest:
		k.produce(body, resp.(*kmsg.ProduceResponse), out)
	case *kmsg.FetchRequest:
		k.fetch(body, resp.(*kmsg.FetchResponse))
	case *kmsg.ListOffsetsRequest:
		k.list(body, resp.(*kmsg.ListOffsetsResponse))
	case *kmsg.MetadataRequest:
		t := kmsg.NewMetadataResponseTopic()
		t.Topic, t.TopicID = body.Topics[0].Topic, modelTopicID
		t.Partitions = append(t.Partitions, kmsg.NewMetadataResponseTopicPartition())
		resp.(*kmsg.MetadataResponse).Topics = append(resp.(*kmsg.MetadataResponse).Topics, t)
	case *kmsg.CreateTopicsRequest:
		t := kmsg.NewCreateTopicsResponseTopic()
		t.Topic, t.TopicID = body.Topics[0].Topic, modelTopicID
		resp.(*kmsg.CreateTopicsResponse).Topics = append(resp.(*kmsg.CreateTopicsResponse).Topics, t)
	}
	reply := &env.Reply{Conn: r.Conn, Parts: []env.Part{{Bytes: wire.AppendResponse(nil, req.CorrelationID, resp)}}}
	p, isProduce := req.Body.(*kmsg.ProduceRequest)
	switch {
	case isProduce && p.Acks == 0:
	case isProduce && !k.repliesBeforeSync:
		k.waiting = append(k.waiting, ack{len(k.log), reply})
	default:
		out.Emit(reply)
	}
}

var modelTopicID = [16]byte{1}

func (k *modelBroker) produce(req *kmsg.ProduceRequest, resp *kmsg.ProduceResponse, out *env.Outbox) {
	b := record.Batch(req.Topics[0].Partitions[0].Records)
	record.Assign(b, k.next, 0)
	out.Disk(env.Disk{Kind: env.Write, File: k.file, Off: int64(len(k.log)), Data: b})
	t, p := kmsg.NewProduceResponseTopic(), kmsg.NewProduceResponseTopicPartition()
	t.Topic, t.TopicID, p.BaseOffset = req.Topics[0].Topic, modelTopicID, k.next
	t.Partitions = append(t.Partitions, p)
	resp.Topics = append(resp.Topics, t)
	k.log, k.next = append(k.log, b...), b.NextOffset()
}

// visible returns the part of the log that clients may read.
func (k *modelBroker) visible() []byte {
	if k.repliesBeforeSync {
		return k.log
	}
	return k.log[:k.durable]
}

func (k *modelBroker) highWatermark() (next int64) {
	for b := range record.Batches(k.visible()) {
		next = b.NextOffset()
	}
	return next
}

func (k *modelBroker) fetch(req *kmsg.FetchRequest, resp *kmsg.FetchResponse) {
	requested := req.Topics[0].Partitions[0]
	t, p := kmsg.NewFetchResponseTopic(), kmsg.NewFetchResponseTopicPartition()
	t.Topic, t.TopicID = req.Topics[0].Topic, modelTopicID
	p.HighWatermark, p.LogStartOffset = k.highWatermark(), 0
	if requested.FetchOffset > p.HighWatermark {
		p.ErrorCode = kerr.OffsetOutOfRange.Code
	}
	for b := range record.Batches(k.visible()) {
		if b.LastOffset() >= requested.FetchOffset &&
			(p.RecordBatches == nil || len(p.RecordBatches) < int(requested.PartitionMaxBytes)) {
			p.RecordBatches = append(p.RecordBatches, bytes.Clone(b)...)
		}
	}
	t.Partitions = append(t.Partitions, p)
	resp.Topics = append(resp.Topics, t)
}

func (k *modelBroker) list(req *kmsg.ListOffsetsRequest, resp *kmsg.ListOffsetsResponse) {
	requested := req.Topics[0].Partitions[0].Timestamp
	t, p := kmsg.NewListOffsetsResponseTopic(), kmsg.NewListOffsetsResponseTopicPartition()
	t.Topic, p.Offset, p.Timestamp = req.Topics[0].Topic, -1, -1
	switch requested {
	case -1:
		p.Offset = k.highWatermark()
	case -2:
		p.Offset = 0
	default:
		p.Offset, p.Timestamp = k.byTime(requested)
	}
	t.Partitions = append(t.Partitions, p)
	resp.Topics = append(resp.Topics, t)
}

// byTime returns the first record at or after a timestamp, or for -3 the record with the
// largest timestamp.
func (k *modelBroker) byTime(timestampOrSpec int64) (offset, timestamp int64) {
	offset, timestamp = -1, -1
	codecs := record.NewCompressor()
	for b := range record.Batches(k.visible()) {
		for r := range wholebatch.Records(b, codecs, 0) {
			switch {
			case timestampOrSpec >= 0 && r.Timestamp >= timestampOrSpec:
				return r.Offset, r.Timestamp
			case timestampOrSpec == -3 && r.Timestamp > timestamp:
				offset, timestamp = r.Offset, r.Timestamp
			}
		}
	}
	return offset, timestamp
}
