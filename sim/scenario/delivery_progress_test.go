package scenario_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/wholebatch"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/share"
	"odradek/node/wire"
	"odradek/sim/workload/kafka"
)

func TestABackoffGoesOnWhileAllConsumersAreAway(t *testing.T) {
	q := newQueueOfThreeShards(t, "odradek.share.retry.backoff.ms=10000")
	// Each visit gets some records and releases them. The next one is 7 s later.
	for _, want := range []string{"0-0x1", "1-1x1", "0-0x2 2-2x1", "1-1x2 3-3x1", "2-2x2 4-4x1"} {
		q.enqueue(".")
		w := q.newWorker()
		w.expectFetch(want)
		w.conn.Close()
		q.runFor(7 * time.Second)
	}
	q.configureGroup("odradek.share.retry.backoff.ms=100")
	w := q.newWorker()
	w.next.MaxRecords = 1
	q.runFor(time.Minute)
	w.expectFetch("0-0x3")
}

// acceptAllBut accepts all records that come, except for one offset, and returns their number.
func (w *queueWorker) acceptAllBut(held int64) (count int64) {
	acks := &w.next.Topics[0].Partitions[0].AcknowledgementBatches
	for isFirst := true; isFirst || len(*acks) > 0; isFirst = false {
		w.send(&w.next)
		resp := w.receive(&w.next).(*kmsg.ShareFetchResponse)
		if code := wire.ErrorCode(resp); code != 0 {
			w.q.t.Fatalf("error %d after %d records", code, count)
		}
		*acks = nil
		for _, t := range resp.Topics {
			for _, r := range t.Partitions[0].AcquiredRecords {
				if r.FirstOffset == held {
					r.FirstOffset++
				}
				if r.FirstOffset <= r.LastOffset {
					count += r.LastOffset - r.FirstOffset + 1
					*acks = append(*acks, kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{
						FirstOffset: r.FirstOffset, LastOffset: r.LastOffset, AcknowledgeTypes: []int8{share.Accept},
					})
				}
			}
		}
	}
	return count
}

func TestOtherKeysPassTwentyThousandRecordsOfAHeldKey(t *testing.T) {
	q := newQueueOfThreeShards(t, inKeyOrder)
	q.enqueue(strings.Repeat("a.", 20_000))
	w := q.newWorker()
	w.next.MaxRecords = 2000
	if got := w.acceptAllBut(0); got != 20_000 {
		t.Errorf("%d records of other keys", got)
	}
	q.moveTo(0)
	q.enqueue(".")
	w = q.newWorker()
	w.next.MinBytes, w.next.MaxWaitMillis = 1<<20, 2000
	w.expectFetch("0-0x1 40000-40000x1")
}

func TestAShareGroupWaitsBeforeItsStateBecomesTooLargeToStore(t *testing.T) {
	q := newQueueOfThreeShards(t, inKeyOrder)
	q.setConfig(kmsg.ConfigResourceTypeTopic, meta.ShareStateTopic, "max.message.bytes", "10000")
	q.enqueue(strings.Repeat("a.", 1000))
	q.runFor(time.Second)
	w, count := q.newWorker(), int64(0)
	q.expectLogged(0, func() { count = w.acceptAllBut(0) }, "reaches the size of its stored state")
	q.setConfig(kmsg.ConfigResourceTypeTopic, meta.ShareStateTopic, "max.message.bytes", "100000")
	q.runFor(time.Second)
	if rest := w.acceptAllBut(0); count < 200 || count+rest != 1000 {
		t.Errorf("%d records, and %d with the higher limit", count, rest)
	}
}

func TestAConsumerOfFewRecordsDoesNotGetAWholeLargeBatch(t *testing.T) {
	q := newQueueOfThreeShards(t)
	q.enqueue(strings.Repeat(".", 35))
	q.enqueue(strings.Repeat(".", 1500))
	w := q.newWorker()
	w.next.Version, w.next.ShareAcquireMode, w.next.MaxRecords = 1, 0, 10
	for _, want := range []string{"0-9x1", "10-19x1", "20-34x1", "35-44x1"} {
		w.expectFetch(want)
	}
	w.next.MaxRecords = 500
	w.expectFetch("45-1534x1")
}

func TestAConsumerGetsOnlyItsRecordsOfALargeBatch(t *testing.T) {
	const size = 1000
	for ordering, codec := range map[string]record.Codec{"none": record.None, "key": record.LZ4} {
		q, values := newQueueOfThreeShards(t, "odradek.share.ordering="+ordering), noise(200*size)
		var jobs []record.Record
		for value := range slices.Chunk(values, size) {
			jobs = append(jobs, record.Record{Key: []byte{byte(len(jobs) % 10)}, Value: value})
		}
		q.enqueueRecords(codec, jobs...)
		w := q.newWorker()
		w.next.MaxRecords = 10
		for first := int64(0); first < 30; first += 10 {
			sent := w.expectFetch(fmt.Sprintf("%d-%dx1", first, first+9)).Topics[0].Partitions[0].Records
			if err := record.Check(sent); err != nil || len(sent) > 11*size || record.Batch(sent).Count() != 10 {
				t.Fatalf("%d bytes are sent: %v", len(sent), err)
			}
			want := jobs[first:]
			for r := range wholebatch.Records(sent, nil, 0) {
				if !kafka.IsSameRecord(r, want[0]) || r.Offset != int64(len(jobs)-len(want)) {
					t.Errorf("offset %d has another record", r.Offset)
				}
				want = want[1:]
			}
			w.acknowledge(share.Accept, first, first+9)
		}
	}
}

func TestAnExcerptDoesNotHideDamage(t *testing.T) {
	q := newQueueOfThreeShards(t)
	q.moveTo(0)
	q.enqueueRecords(record.None, record.Record{Value: noise(2000)}, record.Record{Value: make([]byte, 5000)})
	q.runFor(time.Minute)
	q.w.Nodes()[0].Disk().Garble("/data/t-0", noise(2000))
	w := q.newWorker()
	w.next.MaxRecords = 1
	w.expectFetch("KAFKA_STORAGE_ERROR")
}
