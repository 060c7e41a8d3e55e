package monitoring

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/util/annotations"
)

// scrapeInterval is the time that a database puts between scrapes, whatever the clock says.
const scrapeInterval = 15 * time.Second

// database has scraped series in memory, and evaluates queries with Prometheus's engine.
type database struct {
	storage.LabelQuerier // nil: the engine does not use it

	series map[string]promql.Series // by their labels
	now    time.Time
}

func newDatabase() *database {
	return &database{series: map[string]promql.Series{}, now: time.Unix(0, 0)}
}

// add stores a page in Prometheus's text format, with the labels of its target.
func (d *database) add(t *testing.T, page string, target map[string]string) {
	t.Helper()
	for line := range strings.Lines(page) {
		end := strings.LastIndex(line, " ")
		if end < 0 || strings.HasPrefix(line, "#") {
			continue
		}
		own, err := parser.NewParser(parser.Options{}).ParseMetric(line[:end])
		must(t, err)
		value, err := strconv.ParseFloat(strings.TrimSpace(line[end:]), 64)
		must(t, err)
		builder := labels.NewBuilder(own)
		for name, value := range target {
			builder.Set(name, value)
		}
		all := builder.Labels()
		points := append(d.series[all.String()].Floats, promql.FPoint{T: d.now.UnixMilli(), F: value})
		d.series[all.String()] = promql.Series{Metric: all, Floats: points}
	}
}

// query returns the current result of an expression.
func (d *database) query(t *testing.T, expr string) promql.Vector {
	t.Helper()
	engine := promql.NewEngine(promql.EngineOpts{MaxSamples: 1e6, Timeout: time.Minute})
	q, err := engine.NewInstantQuery(t.Context(), d, nil, expr, d.now)
	if err != nil {
		t.Fatalf("%s: %v", expr, err)
	}
	result, err := q.Exec(t.Context()).Vector()
	if err != nil {
		t.Fatalf("%s: %v", expr, err)
	}
	return result
}

func (d *database) Querier(_, _ int64) (storage.Querier, error) { return d, nil }
func (d *database) Close() error                                { return nil }

func (d *database) Select(
	_ context.Context, _ bool, _ *storage.SelectHints, matchers ...*labels.Matcher,
) storage.SeriesSet {
	var selected seriesSet
	for _, s := range d.series {
		if !slices.ContainsFunc(matchers, func(m *labels.Matcher) bool { return !m.Matches(s.Metric.Get(m.Name)) }) {
			selected.series = append(selected.series, s)
		}
	}
	return &selected
}

// seriesSet implements storage.SeriesSet.
type seriesSet struct {
	series []promql.Series
	read   int
}

func (s *seriesSet) Next() bool                        { s.read++; return s.read <= len(s.series) }
func (s *seriesSet) At() storage.Series                { return promql.NewStorageSeries(s.series[s.read-1]) }
func (s *seriesSet) Err() error                        { return nil }
func (s *seriesSet) Warnings() annotations.Annotations { return nil }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
