package compaction

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"odradek/node/record"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// keyTable is what the writers know about the compacted topic.
type keyTable struct {
	kafka.Partition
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
		delete(x.uncommitted, value)
		switch {
		case certain:
			x.possible[key] = []string{value}
		case x.possible[key] == nil:
			x.possible[key] = []string{"", value}
		default:
			x.possible[key] = append(x.possible[key], value)
		}
	}
}

// compactionWorkload writes and reads the compacted topic, and compares it with the keyTable.
type compactionWorkload struct {
	env     *client.Env
	table   *keyTable
	writers []*keyWriter
}

// Phases returns what the clients do in a run.
func Phases(e *client.Env) client.Phases {
	cw := &compactionWorkload{env: e}
	return client.Phases{
		Setup: cw.createTopic, Start: cw.start, IsIdle: cw.isIdle,
		Pending: func() string { return "a write to the compacted topic has no result" },
		Resume:  cw.resume,
		Check:   cw.check,
	}
}

func (cw *compactionWorkload) createTopic() error {
	configs := cw.env.Params.CompactedTopicConfigs(cw.env.Conditions.Cluster)
	created := cw.env.RunScript(client.SetupTimeout, func(s *client.Script) {
		cw.env.Compacted = cw.env.CreateTopicWith(s, workload.CompactedTopic, 1, configs)
		cw.table = &keyTable{
			Partition:   cw.env.Compacted[0],
			possible:    map[string][]string{},
			uncommitted: map[string]bool{},
			compressor:  record.NewCompressor(),
			written:     map[int64]*keyRecord{},
			latest:      map[string]*keyRecord{},
		}
	})
	return client.ErrorUnless(created, "the compacted topic could not be created")
}

// start starts the writers of the compacted topic, and a reader.
func (cw *compactionWorkload) start() {
	for i, k := range cw.env.Params.Compaction.Writers {
		p := &keyWriter{
			Env:         cw.env,
			table:       cw.table,
			client:      cw.env.NewClient(fmt.Sprintf("keys-%d", i)),
			params:      k,
			coordinator: -1,
			isFirst:     i == 0,
		}
		p.client.SetTimeout(time.Second)
		if k.Transactional && cw.env.Params.HasTransactions() {
			p.txnID = &p.client.Name
		}
		cw.writers = append(cw.writers, p)
		p.StartScript(p.run)
	}
	reader := &keyReader{Env: cw.env, table: cw.table, client: cw.env.NewClient("key-reader"), pause: client.RetryAfter}
	cw.env.StartScript(reader.readUntilStopped)
}

// resume lets the writers continue, each in a new session.
func (cw *compactionWorkload) resume() {
	for _, p := range cw.writers {
		p.isIdle = false
		p.StartScript(p.run)
	}
}

// isIdle reports whether all writes to the compacted topic have a result.
func (cw *compactionWorkload) isIdle() bool {
	return !slices.ContainsFunc(cw.writers, func(p *keyWriter) bool { return !p.isIdle })
}

// check compares the compacted topic with what the writers know. It returns an error if the topic
// cannot be read to its end, or is not compacted in time.
//
// A reader that takes longer than delete.retention.ms may miss a tombstone. So the topic is read until
// two reads agree.
func (cw *compactionWorkload) check() error {
	c := &keyReader{Env: cw.env, table: cw.table, client: cw.env.NewClient("final-keys"), pause: time.Millisecond}
	left := ""
	for limit, before := cw.env.World.Now()+client.InSyncTimeout, -1; cw.env.World.Now() < limit; before = c.records {
		if !cw.env.RunScript(limit-cw.env.World.Now(), c.read) {
			break
		}
		if c.records != before {
			continue
		}
		left = c.overdue()
		if left == "" {
			cw.compare(c.values)
			return nil
		}
		cw.env.World.RunFor(time.Second / 2)
		c.records = -1
	}
	return fmt.Errorf("the compacted topic could not be read to its end, or was not compacted: %s", left)
}

func (cw *compactionWorkload) compare(values map[string]string) {
	for _, key := range slices.Sorted(maps.Keys(cw.table.possible)) {
		if want := cw.table.possible[key]; !slices.Contains(want, values[key]) {
			cw.env.ReportError("key %s of the compacted topic has the value %q, but should have one of %q",
				key, values[key], want)
			return
		}
	}
}
