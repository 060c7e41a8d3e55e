// Package share is the state machine of a share partition: the records of one partition, as one share group consumes
// them (KIP-932). It has no log, clock or connection. Package delivery runs it on the leader of the partition, and
// package share/state stores what it writes.
//
// A record passes these phases. Those in parentheses end when their Write is durable:
//
//	log --+--> blocked --> ready <-- delayed <-- (releasing) <--- release, expired lock
//	      |    by its key    |       by backoff                   |
//	      '------------------+--> acquired -----------------------+-- accept ----------> (finishing) --> finished
//	                                                              |                           ^
//	                                     reject, last delivery -- '--> (rejecting) --> rejected: dead letter
//
// Only the start offset, the states and the delivery counts are stored, as in Kafka. A new leader finds the keys in
// the log again, and starts each backoff anew. Within a leader epoch each Partition continues the Backoffs of the last.
//
// A record is "skipped" if there is nothing to deliver: it is a marker, or was aborted, or removed by retention or
// compaction. A "holder" is the share session that has acquired a record.
//
// Start reading in partition.go, then acquire.go, acknowledge.go and write.go.
package share
