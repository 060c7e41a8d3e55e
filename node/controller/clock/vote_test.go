package clock

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/machine"
)

// The true offset is 0 in these tests.
const (
	day     = 24 * 3600 * 1000
	unknown = machine.UnknownOffset
)

func TestTheTimeAfterRoundsOfClocks(t *testing.T) {
	agreed := round{nodes: 3, others: []int64{0}}
	for name, c := range map[string]struct {
		rounds           []round
		earliest, latest int64
	}{
		"this clock is ahead":       {[]round{{nodes: 3, own: day, others: []int64{0, 0}}}, 0, 0},
		"another one is behind":     {[]round{{nodes: 3, others: []int64{-day, 0}}}, 0, 0},
		"one is wrong, one is down": {[]round{{nodes: 3, own: day, others: []int64{0}}}, 0, day},
		"the same after agreement":  {[]round{agreed, {nodes: 3, own: -day, others: []int64{0}}}, 0, 0},
		"cut off after agreement":   {[]round{agreed, {nodes: 3, own: day, uptime: time.Hour}}, 0, 0},
		"cut off from the start":    {[]round{{nodes: 3, own: day, uptime: time.Hour}}, unknown, day},
		"cut off after one reading": {
			[]round{{nodes: 3, own: -day, others: []int64{0}}, {nodes: 3, own: -day}}, unknown, 0,
		},
		"all clocks are set":        {[]round{agreed, {nodes: 3, own: day, others: []int64{day}}}, day, day},
		"two of five, at the start": {[]round{{nodes: 5, others: []int64{0}}}, unknown, 0},
		"two of five, later":        {[]round{{nodes: 5, others: []int64{0}, uptime: majorityWait}}, 0, 0},
		"a second node joins":       {[]round{{nodes: 1}, {nodes: 2, others: []int64{day}}}, 0, day},
		"a single node jumps":       {[]round{{nodes: 1}, {nodes: 1, own: day, hasJumped: true}}, 0, day},
		"and stays there":           {[]round{{nodes: 1}, {nodes: 1, own: day}}, day, day},
	} {
		var v vote
		for _, r := range c.rounds {
			v.count(&r, true)
		}
		if v.time.Earliest != c.earliest || v.time.Latest != c.latest {
			t.Errorf("%s: %+v, want %d to %d", name, v.time, c.earliest, c.latest)
		}
	}
}

func TestAMinorityOfWrongClocksNeverExcludesTheTrueTime(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var v vote
		nodes := rapid.IntRange(3, 9).Draw(t, "nodes")
		for range 5 {
			clocks := make([]int64, nodes)
			for i := range rapid.IntRange(0, (nodes-1)/2).Draw(t, "wrong") {
				clocks[i] = rapid.SampledFrom([]int64{-day, day, 8 * day}).Draw(t, "error")
			}
			clocks = rapid.Permutation(clocks).Draw(t, "order")
			read := rapid.IntRange(1, nodes).Draw(t, "read")
			v.count(&round{nodes: nodes, own: clocks[0], others: clocks[1:read]}, rapid.Bool().Draw(t, "complete"))
			if v.time.Earliest > 0 || (v.time.Latest < 0 && v.time.Earliest != unknown) {
				t.Fatalf("%+v after %v", v.time, clocks[:read])
			}
			if read == nodes && v.time != (machine.ClusterTime{IsSet: true}) {
				t.Fatalf("%+v, although all clocks were read: %v", v.time, clocks)
			}
		}
	})
}
