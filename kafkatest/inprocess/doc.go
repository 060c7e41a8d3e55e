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
//	application.go                  the supervisor of an application, which faults can kill
//	plan*.go, chaos.go              faults at given times or events, and their draw
//	history.go, hits.go             which faults happened, and which of them hit the application
//	check.go                        the check of an application
//
// No goroutine waits for time while it holds a mutex, because that would stop the clock of testing/synctest.
package inprocess
