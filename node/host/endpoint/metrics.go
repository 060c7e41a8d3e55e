package endpoint

import (
	"context"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"odradek/node/metrics"
)

// metricsHandler returns the handler for the metrics of a node, of its process and of Go's runtime.
func metricsHandler(node Node) http.Handler {
	c := &collector{node: node, descs: map[*metrics.Family]*prometheus.Desc{}}
	for _, f := range metrics.Families {
		c.descs[f] = prometheus.NewDesc(f.Name, f.Help, f.Labels, nil)
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(c, collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return newScrapes(promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
}

// collector implements prometheus.Collector. The node serves one scrape at a time; scrapes ensures that.
type collector struct {
	node  Node
	descs map[*metrics.Family]*prometheus.Desc
}

func (c *collector) Describe(out chan<- *prometheus.Desc) {
	for _, d := range c.descs {
		out <- d
	}
}

func (c *collector) Collect(out chan<- prometheus.Metric) {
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
