package java

import (
	"slices"
	"unicode/utf16"
)

// Hash returns String.hashCode.
func Hash(s string) (h int32) {
	for _, c := range utf16.Encode([]rune(s)) {
		h = 31*h + int32(c)
	}
	return h
}

// HashOrder returns items in the order of a HashMap into which they were put one after the other.
// Kafka's tools print many lists in this order.
func HashOrder[T any](items []T, hash func(T) int32) []T {
	const defaultCapacity = 16
	return HashOrderFrom(defaultCapacity, items, hash)
}

// HashOrderFrom is HashOrder for a HashMap that was created with a capacity.
func HashOrderFrom[T any](capacity int, items []T, hash func(T) int32) []T {
	buckets := 1
	for buckets < capacity || len(items) > buckets*3/4 {
		buckets *= 2
	}
	bucket := func(item T) int {
		h := uint32(hash(item))
		return int((h ^ h>>16) % uint32(buckets))
	}
	return slices.SortedStableFunc(slices.Values(items), func(a, b T) int { return bucket(a) - bucket(b) })
}

// HashSet returns the distinct strings in the order of a HashSet.
func HashSet(items []string) []string {
	return HashOrder(slices.Compact(slices.Sorted(slices.Values(items))), Hash)
}
