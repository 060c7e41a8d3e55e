// Package attackcluster is the cluster of real nodes for the hostile client (package sim/hostile):
//
//	hostile.Run, hostile.RunTenant --frames over TCP, with SASL/PLAIN--> nodes --/proc, /debug/cost--> work, memory
//
// CPU time and resident memory are known only on Linux.
package attackcluster
