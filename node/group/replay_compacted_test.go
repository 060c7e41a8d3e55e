package group

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
)

// checkCompactedReplay checks that compaction does not change what a coordinator loads. full has
// replayed the whole log. The compacted range need not begin at the start: a cleaning may overtake
// the load (KAFKA-19862), and then keeps the tombstones.
func (h *harness) checkCompactedReplay(full *Coordinator) error {
	if h.compactedAt == len(h.log) {
		return nil
	}
	h.compactedAt = len(h.log)
	rand, stable := env.RandStream(uint64(len(h.log)), 1, "compaction"), lastStable(h.log)
	to := stable - rand.IntN(2)*rand.IntN(stable+1)
	from := rand.IntN(2) * rand.IntN(to+1)
	cleaned := harness{now: h.now, log: compactLog(h.log, from, to, from > 0 || rand.IntN(2) == 0)}
	other := New(&h.config, h.topics, rand)
	if err := cleaned.replayLog(other); err != nil {
		return err
	}
	if want, have := loadedState(full), loadedState(other); !reflect.DeepEqual(want, have) {
		return fmt.Errorf("with batches %d to %d compacted, %+v becomes %+v", from, to, want, have)
	}
	return cmp.Or(checkRemovedMembers(h.c, full), checkRemovedMembers(h.c, other))
}

// checkRemovedMembers checks that a load does not let a removed member get its old epoch again.
func checkRemovedMembers(before, loaded *Coordinator) error {
	g, ok := before.groups[testGroup].(*consumerGroup)
	if !ok {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(g.removedSinceTarget)) {
		if !loaded.groups[testGroup].(*consumerGroup).mayHaveHadTarget(id) {
			return fmt.Errorf("after a load, the removed member %s may get epoch %d again", id, g.target.epoch)
		}
	}
	return nil
}

// markerOf returns the marker that ends the transaction of a batch, or nil.
func markerOf(log []Batch, i int) *Marker {
	for _, b := range log[i:] {
		if b.Marker != nil && b.Marker.Producer.ID == log[i].Producer.ID {
			return b.Marker
		}
	}
	return nil
}

// lastStable returns the index of the first batch of an open transaction, or the length of the log.
func lastStable(log []Batch) int {
	for i, b := range log {
		if b.Producer != nil && markerOf(log, i) == nil {
			return i
		}
	}
	return len(log)
}

// compactLog returns a copy of a log in which the batches in [from, to) have only the last committed
// record of each key.
func compactLog(log []Batch, from, to int, keepTombstones bool) []Batch {
	cleaned, seen := slices.Clone(log), map[string]bool{}
	for i := to - 1; i >= from; i-- {
		cleaned[i].Records = nil
		if log[i].Producer != nil && markerOf(log, i).Type == record.Abort {
			continue
		}
		for _, r := range slices.Backward(log[i].Records) {
			if !seen[string(r.Key)] && (r.Value != nil || keepTombstones) {
				cleaned[i].Records = slices.Insert(cleaned[i].Records, 0, r)
			}
			seen[string(r.Key)] = true
		}
	}
	return cleaned
}

// loadedState returns the groups and offsets of a coordinator. It leaves out groups that only
// offsets have created: they end with the last record of an offset.
func loadedState(c *Coordinator) (state []any) {
	for _, id := range c.groupIDs() {
		switch g := c.groups[id].(type) {
		case *consumerGroup:
			state = append(state, g.durableState())
		case *shareGroup:
			state = append(state, g.durableState())
		case *classicGroup:
			if g.protocolType != "" {
				state = append(state, durableClassicState(g))
			}
		}
		for _, p := range c.offsets.partitions(id) {
			committed, _ := c.offsets.get(id, p)
			committed.position = 0 // it counts the replayed records
			state = append(state, id, p, committed, c.offsets.isPending(id, p))
		}
	}
	return state
}
