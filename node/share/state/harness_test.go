package state

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/wire"
)

// harness is the log and the cluster of a Coordinator. Its requests are for partition 0 of the topic with the zero id.
type harness struct {
	t        rapid.TB
	c        *Coordinator
	config   Config
	now      env.Time
	log      []coordinator.Record
	start    int64
	maxBytes int

	isTopicDeleted bool
}

func newHarness(t rapid.TB, updatesPerSnapshot int) *harness {
	h := &harness{t: t, config: Config{updatesPerSnapshot, time.Minute, time.Minute}, maxBytes: 1 << 20}
	h.load(0)
	return h
}

func (h *harness) HasPartition(coordinator.Partition) bool { return !h.isTopicDeleted }
func (h *harness) MaxBatchBytes() int                      { return h.maxBytes }
func (h *harness) LogEnd() int64                           { return int64(len(h.log)) }

// load replaces the Coordinator by one that replays the log from an offset on.
func (h *harness) load(from int64) {
	h.c = New(&h.config, h)
	for offset := from; offset < h.LogEnd(); offset++ {
		if err := h.c.Replay(h.log[offset], coordinator.Origin{BatchOffset: offset}); err != nil {
			h.t.Fatal(err)
		}
	}
	h.step(h.c.Loaded)
}

func (h *harness) step(do func(env.Time, *coordinator.Outcome)) (out coordinator.Outcome) {
	do(h.now, &out)
	for _, b := range out.Batches {
		room := coordinator.NewRoom(h.maxBytes)
		fits := room.Take(b.Records...)
		if !fits {
			h.t.Fatalf("a batch of %d records exceeds %d bytes", len(b.Records), h.maxBytes)
		}
		h.log = append(h.log, b.Records...)
	}
	h.start = max(h.start, out.PruneBefore)
	return out
}

// cleanUp runs a number of scans, and returns the number of their steps.
func (h *harness) cleanUp(scans int) (steps int) {
	for range scans {
		h.now.Mono, _ = h.c.NextTimer()
		for hasMore := true; hasMore; steps++ {
			hasMore = h.step(h.c.HandleTimer).HasMore
		}
	}
	return steps
}

func (h *harness) request(req kmsg.Request) (kmsg.Response, error) {
	out := h.step(func(now env.Time, out *coordinator.Outcome) {
		h.c.Handle(now, &coordinator.Request{Body: req}, out)
	})
	resp := out.Responses[0].Response
	err := kerr.ErrorForCode(wire.ErrorCode(resp))
	if req.Key() != kmsg.InitializeShareGroupState.Int16() && (err == nil) != (len(out.Batches) > 0) {
		h.t.Fatalf("%T has the error %v, and appends %d batches", req, err, len(out.Batches))
	}
	return resp, err
}

func (h *harness) expect(got, want error) {
	h.t.Helper()
	if got != want {
		h.t.Fatalf("got %v, want %v", got, want)
	}
}

func (h *harness) initialize(group string, epoch int32, start int64) error {
	p := []kmsg.InitializeShareGroupStateRequestTopicPartition{{StateEpoch: epoch, StartOffset: start}}
	topics := []kmsg.InitializeShareGroupStateRequestTopic{{Partitions: p}}
	_, err := h.request(&kmsg.InitializeShareGroupStateRequest{GroupID: group, Topics: topics})
	return err
}

func (h *harness) delete(group string) error {
	p := []kmsg.DeleteShareGroupStateRequestTopicPartition{{}}
	topics := []kmsg.DeleteShareGroupStateRequestTopic{{Partitions: p}}
	_, err := h.request(&kmsg.DeleteShareGroupStateRequest{GroupID: group, Topics: topics})
	return err
}

func (h *harness) read(group string, leaderEpoch int32) (value, error) {
	p := []kmsg.ReadShareGroupStateRequestTopicPartition{{LeaderEpoch: leaderEpoch}}
	topics := []kmsg.ReadShareGroupStateRequestTopic{{Partitions: p}}
	resp, err := h.request(&kmsg.ReadShareGroupStateRequest{GroupID: group, Topics: topics})
	result := resp.(*kmsg.ReadShareGroupStateResponse).Topics[0].Partitions[0]
	v := value{stateEpoch: result.StateEpoch, start: result.StartOffset}
	for _, b := range result.StateBatches {
		v.batches = append(v.batches, batch{b.FirstOffset, b.LastOffset, delivery{b.DeliveryState, b.DeliveryCount}})
	}
	return v, err
}

func (h *harness) write(group string, v value) error {
	p := []kmsg.WriteShareGroupStateRequestTopicPartition{
		{StateEpoch: v.stateEpoch, LeaderEpoch: v.leaderEpoch, StartOffset: v.start, DeliveryCompleteCount: v.complete},
	}
	for _, b := range v.batches {
		p[0].StateBatches = append(p[0].StateBatches, kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch{
			FirstOffset: b.first, LastOffset: b.last, DeliveryState: b.state, DeliveryCount: b.count,
		})
	}
	topics := []kmsg.WriteShareGroupStateRequestTopic{{Partitions: p}}
	_, err := h.request(&kmsg.WriteShareGroupStateRequest{GroupID: group, Topics: topics})
	return err
}
