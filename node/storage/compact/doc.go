// Package compact removes the records of a log that later ones with the same key have replaced.
// docs/develop/compaction.md describes the rules and the settings.
//
//	Backlog.IsDue --> Cleaner.Clean
//	                    | dirty batches --> selector: keys into the offsetMap
//	                    | for each group of segments, oldest first:
//	                    |     batches --> selector: what stays --> segmentWriter --> swap
//	                    '--> State: the log is clean below the end of the indexed batches
//
// Records are dirty until a cleaning has indexed their keys, and clean afterwards. A gap is an empty
// batch that covers the offsets of removed ones. To purge is to remove a tombstone or marker that has
// expired: unlike other removals, that matters to a replica that copies the log.
//
//	cleaner.go          the API, and what it needs from a log
//	backlog.go          whether a cleaning is due, and which segments it takes
//	state.go            what earlier cleanings have done; the file cleaner-checkpoint
//	cleaning.go         the steps of one cleaning
//	selector.go         the rules, with producers.go and offset_map.go
//	segment_writer.go   the new files; swap.go: how they replace the old ones
//
// Tests that need a log are in the package storage.
package compact
