package endpoint

import (
	"context"
	"net/http"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"odradek/node/metrics"
)

// maxScrapes is the number of requests for metrics in progress above which more are refused. Each has all series in
// memory until its client has read them.
const maxScrapes = 4

// metricsHandler returns the handler for the metrics of a node, of its process and of Go's runtime.
func metricsHandler(node Node) http.Handler {
	c := &collector{node: node, descs: map[*metrics.Family]*prometheus.Desc{}}
	for _, f := range metrics.Families {
		c.descs[f] = prometheus.NewDesc(f.Name, f.Help, f.Labels, nil)
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(c, collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return promhttp.HandlerFor(registry, promhttp.HandlerOpts{MaxRequestsInFlight: maxScrapes})
}

// collector implements prometheus.Collector.
type collector struct {
	node  Node
	descs map[*metrics.Family]*prometheus.Desc
	mu    sync.Mutex // the node serves one scrape at a time
}

func (c *collector) Describe(out chan<- *prometheus.Desc) {
	for _, d := range c.descs {
		out <- d
	}
}

func (c *collector) Collect(out chan<- prometheus.Metric) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), nodeTimeout)
	defer cancel()
	samples, err := c.node.Metrics(ctx)
	if err != nil {
		out <- prometheus.NewInvalidMetric(prometheus.NewInvalidDesc(err), err)
	}
	for _, x := range samples {
		out <- c.convert(x)
	}
}

func (c *collector) convert(x metrics.Sample) prometheus.Metric {
	kind := prometheus.GaugeValue
	if x.Kind == metrics.Counter {
		kind = prometheus.CounterValue
	}
	return prometheus.MustNewConstMetric(c.descs[x.Family], kind, x.Value, x.Values[:len(x.Labels)]...)
}
