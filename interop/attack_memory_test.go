//go:build interop

package interop

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/node/wire"
)

// limitGrowth checks by how many MiB an attack raises the peak memory of a node.
func (s *server) limitGrowth(mib int, attack func()) {
	s.t.Helper()
	before := s.peakMemory()
	attack()
	growth := s.peakMemory() - before
	s.t.Logf("%d MiB more", growth)
	if growth > mib {
		s.t.Errorf("that is more than %d", mib)
	}
}

// hugeBatch returns a batch of some kilobytes. Its first record has 120 MiB of empty headers, and the second is a
// tombstone.
func hugeBatch(t *testing.T) record.Batch {
	const headers = 60 << 20
	builder := record.NewBuilder(nil)
	builder.Append(record.Record{Timestamp: time.Now().UnixMilli()})
	builder.Append(record.Record{Timestamp: time.Now().UnixMilli()})
	b, err := builder.Build()
	must(t, err)
	first := binary.AppendVarint([]byte{0, 0, 0, 2, 'a', 0}, headers)
	records := append(binary.AppendVarint(nil, int64(len(first)+2*headers)), first...)
	records = append(records, make([]byte, 2*headers, 2*headers+8)...)
	records = append(records, 14, 0, 0, 2, 2, 'b', 1, 0)
	b, err = record.NewCompressor().Compress(b[:record.HeaderSize], records, record.Zstd, record.Levels{})
	must(t, err)
	b[22] |= byte(record.Zstd)
	binary.BigEndian.PutUint32(b[8:], uint32(len(b)-record.Overhead))
	binary.BigEndian.PutUint32(b[17:], crc32.Checksum(b[21:], crc32.MakeTable(crc32.Castagnoli)))
	return b
}

// send sends a request, and returns its response and first error.
func (r *rawClient) send(t *testing.T, req kmsg.Request) (kmsg.Response, error) {
	resp, err := r.broker.Request(testContext(t), req)
	must(t, err)
	return resp, kerr.ErrorForCode(wire.ErrorCode(resp))
}

// mustSend sends a request until its coordinator is ready.
func (r *rawClient) mustSend(t *testing.T, req kmsg.Request) kmsg.Response {
	t.Helper()
	for ctx := testContext(t); ; time.Sleep(100 * time.Millisecond) {
		resp, err := r.send(t, req)
		if !kerr.IsRetriable(err) || ctx.Err() != nil {
			must(t, err)
			return resp
		}
	}
}

func (r *rawClient) produceHugeBatch(t *testing.T) {
	r.mustSend(t, &kmsg.ProduceRequest{Acks: -1, TimeoutMillis: 30_000, Topics: []kmsg.ProduceRequestTopic{{
		Topic: r.topic, TopicID: r.id, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: hugeBatch(t)}},
	}}})
}

func TestKeyOrderNeedsNoMemoryForHeaders(t *testing.T) {
	s := serveWith(t, "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1")
	s.create("t", 1)
	s.createOffsetsTopic()
	configureShareGroup(t, s, "g", "key")
	r := s.rawClient("t")
	r.produceHugeBatch(t)
	s.limitGrowth(100, func() {
		join := &kmsg.ShareGroupHeartbeatRequest{GroupID: "g", MemberID: "m", SubscribedTopicNames: []string{"t"}}
		fetch := &kmsg.ShareFetchRequest{
			GroupID: new("g"), MemberID: new("m"), MaxWaitMillis: 200, MaxBytes: 1 << 20, MaxRecords: 9, BatchSize: 9,
			Topics: []kmsg.ShareFetchRequestTopic{
				{TopicID: r.id, Partitions: []kmsg.ShareFetchRequestTopicPartition{{}}},
			},
		}
		for ; fetch.ShareSessionEpoch < 100; fetch.ShareSessionEpoch++ {
			join.MemberEpoch = r.mustSend(t, join).(*kmsg.ShareGroupHeartbeatResponse).MemberEpoch
			resp, _ := r.send(t, fetch) // it fails until the group has the partition
			if all := resp.(*kmsg.ShareFetchResponse).Topics; len(all) > 0 && len(all[0].Partitions[0].Records) > 0 {
				return
			}
			time.Sleep(100 * time.Millisecond)
		}
		t.Fatal("no records")
	})
}

func TestCompactionDoesNotHoldADecompressedBatch(t *testing.T) {
	s := serveWith(t, "log.cleaner.backoff.ms=100")
	s.create("t", 1, "cleanup.policy", "compact", "max.compaction.lag.ms", "100")
	s.limitGrowth(100, func() {
		s.rawClient("t").produceHugeBatch(t)
		for ctx := testContext(t); ; time.Sleep(100 * time.Millisecond) {
			must(t, ctx.Err())
			segment, _ := os.ReadFile(s.data + "/t-0/00000000000000000000.log") // it is missing during a swap
			if len(segment) > record.HeaderSize && record.Batch(segment).HasDeleteHorizon() {
				return
			}
		}
	})
}

func TestUnreadOffsetFetchResponsesHaveALimit(t *testing.T) {
	const partitions, groups = 1000, 8 // the offsets of a group have 4 MB
	s := serveWith(t, "offsets.topic.num.partitions=4", "num.shards=2")
	s.create("t", partitions)
	s.createOffsetsTopic()
	r, metadata := s.rawClient("t"), strings.Repeat("m", 4000)
	fetch := &kmsg.OffsetFetchRequest{Version: 8}
	for g := range groups {
		group := fmt.Sprint("group-", g)
		for first := int32(0); first < partitions; first += 200 {
			topic := kmsg.OffsetCommitRequestTopic{Topic: "t", TopicID: r.id}
			for p := range int32(200) {
				topic.Partitions = append(topic.Partitions,
					kmsg.OffsetCommitRequestTopicPartition{Partition: first + p, Metadata: &metadata})
			}
			topics := []kmsg.OffsetCommitRequestTopic{topic}
			r.mustSend(t, &kmsg.OffsetCommitRequest{Group: group, Generation: -1, Topics: topics})
		}
		for range 3 { // more repetitions get no result
			fetch.Groups = append(fetch.Groups, kmsg.OffsetFetchRequestGroup{Group: group})
		}
	}
	s.limitGrowth(500, func() {
		a := &attacker{t: t, s: s}
		defer a.close()
		for range 40 {
			_, _ = a.dial().Write(encodeRequest(fetch)) // the node may close the connection
		}
		time.Sleep(5 * time.Second)
		fetch.Groups = fetch.Groups[:1]
		s.rawClient("t").mustSend(t, fetch)
	})
}

func TestUnreadMetricsDoNotBlockOtherScrapes(t *testing.T) {
	address := freeAddr(t)
	s := serveWith(t, "odradek.http.address="+address)
	s.create(strings.Repeat("t", 200), 3000)
	a := &attacker{t: t, s: &server{addr: address}}
	defer a.close()
	for range 6 {
		_, err := io.WriteString(a.dial(), strings.Repeat("GET /metrics HTTP/1.1\r\nHost: node\r\n\r\n", 10))
		must(t, err)
	}
	time.Sleep(5 * time.Second)
	resp, err := http.Get("http://" + address + "/metrics")
	must(t, err)
	defer resp.Body.Close()
	if n, err := io.Copy(io.Discard, resp.Body); err != nil || resp.StatusCode != http.StatusOK {
		t.Errorf("%s, %d bytes, error %v", resp.Status, n, err)
	}
}
