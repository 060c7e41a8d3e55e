package machine

import (
	"slices"
	"strings"
)

// Metrics are the counters and gauges of one machine. Only the steps of the machine use them, so
// they need no lock. The zero value is empty and ready for use.
//
// A metric has the name of its MBean in Kafka:
//
//	kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec,topic=orders
//
// Several metrics may have the same name, in one or in several machines. The value for the node is
// their sum, or the largest one for a MaxGauge.
type Metrics struct{ all []Metric }

// Metric is a *Counter or a *Gauge.
type Metric interface {
	MBean() string
	read() Reading
}

// Reading is the value of a metric at one time.
type Reading struct {
	MBean string
	Total bool // a counter: number of events since the start of the machine; otherwise a gauge
	Value int64
	IsMax bool // of a MaxGauge
}

// Counter counts events. Where Kafka has a rate, such as BytesInPerSec, it is the rate's attribute
// Count.
type Counter struct {
	mbean string
	total int64
}

// Gauge is a value that is computed when it is read.
type Gauge struct {
	mbean   string
	compute func() int
	isMax   bool
}

// Add counts n events.
func (c *Counter) Add(n int) { c.total += int64(n) }

// MBean returns the name of the metric.
func (c *Counter) MBean() string { return c.mbean }

// MBean returns the name of the metric.
func (g *Gauge) MBean() string { return g.mbean }

func (c *Counter) read() Reading { return Reading{c.mbean, true, c.total, false} }
func (g *Gauge) read() Reading   { return Reading{g.mbean, false, int64(g.compute()), g.isMax} }

// Counter adds a counter and returns it.
func (m *Metrics) Counter(mbean string) *Counter {
	c := &Counter{mbean: mbean}
	m.add(c)
	return c
}

// Gauge adds a gauge and returns it.
func (m *Metrics) Gauge(mbean string, compute func() int) *Gauge {
	g := &Gauge{mbean: mbean, compute: compute}
	m.add(g)
	return g
}

// MaxGauge adds a gauge whose values cannot be added up, such as a percentage.
func (m *Metrics) MaxGauge(mbean string, compute func() int) { m.Gauge(mbean, compute).isMax = true }

// add inserts a metric in the order of the names.
func (m *Metrics) add(x Metric) { m.all = slices.Insert(m.all, m.search(x), x) }

// Remove removes a metric, such as one of a deleted topic.
func (m *Metrics) Remove(x Metric) {
	from := m.search(x)
	if i := slices.Index(m.all[from:], x); i >= 0 {
		m.all = slices.Delete(m.all, from+i, from+i+1)
	}
}

// search returns the index of the first metric whose name is not before that of x.
func (m *Metrics) search(x Metric) int {
	at, _ := slices.BinarySearchFunc(m.all, x, func(a, b Metric) int { return strings.Compare(a.MBean(), b.MBean()) })
	return at
}

// Read returns the values of all metrics, in the order of their names.
func (m *Metrics) Read() []Reading {
	all := make([]Reading, len(m.all))
	for i, x := range m.all {
		all[i] = x.read()
	}
	return all
}
