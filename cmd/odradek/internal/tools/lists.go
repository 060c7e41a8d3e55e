package tools

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

func sortedKeys[M ~map[K]V, K cmp.Ordered, V any](m M) []K { return slices.Sorted(maps.Keys(m)) }

// mapped returns the results of f for all items. It is never nil.
func mapped[T, R any](items []T, f func(T) R) []R {
	results := make([]R, len(items))
	for i, item := range items {
		results[i] = f(item)
	}
	return results
}

// filtered returns a new list of the items for which keep is true.
func filtered[T any](items []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !keep(item) })
}

// without returns a new list of the items that are not among the others.
func without[T comparable](items []T, others ...T) []T {
	return filtered(items, func(item T) bool { return !slices.Contains(others, item) })
}

// distinct returns each of the items once, sorted.
func distinct[T cmp.Ordered](items []T) []T {
	return slices.Compact(slices.Sorted(slices.Values(items)))
}

// duplicates returns the items that occur more than once.
func duplicates[T comparable](items []T) (repeated []T) {
	counts := map[T]int{}
	for _, item := range items {
		counts[item]++
		if counts[item] == 2 {
			repeated = append(repeated, item)
		}
	}
	return repeated
}

func texts[T any](items []T) []string {
	return mapped(items, func(item T) string { return fmt.Sprint(item) })
}

func join[T any](items []T, separator string) string { return strings.Join(texts(items), separator) }

// choose returns one of two values, for the wording of a message.
func choose[T any](condition bool, yes, no T) T {
	if condition {
		return yes
	}
	return no
}

// plural returns "s" unless there is one item.
func plural[T any](items []T) string { return choose(len(items) == 1, "", "s") }

// splitList returns the elements between commas, without blanks and empty ones.
func splitList(text string) []string {
	return without(mapped(strings.Split(text, ","), strings.TrimSpace), "")
}

func containsFold(items []string, wanted string) bool {
	return slices.ContainsFunc(items, func(item string) bool { return strings.EqualFold(item, wanted) })
}

// untilError calls do for one item after the other, and stops at the first error.
func untilError[T any](items []T, do func(T) error) error {
	for _, item := range items {
		if err := do(item); err != nil {
			return err
		}
	}
	return nil
}
