package scenario_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/conformance"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

// singleNodeParams are the parameters of one node with one shard.
var singleNodeParams = cluster.Params{
	Brokers:        1,
	Shards:         []int{1},
	Replicas:       1,
	MinISR:         1,
	SessionTimeout: 9 * time.Second,
	MaxReplicaLag:  30 * time.Second,
	MaxFetchWait:   10 * time.Second,
	FetchBackoff:   50 * time.Millisecond,
}

// wideTopic is a node with one topic of many partitions, and one connection to it.
type wideTopic struct {
	b         testing.TB
	world     *world.World
	conn      conformance.Conn
	lastID    int32
	topic     [16]byte
	batch     []byte
	sessionID int32 // of the fetch session
}

func (w *wideTopic) runFor(d time.Duration) {
	w.world.Run(w.world.Now()+d, 1_000_000, func() bool { return false })
}

func newWideTopic(b testing.TB, partitions int32) *wideTopic {
	sim := world.NewWorld(3)
	n := sim.AddNode(func(boot world.Boot) []env.Machine {
		return production.With(singleNodeParams.Settings(boot.Node), nil, boot)
	}, world.DataDir)
	b.Cleanup(sim.Close)
	conn, err := world.OracleTransport{World: sim, Node: n}.Dial()
	if err != nil {
		b.Fatal(err)
	}
	w := &wideTopic{b: b, world: sim, conn: conn}
	batch := record.NewBuilder(record.NewCompressor())
	batch.Append(record.Record{Timestamp: 1_700_000_000_000, Value: make([]byte, 100)})
	w.batch, err = batch.Build()
	if err != nil {
		b.Fatal(err)
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version, req.TimeoutMillis = 7, 10_000
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = "t", partitions, 1
	req.Topics = append(req.Topics, t)
	w.topic = w.request(req).(*kmsg.CreateTopicsResponse).Topics[0].TopicID
	w.runFor(time.Second)
	return w
}

func (w *wideTopic) request(req kmsg.Request) kmsg.Response {
	w.lastID++
	frame, _, err := w.conn.RoundTrip(wire.AppendRequest(nil, w.lastID, "bench", req)[4:], true)
	if err != nil || frame == nil {
		w.b.Fatalf("%T: %v", req, err)
	}
	resp, _, err := wire.ParseResponse(frame, req)
	if err != nil {
		w.b.Fatal(err)
	}
	return resp
}

// produce appends one batch to each of the first n partitions.
func (w *wideTopic) produce(n int32) {
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis = 13, -1, 5000
	t := kmsg.NewProduceRequestTopic()
	t.TopicID = w.topic
	for index := range n {
		p := kmsg.NewProduceRequestTopicPartition()
		p.Partition, p.Records = index, w.batch
		t.Partitions = append(t.Partitions, p)
	}
	req.Topics = append(req.Topics, t)
	for _, p := range w.request(req).(*kmsg.ProduceResponse).Topics[0].Partitions {
		if p.ErrorCode != 0 {
			w.b.Fatalf("partition %d: error %d", p.Partition, p.ErrorCode)
		}
	}
}

// sessionFetch returns a Fetch request that continues a session without changes.
func sessionFetch(session, epoch int32, wait time.Duration) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.ReplicaID, req.MinBytes, req.MaxBytes = 13, -1, 1, 1<<20
	req.SessionID, req.SessionEpoch, req.MaxWaitMillis = session, epoch, int32(wait.Milliseconds())
	return req
}

// newSession creates a fetch session with all partitions. poll sends the next Fetch request of
// the session, with new offsets for the partitions in moved, and returns the number of
// partitions in the response.
func (w *wideTopic) newSession(partitions int32) (poll func(wait time.Duration, moved map[int32]int64) int) {
	w.sessionID = 0
	epoch := int32(0)
	all := map[int32]int64{}
	for index := range partitions {
		all[index] = 0
	}
	poll = func(wait time.Duration, moved map[int32]int64) int {
		req := sessionFetch(w.sessionID, epoch, wait)
		t := kmsg.NewFetchRequestTopic()
		t.TopicID = w.topic
		for index := range partitions {
			if at, ok := moved[index]; ok {
				p := kmsg.NewFetchRequestTopicPartition()
				p.Partition, p.FetchOffset, p.PartitionMaxBytes = index, at, 1<<20
				t.Partitions = append(t.Partitions, p)
			}
		}
		if len(moved) > 0 {
			req.Topics = append(req.Topics, t)
		}
		resp := w.request(req).(*kmsg.FetchResponse)
		if resp.ErrorCode != 0 {
			w.b.Fatalf("error %d", resp.ErrorCode)
		}
		w.sessionID, epoch = resp.SessionID, epoch+1
		n := 0
		for _, t := range resp.Topics {
			n += len(t.Partitions)
		}
		return n
	}
	if n := poll(0, all); n != int(partitions) {
		w.b.Fatalf("%d partitions of %d", n, partitions)
	}
	return poll
}

// BenchmarkSession measures a fetch in a session in which no partition or one has changed. The
// cost should not depend on the number of partitions.
func BenchmarkSession(b *testing.B) {
	for _, partitions := range []int32{1, 100, 1000} {
		b.Run(fmt.Sprint("idle/", partitions), func(b *testing.B) {
			poll := newWideTopic(b, partitions).newSession(partitions)
			b.ReportAllocs()
			for b.Loop() {
				if n := poll(0, nil); n != 0 {
					b.Fatalf("%d partitions", n)
				}
			}
		})
		b.Run(fmt.Sprint("one active/", partitions), func(b *testing.B) {
			w := newWideTopic(b, partitions)
			poll := w.newSession(partitions)
			b.ReportAllocs()
			at := int64(0)
			for b.Loop() {
				w.produce(1)
				moved := map[int32]int64{0: at}
				if n := poll(time.Second, moved); n != 1 {
					b.Fatalf("%d partitions", n)
				}
				at++
			}
		})
	}
}

// BenchmarkWideProduce measures one Produce request for many partitions.
func BenchmarkWideProduce(b *testing.B) {
	for _, partitions := range []int32{1, 100, 1000} {
		b.Run(fmt.Sprint(partitions), func(b *testing.B) {
			w := newWideTopic(b, partitions)
			w.produce(partitions) // creates the directories
			b.ReportAllocs()
			for b.Loop() {
				w.produce(partitions)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(partitions), "ns/partition")
		})
	}
}
