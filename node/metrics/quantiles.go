package metrics

import (
	"math"
	"math/bits"
	"time"
)

// histogram counts durations in µs, up to 71 minutes. Each power of two has 8 buckets, so the middle of a bucket is
// within 7% of its durations.
type histogram [240]uint32

func bucketOf(d time.Duration) int {
	micros := uint32(min(max(d.Microseconds(), 0), math.MaxUint32))
	shift := max(0, bits.Len32(micros)-4)
	return 8*shift + int(micros>>shift)
}

// middleOf returns the middle of a bucket, in ms.
func middleOf(bucket int) float64 {
	shift := max(0, bucket/8-1)
	return float64(int64(bucket-8*shift)<<shift+int64(1)<<shift/2) / 1000
}

func (h *histogram) add(other *histogram) {
	for i, n := range other {
		h[i] += n
	}
}

// quantile returns the time in ms that a share of the durations does not exceed, or 0 if there are none.
func (h *histogram) quantile(share float64) float64 {
	var total, seen float64
	for _, n := range h {
		total += float64(n)
	}
	for bucket, n := range h {
		if seen += float64(n); seen >= share*total {
			return middleOf(bucket)
		}
	}
	return 0
}

// Durations is the distribution of recent durations. The zero value is ready for use.
type Durations struct{ recent[histogram] }

// Add counts a duration. now is env.Time.Mono.
func (d *Durations) Add(now, duration time.Duration) {
	d.advance(now)
	d.current[bucketOf(duration)]++
}

// AddDurations adds a sample to a family of the kind Quantiles.
func (s *Samples) AddDurations(f *Family, now time.Duration, d *Durations, labels ...string) {
	d.advance(now)
	both := d.current
	both.add(&d.previous)
	s.Add(f, 0, labels...)
	(*s)[len(*s)-1].histogram = &both
}

// quantiles are those of Kafka, with the labels that Strimzi gives them.
var quantiles = []struct {
	label string
	share float64
}{{"0.50", 0.5}, {"0.75", 0.75}, {"0.95", 0.95}, {"0.98", 0.98}, {"0.99", 0.99}, {"0.999", 0.999}}

// expandQuantiles replaces each histogram by a sample for each quantile.
func expandQuantiles(all Samples) Samples {
	expanded := make(Samples, 0, len(all))
	for _, x := range all {
		if x.Kind != Quantiles {
			expanded = append(expanded, x)
			continue
		}
		for _, q := range quantiles {
			x.Values[len(x.Labels)-1] = q.label
			expanded = append(expanded, Sample{Series: x.Series, Value: x.histogram.quantile(q.share)})
		}
	}
	return expanded
}
