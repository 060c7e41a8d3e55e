// Package partition replicates one partition: a Partition is one replica, as leader or follower. It
// decides what is committed, and which requests wait until then.
//
//	          append             sync                every member of the maximal ISR
//	produce ---------> log end ---------> durable ----------------------------> high watermark
//	                             acks=1 waits here    acks=all and consumers wait here
//
//	Leader                            Follower, on another node
//	HandleFetch  <--- Fetch --------  NextFetch: all records below its offset are durable
//	             --- response ----->  HandleResponse: append, sync, and only then fetch again
//
// The maximal ISR (KIP-497) is the committed ISR, and the replica that a pending change would add.
//
// Role, ISR and min.insync.replicas come only from replayed metadata (Apply). A leader proposes
// another ISR through its Owner. The response can only refuse it; an accepted change takes effect
// when the metadata is replayed.
//
// A Partition has no clock and does no I/O. Its log does the I/O, and reports by LogAdvanced and
// LogFailed.
//
// Each step of replication is reported to an Observer, with which the simulator checks it against the proof.
//
// The two roles do not know each other. Each has its own state, and both work on the same log:
//
//	             Partition: metadata, appends, verifications of transactions
//	              |                                |
//	Leader: followers, ISR, waiters      Follower: next fetch, truncation
//	              |                                |
//	             localReplica: State, log, high watermark
//
// Start reading in partition.go, then leader.go, isr.go and follower.go.
package partition
