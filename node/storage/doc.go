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
//	  recovery-point                   offset below which everything is synced    checkpoint.Point
//	  damaged-ranges                   records to fetch from other replicas       segment.DamageFile
//	  cleaner-checkpoint               how far the log is compacted               compact.FileName
//	  segment-summaries                sizes and timestamps of older segments     segment.SummaryFile
//	  append-times                     the age of records without a timestamp     appendTimes
//	  adopted-segments[.copy]          those of Kafka, which may have holes       segment.AdoptedFile
//	  storage-lost                     empty; synced records are missing          loss.FlagFile
//	<log dir>/odradek-journal-<shard>  recent small batches of all partitions     journal.Journal
//	<log dir>/odradek-manifest         which partitions have records, and their   manifest.Writer
//	                                   ends, to notice files that disappeared
//
// # Parts
//
// Log appends, truncates, opens and closes. Its parts do the rest. A part uses only those below it;
// newLog gives it callbacks for the exceptions.
//
//	Retention     Repairer     Reader     deleting old records; replacing damaged ones; finding
//	Copy                                  copies the files to another log directory
//	checkpointer                          saves the state, and advances the recovery point
//	creator       derivedState            new segments; epochs, producers and transactions
//	flusher       Scrubber                writes and syncs; finds damage
//	jobs                                  which work may run, and what its errors mean
//
// The packages below this one cannot see a Log:
//
//	segment      the list of segments; their files, indexes and damaged ranges
//	recovery     what to do with the files that a start finds
//	compact      the cleaner
//	journal      one sync for the small batches of all partitions of a shard
//	manifest     what a log directory must contain
//	producers    idempotent producers and transactions
//	epochs       where each leader epoch begins
//	checkpoint   the recovery point and its file
//	loss         the reasons for a loss of storage, and the loss flag
//	decompress   work on compressed batches, in short steps
//	diskio       operations on whole files
//
// # Appending
//
//	Log.Append --> write to the segment (page cache) ------------------------> Written
//	Log.Drained -> small batches: one frame in the shard's journal, synced --> Durable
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
// Files may be missing, damaged, or older than they were. Open uses what is left, and its report
// says what is missing:
//
//	records inside the log       a damaged range: reads fail until the Repairer replaces it
//	records at its end           storage loss: the replica leaves the in-sync replicas
//	indexes, epochs, producers   derived from the records again
//
// # Where to start reading
//
// Log (log.go), the offsets and their invariants (flusher.go), appending (log_append.go), Open
// (log_open.go). The files of a part begin with its name. docs/internals/design.md describes all files on
// disk, and docs/develop/compaction.md the cleaner.
package storage
