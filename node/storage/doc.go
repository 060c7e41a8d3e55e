// Package storage stores the log of one partition on disk, in Kafka's file layout:
//
//	<log dir>/<topic>-<partition>/
//	  00000000000000000000.log         record batches, one after the other
//	  00000000000000000000.index       sparse: relative offset -> position
//	  00000000000000000000.timeindex   sparse: largest timestamp -> relative offset
//	  00000000000000001234.snapshot    producer state at that offset
//	  leader-epoch-checkpoint          where each leader epoch begins
//	  partition.metadata               the topic's id
//
// These files are not Kafka's. Each is described at the type or constant named:
//
//	<log dir>/<topic>-<partition>/
//	  recovery-point                   offset below which everything is synced    recoveryPoint
//	  damaged-ranges                   records to fetch from other replicas       damageFile
//	  cleaner-checkpoint               how far the log is compacted               compact.FileName
//	  storage-lost                     empty; synced records are missing          loss.FlagFile
//	<log dir>/odradek-journal-<shard>  recent small batches of all partitions     Journal
//	<log dir>/odradek-manifest         which partitions have records, and their   manifest.Writer
//	                                   ends, to notice files that disappeared
//
// # Appending
//
//	Log.Append --> write to the segment (page cache) ------------------------> Written
//	Log.Drained -> small batches: one frame in the shard's Journal, synced --> Durable
//	               large ones: sync of the segment itself -------------------> Durable
//
//	Start ........ Durable ............ Written ............... End
//	  survives a power cut | in the page cache | handed to the disk
//
// The owner of the log acknowledges records below Log.AckLimit. The log does no I/O itself: it
// emits operations to an env.Outbox, and their completions advance the offsets. Work that takes
// several operations in a row runs as an env.Task.
//
// # Recovery
//
//	recovery point ...... synced ............... Durable
//	    checkpointed | in the segments | in the journal until the segments are synced
//
// At a start the journals are replayed into the segments first (journal.Load). Then Open reads each
// log from its recovery point on, which never covers more than the segments hold by themselves.
//
// Files may be missing, damaged, or older than they were. Open uses what is left, and its Report
// says what is missing:
//
//	records inside the log       marked as damaged; reads fail until Log.Repair replaces them
//	records at its end           storage loss: the replica leaves the in-sync replicas
//	indexes, epochs, producers   derived from the records again
//
// # Compaction
//
// Log.Clean (cleaner.go) replaces closed segments by ones without obsolete records. A gap is an empty
// batch that covers the offsets of removed ones. To purge is to remove a tombstone or marker that has
// expired: unlike other removals, that matters to a replica that copies the log. See docs/compaction.md.
//
// # Where to start reading
//
// Log and its invariants (log.go), appending (log_append.go, log_flush.go), Journal (journal.go),
// Open (log_open.go, package recovery). Files named log_* have the other operations of a log.
// docs/design.md describes all files on disk.
package storage
