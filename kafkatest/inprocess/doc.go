// Package inprocess runs a cluster with faults inside this process. Package kafkatest offers it to Go
// tests, and `odradek dev --chaos` to other programs. Applications should use one of these.
//
//	client --TCP (clientPort), or Cluster.Dial--> proxy --network--> process: node/host, node/broker --> memory.Disk
//	admin ------------------------------------->        <--network-- the other nodes
//
// Nodes are numbered from 0, as in package faults; the number is also the node.id. Each is a broker and
// a voter. A node keeps its disk and its address, and has a new process after each start.
//
// The files:
//
//	cluster.go, config.go           start and end
//	node.go, process.go             kill, power cut, stop, restart, pause
//	partition.go, interception.go   faults of the network, and of requests
//	admin*.go                       the cluster's own client: topics, leaders, groups, records
//	plan.go, chaos.go               faults at given times, and their draw
//	history.go, check.go            which faults happened; the check of an application
//
// No goroutine waits for time while it holds a mutex, because that would stop the clock of testing/synctest.
package inprocess
