// Package local runs "odradek serve" as processes on this machine. All tests and benchmarks that need such a
// process start it with this package.
//
//	NewNode -> Start -> AwaitReady -> Signal, Wait, Start again -> Stop
//	Start: the same for a Cluster of n nodes, each broker and controller
//
// Applications that need only a broker in their own process use package kafkatest.
package local
