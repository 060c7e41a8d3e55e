// Package workload has the simulated clients. A workload is the clients of one feature, with their parameters and
// their checks. List (list.go) names all of them, and a Driver takes them through the phases of a run (phases.go):
//
//	seed --draw--> Params --settings--> brokers
//	                  |
//	                  '--> setup -> start -> ... faults end ... -> isIdle -> beforeRestart
//	                         -> resume -> finish -> check -> checkStable
//
// Clients speak Kafka's protocol through a world.Conn. They record their operations in a checker.History, and
// report with environment.reportError what a history cannot show. Workloads and clients see only the environment
// (environment.go), not the Driver. The files of a workload begin with its subject:
//
//	admin       deletes records, changes topics, reassigns partitions
//	log         producers and consumers
//	long        days of virtual time, with the default limits of retention and expiry
//	formats     headers, null keys and values, timestamps, recompression
//	lookups     offsets by time and by leader epoch, producer state, fetches from followers
//	fencing     producers that repeat or skip sequence numbers, use old epochs, or send invalid batches
//	expiry      producer ids, offsets and records that expire
//	group       consumer groups of both protocols
//	txn         transactions
//	acls        permissions
//	quotas      throttling
//	compaction  a compacted topic
//	share       a share group, with key order, backoff and dead letters
//	hostile     a tenant who sends extreme and malformed requests
//	management  an administrator whose changes are compared with a model
//	upgrade     a cluster that starts at the level of the first release, and is finalized
//
// To add a workload, write a file with a type for its parameters that has the method define, and add a field of
// that type to List. The JSON of the parameters, shrinking, and the flag of "odradek sim" that forces the workload
// follow from that. quotas.go is a short example. Clients draw random numbers only from World.Rand, and wait only
// with World.After.
package workload
