package tools

import (
	"fmt"
	"time"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
	"odradek/node/metrics/histogram"
)

const megabyte = 1 << 20

// sendStats counts the records that were acknowledged in a period.
type sendStats struct {
	start     time.Time
	megabytes float64
	latencies histogram.Fine
}

func (s *sendStats) add(size int, latency time.Duration) {
	s.megabytes += float64(size) / megabyte
	s.latencies.Add(latency)
}

// summary has so many decimal places for records per second, and for latencies.
func (s *sendStats) summary(label string, ratePlaces, places int) string {
	seconds, h := time.Since(s.start).Seconds(), &s.latencies
	return fmt.Sprintf("%d%s records sent, %.*f records/sec (%.2f MB/sec), %.*f ms avg latency, %.*f ms max latency",
		h.Count(), label,
		ratePlaces, float64(h.Count())/seconds, s.megabytes/seconds, places, 1000*h.Mean().Seconds(),
		places, 1000*h.Max().Seconds())
}

func (s *sendStats) total(label string) string {
	text := s.summary(label, 6, 2)
	for _, percent := range []float64{50, 95, 99, 99.9} {
		text += fmt.Sprintf(", %d ms %vth",
			s.latencies.Quantile(percent/100).Round(time.Millisecond).Milliseconds(), percent)
	}
	return text + "."
}

// producerMeter prints the results of kafka-producer-perf-test. The producer calls add for one record at a time.
type producerMeter struct {
	*call
	interval    time.Duration
	warmup      int64 // number of records
	all, window *sendStats
	steady      *sendStats // nil until the end of the warmup
	failures    int
	lastError   error
}

func newProducerMeter(c *call) *producerMeter {
	m := &producerMeter{call: c, interval: c.millis("reporting-interval"), warmup: c.Long("warmup-records"),
		all: &sendStats{start: time.Now()}, window: &sendStats{start: time.Now()}}
	if m.warmup > 0 {
		c.printf("Warmup first %d records. Steady state results will print after the complete test summary.\n",
			m.warmup)
	}
	return m
}

func (m *producerMeter) add(index int64, size int, latency time.Duration, err error) {
	if err != nil {
		m.failures, m.lastError = m.failures+1, err
		m.notef("%v", java.Convert(err))
		return
	}
	if m.warmup > 0 && index >= m.warmup {
		m.addSteady(size, latency)
	}
	m.all.add(size, latency)
	m.window.add(size, latency)
	if time.Since(m.window.start) >= m.interval {
		m.printWindow()
	}
}

func (m *producerMeter) addSteady(size int, latency time.Duration) {
	if m.steady == nil {
		m.steady = &sendStats{start: time.Now().Add(-latency)}
		m.window = &sendStats{start: m.steady.start}
	}
	m.steady.add(size, latency)
}

func (m *producerMeter) printWindow() {
	if m.steady != nil && m.steady.start.Equal(m.window.start) {
		m.println("In steady state.")
	}
	m.println(m.window.summary("", 1, 1) + ".")
	m.window = &sendStats{start: time.Now()}
}

func (m *producerMeter) printTotals(cfg *client.Config) {
	m.println(m.all.total(""))
	if m.steady != nil {
		m.println(m.steady.total(" steady state"))
	}
	printMetrics(m.call, cfg, "producer-metrics", map[string]float64{
		"record-send-total": float64(m.all.latencies.Count()), "record-error-total": float64(m.failures),
	})
}

// printMetrics is --print-metrics. It has only a few of the metrics of the Java clients.
func printMetrics(c *call, cfg *client.Config, group string, values map[string]float64) {
	rows := mapped(sortedKeys(values), func(name string) []string {
		return []string{
			fmt.Sprintf("%s:%s:{client-id=%s}", group, name, cfg.Properties["client.id"]),
			fmt.Sprintf(": %.3f", values[name]),
		}
	})
	if c.Has("print-metrics") {
		c.println("\n" + formatColumns(rows, growing("Metric Name", 0), fixed("  Value", 0)))
	}
}
