// Package dev runs the nodes of a local cluster as child processes. A Plan determines their
// ports and directories, a Cluster runs them.
//
//	Cluster.Run -> start nodes 1..n -> print "node 2 | ..." -> ctx is done -> SIGTERM to all -> wait
//	                       \-- a node exits: reported, and with Restart started again
//
// A FaultCluster runs them inside this process instead, and takes faults as commands:
//
//	odradek chaos --HTTP--> FaultCluster --> kafkatest/inprocess
package dev
