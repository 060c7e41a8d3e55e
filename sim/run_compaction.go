package sim

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"odradek/node/record"
)

// CompactedTopic has cleanup.policy=compact and one partition. Its records are not in the history: the
// clients compare it with a keyTable.
const CompactedTopic = "compacted"

// keyTable is what the writers know about the compacted topic.
type keyTable struct {
	topicPartition
	writers     []*keyWriter
	possible    map[string][]string // by key: the values that it may have now; "": none
	uncommitted map[string]bool     // values of transactions for which no commit was sent
	compressor  *record.Compressor
}

// apply notes that records have taken effect or, unless that is certain, may have.
func (x *keyTable) apply(records []record.Record, certain bool) {
	for _, r := range records {
		key, value := string(r.Key), string(r.Value)
		switch delete(x.uncommitted, value); {
		case certain:
			x.possible[key] = []string{value}
		case x.possible[key] == nil:
			x.possible[key] = []string{"", value}
		default:
			x.possible[key] = append(x.possible[key], value)
		}
	}
}

// createCompactedTopic creates the topic if the run has one. It returns false if that takes too long.
func (r *run) createCompactedTopic() bool {
	if len(r.params.Compaction.Writers) == 0 {
		return true
	}
	r.createTopicWith(CompactedTopic, 1, r.params.compactedTopicConfigs(), func(all []topicPartition) {
		r.table = &keyTable{topicPartition: all[0], possible: map[string][]string{}, uncommitted: map[string]bool{}, compressor: record.NewCompressor()}
	})
	return r.w.Run(r.w.now+setupTimeout, maxEvents, func() bool { return r.table != nil })
}

// startKeyClients starts the writers of the compacted topic, and a reader.
func (r *run) startKeyClients() {
	if r.table == nil {
		return
	}
	for i, k := range r.params.Compaction.Writers {
		p := &keyWriter{workload: r.workload, client: r.newClient(fmt.Sprintf("keys-%d", i)), params: k, coordinator: -1}
		if p.client.setTimeout(time.Second); k.Transactional && r.txns != nil {
			p.txnID = &p.client.name
		}
		r.table.writers = append(r.table.writers, p)
		p.start()
	}
	(&keyReader{workload: r.workload, client: r.newClient("key-reader"), pause: retryAfter}).readUntilStopped()
}

// keyWritersIdle reports whether all writes to the compacted topic have a result.
func (r *run) keyWritersIdle() bool {
	return r.table == nil || !slices.ContainsFunc(r.table.writers, func(p *keyWriter) bool { return !p.isIdle })
}

// checkKeys compares the compacted topic with what the writers know. It returns false if the topic
// cannot be read to its end, or is not compacted in time.
//
// A reader that takes longer than delete.retention.ms may miss a tombstone. So the topic is read until
// two reads agree. If max.compaction.lag.ms is short, each key must be left only once by then.
func (r *run) checkKeys() bool {
	if r.table == nil {
		return true
	}
	c := &keyReader{workload: r.workload, client: r.newClient("final-keys"), pause: time.Millisecond}
	mustBeClean := r.params.Compaction.MaxLag <= time.Second && r.hasExactClocks()
	for limit, before := r.w.now+inSyncTimeout, -1; r.w.now < limit; before = c.records {
		ended := false
		if c.read(func() { ended = true }); !r.w.Run(limit, maxEvents, func() bool { return ended }) {
			return false
		}
		if c.records != before {
			continue
		}
		if !mustBeClean || c.records == len(c.values) {
			r.compareKeys(c.values)
			return true
		}
		r.w.Run(r.w.now+time.Second/2, maxEvents, func() bool { return false })
		c.records = -1
	}
	return false
}

func (r *run) compareKeys(values map[string]string) {
	for _, key := range slices.Sorted(maps.Keys(r.table.possible)) {
		if want := r.table.possible[key]; !slices.Contains(want, values[key]) {
			r.reportError("key %s of the compacted topic has the value %q, but should have one of %q", key, values[key], want)
			return
		}
	}
}
