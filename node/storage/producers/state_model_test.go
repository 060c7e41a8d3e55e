package producers

import (
	"bytes"
	"math"
	"testing"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/record"
)

// producerModel is a simple model of State: it keeps all batches, and compares with the last
// five.
type producerModel struct {
	t          *rapid.T
	producers  *State
	accepted   []sent           // all accepted batches
	byProducer map[int64][]sent // by producer id, those of its newest epoch
	now        int64
}

// newest returns the latest epoch of a producer.
func (m *producerModel) newest(id int64) (epoch int16, known bool) {
	if all := m.byProducer[id]; len(all) > 0 {
		return all[len(all)-1].epoch, true
	}
	return 0, false
}

// nextSequence returns the sequence number that follows a batch.
func nextSequence(s sent) int32 {
	return int32((int64(s.first) + int64(s.count)) % (math.MaxInt32 + 1))
}

// randomBatch returns a batch as clients send it: usually the next one, often a retry, sometimes
// nonsense.
func (m *producerModel) randomBatch() sent {
	t := m.t
	s := sent{id: rapid.Int64Range(0, 2).Draw(t, "id"), count: rapid.Int32Range(1, 4).Draw(t, "count")}
	all := m.byProducer[s.id]
	s.first = rapid.OneOf(rapid.Int32Range(0, 6), rapid.Int32Range(math.MaxInt32-4, math.MaxInt32)).Draw(t, "first")
	s.epoch = rapid.Int16Range(0, 3).Draw(t, "epoch")
	if len(all) == 0 {
		return s
	}
	switch rapid.IntRange(0, 5).Draw(t, "way") {
	case 0, 1, 2:
		s.epoch, s.first = all[len(all)-1].epoch, nextSequence(all[len(all)-1])
	case 3, 4:
		old := all[len(all)-1-rapid.IntRange(0, min(len(all)-1, 6)).Draw(t, "back")]
		s.epoch, s.first, s.count = old.epoch, old.first, old.count
	}
	return s
}

// expected returns the expected result of Check.
func (m *producerModel) expected(s sent) (DuplicateResult, string) {
	epoch, known := m.newest(s.id)
	switch {
	case !known:
		return DuplicateResult{}, ""
	case s.epoch < epoch:
		return DuplicateResult{}, fenced
	case s.epoch > epoch:
		return DuplicateResult{}, outOfOrderUnless(s.first == 0)
	}
	all := m.byProducer[s.id]
	for _, old := range all[max(0, len(all)-5):] {
		if old.first == s.first && old.count == s.count {
			return DuplicateResult{true, old.offset, old.offset + int64(old.count) - 1, old.time}, ""
		}
	}
	return DuplicateResult{}, outOfOrderUnless(s.first == nextSequence(all[len(all)-1]))
}

// outOfOrderUnless returns the expected error: none if ok, or else OUT_OF_ORDER_SEQUENCE_NUMBER.
func outOfOrderUnless(ok bool) string {
	if ok {
		return ""
	}
	return outOfOrder
}

func (m *producerModel) produce(t *rapid.T) {
	m.t = t
	s := m.randomBatch()
	m.now++
	s.time = m.now
	wantV, want := m.expected(s)
	v, got := checkBatch(t, m.producers, s)
	if v != wantV || got != want {
		t.Fatalf("%+v after %+v: %+v %q, want %+v %q", s, m.byProducer[s.id], v, got, wantV, want)
	}
	if want == "" && !v.Duplicate {
		m.accept(s)
	}
}

// accept appends a batch to the model and to the producer state.
func (m *producerModel) accept(s sent) {
	if n := len(m.accepted); n > 0 {
		s.offset = m.accepted[n-1].offset + int64(m.accepted[n-1].count)
	}
	if epoch, known := m.newest(s.id); known && epoch != s.epoch {
		m.byProducer[s.id] = nil
	}
	m.accepted, m.byProducer[s.id] = append(m.accepted, s), append(m.byProducer[s.id], s)
	m.producers.Update(s.batch(m.t))
}

// restart replaces the state by its decoded snapshot.
func (m *producerModel) restart(t *rapid.T) {
	snapshot := m.producers.Encode(nil)
	p, err := Decode(snapshot)
	if err != nil {
		t.Fatal(err)
	}
	if again := p.Encode(nil); !bytes.Equal(snapshot, again) {
		t.Fatalf("%x\nread and written:\n%x", snapshot, again)
	}
	m.producers = p
}

// recover derives the state from batch headers, partly through a snapshot, and compares it.
func (m *producerModel) recover(t *rapid.T) {
	p, at := New(), rapid.IntRange(0, len(m.accepted)).Draw(t, "snapshot")
	for i, s := range m.accepted {
		if i == at {
			var err error
			p, err = Decode(p.Encode(nil))
			if err != nil {
				t.Fatal(err)
			}
		}
		p.Update(s.batch(t)[:record.HeaderSize])
	}
	if a, b := m.producers.Encode(nil), p.Encode(nil); !bytes.Equal(a, b) {
		t.Fatalf("%x\nbut recovered:\n%x", a, b)
	}
}

func TestProducersJudgeAsTheLawSaysAcrossRestarts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := &producerModel{producers: New(), byProducer: map[int64][]sent{}}
		t.Repeat(map[string]func(*rapid.T){
			"produce": m.produce, "produce more": m.produce, "produce still more": m.produce,
			"restart": m.restart, "recover": m.recover,
		})
	})
}
