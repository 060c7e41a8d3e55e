package group

import (
	"reflect"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"pgregory.net/rapid"

	"odradek/node/env"
	"odradek/node/wire"
)

// shareMachine runs a share group with lost, late and repeated messages, and changing coordinators and topics.
type shareMachine struct {
	*shareHarness
	topicIDs   byte
	lastOffset int64
	want       map[topicIDPartition]int64 // start offsets that were acknowledged, or that members have reached
	mayArrive  map[int64]bool             // offsets of alterations with an unknown result
	onSuccess  func()                     // of the request that waits
	waiting    Token
}

var (
	shareMembers = []string{"a", "b", "c"}
	shareTopics  = []string{"t", "u"}
)

func TestAShareGroupKeepsItsProgressAndAssignsOnlyInitializedPartitions(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := &shareMachine{
			shareHarness: newShareHarness(t), want: map[topicIDPartition]int64{}, mayArrive: map[int64]bool{},
		}
		m.timing.AssignmentInterval *= time.Duration(rapid.IntRange(0, 1).Draw(t, "interval"))
		m.replaceTopic("t")
		m.replaceTopic("u")
		t.Repeat(rapid.StateMachineActions(m))
		m.config.MaxBatchBytes = 1 << 20
		m.deliverAll() // the pause after a refusal begins with the last result
		m.advance(time.Minute)
		m.converge("a", shareTopics...)
		m.Check(t)
		if want := m.topics["t"].partitions + m.topics["u"].partitions; len(m.assigned["a"]) != int(want) {
			t.Fatalf("the only member has %v of %d partitions", m.assigned["a"], want)
		}
		m.leave("a")
		token := m.deleteGroup()
		m.deliverAll()
		m.expectResult(token, nil)
		for _, b := range compactLog(m.log, 0, len(m.log), false) {
			if len(b.Records) > 0 {
				t.Fatalf("the deleted group has left %q", b.Records[0].Key)
			}
		}
	})
}

func (m *shareMachine) replaceTopic(name string) {
	m.topicIDs++
	m.topics[name] = testTopic{env.UUID{m.topicIDs}, 2}
	m.notifyTopicsChanged()
}

func (m *shareMachine) ChangeTopic(t *rapid.T) {
	name := rapid.SampledFrom(shareTopics).Draw(t, "topic")
	if rapid.IntRange(0, 3).Draw(t, "change") == 3 {
		m.replaceTopic(name)
		return
	}
	m.topics[name] = testTopic{m.topics[name].id, m.topics[name].partitions + 1}
	m.notifyTopicsChanged()
}

// Heartbeat also lets the member consume its partitions.
func (m *shareMachine) Heartbeat(t *rapid.T) {
	member := rapid.SampledFrom(shareMembers).Draw(t, "member")
	topics := rapid.SampledFrom([][]string{{"t"}, nil, {"u"}, shareTopics}).Draw(t, "topics")
	if rapid.Bool().Draw(t, "converges") {
		m.converge(member, topics...)
		m.Check(t)
	}
	_ = m.heartbeat(member, topics...) // after an error it has no partitions
	for _, p := range m.assigned[member] {
		s, exists := m.states[p]
		if !exists && m.topics.Partitions(p.topicID) > 0 {
			t.Fatalf("%v is assigned without state", p)
		}
		m.lastOffset++
		m.states[p], m.want[p] = shareState{s.epoch, m.lastOffset}, m.lastOffset
	}
}

func (m *shareMachine) Leave(t *rapid.T) {
	for _, member := range shareMembers[rapid.IntRange(0, 2).Draw(t, "first"):] {
		m.leave(member)
	}
}

func (m *shareMachine) Alter(t *rapid.T) {
	m.lastOffset++
	p, offset := topicIDPartition{m.topics["t"].id, rapid.Int32Range(0, 1).Draw(t, "partition")}, m.lastOffset
	if token := m.alter("t", p.partition, offset); m.responses[token] == nil {
		m.mayArrive[offset] = true
		m.waiting, m.onSuccess = token, func() { m.want[p], m.mayArrive[offset] = offset, false }
	}
}

func (m *shareMachine) Delete(t *rapid.T) {
	var token Token
	if rapid.Bool().Draw(t, "group") {
		token = m.deleteGroup()
	} else {
		token = m.deleteOffsets("t")
	}
	if m.responses[token] == nil {
		clear(m.want)
	}
}

func (m *shareMachine) Deliver(t *rapid.T) {
	for n := rapid.IntRange(1, 6).Draw(t, "count"); n > 0 && len(m.messages) > 0; n-- {
		err := rapid.SampledFrom([]error{nil, nil, nil, kerr.RequestTimedOut, kerr.UnknownServerError}).Draw(t, "err")
		m.deliver(rapid.IntRange(0, len(m.messages)-1).Draw(t, "message"), err)
	}
}

func (m *shareMachine) RepeatMessages(t *rapid.T) {
	for _, req := range m.sent {
		if rapid.Bool().Draw(t, "repeats") {
			m.serve(req)
		}
	}
}

func (m *shareMachine) Wait(t *rapid.T) {
	m.advance(rapid.SampledFrom([]time.Duration{time.Second, 30 * time.Second}).Draw(t, "time"))
}

func (m *shareMachine) LimitBatches(t *rapid.T) {
	m.config.MaxBatchBytes = rapid.SampledFrom([]int{1 << 20, 1 << 20, 1 << 20, 330, 250, 100}).Draw(t, "bytes")
}

func (m *shareMachine) FailOver(*rapid.T) { m.failOver() }

func (m *shareMachine) Check(t *rapid.T) {
	if resp := m.responses[m.waiting]; resp != nil && wire.ErrorCode(resp) == 0 {
		m.onSuccess()
		m.waiting = 0
	}
	for _, name := range shareTopics {
		for index := range m.topics[name].partitions {
			p := topicIDPartition{m.topics[name].id, index}
			if want, got := m.want[p], m.states[p].start; want != 0 && got != want && !m.mayArrive[got] {
				t.Fatalf("%s-%d starts at %d, not %d", name, index, got, want)
			}
		}
	}
	loaded := New(&m.config, m.topics, m.c.rand)
	if err := m.replayLog(loaded); err != nil || !reflect.DeepEqual(loadedState(loaded), loadedState(m.c)) {
		t.Fatalf("%v is loaded as %v: %v", loadedState(m.c), loadedState(loaded), err)
	}
	if err := m.checkCompactedReplay(loaded); err != nil {
		t.Fatal(err)
	}
}
