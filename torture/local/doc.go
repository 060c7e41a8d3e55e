// Package local runs "odradek serve", or Apache Kafka, as processes on this machine, and injects faults into them.
// All commands, tests and benchmarks that need such a process start it with this package.
//
//	NewNode -> Start -> AwaitReady -> Signal, Wait, Start again -> Stop
//	Start: the same for a Cluster of n nodes, each broker and controller -> Inject, Heal -> Close
//
//	client or node --> proxy (network.go) --> node --> ext4 image (disk.go), or FUSE (disk_faults.go)
//
// Proxies and file systems exist only if a fault needs them. StartSeaweedFS runs an S3 server for tiered storage.
//
// Applications that need only a broker in their own process use package kafkatest.
package local
