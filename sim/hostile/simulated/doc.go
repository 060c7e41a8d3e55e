// Package simulated is the cluster for hostile.Run and hostile.RunTenant in the simulator:
//
//	hostile.Run --Send, Receive, Pause--> Cluster --runs until the response--> world.World with production nodes
//
// It has no faults, so each election and each change is caused by the hostile client. The workload "hostile"
// (package workload) sends the same requests beside other clients and faults.
package simulated
