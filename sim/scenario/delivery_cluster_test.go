package scenario_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/world"
)

// workQueue is the share group "q" on the partition of a cluster. It has share sessions, but no members.
type workQueue struct {
	*rackCluster
	workers int
}

// newWorkQueue begins at the earliest offset, unless the configs of the group say otherwise.
func newWorkQueue(c *rackCluster, configs ...string) *workQueue {
	q := &workQueue{rackCluster: c}
	q.configureGroup(append([]string{"share.auto.offset.reset=earliest"}, configs...)...)
	key := wire.ShareStateKey("q", c.topic, 0)
	c.request(0, &kmsg.FindCoordinatorRequest{Version: 6, CoordinatorType: 2, CoordinatorKeys: []string{key}})
	c.runFor(11 * time.Second) // followers may first finish a long poll
	q.initialize(1, -1)
	return q
}

func (q *workQueue) configureGroup(configs ...string) {
	for _, c := range configs {
		key, value, _ := strings.Cut(c, "=")
		q.setConfig(kmsg.ConfigResourceTypeGroupConfig, "q", key, value)
	}
	q.runFor(time.Second)
}

// initialize sets the start offset, as the group coordinator would.
func (q *workQueue) initialize(epoch int32, start int64) {
	req := &kmsg.InitializeShareGroupStateRequest{GroupID: "q", Topics: []kmsg.InitializeShareGroupStateRequestTopic{{
		TopicID:    q.topic,
		Partitions: []kmsg.InitializeShareGroupStateRequestTopicPartition{{StateEpoch: epoch, StartOffset: start}},
	}}}
	var codes []int16
	for node := range q.conns {
		codes = append(codes, wire.ErrorCode(q.request(node, req)))
	}
	if !slices.Contains(codes, 0) {
		q.t.Fatalf("no share coordinator: errors %v", codes)
	}
}

// enqueue appends a compressed batch with one record for each letter, which is its key. A dot is no key.
func (q *workQueue) enqueue(keys string) {
	b := record.NewBuilder(record.NewCompressor())
	b.Codec = record.LZ4
	for _, key := range []byte(keys) {
		r := record.Record{Timestamp: 1_700_000_000_000, Value: []byte("job"), Headers: []record.Header{{Key: "own"}}}
		if key != '.' {
			r.Key = []byte{key}
		}
		b.Append(r)
	}
	batch, err := b.Build()
	if code := q.produceBatch(batch); err != nil || code != 0 {
		q.t.Fatal(err, kerr.ErrorForCode(code))
	}
}

// moveTo lets another node lead the partition.
func (q *workQueue) moveTo(node int) {
	q.assign(int32(node + 1))
	q.runFor(time.Second)
	q.leader = node
}

// queueWorker is a share session with a connection of its own.
type queueWorker struct {
	q     *workQueue
	conn  *world.Conn
	frame []byte
	next  kmsg.ShareFetchRequest
}

func (q *workQueue) newWorker() *queueWorker {
	q.workers++
	w := &queueWorker{q: q, next: kmsg.ShareFetchRequest{
		Version:          2,
		GroupID:          new("q"),
		MemberID:         new(fmt.Sprint("worker-", q.workers)),
		ShareAcquireMode: 1,
		MaxWaitMillis:    500,
		MinBytes:         1,
		MaxBytes:         1 << 20,
		MaxRecords:       500,
		BatchSize:        500,
		Topics: []kmsg.ShareFetchRequestTopic{
			{TopicID: q.topic, Partitions: []kmsg.ShareFetchRequestTopicPartition{{}}},
		},
	}}
	w.conn = q.w.Dial(q.w.Nodes()[q.leader], func(b []byte) { w.frame = b }, func() {})
	return w
}

func (w *queueWorker) send(req kmsg.Request) {
	w.frame = nil
	w.conn.Send(wire.AppendRequest(nil, 1, "test", req))
	w.next.ShareSessionEpoch++
}

func (w *queueWorker) receive(req kmsg.Request) kmsg.Response {
	w.q.t.Helper()
	w.q.w.RunUntil(time.Minute, func() bool { return w.frame != nil })
	resp, _, err := wire.ParseResponse(w.frame, req)
	if err != nil {
		w.q.t.Fatal(err)
	}
	return resp
}

// expectResponse compares errors and acquired ranges: "0-3x2" is the second delivery of the offsets 0 to 3.
func (w *queueWorker) expectResponse(want string) *kmsg.ShareFetchResponse {
	w.q.t.Helper()
	resp := w.receive(&w.next).(*kmsg.ShareFetchResponse)
	var got []string
	wire.EachErrorCode(resp, func(code int16) { got = append(got, kerr.TypedErrorForCode(code).Message) })
	for _, t := range resp.Topics {
		for _, r := range t.Partitions[0].AcquiredRecords {
			got = append(got, fmt.Sprintf("%d-%dx%d", r.FirstOffset, r.LastOffset, r.DeliveryCount))
		}
	}
	if strings.Join(got, " ") != want {
		w.q.t.Fatalf("%s got %q, want %q", *w.next.MemberID, got, want)
	}
	return resp
}

func (w *queueWorker) expectFetch(want string) *kmsg.ShareFetchResponse {
	w.q.t.Helper()
	w.send(&w.next)
	return w.expectResponse(want)
}

func (w *queueWorker) tryAcknowledge(kind int8, first, last int64) error {
	batches := []kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch{
		{FirstOffset: first, LastOffset: last, AcknowledgeTypes: []int8{kind}},
	}
	req := &kmsg.ShareAcknowledgeRequest{
		Version: 2, GroupID: w.next.GroupID, MemberID: w.next.MemberID, ShareSessionEpoch: w.next.ShareSessionEpoch,
		IsRenewAck: true, Topics: []kmsg.ShareAcknowledgeRequestTopic{
			{
				TopicID:    w.q.topic,
				Partitions: []kmsg.ShareAcknowledgeRequestTopicPartition{{AcknowledgementBatches: batches}},
			},
		},
	}
	w.send(req)
	return kerr.ErrorForCode(w.receive(req).(*kmsg.ShareAcknowledgeResponse).Topics[0].Partitions[0].ErrorCode)
}

func (w *queueWorker) acknowledge(kind int8, first, last int64) {
	w.q.t.Helper()
	if err := w.tryAcknowledge(kind, first, last); err != nil {
		w.q.t.Fatal(err)
	}
}
