// Package tiered gives the object store its faults, and switches a topic between tiered and local storage. At the end
// all records must be uploaded, and must leave disks and store when their retention ends.
//
//	ages.go         timestamps of every kind meet the limits of both tiers
//	damage.go       objects are damaged at rest; the audit must notice that
//	flush.go        the store has what the brokers report as saved
//	generations.go  connects the histories before and after a restore during the workload
//	objects.go      reads the store as the nodes do not: at once, and knowing its damage
//	restore.go      compares a restored cluster with the destroyed one
package tiered
