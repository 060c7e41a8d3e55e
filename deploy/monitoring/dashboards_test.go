package monitoring

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// variables gives the variables of dashboards the values that a user would select.
var variables = strings.NewReplacer("$job", "odradek", "$group", ".+", "$__rate_interval", "1m",
	"$kubernetes_namespace", "default", "$strimzi_cluster_name", "odradek", "$kafka_broker", ".*", "$kraft_node", ".*",
	"$kafka_topic", ".+", "$kafka_partition", ".*", "$consumergroup", "readers", "$topic", ".*")

var (
	// variableQuery matches Grafana's functions for the values of a variable.
	variableQuery = regexp.MustCompile(`^(?:query_result\((.*)\)|label_values\((.*), *\w+\))$`)
	// foreignMetric matches the metrics of a JVM and of Kubernetes.
	foreignMetric = regexp.MustCompile(`\b(jvm|container|kubelet)_\w+`)
)

// panel is a dashboard, a row or a panel of Grafana.
type panel struct {
	Title      string
	Panels     []panel
	Targets    []struct{ Expr string }
	Templating struct {
		List []struct{ Name, Query string }
	}
}

type query struct{ title, expr string }

func (p panel) queries() (all []query) {
	for _, v := range p.Templating.List {
		if m := variableQuery.FindStringSubmatch(v.Query); m != nil {
			all = append(all, query{v.Name, m[1] + m[2]})
		}
	}
	for _, target := range p.Targets {
		if target.Expr != "" { // rows have empty targets
			all = append(all, query{p.Title, target.Expr})
		}
	}
	for _, child := range p.Panels {
		all = append(all, child.queries()...)
	}
	return all
}

// emptyQueries returns the queries of a dashboard that have no result.
func emptyQueries(t *testing.T, d *database, path string) (empty []query) {
	var dashboard panel
	must(t, json.Unmarshal(readFile(t, path), &dashboard))
	all := dashboard.queries()
	for _, q := range all {
		if len(d.query(t, variables.Replace(q.expr))) == 0 {
			empty = append(empty, q)
		}
	}
	t.Logf("%s: %d of %d queries have data", filepath.Base(path), len(all)-len(empty), len(all))
	if len(all) == 0 {
		t.Fail()
	}
	return empty
}

func checkOwnDashboards(t *testing.T, d *database) {
	files, err := os.ReadDir("dashboards")
	must(t, err)
	for _, file := range files {
		for _, q := range emptyQueries(t, d, filepath.Join("dashboards", file.Name())) {
			t.Errorf("%q has no data: %s", q.title, q.expr)
		}
	}
}

// strimziExamples returns the directory of Strimzi's dashboards and alerts, or skips the test.
func strimziExamples(t *testing.T) string {
	source := os.Getenv("ODRADEK_STRIMZI_SOURCE")
	if source == "" {
		t.Skip("set ODRADEK_STRIMZI_SOURCE to the absolute path of a checkout of strimzi-kafka-operator")
	}
	return filepath.Join(source, "examples/metrics")
}

func checkStrimziDashboards(t *testing.T, d *database) {
	for _, name := range []string{"strimzi-kafka.json", "strimzi-kraft.json", "strimzi-kafka-exporter.json"} {
		for _, q := range emptyQueries(t, d, filepath.Join(strimziExamples(t), "grafana-dashboards", name)) {
			if metric := foreignMetric.FindString(q.expr); metric != "" {
				t.Logf("%q needs %s", q.title, metric)
			} else {
				t.Errorf("%q has no data: %s", q.title, q.expr)
			}
		}
	}
}
