package scale

import (
	"testing"
	"time"
)

func TestTheRemainingTimeFollowsTheRecentSpeed(t *testing.T) {
	var m meter
	for _, c := range []struct {
		second, moved int
		bytesLeft     int64
		timeLeft      time.Duration
		isStalled     bool
	}{
		{0, 0, 1000, 0, false},
		{10, 0, 1000, 0, false},
		{40, 0, 1100, 0, true},  // producers are faster than the copy
		{50, 1, 1100, 0, false}, // an empty partition says nothing about the others
		{100, 1, 800, 400 * time.Second, false},
		{200, 2, 400, 100 * time.Second, false},
		{300, 6, 0, 100 * time.Second, false}, // four empty partitions are left
	} {
		p := m.add(time.Unix(int64(c.second), 0), Progress{Partitions: 10, Moved: c.moved, BytesLeft: c.bytesLeft})
		if p.TimeLeft != c.timeLeft || p.IsStalled != c.isStalled {
			t.Errorf("%+v: %+v", c, p)
		}
	}
}
