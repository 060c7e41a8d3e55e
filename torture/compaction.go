package torture

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/checker"
)

// eagerCompaction are topic configs with which the cleaner works within a short run. Tombstones stay for the
// broker's default time: a replica that is away for longer than delete.retention.ms may keep their keys.
var eagerCompaction = map[string]string{"segment.ms": "10000", "min.cleanable.dirty.ratio": "0.01"}

// table checks that compaction keeps the last record of each key. The checker cannot, because a history has no keys.
type table struct {
	mu      sync.Mutex
	written map[tableKey]lastRecord // the last acknowledged record
	read    map[tableKey]lastRecord // the last record of the final read
	unknown map[tableKey]bool       // a tombstone has an unknown outcome, so it may be the last record
	kept    int                     // records in the final read
}

type tableKey struct {
	partition int32
	key       string
}

type lastRecord struct {
	offset      int64
	number      checker.Value
	isTombstone bool
}

func newTable() *table {
	return &table{written: map[tableKey]lastRecord{}, read: map[tableKey]lastRecord{}, unknown: map[tableKey]bool{}}
}

func startCompaction(w *workload) {
	w.progress, w.table = newProgress(int(w.partitions)), newTable()
	w.startProducers(2, w.newKeyedRecord, func(r *kgo.Record, invoked int64, err error) {
		w.countWrite(r, invoked, err)
		w.table.addWritten(r, err)
	})
	w.startReaders()
}

// newKeyedRecord returns an update or a tombstone. The keys change over time, so that each has a last record whose
// loss no later one hides.
func (w *workload) newKeyedRecord(partition int32) *kgo.Record {
	r := w.newRecord(partition)
	r.Key = fmt.Append(nil, w.history.now()/int64(50*w.interval)+rand.Int64N(5))
	if rand.IntN(5) == 0 {
		r.Headers, r.Value = []kgo.RecordHeader{{Key: "number", Value: r.Value}}, nil
	}
	return r
}

func (t *table) addWritten(r *kgo.Record, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err == nil && r.Offset >= 0 {
		keepLast(t.written, r)
	} else if r.Value == nil {
		t.unknown[tableKey{r.Partition, string(r.Key)}] = true
	}
}

func (t *table) addRead(r *kgo.Record) {
	t.mu.Lock()
	defer t.mu.Unlock()
	keepLast(t.read, r)
	t.kept++
}

func keepLast(all map[tableKey]lastRecord, r *kgo.Record) {
	key := tableKey{r.Partition, string(r.Key)}
	if last, ok := all[key]; !ok || r.Offset > last.offset {
		all[key] = lastRecord{r.Offset, numberOf(r), r.Value == nil}
	}
}

// check returns an anomaly for each key whose state after the final read is older than its last acknowledged record.
func (t *table) check(topic string) (all []checker.Anomaly) {
	byOffset := func(a, b tableKey) int { return int(t.written[a].offset - t.written[b].offset) }
	for _, key := range slices.SortedFunc(maps.Keys(t.written), byOffset) {
		want := t.written[key]
		got, exists := t.read[key]
		switch {
		case exists && (got == want || got.offset > want.offset):
			continue
		case !exists && (want.isTombstone || t.unknown[key]):
			continue
		}
		name, found := "lost-write", "no record"
		if want.isTombstone {
			name = deletedKeyReturned
		}
		if exists {
			found = fmt.Sprintf("value %d at offset %d as the last record", got.number, got.offset)
		}
		all = append(all, checker.Anomaly{
			Name: name, TP: checker.TP{Topic: topic, Partition: key.partition},
			Detail: fmt.Sprintf("value %d was acknowledged at offset %d, but the final read has %s of its key %s",
				want.number, want.offset, found, key.key),
		})
	}
	return all
}
