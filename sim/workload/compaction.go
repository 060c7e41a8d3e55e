package workload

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

	written map[int64]*keyRecord  // by offset: acknowledged records, and markers that were read
	latest  map[string]*keyRecord // by key: the last one that was sent
}

// valueOf returns the value of a record in a keyTable. Its headers make an empty value unique.
func valueOf(r record.Record) string {
	if r.Value == nil {
		return ""
	}
	return fmt.Sprintf("%s%s", r.Value, r.Headers)
}

// apply notes that records have taken effect or, unless that is certain, may have.
func (x *keyTable) apply(records []*keyRecord, certain bool) {
	for _, r := range records {
		key, value := string(r.Key), valueOf(r.Record)
		r.isCommitted = certain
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

func (d *Driver) createCompactedTopic() error {
	configs := d.params.compactedTopicConfigs(d.conditions.Cluster)
	d.createTopicWith(CompactedTopic, 1, configs, func(all []topicPartition) {
		d.table = &keyTable{topicPartition: all[0], possible: map[string][]string{}, uncommitted: map[string]bool{}, compressor: record.NewCompressor()}
		d.table.written, d.table.latest = map[int64]*keyRecord{}, map[string]*keyRecord{}
	})
	created := d.w.RunUntil(setupTimeout, func() bool { return d.table != nil })
	return errorUnless(created, "the compacted topic could not be created")
}

// startKeyClients starts the writers of the compacted topic, and a reader.
func (d *Driver) startKeyClients() {
	for i, k := range d.params.Compaction.Writers {
		p := &keyWriter{Driver: d, client: d.newClient(fmt.Sprintf("keys-%d", i)), params: k, coordinator: -1}
		if p.client.setTimeout(time.Second); k.Transactional && d.txns != nil {
			p.txnID = &p.client.name
		}
		d.table.writers = append(d.table.writers, p)
		p.start()
	}
	(&keyReader{Driver: d, client: d.newClient("key-reader"), pause: retryAfter}).readUntilStopped()
}

// resumeKeyWriters lets the writers continue, each in a new session.
func (d *Driver) resumeKeyWriters() {
	for _, p := range d.table.writers {
		p.isIdle = false
		p.start()
	}
}

// keyWritersIdle reports whether all writes to the compacted topic have a result.
func (d *Driver) keyWritersIdle() bool {
	return !slices.ContainsFunc(d.table.writers, func(p *keyWriter) bool { return !p.isIdle })
}

// checkKeys compares the compacted topic with what the writers know. It returns an error if the topic
// cannot be read to its end, or is not compacted in time.
//
// A reader that takes longer than delete.retention.ms may miss a tombstone. So the topic is read until
// two reads agree.
func (d *Driver) checkKeys() error {
	c := &keyReader{Driver: d, client: d.newClient("final-keys"), pause: time.Millisecond}
	left := ""
	for limit, before := d.w.Now()+inSyncTimeout, -1; d.w.Now() < limit; before = c.records {
		ended := false
		c.read(func() { ended = true })
		if !d.w.RunUntil(limit-d.w.Now(), func() bool { return ended }) {
			break
		}
		if c.records != before {
			continue
		}
		left = c.overdue()
		if left == "" {
			d.compareKeys(c.values)
			return nil
		}
		d.w.RunFor(time.Second / 2)
		c.records = -1
	}
	return fmt.Errorf("the compacted topic could not be read to its end, or was not compacted: %s", left)
}

func (d *Driver) compareKeys(values map[string]string) {
	for _, key := range slices.Sorted(maps.Keys(d.table.possible)) {
		if want := d.table.possible[key]; !slices.Contains(want, values[key]) {
			d.reportError("key %s of the compacted topic has the value %q, but should have one of %q", key, values[key], want)
			return
		}
	}
}
