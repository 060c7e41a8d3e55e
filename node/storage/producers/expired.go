package producers

import (
	"cmp"
	"slices"
)

// maxExpiredRanges bounds the memory for the ids of expired producers.
const maxExpiredRanges = 64

// expiredIDs contains the ids of all producers that have expired. If they do not fit into maxExpiredRanges, it also
// contains those in the smallest gaps between them. Brokers hand out the ids of a block in order, so the ids of new
// producers mostly lie in the large gaps.
//
// Invariant: the ranges are ascending and do not touch. They are never changed in place.
type expiredIDs []idRange

// idRange is a range of producer ids, with both ends.
type idRange struct{ first, last int64 }

// contains reports whether an id is in one of the ranges.
func (all expiredIDs) contains(id int64) bool {
	return slices.ContainsFunc(all, func(r idRange) bool { return r.first <= id && id <= r.last })
}

// with returns the set with more ranges, which may have any order.
func (all expiredIDs) with(more []idRange) expiredIDs {
	if len(more) == 0 {
		return all
	}
	sorted := slices.Concat(all, more)
	slices.SortFunc(sorted, func(a, b idRange) int { return cmp.Compare(a.first, b.first) })
	all = joinRanges(sorted, 1)
	if len(all) <= maxExpiredRanges {
		return all
	}
	var distances []int64
	for i, r := range all[1:] {
		distances = append(distances, r.first-all[i].last)
	}
	slices.Sort(distances)
	return joinRanges(all, distances[len(distances)-maxExpiredRanges])
}

// joinRanges joins the ranges that are at most a distance apart. They must be in the order of their first ids.
func joinRanges(sorted []idRange, distance int64) (joined expiredIDs) {
	for _, r := range sorted {
		if i := len(joined) - 1; i >= 0 && r.first-joined[i].last <= distance {
			joined[i].last = max(joined[i].last, r.last)
			continue
		}
		joined = append(joined, r)
	}
	return joined
}
