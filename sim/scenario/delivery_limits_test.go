package scenario_test

import (
	"strings"
	"testing"
	"time"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/share"
	"odradek/sim/world"
)

func newQueueWithKnobs(t *testing.T, knobs env.Knobs, configs ...string) *workQueue {
	w := world.NewWorld(3)
	w.Knobs = knobs
	c := newRackClusterIn(t, w, oneShareCoordinator)
	c.create([]int32{3, 1, 2})
	return newWorkQueue(c, configs...)
}

// expectFetchAfter is expectFetch, and checks the time that the fetch takes.
func (w *queueWorker) expectFetchAfter(wait time.Duration, want string) {
	w.q.t.Helper()
	start := w.q.w.Now()
	w.expectFetch(want)
	if took := w.q.w.Now() - start; took < wait || took > wait+500*time.Millisecond {
		w.q.t.Fatalf("the fetch took %v, want %v", took, wait)
	}
}

func TestAFetchAheadDoesNotHoldUpAcknowledgements(t *testing.T) {
	q := newQueueOfThreeShards(t, inKeyOrder)
	q.enqueue("aba")
	w := q.newWorker()
	w.next.MaxWaitMillis = 5000
	w.expectFetch("0-1x1")
	w.expectFetchAfter(0, "")
	w.acknowledge(share.Renew, 0, 1)
	q.runFor(time.Second)
	w.expectFetchAfter(time.Second, "")
	w.acknowledge(share.Accept, 0, 1)
	w.expectFetch("2-2x1")
	w.acknowledge(share.Accept, 2, 2)
	w.expectFetchAfter(5*time.Second, "")
}

func TestAShardLimitsItsUnfinishedRecordsUntilTheyAreFinished(t *testing.T) {
	q := newQueueWithKnobs(t, env.Knobs{ShareRecords: 20})
	q.enqueue(strings.Repeat(".", 100))
	w := q.newWorker()
	w.next.MaxRecords = 30
	q.expectLogged(time.Second, func() { w.expectFetch("0-29x1") }, "limited to 20 unfinished records")
	w.expectFetch("")
	w.acknowledge(share.Accept, 0, 14)
	w.expectFetch("30-34x1")
	w.acknowledge(share.Accept, 15, 34)
	w.expectFetch("35-64x1")
}

func TestShareFetchesCollectNoMoreBatchesThanAShardHasMemoryFor(t *testing.T) {
	q := newQueueWithKnobs(t, env.Knobs{ShareCacheBytes: 1500, ShareReadBytes: 1})
	for range 3 {
		q.produce(strings.Repeat("x", 1000))
	}
	w := q.newWorker()
	w.next.MaxWaitMillis, w.next.MinBytes = 5000, 1<<20
	w.expectFetchAfter(0, "0-0x1 1-1x1")
	w.acknowledge(share.Accept, 0, 1)
	w.send(&w.next)
	for range 2 {
		q.runFor(time.Second)
		q.produce(strings.Repeat("x", 1000))
	}
	w.expectResponse("2-2x1 3-3x1")
}

func TestTheDeadLetterOfADeadLetterDoesNotGrow(t *testing.T) {
	q := newQueueOfThreeShards(t, "errors.deadletterqueue.topic.name=dlq.q")
	q.setClusterConfig("errors.deadletterqueue.auto.create.topics.enable", "true")
	b := record.NewBuilder(nil)
	headers := []record.Header{{Key: "__dlq.errors.group"}, {Key: "own"}}
	b.Append(record.Record{Timestamp: 1_700_000_000_000, Headers: headers})
	batch, err := b.Build()
	if code := q.produceBatch(batch); err != nil || code != 0 {
		t.Fatal(err, code)
	}
	w := q.newWorker()
	w.expectFetch("0-0x1")
	w.acknowledge(share.Reject, 0, 0)
	q.runFor(15 * time.Second)
	if got := q.deadLetters(); !strings.Contains(got, "[{own } {topic t}") {
		t.Errorf("dead letters: %s", got)
	}
}
