package admin

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
)

func committedAt(offset int64) kadm.OffsetResponse {
	return kadm.OffsetResponse{Offset: kadm.Offset{Topic: "t", At: offset}}
}

func TestResetMovesOffsets(t *testing.T) {
	n := func(n int64) *int64 { return &n }
	none := kadm.OffsetResponse{}
	for name, x := range map[string]struct {
		spec ResetSpec
		was  kadm.OffsetResponse
		want int64
	}{
		"earliest":                 {ResetSpec{Earliest: true}, committedAt(15), 10},
		"latest":                   {ResetSpec{Latest: true}, committedAt(15), 20},
		"current":                  {ResetSpec{Current: true}, committedAt(15), 15},
		"current, of nothing":      {ResetSpec{Current: true}, none, 20},
		"an offset":                {ResetSpec{Offset: n(12)}, none, 12},
		"an offset below the log":  {ResetSpec{Offset: n(2)}, none, 10},
		"an offset beyond the log": {ResetSpec{Offset: n(99)}, none, 20},
		"back":                     {ResetSpec{Shift: n(-3)}, committedAt(15), 12},
		"too far back":             {ResetSpec{Shift: n(-30)}, committedAt(15), 10},
		"forward":                  {ResetSpec{Shift: n(3)}, committedAt(15), 18},
	} {
		got, err := x.spec.newOffset(10, 20, x.was, 0)
		if err != nil || got != x.want {
			t.Errorf("%s: %d, %v; want %d", name, got, err, x.want)
		}
	}
	if _, err := (ResetSpec{Shift: n(1)}).newOffset(10, 20, none, 0); err == nil {
		t.Error("what is not committed was shifted")
	}
}
