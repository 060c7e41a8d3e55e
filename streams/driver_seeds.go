package streams

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"odradek/streams/internal/core"
)

// TestSeeds checks that the results of an application depend only on its input. For each of a number of
// seeds it builds the application, and calls send as in Driver.Backlog. The seeds differ in the number of
// instances, the speed of partitions, and restarts. Each output topic must get the same keys, values and
// times in all of them, in any order.
//
// It returns the Driver of the first seed, from which the results can be read. Of the options, Seed is
// the first one to use.
func TestSeeds(t TB, seeds int, newApp func() *App, send func(*Driver), options ...TestOptions) *Driver {
	t.Helper()
	var o TestOptions
	for _, o = range options {
	}
	if o.WallClock.IsZero() {
		o.WallClock = time.Now()
	}
	run := func() *Driver {
		t.Helper()
		d := Test(t, newApp(), o)
		d.instances.crashes = o.Seed%2 == 0
		d.Backlog(func() { send(d) })
		return d
	}
	o.Seed = max(o.Seed, 1)
	first, firstSeed := run(), o.Seed
	want := first.results()
	for range seeds - 1 {
		o.Seed++
		got := run().results()
		if r, ok := firstDifference(want, got); ok {
			t.Fatal(fmt.Sprintf("the results depend on timing: topic %s has key %q with value %q at %s "+
				"%d times with seed %d, and %d times with seed %d",
				r.topic, r.key, r.value, toTime(r.time).Format(time.RFC3339Nano), want[r], firstSeed, got[r], o.Seed))
		}
	}
	return first
}

// result is a record of an output topic.
type result struct {
	topic, key, value string
	time              int64
	isDeletion        bool
}

// results counts the records of the output topics.
func (d *Driver) results() map[result]int {
	counts := map[result]int{}
	for _, topic := range d.topology().ExternalTopics() {
		if !slices.ContainsFunc(d.topology().Sinks, func(s *core.Sink) bool { return s.Topic == topic }) {
			continue
		}
		for _, r := range d.instances.cluster.Topics[topic] {
			counts[result{topic, string(r.Key), string(r.Value), r.Time, r.Value == nil}]++
		}
	}
	return counts
}

// firstDifference returns the earliest result whose counts differ.
func firstDifference(a, b map[result]int) (first result, found bool) {
	for _, r := range slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b)) {
		isEarlier := !found || r.time < first.time || (r.time == first.time && fmt.Sprint(r) < fmt.Sprint(first))
		if a[r] != b[r] && isEarlier {
			first, found = r, true
		}
	}
	return first, found
}
