package hostile

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/node/wire"
)

// recordScene stores extreme batches in a topic, turns on features, and uses the topic in all ways.
type recordScene struct {
	rng     *rand.Rand
	name    string // of the topic; its groups begin with it
	batches []record.Batch
	shapes  []batchShape
	writer  writer

	configs      configs // of the topic
	isConfigured bool    // before the batches are written; otherwise after that
	otherConfigs configs // of the second topic, which the configs may name
	workers      []worker
}

// writer is a way to write batches.
type writer struct {
	name          string
	values        session
	before, after []step
}

var writers = []writer{
	{"without a producer id", session{"TransactionalID": absent}, nil, nil},
	{"by an idempotent producer", session{"TransactionalID": absent}, []step{initProducer}, nil},
	{"in a committed transaction", nil, []step{initProducer, addPartition},
		[]step{addOffsets, commitInTxn, endTransaction.with(session{"Commit": true})}},
	{"in an aborted transaction", nil, []step{initProducer, addPartition}, []step{endTransaction}},
	{"in an open transaction", nil, []step{initProducer, addPartition}, []step{addOffsets, commitInTxn}},
}

// worker is the member of a share group.
type worker struct {
	configs configs
	types   []int8 // of its acknowledgements, in turn; nil: it sends none
}

var acknowledgementTypes = [][]int8{
	nil, {gap}, {accept}, {release}, {reject}, {reject}, {renew}, {reject, accept}, {reject, release, accept, renew},
}

// lastSteps change a topic while work for it may be pending. Most scenes have none.
var lastSteps = [][]step{
	nil, nil, nil, nil, nil, {{kmsg.DeleteRecords, 2, nil}}, {{kmsg.CreatePartitions, 3, nil}}, {deleteTopic},
}

func drawRecordScene(rng *rand.Rand, name string, maxBytes int, now time.Time) *recordScene {
	topics, groups := configTables()
	c := &recordScene{rng: rng, name: name, writer: pick(rng, writers), isConfigured: rng.IntN(3) == 0}
	c.configs, c.otherConfigs = topics.draw(rng, c.otherTopic()), topics.draw(rng, name)
	for range 1 + rng.IntN(2) {
		batch, shape := drawBatch(rng, maxBytes, now)
		c.batches, c.shapes = append(c.batches, batch), append(c.shapes, shape)
	}
	for range 2 {
		c.workers = append(c.workers, worker{groups.draw(rng, c.otherTopic()), pick(rng, acknowledgementTypes)})
	}
	return c
}

func (c *recordScene) otherTopic() string { return c.name + "-other" }

func (c *recordScene) String() string {
	lines := []string{fmt.Sprintf("records %s (after the configs: %v)", c.writer.name, c.isConfigured)}
	for i, shape := range c.shapes {
		lines = append(lines, fmt.Sprintf("batch of %d bytes: %v", len(c.batches[i]), shape))
	}
	lines = append(lines, fmt.Sprintf("topic %s: %v", c.name, c.configs),
		fmt.Sprintf("topic %s: %v", c.otherTopic(), c.otherConfigs))
	for _, w := range c.workers {
		lines = append(lines, fmt.Sprintf("share group with acknowledgements %v: %v", w.types, w.configs))
	}
	return strings.Join(lines, "\n  ")
}

// play continues after errors: a node may refuse whatever the tenant does.
func (c *recordScene) play(a *actor) {
	s := newSession(c.rng, c.name).with(session{"Partition": int64(0), "NumPartitions": int64(1)})
	_ = a.callAll(s.with(session{"Topic": c.otherTopic()}), createTopic)
	if a.callAll(s, createTopic) != nil {
		return
	}
	_, _ = a.callWith(s, c.otherConfigs.request(kmsg.ConfigResourceTypeTopic, c.otherTopic()))
	configure := c.configs.request(kmsg.ConfigResourceTypeTopic, c.name)
	if c.isConfigured {
		_, _ = a.callWith(s, configure)
	}
	c.write(a, s.with(c.writer.values))
	_, _ = a.callWith(s, configure)
	for i, w := range c.workers {
		w.work(a, c.rng, s.with(session{"Group": fmt.Sprint(c.name, "-", i)}))
		c.read(a, s)
	}
	_, _ = a.callWith(s, c.workers[0].configs.request(kmsg.ConfigResourceTypeGroupConfig, c.name))
	_ = a.callAll(s, pick(c.rng, [][]step{{joinConsumerGroup}, {joinClassicGroup, syncGroup}})...)
	_ = a.callAll(s, commitOffset)
	lookUp(a, c.rng, s)
	_ = a.callAll(s, pick(c.rng, lastSteps)...)
}

// write produces the batches, and a small one, after which a segment may end.
func (c *recordScene) write(a *actor, s session) {
	_ = a.callAll(s, c.writer.before...)
	last := batchShape{size: [dimensions]int{recordCount: 1}, time: a.cluster.Now().UnixMilli()}.build(c.rng)
	for _, batch := range append(slices.Clone(c.batches), last) {
		if len(batch) > 1<<20 {
			unlimited := session{"Name": "max.message.bytes", "Value": fmt.Sprint(math.MaxInt32)}
			_ = a.callAll(s, step{kmsg.IncrementalAlterConfigs, 1, unlimited})
			a.sleep(retryPause)
		}
		if a.callAll(s, produce.with(session{"Records": s.stamped(batch)})) == nil {
			s["Sequence"] = s.number("Sequence") + int64(batch.Count()) - 1 // the session has counted one record
		}
	}
	_ = a.callAll(s, c.writer.after...)
}

// read sends fetches and searches for timestamps to the leader, all at once.
func (c *recordScene) read(a *actor, s session) {
	var requests []kmsg.Request
	shape, fetch := pick(c.rng, c.shapes), wire.APIForKey(int16(kmsg.Fetch))
	lastTime := shape.time + int64(shape.size[recordCount]-1)*shape.delta
	for range actorConns / 2 {
		offset := pick(c.rng, []int64{0, 0, int64(c.shapes[0].size[recordCount] - 1)})
		values := s.with(session{
			"IsolationLevel": c.rng.Int64N(2), "FetchOffset": offset, "SessionEpoch": -c.rng.Int64N(2),
			"MaxBytes":  pick(c.rng, []int64{1, math.MaxInt32}),
			"Timestamp": pick(c.rng, []int64{-1 - c.rng.Int64N(6), -3, 0, lastTime}),
		})
		version := fetch.Min + int16(c.rng.IntN(int(fetch.Max-fetch.Min)+1))
		requests = append(requests, values.request(step{kmsg.Fetch, version, nil}),
			values.request(step{kmsg.ListOffsets, wire.APIForKey(int16(kmsg.ListOffsets)).Max, nil}))
	}
	exchange(a, a.nodes[routeOfKey(wire.Produce)], s, requests)
}

// work acquires records and acknowledges them, a few times. Then it disconnects.
func (w worker) work(a *actor, rng *rand.Rand, s session) {
	const fetches = 4
	defer a.disconnect()
	_, _ = a.callWith(s, w.configs.request(kmsg.ConfigResourceTypeGroupConfig, s["Group"].(string)))
	if a.callAll(s, joinShareGroup) != nil {
		return
	}
	fetch := fetchShared.with(session{
		"MaxRecords": pick(rng, []int64{1, 500, math.MaxInt32}), "ShareAcquireMode": rng.Int64N(2),
		"MaxBytes": pick(rng, []int64{1, math.MaxInt32}),
	})
	for range fetches {
		resp, err := a.call(s, fetch)
		if acquired := acquiredIn(resp); len(acquired) > 0 && w.types != nil {
			_, err = a.callWith(s, acknowledgement(s, acquired, w.types...))
		}
		if err != nil {
			s["ShareSessionEpoch"] = int64(0)
		}
	}
}
