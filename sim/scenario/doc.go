// Package scenario has the scripted tests of the broker. Each runs production nodes in a simulated world, and
// makes one sequence of requests and faults happen that random seeds reach rarely or never:
//
//	cluster.Params --> world.World with nodes --> requests, faults, virtual time --> assertions
//
// newRackCluster (rack_cluster_test.go) starts the three nodes that most tests use. oracle_test.go plays the
// golden scripts that were recorded from Apache Kafka. The package has only tests.
package scenario
