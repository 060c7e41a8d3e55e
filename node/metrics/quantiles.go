package metrics

import (
	"time"

	"odradek/node/metrics/histogram"
)

// Durations is the distribution of recent durations. The zero value is ready for use.
type Durations struct{ recent[histogram.Coarse] }

// Add counts a duration. now is env.Time.Mono.
func (d *Durations) Add(now, duration time.Duration) {
	d.advance(now)
	d.current.Add(duration)
}

// AddDurations adds a sample to a family of the kind Quantiles.
func (s *Samples) AddDurations(f *Family, now time.Duration, d *Durations, labels ...string) {
	d.advance(now)
	both := d.current
	both.Merge(&d.previous)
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
			ms := float64(x.histogram.Quantile(q.share).Microseconds()) / 1000
			expanded = append(expanded, Sample{Series: x.Series, Value: ms})
		}
	}
	return expanded
}
