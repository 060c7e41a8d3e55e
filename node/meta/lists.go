package meta

import "slices"

// difference returns the ids of list that are not in drop.
func difference(list, drop []int32) []int32 {
	var rest []int32
	for _, id := range list {
		if !slices.Contains(drop, id) {
			rest = append(rest, id)
		}
	}
	return rest
}

// intersection returns the ids of list that are in keep.
func intersection(list, keep []int32) []int32 {
	var rest []int32
	for _, id := range list {
		if slices.Contains(keep, id) {
			rest = append(rest, id)
		}
	}
	return rest
}

// countOf returns how often each item occurs in a list.
func countOf(list []string) map[string]int {
	counts := map[string]int{}
	for _, item := range list {
		counts[item]++
	}
	return counts
}
