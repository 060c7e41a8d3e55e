package metrics

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"odradek/node/metrics/histogram"
)

// Family is a metric: all series with one name.
type Family struct {
	Name   string
	Kind   Kind
	Help   string
	Labels []string
}

// Kind says what a metric is, and how the values of several machines are merged.
type Kind uint8

// Kinds of metrics.
const (
	Counter   Kind = iota // since the start of the process; the sum
	Gauge                 // the sum
	MaxGauge              // the largest value
	MeanGauge             // the mean
	Quantiles             // gauges from the sum of histograms, in ms; the last label is "quantile"
)

// Series identifies one value of a metric.
type Series struct {
	*Family
	Values [3]string // of Family.Labels
}

// Sample is the value of a series at one time.
type Sample struct {
	Series
	Value float64

	histogram *histogram.Coarse // of the kind Quantiles, before Merge
}

// Samples are the samples of a machine or a node.
type Samples []Sample

// AddFloat adds a sample, with a value for each label of the family.
func (s *Samples) AddFloat(f *Family, value float64, labels ...string) {
	x := Sample{Series: Series{Family: f}, Value: value}
	copy(x.Values[:], labels)
	*s = append(*s, x)
}

// Add is AddFloat for a whole number.
func (s *Samples) Add(f *Family, value int64, labels ...string) {
	s.AddFloat(f, float64(value), labels...)
}

// One returns 1 for true and 0 for false.
func One(is bool) int64 {
	if is {
		return 1
	}
	return 0
}

// Merge returns the samples of a node, one for each series, from those of all its machines. The argument must not
// be used afterwards.
func Merge(all Samples) Samples {
	merged, counts, index := all[:0], make([]int, len(all)), make(map[Series]int, len(all))
	for _, x := range all {
		for i, value := range x.Values {
			x.Values[i] = safeLabel(value)
		}
		at, known := index[x.Series]
		if known {
			merged[at].merge(x, counts[at])
		} else {
			at = len(merged)
			merged, index[x.Series] = append(merged, x), at
		}
		counts[at]++
	}
	return expandQuantiles(merged)
}

// maxLabel is the longest value of a label, in bytes. It is enough for the name of every topic.
const maxLabel = 512

// safeLabel returns a name that a client has chosen as the value of a label. A name that is too long or not printable
// is replaced by its beginning and a hash, so that different names remain different series.
func safeLabel(name string) string {
	isUnsafe := func(r rune) bool { return r == utf8.RuneError || !unicode.IsGraphic(r) }
	if len(name) <= maxLabel && !strings.ContainsFunc(name, isUnsafe) {
		return name
	}
	beginning := strings.Map(func(r rune) rune {
		if isUnsafe(r) {
			return '?'
		}
		return r
	}, name[:min(len(name), maxLabel/2)])
	hash := sha256.Sum256([]byte(name))
	return fmt.Sprintf("%s~%x", beginning, hash[:8])
}

// merge adds a sample to one that was merged from count samples.
func (s *Sample) merge(x Sample, count int) {
	switch s.Kind {
	case MaxGauge:
		s.Value = max(s.Value, x.Value)
	case MeanGauge:
		s.Value += (x.Value - s.Value) / float64(count+1)
	case Quantiles:
		s.histogram.Merge(x.histogram)
	default:
		s.Value += x.Value
	}
}
