package metrics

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

	histogram *histogram // of the kind Quantiles, before Merge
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

// merge adds a sample to one that was merged from count samples.
func (s *Sample) merge(x Sample, count int) {
	switch s.Kind {
	case MaxGauge:
		s.Value = max(s.Value, x.Value)
	case MeanGauge:
		s.Value += (x.Value - s.Value) / float64(count+1)
	case Quantiles:
		s.histogram.add(x.histogram)
	default:
		s.Value += x.Value
	}
}
