package kafka

import "slices"

// IsPermutation reports whether two lists have the same elements, of which want has each once.
func IsPermutation[T comparable](got, want []T) bool {
	return len(got) == len(want) && !slices.ContainsFunc(want, func(x T) bool { return !slices.Contains(got, x) })
}

// MapEach returns the results of convert for all items, or nil if there are none.
func MapEach[I, O any](items []I, convert func(I) O) (all []O) {
	for _, item := range items {
		all = append(all, convert(item))
	}
	return all
}
