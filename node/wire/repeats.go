package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A few bytes of a request can name a group whose description takes megabytes. If the request could
// repeat them, nothing would bound its response. So the Parser removes the repeats of an item beyond
// maxOccurrences. A client that names an item twice by mistake gets two results, as from Kafka.
const maxOccurrences = 3

// counts are the occurrences of each item so far.
type counts[K comparable] map[K]int8

// isExcess counts an occurrence, and reports whether it is beyond the limit.
func (c counts[K]) isExcess(key K) bool {
	n := c[key]
	if n == maxOccurrences {
		return true
	}
	c[key] = n + 1
	return false
}

// removeExcess removes the excess repeats from a list. Items with the same key are repeats.
func removeExcess[T any, K comparable](items *[]T, key func(T) K) {
	if len(*items) <= maxOccurrences {
		return
	}
	seen := counts[K]{}
	*items = slices.DeleteFunc(*items, func(item T) bool { return seen.isExcess(key(item)) })
}

// repeatedNames returns API.limitItems for a request with a list of names.
func repeatedNames[Q kmsg.Request](names func(Q) *[]string) func(kmsg.Request) error {
	return func(req kmsg.Request) error {
		removeExcess(names(req.(Q)), itself)
		return nil
	}
}

// partitionCounts are the occurrences of the partitions of each topic, which may be in several lists.
type partitionCounts[Topic comparable] map[Topic]counts[int32]

// removeExcess removes the excess repeats from one list of a topic.
func (c partitionCounts[Topic]) removeExcess(topic Topic, partitions *[]int32) {
	if len(*partitions) == 0 {
		return
	}
	if c[topic] == nil {
		c[topic] = counts[int32]{}
	}
	*partitions = slices.DeleteFunc(*partitions, c[topic].isExcess)
}
