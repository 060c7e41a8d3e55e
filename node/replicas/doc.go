// Package replicas manages the replicas of one shard: for each partition its log (package storage)
// and its replication (package partition), from the assignment to the deletion.
//
//	metadata --Open, Replay--> Set --ReplicaChanged, WakeFetch, ConfigChanged--> Owner: the shard
//	                            |
//	AppendRequest, ReadRequest, | OffsetsRequest, DeleteRecordsRequest ... of any shard of the node
//	                            v
//	         loader --opens--> Replica <--records-- fetcher <--Fetch--> node that leads
//	                            ^   |
//	 retention, checkpoints,    |   '--proposed ISR, lost or damaged records--> controller
//	 scrub, repair, idle logs --'
//
// A Set runs within the steps of its shard's machine. Each partition belongs to one shard of the
// node; other shards send it requests. Only that shard calls the methods of a Replica.
//
// Set (set.go) creates and deletes replicas (metadata.go, assignment.go) and serves clients
// (append_request.go, read_request.go). The rest is done by its parts. None of them knows the Set:
// they share the machine, the configuration and the metadata (shard.go).
//
//	replicaTable     all replicas               activeReplicas  those that periodic work looks at
//	logDirs          log directories            idleLogs        closes logs that are not used
//	dirAssignments   reports them               checkpointer    bounds what a restart reads
//	journals         one for each of them       scrubber        finds damaged records
//	loader           opens logs                 repairer        fetches them from other replicas
//	fetchers         follow leaders             cleaner         compacts logs
//	isrChanges       sends proposed ISRs        writeGroup      notifies followers together
//	refusedBatches   keeps retries in order     sizeChecker     checks what a start has skipped
//	mover            changes log directories    tiering         uses the object store
//	highWatermarks   saves them to the disk
//	prefixLimits     limits the bytes of topic prefixes
//	obstacleLog      logs why replicas stay out of the ISR (obstacles.go)
//
// A Replica (replica.go) is in one state of its lifecycle (lifecycle.go), and has a set of
// background jobs (jobs.go). A replica with missing or damaged records is repaired (repair.go) or
// replaced (damaged_log.go); docs/internals/design.md says when.
package replicas
