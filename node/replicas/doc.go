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
// The main types are Set (set.go) and Replica (replica.go). metadata.go and assignment.go create and
// delete replicas, dir_assignment.go chooses their log directories, loader.go opens their logs,
// fetcher.go follows leaders, and append_request.go and read_request.go serve clients.
// cleaner.go decides when logs are compacted.
//
// A replica with missing or damaged records is repaired (repair.go) or replaced (damaged_log.go);
// docs/design.md says when.
package replicas
