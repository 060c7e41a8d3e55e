package txn_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"odradek/node/coordinator"
)

// model predicts the state of one transactional id. Its methods are the actions of the test. They use any
// producer that was ever valid, but only the last one may change something.
type model struct {
	h         *harness
	old       bool // the client has transaction.version 1
	state     string
	producers []coordinator.Producer
}

func TestTheCoordinatorFollowsTheModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := &model{h: newHarness(t), old: rapid.Bool().Draw(t, "old"), state: "Empty"}
		m.h.config.FirstEpoch = rapid.SampledFrom([]int16{0, 32764}).Draw(t, "first epoch")
		m.producers = append(m.producers, m.h.newProducer("a"))
		t.Repeat(rapid.StateMachineActions(m))
	})
}

func (m *model) current() coordinator.Producer { return m.producers[len(m.producers)-1] }
func (m *model) isEnding() bool                { return strings.HasPrefix(m.state, "Prepare") }

// fence makes the next producer the valid one.
func (m *model) fence() {
	p := m.current()
	p.Epoch++
	if p.Epoch == 32767 {
		p = coordinator.Producer{ID: p.ID + 1, Epoch: m.h.config.FirstEpoch}
	}
	m.producers = append(m.producers, p)
}

// drawProducer returns the producer for a request, and whether the coordinator must accept it.
func (m *model) drawProducer(t *rapid.T) (p coordinator.Producer, valid bool) {
	p = m.current()
	if rapid.IntRange(0, 2).Draw(t, "delayed") == 2 {
		p = rapid.SampledFrom(m.producers).Draw(t, "producer")
	}
	return p, p == m.current() && !m.isEnding()
}

func (m *model) Init(t *rapid.T) {
	got := m.h.init("a", none)
	switch {
	case m.state == "Ongoing":
		m.state = "PrepareAbort"
		m.fence()
	case !m.isEnding():
		m.state = "Empty"
		m.fence()
	}
	if (got == result{nil, m.current()}) == m.isEnding() {
		t.Fatalf("%+v", got)
	}
}

func (m *model) Add(t *rapid.T) {
	p, valid := m.drawProducer(t)
	var err error
	if m.old || m.isEnding() { // the request of a broker would wait
		err = m.h.addOld("a", p, "x", 0, 1)[0]
	} else {
		err, _ = m.h.add("a", p, false, "x", 0, 1)
	}
	if valid != (err == nil) {
		t.Fatalf("%+v: %v", p, err)
	}
	if valid {
		m.state = "Ongoing"
	}
}

func (m *model) End(t *rapid.T) {
	p, valid := m.drawProducer(t)
	want := rapid.SampledFrom([]string{"Commit", "Abort"}).Draw(t, "decision")
	version := map[bool]int16{true: 4, false: 5}[m.old]
	got := m.h.end("a", p, want == "Commit", version)
	switch {
	case valid && m.state == "Ongoing":
		m.state = "Prepare" + want
	case valid && !m.old && want == "Abort":
		m.state = "CompleteAbort"
	default: // only the repetition of the last decision succeeds
		isLast := (m.old && valid) || (!m.old && slices.Index(m.producers, p) == len(m.producers)-2)
		if (got.err == nil) != (isLast && m.state == "Complete"+want) {
			t.Fatalf("%+v: %+v", p, got)
		}
		return
	}
	if !m.old {
		m.fence()
	}
	if got.err != nil || (!m.old && got.Producer != m.current()) {
		t.Fatalf("%+v: %+v", p, got)
	}
}

func (m *model) Timeout(*rapid.T) {
	m.h.advanceClock(timeout * time.Millisecond)
	if m.state == "Ongoing" {
		m.state = "PrepareAbort"
		m.fence()
	}
}

func (m *model) WriteMarkers(*rapid.T) {
	m.h.writeMarkers()
	m.state = strings.Replace(m.state, "Prepare", "Complete", 1)
}

func (m *model) Failover(*rapid.T) { m.h.restart() }

func (m *model) Check(t *rapid.T) {
	if got := m.h.state("a"); got != m.state {
		t.Fatalf("the state is %s, not %s", got, m.state)
	}
}
