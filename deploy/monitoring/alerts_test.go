package monitoring

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"odradek/node/metrics"
)

// alertValues has for each alert a good and a bad value of its metric.
var alertValues = map[string]struct{ good, bad float64 }{
	"OdradekNodeDown":           {1, 0},
	"OdradekNoController":       {1, 0},
	"OdradekMetadataConflict":   {0, 1},
	"OdradekOfflinePartitions":  {0, 1},
	"OdradekBelowMinISR":        {0, 1},
	"OdradekUnderReplicated":    {0, 1},
	"OdradekUncleanElection":    {1, 2},
	"OdradekOfflineReplicas":    {0, 1},
	"OdradekLogDirOffline":      {0, 1},
	"OdradekDiskFull":           {0, 1},
	"OdradekDiskFillsUp":        {100e9, 99e9},
	"OdradekClockWrong":         {0, -60},
	"OdradekClockJumped":        {1, 2},
	"OdradekTimeNotConfirmed":   {1, 0},
	"OdradekStoreUnusable":      {1, 0},
	"OdradekUploadsFail":        {0, 1},
	"OdradekRemoteReadsFail":    {1, 100},
	"OdradekBackupDamaged":      {0, 1},
	"OdradekBackupStale":        {899, 901},
	"OdradekShardsBusy":         {0.2, 0.05},
	"OdradekConsumerLag":        {299, 301},
	"OdradekDeadLettersFail":    {0, 1},
	"OdradekHangingTransaction": {0, 1},
	"OdradekCleaningFails":      {0, 1},
	"OdradekCertificateExpires": {15 * 86400, 13 * 86400},
	"OdradekSeriesOmitted":      {0, 1},
}

// readAlerts returns the expressions of the alerts, by name.
func readAlerts(t *testing.T) map[string]string {
	var file struct {
		Groups [1]struct {
			Rules []struct{ Alert, Expr string }
		}
	}
	must(t, yaml.Unmarshal(readFile(t, "alerts.yml"), &file))
	alerts := map[string]string{}
	for _, rule := range file.Groups[0].Rules {
		alerts[rule.Alert] = rule.Expr
	}
	return alerts
}

func TestEachAlertIsExplained(t *testing.T) {
	page := string(readFile(t, "../../docs/operate/monitoring.md"))
	for name := range readAlerts(t) {
		if !strings.Contains(page, "| `"+name+"` |") {
			t.Errorf("docs/operate/monitoring.md does not explain %s", name)
		}
	}
}

func TestEachAlertFiresOnlyForABadValueOfAnExportedMetric(t *testing.T) {
	for name, expr := range readAlerts(t) {
		metric := regexp.MustCompile(`(\w+)\{`).FindStringSubmatch(expr)[1]
		if metric != "up" &&
			!slices.ContainsFunc(metrics.Families, func(f *metrics.Family) bool { return f.Name == metric }) {
			t.Errorf("%s: nodes do not export %s", name, metric)
		}
		d, v := newDatabase(), alertValues[name]
		for i, value := range []float64{v.good, v.good, v.bad} {
			d.now = d.now.Add(scrapeInterval)
			d.add(t, fmt.Sprint(metric, " ", value), map[string]string{"job": "odradek"})
			if fires := len(d.query(t, expr)) > 0; fires != (i == 2) {
				t.Errorf("%s at the value %v: fires is %v", name, value, fires)
			}
		}
	}
}

// checkAlerts checks that no alert fires in a healthy cluster, except those that other processes can cause.
func checkAlerts(t *testing.T, d *database) {
	for name, expr := range readAlerts(t) {
		if result := d.query(t, expr); len(result) > 0 && name != "OdradekDiskFillsUp" && name != "OdradekShardsBusy" {
			t.Errorf("%s fires: %v", name, result)
		}
	}
}

// checkStrimziAlerts checks that the expression of each alert about brokers has a value to compare.
func checkStrimziAlerts(t *testing.T, d *database) {
	leftSide := regexp.MustCompile(`(?m)expr: (.*\bkafka_.*) (>|!=|==) \d+$`)
	for _, name := range []string{"prometheus-kafka-rules.yaml", "prometheus-kafka-exporter-topic-rules-group.yaml"} {
		rules := leftSide.FindAllSubmatch(readFile(t,
			filepath.Join(strimziExamples(t), "prometheus-install/prometheus-rules", name)), -1)
		t.Logf("%s: %d alerts about brokers", name, len(rules))
		if len(rules) == 0 {
			t.Fail()
		}
		for _, rule := range rules {
			if len(d.query(t, string(rule[1]))) == 0 {
				t.Errorf("no data: %s", rule[1])
			}
		}
	}
}
