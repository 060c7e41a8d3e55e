// Package monitoring has a compose file, dashboards and alert rules. docs/reference/metrics.md describes them.
//
//	three nodes --/metrics--> Prometheus (prometheus.yml, alerts.yml) --> Grafana (dashboards)
//
// The tests run the nodes of the compose file, scrape them, and evaluate every query.
package monitoring
