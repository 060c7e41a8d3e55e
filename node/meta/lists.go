package meta

import "slices"

// difference returns the ids of list that are not in drop.
func difference[T comparable](list, drop []T) []T {
	var rest []T
	for _, id := range list {
		if !slices.Contains(drop, id) {
			rest = append(rest, id)
		}
	}
	return rest
}

// intersection returns the ids of list that are in keep.
func intersection[T comparable](list, keep []T) []T {
	var rest []T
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
