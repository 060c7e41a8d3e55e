package group

import (
	"bytes"
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
)

// testingT is implemented by *testing.T and *rapid.T.
type testingT interface {
	Helper()
	Skip(args ...any)
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// harness owns one coordinator: its clock, log and topics. Records are committed at once.
type harness struct {
	t             testingT
	c             *Coordinator
	config        Config
	timing        ConsumerTiming // of every group
	topics        testTopics
	now           env.Time
	log           []Batch
	messages      []coordinator.Message // without a result
	lastToken     Token
	responses     map[Token]kmsg.Response
	responseOrder []Token // tokens in the order of their responses
	clientID      string  // of the next requests; "": a default
	loads         uint64
	compactedAt   int // length of the log at the last checkCompactedReplay
}

func newHarness(t testingT) *harness {
	h := &harness{t: t,
		topics:    testTopics{},
		now:       env.Time{Mono: time.Second, Wall: 1_700_000_000_000},
		config:    defaultConfig(),
		timing:    ConsumerTiming{45 * time.Second, 5 * time.Second, time.Second},
		responses: map[Token]kmsg.Response{}}
	h.config.ConsumerTiming = func(string) ConsumerTiming { return h.timing }
	h.config.ShareTiming = h.config.ConsumerTiming
	h.loadCoordinator()
	return h
}

// defaultConfig returns Kafka's defaults, but without an initial rebalance delay.
func defaultConfig() Config {
	return Config{
		MinSessionTimeout: 6 * time.Second, MaxSessionTimeout: 30 * time.Minute, ClassicMaxSize: 1 << 30,
		ConsumerMaxSize:   1 << 30,
		ConsumerAssignors: []string{"uniform", "range"}, MigrationPolicy: "bidirectional",
		RegexRefreshInterval: 10 * time.Minute,
		MaxMetadataBytes:     4096, OffsetsRetention: 7 * 24 * time.Hour,
		OffsetsRetentionCheckInterval: 10 * time.Minute,
		MaxBatchBytes:                 1 << 20,

		ShareMaxSize: 200, ShareInitializeRetry: 30 * time.Second,
		ShareCoordinator: func(string) (coordinator.Partition, bool) { return coordinator.Partition{}, true },
	}
}

// loadCoordinator replaces the coordinator by a new one that replays the log, as another
// broker would.
func (h *harness) loadCoordinator() {
	h.loads++
	h.c = New(&h.config, h.topics, env.RandStream(h.loads, 1, "groups"))
	if err := h.replayLog(h.c); err != nil {
		h.t.Fatal(err)
	}
	h.step(func(outcome *Outcome) { h.c.Loaded(h.now, outcome) })
}

// replayLog replays the log. It overwrites each record afterwards, to find references that
// the coordinator must not keep.
func (h *harness) replayLog(c *Coordinator) error {
	for _, b := range h.log {
		if b.Marker != nil {
			c.ReplayMarker(*b.Marker)
		}
		for _, r := range b.Records {
			r.Key, r.Value = bytes.Clone(r.Key), bytes.Clone(r.Value)
			if err := c.Replay(r, Origin{Timestamp: h.now.Wall, Producer: b.Producer}); err != nil {
				return err
			}
			clear(r.Key)
			clear(r.Value)
		}
	}
	return nil
}

// appendToLog appends records that this coordinator has not written.
func (h *harness) appendToLog(records ...Record) { h.log = append(h.log, Batch{Records: records}) }

func (h *harness) step(do func(outcome *Outcome)) {
	var out Outcome
	do(&out)
	size := 0
	for _, r := range out.Records {
		size += r.Size()
		if r.IsUnreadable {
			h.t.Fatalf("an unreadable record of %d bytes", r.Size())
		}
	}
	if size > h.config.MaxBatchBytes {
		h.t.Fatalf("a batch of %d bytes", size)
	}
	if out.HasBatch() {
		h.log = append(h.log, out.Batch)
	}
	h.messages = append(h.messages, out.Messages...)
	for _, r := range out.Responses {
		if _, twice := h.responses[r.To]; twice || r.To == 0 || r.To > h.lastToken {
			h.t.Fatalf("request %d is unknown, or has two responses", r.To)
		}
		h.responses[r.To], h.responseOrder = r.Response, append(h.responseOrder, r.To)
	}
}

// send passes a request to the coordinator. Its bytes are overwritten afterwards, as a
// connection does. The response is in responses, now or later.
func (h *harness) send(req kmsg.Request) Token {
	frame := req.AppendTo(nil)
	came := kmsg.RequestForKey(req.Key())
	came.SetVersion(req.GetVersion())
	if err := came.ReadFrom(frame); err != nil {
		h.t.Fatal(err)
	}
	h.lastToken++
	h.step(func(outcome *Outcome) {
		h.c.Handle(h.now, h.lastToken, Caller{ClientID: cmp.Or(h.clientID, "tester"), Host: "/127.0.0.1"},
			came, outcome)
	})
	clear(frame)
	return h.lastToken
}

// roundTrip sends a request that is answered in the same step, and returns the response.
func roundTrip[R kmsg.Response](h *harness, req kmsg.Request) R {
	h.t.Helper()
	token := h.send(req)
	resp, ok := h.responses[token].(R)
	if !ok {
		h.t.Fatalf("%T is not answered at once", req)
	}
	return resp
}

// responseTo returns the response to an earlier request.
func responseTo[R kmsg.Response](h *harness, token Token) R {
	h.t.Helper()
	resp, ok := h.responses[token].(R)
	if !ok {
		h.t.Fatalf("request %d is not answered", token)
	}
	return resp
}

// advance advances the clock and fires the timers that become due.
func (h *harness) advance(d time.Duration) {
	end := h.now.Mono + d
	for {
		at, any := h.c.Next()
		if !any || at > end {
			break
		}
		h.setClock(max(at, h.now.Mono))
		h.step(func(outcome *Outcome) { h.c.Fire(h.now, outcome) })
	}
	h.setClock(end)
}

func (h *harness) setClock(to time.Duration) {
	h.now.Wall += (to - h.now.Mono).Milliseconds()
	h.now.Mono = to
}

// createTopic creates a topic, or replaces one by another with the same name.
func (h *harness) createTopic(name string, partitions int32) env.UUID {
	id := env.UUID{byte(len(h.log)), byte(len(h.topics)), 7}
	h.topics[name] = testTopic{id, partitions}
	h.notifyTopicsChanged()
	return id
}

func (h *harness) notifyTopicsChanged() {
	h.step(func(outcome *Outcome) { h.c.TopicsChanged(h.now, outcome) })
	h.advance(0)
}

type testTopic struct {
	id         env.UUID
	partitions int32
}

// testTopics implements Topics.
type testTopics map[string]testTopic

func (t testTopics) ID(name string) (env.UUID, bool) {
	found, ok := t[name]
	return found.id, ok
}

func (t testTopics) Name(id env.UUID) (string, bool) {
	for _, name := range slices.Sorted(maps.Keys(t)) {
		if t[name].id == id {
			return name, true
		}
	}
	return "", false
}

func (t testTopics) Partitions(id env.UUID) int32 {
	name, _ := t.Name(id)
	return t[name].partitions
}

func (t testTopics) Names() iter.Seq[string] { return slices.Values(slices.Sorted(maps.Keys(t))) }
