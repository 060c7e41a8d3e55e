package sweep

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Range is the seeds from First to End-1.
type Range struct{ First, End uint64 }

// Endless is the end of a range without a last seed.
const Endless = math.MaxUint64

// ParseRange parses a text such as 0..100, and reports whether it is a range. The range may be empty.
func ParseRange(text string) (Range, bool) {
	first, end, ok := parsePair(text, "..")
	return Range{first, end}, ok && first <= end
}

// Count returns the number of seeds.
func (r Range) Count() uint64 { return r.End - r.First }

// Shard returns part I of N, for the text I/N. The parts are consecutive, and their sizes differ by at most one.
func (r Range) Shard(text string) (Range, error) {
	i, n, ok := parsePair(text, "/")
	if !ok || i >= n {
		return r, fmt.Errorf("--shard %s is not of the form I/N, with I from 0 to N-1", text)
	}
	if n > r.Count() {
		return r, fmt.Errorf("--shard %s has more parts than the %d seeds", text, r.Count())
	}
	start := func(i uint64) uint64 { return r.First + r.Count()/n*i + min(i, r.Count()%n) }
	return Range{start(i), start(i + 1)}, nil
}

// parsePair parses two numbers with a separator between them.
func parsePair(text, separator string) (a, b uint64, ok bool) {
	left, right, _ := strings.Cut(text, separator)
	a, leftErr := strconv.ParseUint(left, 10, 64)
	b, rightErr := strconv.ParseUint(right, 10, 64)
	return a, b, leftErr == nil && rightErr == nil
}
