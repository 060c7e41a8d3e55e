// Package workload has the parameters of the simulated clients. A workload is the clients of one feature, with their
// checks. List (list.go) names all workloads, and the files *_params.go say how each is drawn, which settings of the
// brokers it needs, and how it is shrunk. The parameters are in one package because they depend on one another.
//
//	seed --Draw--> Params --Settings--> brokers
//	                  '--> driver --Phases--> admin, logs, groups, ... --> client --> world
//
// The clients of each workload are in a package below this one:
//
//	admin       deletes records, changes topics, reassigns partitions
//	logs        producers and consumers
//	moves       replicas that move between log directories
//	tiered      an object store, and the restore of a cluster from it
//	lookups     offsets by time and by leader epoch, producer state, fetches from followers
//	fencing     producers that repeat or skip sequence numbers, use old epochs, or send invalid batches
//	expiry      producer ids, offsets and records that expire
//	groups      consumer groups of both protocols
//	groupmodel  groups whose state is compared with a model
//	txn         transactions
//	acls        permissions
//	quotas      throttling
//	compaction  a compacted topic
//	share       a share group, with key order, backoff and dead letters
//	limits      a topic prefix with limits for its partitions and bytes
//	rot         damage to all replicas of a partition
//	hostile     a tenant who sends extreme and malformed requests
//	upgrade     a cluster that starts below the level that its nodes support, and is finalized
//	scaling     a broker that is drained, removed and added
//	management  an administrator whose changes are compared with a model
//	unclean     an unclean election
//
// Some workloads have no clients: formats varies the records of the others, long lets the others run for days of
// virtual time, and package sim plays restores and adoption. These packages serve all workloads:
//
//	driver      takes the workloads through the phases of a run
//	client      the state that all clients share, connections, and scripts
//	kafka       builds requests, and reads responses
//	offsets     commits and fetches the offsets of groups
//	health      waits until all replicas are in sync
//
// docs/internals/testing.md describes how to add a workload.
package workload
