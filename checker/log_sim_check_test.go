package checker

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"pgregory.net/rapid"

	"odradek/models"
)

func rngOf(t *rapid.T) *rand.Rand { return rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1)) }

func TestHistoriesOfACorrectLogAreValid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		size := simOptions{
			clients:       rapid.IntRange(1, 8).Draw(t, "clients"),
			ops:           rapid.IntRange(1, 400).Draw(t, "ops"),
			batch:         rapid.IntRange(1, 5).Draw(t, "batch"),
			indeterminate: rapid.Bool().Draw(t, "maybes"),
			trims:         rapid.Bool().Draw(t, "trims"),
			pipelines:     rapid.Bool().Draw(t, "pipes"),
			resends:       rapid.Bool().Draw(t, "resends"),
			staleEnds:     rapid.Bool().Draw(t, "lags"),
		}
		h := newLogSim(rngOf(t), size, noFault).run()
		if r := Check(h, Options{EndMayLag: size.staleEnds}); !r.Valid() {
			t.Fatal(r)
		}
		r := CheckWithPorcupine(h,
			Options{EndMayLag: size.staleEnds, WindowSize: rapid.IntRange(2, 64).Draw(t, "window")})
		if !r.Valid() {
			t.Fatal(r)
		}
	})
}

func TestOneThingWrongIsFound(t *testing.T) {
	for p := noFault + 1; p < faultCount; p++ {
		t.Run(faultNames[p], func(t *testing.T) {
			corrupted := 0
			rapid.Check(t, func(t *rapid.T) {
				size := simOptions{
					clients: rapid.IntRange(1, 4).Draw(t, "clients"), ops: rapid.IntRange(5, 60).Draw(t, "ops"),
					batch: rapid.IntRange(1, 4).Draw(t, "batch"), pipelines: rapid.Bool().Draw(t, "pipes"),
				}
				w := newLogSim(rngOf(t), size, p)
				h := w.run()
				if !w.faultDone {
					return
				}
				corrupted++
				if r := Check(h, Options{}); r.Valid() && !isUnobservable(p, h) {
					t.Fatalf("not found: %v\n%s", r, dump(h))
				}
			})
			if corrupted < 10 {
				t.Fatalf("only %d runs had the fault", corrupted)
			}
		})
	}
}

// isUnobservable reports whether no client can have noticed the fault: Porcupine finds that the
// whole history is one of a correct log.
func isUnobservable(p logFault, h *History) bool {
	return p != appendFailed && p != appendTwice && p != returnPhantom && porcupineVerdict(h) == porcupine.Ok
}

// porcupineVerdict gives the whole history to Porcupine, independently of the sweep.
func porcupineVerdict(h *History) porcupine.CheckResult {
	var ops []porcupine.Operation
	for id := range h.rows {
		op := h.Op(ID(id))
		if in, out, ok := modelOperation(op); ok {
			ret := op.Return
			if a, is := in.(models.Append); is && a.Optional {
				ret = 1 << 40
			}
			ops = append(ops,
				porcupine.Operation{ClientId: int(op.Process), Input: in, Output: out, Call: op.Invoke, Return: ret})
		}
	}
	return porcupine.CheckOperationsTimeout(models.Log(models.EmptyLog()), ops, time.Second)
}

func modelOperation(op Op) (in, out any, ok bool) {
	switch {
	case op.Kind == ProduceOp && op.Outcome != Fail:
		a := models.Append{Optional: op.Outcome != OK || op.Acks == 0}
		for _, r := range op.Records {
			a.Values = append(a.Values, uint64(r.Value))
		}
		return a, models.AppendResult{Base: op.Offset}, true
	case op.Kind == FetchOp && op.Outcome == OK && op.Flags&OutOfRange == 0:
		s := models.ReadResult{End: op.Aux1}
		for _, r := range op.Records {
			s.Records = append(s.Records, models.Record{Offset: r.Offset, Value: uint64(r.Value)})
		}
		return models.Read{From: op.Offset}, s, true
	case op.Kind == ListOffsetsOp && op.Aux1 == Latest && op.Outcome == OK:
		return models.Read{From: models.UnknownOffset}, models.ReadResult{End: op.Offset}, true
	case op.Kind == DeleteRecordsOp && op.Outcome == OK:
		return models.Read{From: models.UnknownOffset, Lagging: true}, models.ReadResult{
			End: max(op.Offset, op.Aux1),
		}, true
	case op.Kind == ListOffsetsOp && op.Offset != Unknown && op.Outcome == OK:
		end := op.Offset
		if op.Aux1 != Earliest {
			end++
		}
		return models.Read{From: models.UnknownOffset, Lagging: true}, models.ReadResult{End: end}, true
	}
	return nil, nil, false
}

func TestSweepAndPorcupineAgree(t *testing.T) {
	wrong, right := 0, 0
	rapid.Check(t, func(t *rapid.T) {
		p := logFault(rapid.IntRange(0, int(faultCount)-1).Draw(t, "plant"))
		size := simOptions{clients: rapid.IntRange(1, 4).Draw(t, "clients"), ops: rapid.IntRange(1, 24).Draw(t, "ops"),
			batch: rapid.IntRange(1, 3).Draw(t, "batch"), indeterminate: rapid.Bool().Draw(t, "maybes"),
			trims: rapid.Bool().Draw(t, "trims"), pipelines: rapid.Bool().Draw(t, "pipes")}
		h := newLogSim(rngOf(t), size, p).run()
		if rapid.Bool().Draw(t, "garbled") {
			h = corruptHistory(rngOf(t), h)
		}
		c := newCheckRun(h, Options{})
		for _, part := range c.logs {
			part.sweep()
			verdict := porcupineVerdict(h)
			if verdict == porcupine.Unknown || part.inconclusive {
				continue
			}
			if part.illegal != (verdict == porcupine.Illegal) {
				t.Fatalf("%s: the sweep says illegal = %v, and Porcupine %v\n%v\n%s",
					faultNames[p], part.illegal, verdict, c.result, dump(h))
			}
			if part.illegal {
				wrong++
			} else {
				right++
			}
		}
		for _, window := range []int{4, 64} {
			r := CheckWithPorcupine(h, Options{WindowSize: window})
			if r.Count("checkers-disagree") > 0 || (r.Count("porcupine-unknown") > 0 && len(r.Counts) == 1) {
				t.Fatalf("window %d: %v\n%s", window, r, dump(h))
			}
		}
	})
	if wrong < 10 || right < 10 {
		t.Fatalf("%d wrong and %d right histories show little", wrong, right)
	}
}

// corruptHistory returns the history with some numbers changed at random.
func corruptHistory(rng *rand.Rand, h *History) *History {
	out := NewHistory()
	for id := range h.rows {
		op := h.Op(ID(id))
		if rng.IntN(10) == 0 {
			corruptOp(rng, &op)
		}
		out.Add(op)
	}
	out.annotations = h.annotations
	return out
}

func corruptOp(rng *rand.Rand, op *Op) {
	step := rng.Int64N(5) - 2
	switch rng.IntN(6) {
	case 0:
		op.Offset = max(-1, op.Offset+step)
	case 1:
		if op.Kind == FetchOp {
			op.Aux1 = max(-1, op.Aux1+step)
		}
	case 2:
		op.Invoke += 10 * step
		op.Return = max(op.Return, op.Invoke)
	case 3:
		op.Return = max(op.Invoke, op.Return+10*step)
	case 4:
		if op.Kind == ProduceOp {
			op.Outcome = []Outcome{OK, Indeterminate, Fail}[rng.IntN(3)]
		}
	case 5:
		if op.Kind == ProduceOp && op.Outcome == OK {
			op.Offset = Unknown
		}
	}
}

func dump(h *History) string {
	text := ""
	for id := range h.rows {
		text += fmt.Sprintln(h.Describe(ID(id)))
	}
	return text
}
