package streams

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// taskMetrics have a value for each task of an instance.
var taskMetrics = []struct {
	name, help string
	kind       prometheus.ValueType
	value      func(TaskStatus) int64
}{
	{"records_total", "Records read from input and repartition topics.", prometheus.CounterValue,
		func(t TaskStatus) int64 { return t.Processed }},
	{"late_records_total", "Records dropped by a window or a join that had closed.", prometheus.CounterValue,
		func(t TaskStatus) int64 { return t.Late }},
	{"null_records_total", "Records dropped by an operator that needs a key or a value.", prometheus.CounterValue,
		func(t TaskStatus) int64 { return t.Null }},
	{"bad_records_total", "Records skipped, or sent to the dead-letter topic.", prometheus.CounterValue,
		func(t TaskStatus) int64 { return t.Bad }},
	{"outlier_records_total", "Records too far ahead to advance the watermark.", prometheus.CounterValue,
		func(t TaskStatus) int64 { return t.Outliers }},
	{"newer_row_joins_total", "Records joined with a table row of a later time.", prometheus.CounterValue,
		func(t TaskStatus) int64 { return t.NewerRows }},
	{"lag_offsets", "Input offsets that are known and not committed.", prometheus.GaugeValue,
		func(t TaskStatus) int64 { return t.Lag }},
	{"buffered_bytes", "Memory of records that are fetched and not processed.", prometheus.GaugeValue,
		func(t TaskStatus) int64 { return int64(t.Buffered) }},
	{"restored_offsets", "Changelog offsets that the local state contains.", prometheus.GaugeValue,
		func(t TaskStatus) int64 { return t.Restored }},
	{"restore_remaining_offsets", "Changelog offsets that the local state lacks.", prometheus.GaugeValue,
		func(t TaskStatus) int64 { return t.Remaining }},
}

// Collector returns the metrics of this instance's tasks, for a Prometheus registry. Their names begin
// with streams_, and their labels are app, topic and partition. Options.Metrics serves them without one.
func (a *App) Collector() prometheus.Collector { return collector{a} }

type collector struct{ app *App }

// Describe describes nothing, so that several applications can share a registry.
func (collector) Describe(chan<- *prometheus.Desc) {}

func (c collector) Collect(metrics chan<- prometheus.Metric) {
	for _, t := range c.app.Tasks() {
		labels := prometheus.Labels{
			"app": c.app.topology().Name, "topic": t.Topic, "partition": strconv.Itoa(int(t.Partition)),
		}
		send := func(name, help string, kind prometheus.ValueType, value float64) {
			description := prometheus.NewDesc("streams_"+name, help, nil, labels)
			metrics <- prometheus.MustNewConstMetric(description, kind, value)
		}
		for _, m := range taskMetrics {
			send(m.name, m.help, m.kind, float64(m.value(t)))
		}
		if !t.Watermark.IsZero() {
			send("watermark_seconds", "Event time that all inputs have reached.", prometheus.GaugeValue,
				float64(t.Watermark.UnixMilli())/1000)
		}
		labels["phase"] = string(t.Phase)
		send("task_phase", "1 for the phase of the task.", prometheus.GaugeValue, 1)
	}
}

// serveMetrics serves /metrics at an address until stop is called.
func (a *App) serveMetrics(address string) (stop func() error, err error) {
	if address == "" {
		return func() error { return nil }, nil
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("serve metrics: %w: each instance needs its own Options.Metrics", err)
	}
	registry, mux := prometheus.NewRegistry(), http.NewServeMux()
	registry.MustRegister(a.Collector(), collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	server, served := &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}, make(chan error, 1)
	go func() { served <- server.Serve(listener) }()
	return func() error {
		closeErr := server.Close()
		if err := <-served; !errors.Is(err, http.ErrServerClosed) {
			return fmt.Errorf("serve metrics: %w", err)
		}
		return closeErr
	}, nil
}
