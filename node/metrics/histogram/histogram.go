package histogram

import (
	"math"
	"math/bits"
	"time"
)

// The precision of a histogram is the number of bits after the first one that select a bucket.
const (
	coarsePrecision = 4
	coarseBuckets   = (43 - coarsePrecision) << coarsePrecision // up to 1<<42 ns
	finePrecision   = 7
	fineBuckets     = (64 - finePrecision) << finePrecision // all durations
)

type (
	// Coarse is accurate to one part in 16 for durations up to 73 minutes, and takes 2.5 KB.
	Coarse = Histogram[uint32, [coarseBuckets]uint32]
	// Fine is accurate to one part in 128, and takes 58 KB.
	Fine = Histogram[uint64, [fineBuckets]uint64]
)

// Histogram counts durations; use it as Coarse or Fine. The zero value is empty. It is not safe for
// concurrent use.
type Histogram[Count uint32 | uint64, Buckets [coarseBuckets]Count | [fineBuckets]Count] struct {
	counts Buckets
	n      uint64
	sum    time.Duration
	max    time.Duration
}

func (h *Histogram[C, B]) precision() int {
	if len(h.counts) == coarseBuckets {
		return coarsePrecision
	}
	return finePrecision
}

// Add counts a duration; a negative one counts as 0.
func (h *Histogram[C, B]) Add(d time.Duration) {
	d = max(d, 0)
	h.counts[min(bucketOf(uint64(d), h.precision()), len(h.counts)-1)]++
	h.n++
	h.sum += d
	h.max = max(h.max, d)
}

// Merge adds the counts of other.
func (h *Histogram[C, B]) Merge(other *Histogram[C, B]) {
	for i := range len(h.counts) {
		h.counts[i] += other.counts[i]
	}
	h.n += other.n
	h.sum += other.sum
	h.max = max(h.max, other.max)
}

// Count returns the number of durations.
func (h *Histogram[C, B]) Count() uint64 { return h.n }

// Max returns the longest duration, without rounding; 0 if there is none.
func (h *Histogram[C, B]) Max() time.Duration { return h.max }

// Mean returns the arithmetic mean, without rounding; 0 if there is none.
func (h *Histogram[C, B]) Mean() time.Duration {
	if h.n == 0 {
		return 0
	}
	return h.sum / time.Duration(h.n)
}

// Quantile returns the duration that a fraction q (0 to 1) of all durations do not exceed,
// rounded up to the end of its bucket; 0 if there is none.
func (h *Histogram[C, B]) Quantile(q float64) time.Duration {
	want := max(uint64(math.Ceil(q*float64(h.n))), 1)
	seen := uint64(0)
	for i := range len(h.counts) {
		seen += uint64(h.counts[i])
		if seen >= want {
			return min(time.Duration(bucketEnd(i, h.precision())), h.max)
		}
	}
	return h.max
}

// bucketOf returns the index of the bucket that v belongs to.
func bucketOf(v uint64, precision int) int {
	shift := max(bits.Len64(v)-precision-1, 0)
	return shift<<precision + int(v>>shift)
}

// bucketEnd returns the largest value of a bucket.
func bucketEnd(i, precision int) uint64 {
	shift := max(i>>precision-1, 0)
	return (uint64(i-shift<<precision)+1)<<shift - 1
}
