package scenario_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

func (w *wideTopic) deleteRecords(partition int32, before int64) {
	req := kmsg.NewPtrDeleteRecordsRequest()
	req.Version, req.TimeoutMillis = 2, 5000
	t := kmsg.NewDeleteRecordsRequestTopic()
	t.Topic = "t"
	p := kmsg.NewDeleteRecordsRequestTopicPartition()
	p.Partition, p.Offset = partition, before
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	if code := w.request(req).(*kmsg.DeleteRecordsResponse).Topics[0].Partitions[0].ErrorCode; code != 0 {
		w.b.Fatalf("error %d", code)
	}
}

func TestFetchSessionsReportChangesOnce(t *testing.T) {
	w := newWideTopic(t, 3)
	w.produce(3)
	poll := w.newSession(3)
	for _, step := range []struct {
		name  string
		do    func()
		moved map[int32]int64
		want  int
	}{
		{"it has read all", func() {}, map[int32]int64{0: 1, 1: 1, 2: 1}, 0},
		{"one has a record", func() { w.produce(1) }, nil, 1},
		{"which is not read", func() {}, nil, 1},
		{"which is read", func() {}, map[int32]int64{0: 2}, 0},
		{"another begins later", func() { w.deleteRecords(1, 1) }, nil, 1},
		{"and does not change", func() {}, nil, 0},
		{"an offset is behind the end", func() {}, map[int32]int64{2: 9}, 1},
		{"and still is", func() {}, nil, 1},
		{"an offset is before the start", func() {}, map[int32]int64{1: 0, 2: 1}, 2},
		{"now none is", func() {}, map[int32]int64{1: 1}, 1},
		{"nothing happens", func() {}, nil, 0},
	} {
		step.do()
		if got := poll(0, step.moved); got != step.want {
			t.Errorf("%s: %d partitions, not %d", step.name, got, step.want)
		}
	}
}

func TestALongPollIsWokenByAPartitionThatWasQuiet(t *testing.T) {
	w := newWideTopic(t, 3)
	poll := w.newSession(3)
	poll(0, nil)
	var frame []byte
	conn := w.world.Dial(w.world.Nodes()[0], func(b []byte) { frame = b }, func() {})
	req := sessionFetch(w.sessionID, 2, 5*time.Second)
	conn.Send(wire.AppendRequest(nil, 1, "test", req))
	w.runFor(100 * time.Millisecond)
	if frame != nil {
		t.Fatal("it did not wait")
	}
	w.produce(1)
	w.runFor(10 * time.Millisecond)
	if frame == nil {
		t.Fatal("it waits on")
	}
	resp, _, err := wire.ParseResponse(frame, req)
	if err != nil || len(resp.(*kmsg.FetchResponse).Topics[0].Partitions[0].RecordBatches) == 0 {
		t.Fatalf("%v %+v", err, resp)
	}
}

func TestAFetchUnderWayDoesNotMindThatItsPartitionsAreForgotten(t *testing.T) {
	w := newWideTopic(t, 3)
	w.newSession(3)
	responded := false
	conn := w.world.Dial(w.world.Nodes()[0], func([]byte) { responded = true }, func() {})
	conn.Send(wire.AppendRequest(nil, 1, "test", sessionFetch(w.sessionID, 1, time.Second)))
	w.runFor(100 * time.Millisecond)
	forget := sessionFetch(w.sessionID, 2, 0)
	forgotten := kmsg.NewFetchRequestForgottenTopic()
	forgotten.TopicID, forgotten.Partitions = w.topic, []int32{0, 1}
	forget.ForgottenTopics = append(forget.ForgottenTopics, forgotten)
	if code := w.request(forget).(*kmsg.FetchResponse).ErrorCode; code != 0 {
		t.Fatalf("error %d", code)
	}
	w.runFor(2 * time.Second)
	if !responded {
		t.Fatal("there is no answer")
	}
}
