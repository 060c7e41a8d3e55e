// Package compaction writes and reads a compacted topic. Its records are not in the history:
//
//	keyWriter --> topic --> keyReader
//	    '-----> keyTable <------'        the values that each key may have
//
// The reader also checks that only replaced records and old tombstones are removed (removal.go), and looks up offsets
// by time (lookups.go). At the end the topic must be compacted.
package compaction
