package models

import "testing"

func TestAKeyIsDeliveredOneRecordAtATime(t *testing.T) {
	acquire := func(member string, at, offset int64, count int16) Acquire {
		return Acquire{Offset: offset, Member: member, Count: count, Sent: at, Received: at, SessionUntil: 1000}
	}
	ack := func(member string, at int64, kind AcknowledgeType) Acknowledge {
		return Acknowledge{Offset: 5, Member: member, Type: kind, Sent: at, Received: at}
	}
	first, second, last := acquire("a", 0, 5, 1), acquire("a", 0, 5, 2), acquire("a", 0, 5, 3)
	disconnected, removed := first, first
	disconnected.SessionUntil, removed.MayVanish = 20, true
	for _, c := range []struct {
		name           string
		before         []any
		illegal, legal any
	}{
		{"lock", []any{first}, acquire("b", 109, 5, 2), acquire("b", 110, 5, 2)},
		{"renewal", []any{first, ack("a", 50, Renew)}, acquire("b", 159, 5, 2), acquire("b", 160, 5, 2)},
		{"late renewal", []any{last, ack("a", 150, Renew)}, acquire("b", 160, 5, 3), acquire("b", 160, 6, 1)},
		{"lost session", []any{disconnected}, acquire("b", 29, 5, 2), acquire("b", 30, 5, 2)},
		{"longest backoff", []any{second, ack("a", 1, Release)}, acquire("b", 15, 5, 3), acquire("b", 16, 5, 3)},
		{"count", []any{first}, acquire("b", 200, 5, 1), acquire("b", 200, 5, 3)},
		{"limit", []any{last}, acquire("b", 200, 5, 4), acquire("b", 200, 6, 1)},
		{"accepted", []any{first, ack("a", 1, Accept)}, acquire("b", 200, 5, 2), acquire("b", 2, 6, 1)},
		{"rejected", []any{first, ack("a", 1, Reject)}, acquire("b", 200, 4, 1), ack("b", 2, Accept)},
		{"released", []any{first, ack("a", 1, Release)}, acquire("b", 200, 6, 1), acquire("b", 200, 5, 2)},
		{"removed", []any{removed}, acquire("b", 99, 6, 1), acquire("b", 100, 6, 1)},
		{"other member", []any{first}, ack("b", 200, Accept), ack("a", 200, Accept)},
	} {
		m := ShareKey{Lock: 100, Backoff: 10, MaxBackoff: 15, DeliveryLimit: 3}.Model()
		state := m.Init()
		step := func(input any, want bool) any {
			got, next := m.Step(state, input, nil)
			if got != want {
				t.Errorf("%s: %s in the state %q: %v", c.name, m.DescribeOperation(input, nil), state, got)
			}
			return next
		}
		for _, input := range c.before {
			state = step(input, true)
		}
		step(c.illegal, false)
		step(c.legal, true)
	}
}
