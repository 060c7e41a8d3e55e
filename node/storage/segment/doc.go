// Package segment has the segments of a log: their files, indexes and damaged ranges.
//
//	List:  | Segment | Segment | ... | active Segment |     Status: the work that runs on them
//	            |
//	            +-- Summary: offsets, size and timestamps; always in memory, and in the SummaryFile
//	            +-- BASE.log: the batches; opened when it is first read
//	            '-- BASE.index, BASE.timeindex: loaded when needed, evicted by the IndexCache
//
// No checksum covers the indexes, or the offsets and the length of a batch. So an index is checked
// against the batches when it is used, and rebuilt if it is wrong. Bytes that are no batch give a
// CorruptError. Once such bytes are recorded as Damage, scans skip them, and reads of their offsets
// give a DamagedError until List.Repair replaces them.
//
// Batches cover all offsets, except in segments that were adopted from Kafka: these may have holes
// (adopted.go).
//
// The package does not decide when to append, sync, truncate or delete: package storage does.
// Methods with an env.Task pause at each disk operation, and other tasks may remove the segment
// meanwhile (ErrRemoved).
//
// # Where to start reading
//
// Segment (segment.go), List (list.go, list_change.go), reading batches (scan.go), finding an offset
// (lookup.go).
package segment
