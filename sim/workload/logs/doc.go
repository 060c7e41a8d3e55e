// Package logs has the producers and consumers of the shared topics, which every run has:
//
//	producer --> partitions --> Consumer, with one fetcher for each broker
//	    '-------> history <---------'
//
// At the end a consumer reads every partition, and the replicas must have applied retention (retention.go). Other
// workloads start producers and consumers with the Workload, and add ReadChecks to it.
package logs
