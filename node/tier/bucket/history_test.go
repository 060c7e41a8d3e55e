package bucket

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
)

func TestTheHistoryHasACheckpointForEachHourOfTheDelay(t *testing.T) {
	const minute, hour, day = 60_000, 60 * 60_000, 24 * 60 * 60_000
	rapid.Check(t, func(t *rapid.T) {
		var kept, made []Checkpoint
		now := int64(0)
		age := func(c Checkpoint) int64 { return now - c.Time }
		for i, pause := range rapid.SliceOfN(rapid.Int64Range(minute, 3*hour), 1, 100).Draw(t, "pauses") {
			now += pause
			c := Checkpoint{Version: int64(i), Time: now}
			made, kept = append(made, c), append(thin(append(kept, c), age, 24*time.Hour), c)
		}
		head := Head{Checkpoint: kept[len(kept)-1], Earlier: kept[:len(kept)-1]}
		for _, c := range made {
			if age(c) > day {
				continue
			}
			asOf, err := head.AsOf(c.Time + hour - 1 - c.Time%hour) // the end of its hour
			if err != nil || asOf[0].Version < c.Version {
				t.Fatalf("nothing stands for the checkpoint %+v in %+v: %v", c, kept, err)
			}
			if same, _ := head.AsOf(c.Time); age(c) < hour && (same == nil || same[0] != c) {
				t.Fatalf("the checkpoint %+v of the last hour is not in %+v", c, kept)
			}
		}
		if len(kept) > 60+26 || (len(kept) > 1 && age(kept[1]) >= day) {
			t.Fatalf("too many checkpoints stay: %+v", kept)
		}
	})
}
