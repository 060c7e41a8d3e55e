package checker

import (
	"math"
	"math/rand/v2"
	"testing"

	"pgregory.net/rapid"
)

// TestAnyHistoryOfAGroupIsJudged checks that histories which no client can have recorded do not
// crash the checker, and get the same verdict from both checkers.
func TestAnyHistoryOfAGroupIsJudged(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rng := rngOf(t)
		h := newClassicGroupHistory(rng, 3, 30, "")
		if rapid.Bool().Draw(t, "epochs") {
			h = newConsumerGroupHistory(rng, 3, 30, false)
		}
		out := NewHistory()
		for id := range h.rows {
			op := h.Op(ID(id))
			corruptMemberOp(rng, &op)
			out.Add(op)
		}
		out.Annotate(extremeNumber(rng), GroupsCaughtUp, "")
		r := CheckWithPorcupine(out,
			Options{WindowSeconds: 1, CoordinatorMayBeDeposed: rapid.Bool().Draw(t, "deposed")})
		if r.Count("checkers-disagree") > 0 {
			t.Fatal(r)
		}
		if _, err := r.PorcupineViews(2); err != nil {
			t.Fatal(err)
		}
	})
}

func extremeNumber(rng *rand.Rand) int64 {
	return []int64{math.MinInt64, -2, -1, 0, 1, 5, 100, math.MaxInt64}[rng.IntN(8)]
}

// corruptMemberOp changes a random field of an operation.
func corruptMemberOp(rng *rand.Rand, op *Op) {
	switch rng.IntN(15) {
	case 0:
		op.Kind = Kind(rng.IntN(len(kindNames)))
	case 1:
		op.Outcome = Outcome(rng.IntN(len(outcomeNames)))
	case 2:
		op.Offset = extremeNumber(rng)
	case 3:
		op.Aux2 = extremeNumber(rng)
	case 4:
		op.Aux1 = extremeNumber(rng)
	case 5:
		// the smallest value stands for the beginning of the history
		op.Invoke = max(extremeNumber(rng), math.MinInt64+1)
	case 6:
		op.Return = extremeNumber(rng)
	case 7:
		op.Membership.Generation = int32(rng.IntN(5) - 2)
	case 8:
		op.Membership.Group = "another"
	case 9:
		op.Membership.PerMember = !op.Membership.PerMember
	case 10:
		op.Membership.InstanceID = "i"
	case 11:
		op.Records = []Record{{extremeNumber(rng), 0, 1}}
	}
}
