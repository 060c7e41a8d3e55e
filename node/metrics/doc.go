// Package metrics defines the metrics of a node. Machines count events in plain fields, without locks or
// allocations. All else is computed when the metrics are requested:
//
//	GET /metrics --env.Probe--> each machine: a task adds Samples --> Merge --> node/host/endpoint
//
// families.go lists all metrics. To add one, declare it there, add its sample in the file metrics.go of the package
// that has the value, and add the action that changes it to sim/scenario/metrics_actions_test.go. Then write the table
// in docs/reference/metrics.md: go test ./node/metrics -write
package metrics
