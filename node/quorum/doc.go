// Package quorum replicates the metadata log among the controllers of a cluster. It does what
// KRaft does in Kafka (KIP-595, KIP-630, KIP-853): a majority of voters elects a leader, the leader
// appends records, and a record is committed once a majority has it on disk. The consensus algorithm
// is go.etcd.io/raft (only its RawNode). The files have Kafka's format. The contents of records are
// opaque here; package meta defines them.
//
//	       Propose            Committed, Leading, Following, LoadSnapshot
//	Owner ---------> Quorum ---------------------------------------------> Owner
//	                 |    ^
//	            Send |    | Receive, Tick, completed disk operations
//	                 v    |
//	            other voters (frames: envelope.go)
//
// The main types:
//
//   - Quorum is the replica of a voter.
//   - Observer is the replica of a node that does not vote. It pulls committed batches from a voter.
//   - Owner is the interface through which both report committed records. The controller
//     implements it.
//   - History is what a node knows to be committed: the Identity of the log and its epochs. It keeps
//     the logs apart that exist after a majority of the voters has lost its storage.
//
// Quorum and Observer are built from the same parts, none of which knows its user:
//
//	Quorum (raft) --+--> applier -----> metadataLog --> taskRunner
//	Observer -------+    what the       checkpoint and  disk tasks; the error
//	                |    Owner has      entries         that stops the replica
//	                +--> stateFiles: term and vote
//
// Only a Quorum has peers (frames), a founder (bootstrap.go), a lostVote, a leaderState and a
// removalReport.
//
// Start reading with Owner (owner.go), then processReady (ready.go), which carries out what raft
// asks for.
//
// The directory <log dir>/__cluster_metadata-0/ contains:
//
//	00000000000000000000.log ...                the log, a storage.Log: one batch for each raft entry
//	quorum-state                                term and vote, in Kafka's JSON format
//	odradek-quorum-state                        a second copy of it (state_files.go)
//	00000000000000000123-0000000004.checkpoint  snapshot of the state before offset 123; the last
//	                                            record in it has epoch 4
//
// The partition leader epoch of a batch is the term of its raft entry. The index of an entry is not
// stored with it. It is counted: the checkpoint holds the index of its last entry (in a tagged field
// that Kafka's tools skip), and each batch after it has the next index. The entries after the last
// checkpoint are also kept in memory, for raft and for observers. The owner limits their size by
// taking snapshots.
//
// The raft id of a voter is a hash of its node id and its directory id. A voter that lost its disk
// gets a new directory id, so it cannot vote again under its old identity.
package quorum
