package checker

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"pgregory.net/rapid"

	"odradek/models"
)

// offsetSim simulates a correct committed offset and clients that commit and fetch it. Each
// operation takes effect at one moment between its request and its response or, if its outcome
// is unknown, at some later time or never.
type offsetSim struct {
	rng     *rand.Rand
	current models.OffsetAndMetadata
	commits int
}

type offsetStep struct {
	Op
	effectTime int64
	noEffect   bool
}

func newOffsetHistory(rng *rand.Rand, clients, ops int, equalMetadata bool) *History {
	w := &offsetSim{rng: rng, current: models.Uncommitted}
	var steps []*offsetStep
	for c := range clients {
		at := rng.Int64N(20)
		for range ops / clients {
			s := w.newStep(int32(c), at, equalMetadata)
			steps = append(steps, s)
			at = s.Return + rng.Int64N(20)
		}
	}
	slices.SortStableFunc(steps, func(a, b *offsetStep) int { return cmp.Compare(a.effectTime, b.effectTime) })
	for _, s := range steps {
		w.apply(s)
	}
	slices.SortStableFunc(steps, func(a, b *offsetStep) int { return cmp.Compare(a.Invoke, b.Invoke) })
	h := NewHistory()
	for _, s := range steps {
		h.Add(s.Op)
	}
	return h
}

func (w *offsetSim) newStep(process int32, at int64, equalMetadata bool) *offsetStep {
	s := &offsetStep{effectTime: at + w.rng.Int64N(30)}
	s.Op = Op{
		Kind:       OffsetFetchOp,
		Outcome:    OK,
		Process:    process,
		TP:         tp,
		Invoke:     at,
		Membership: nonMember,
		Aux2:       1,
		Aux1:       Unknown,
		Producer:   Unknown,
	}
	s.Return = s.effectTime + w.rng.Int64N(30)
	switch k := w.rng.IntN(20); {
	case k < 10:
		w.commits++
		s.Kind, s.Offset = OffsetCommitOp, w.rng.Int64N(5)
		if !equalMetadata {
			s.Metadata = fmt.Sprint("c", w.commits)
		}
	case k == 10 && equalMetadata:
		s.Kind = OffsetDeleteOp
	}
	if s.Kind == OffsetFetchOp {
		return s
	}
	switch w.rng.IntN(5) {
	case 0:
		s.Outcome, s.noEffect = Fail, true
	case 1:
		s.Outcome, s.noEffect = Indeterminate, w.rng.IntN(2) == 0
		s.effectTime += w.rng.Int64N(100)
	}
	return s
}

func (w *offsetSim) apply(s *offsetStep) {
	switch {
	case s.noEffect:
	case s.Kind == OffsetCommitOp:
		w.current = models.OffsetAndMetadata{Offset: s.Offset, Metadata: s.Metadata}
	case s.Kind == OffsetDeleteOp:
		w.current = models.Uncommitted
	default:
		s.Offset, s.Metadata = w.current.Offset, w.current.Metadata
	}
}

func TestCommittedOffsetsOfACorrectGroupAreValid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := newOffsetHistory(rngOf(t), rapid.IntRange(1, 6).Draw(t, "clients"), rapid.IntRange(6, 300).Draw(t, "ops"),
			rapid.Bool().Draw(t, "alike"))
		o := Options{
			CoordinatorMayBeDeposed: rapid.Bool().Draw(t, "deposed"),
			WindowSize:              rapid.IntRange(4, 64).Draw(t, "window"),
		}
		if r := CheckWithPorcupine(h, o); !r.Valid() {
			t.Fatalf("%v\n%s", r, dump(h))
		}
	})
}

// porcupineCommitVerdict gives the whole history to Porcupine, independently of the sweep.
func porcupineCommitVerdict(h *History) porcupine.CheckResult {
	var ops []porcupine.Operation
	for id := range h.rows {
		op := h.Op(ID(id))
		p := porcupine.Operation{ClientId: int(op.Process), Call: op.Invoke, Return: op.Return}
		at := models.OffsetAndMetadata{Offset: op.Offset, Metadata: op.Metadata}
		switch {
		case op.Kind == OffsetFetchOp:
			p.Input, p.Output = models.FetchOffset{}, at
		case op.Outcome == Fail:
			continue
		case op.Kind == OffsetDeleteOp:
			p.Input = models.CommitOffset{Position: models.Uncommitted, Optional: op.Outcome == Indeterminate}
		default:
			p.Input = models.CommitOffset{Position: at, Optional: op.Outcome == Indeterminate}
		}
		if op.Outcome == Indeterminate {
			p.Return = 1 << 40
		}
		ops = append(ops, p)
	}
	return porcupine.CheckOperationsTimeout(models.Committed(true), ops, time.Second)
}

func TestSweepAndPorcupineAgreeOnCommits(t *testing.T) {
	wrong, right := 0, 0
	rapid.Check(t, func(t *rapid.T) {
		rng := rngOf(t)
		h := newOffsetHistory(rng, rapid.IntRange(1, 4).Draw(t, "clients"), rapid.IntRange(8, 20).Draw(t, "ops"),
			rapid.IntRange(0, 3).Draw(t, "alike") == 3)
		if rapid.IntRange(0, 3).Draw(t, "garbled") > 0 {
			h = corruptCommits(rng, h)
		}
		c := newCheckRun(h, Options{})
		for _, g := range c.collectGroups() {
			p := g.partitions[0]
			p.checkCommittedOffsets()
			verdict := porcupineCommitVerdict(h)
			switch {
			case verdict == porcupine.Unknown:
			case p.illegal && verdict == porcupine.Ok, !p.illegal && !p.inconclusive && verdict == porcupine.Illegal:
				t.Fatalf("the sweep says illegal = %v, and Porcupine %v\n%v\n%s", p.illegal, verdict, c.result, dump(h))
			case p.illegal:
				wrong++
			default:
				right++
			}
		}
		for _, window := range []int{4, 64} {
			r := CheckWithPorcupine(h, Options{WindowSize: window})
			if r.Count("checkers-disagree") > 0 ||
				(r.Count("porcupine-illegal") > 0 && len(r.Counts) == 1 && porcupineCommitVerdict(h) == porcupine.Ok) {
				t.Fatalf("window %d: %v\n%s", window, r, dump(h))
			}
		}
	})
	if wrong < 5 || right < 5 {
		t.Fatalf("%d wrong and %d right histories show little", wrong, right)
	}
}

// corruptCommits changes some responses, times and outcomes.
func corruptCommits(rng *rand.Rand, h *History) *History {
	out := NewHistory()
	for id := range h.rows {
		op := h.Op(ID(id))
		other := h.Op(ID(rng.IntN(len(h.rows))))
		switch step := 10 * (rng.Int64N(5) - 2); rng.IntN(8) {
		case 0:
			if op.Kind == OffsetFetchOp {
				op.Offset, op.Metadata = other.Offset, other.Metadata
			}
		case 1:
			op.Invoke += step
			op.Return = max(op.Return, op.Invoke)
		case 2:
			op.Return = max(op.Invoke, op.Return+step)
		case 3:
			if op.Kind == OffsetCommitOp {
				op.Outcome = []Outcome{OK, Indeterminate, Fail}[rng.IntN(3)]
			}
		}
		out.Add(op)
	}
	return out
}
