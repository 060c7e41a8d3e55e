// Package journal makes small appends to many logs durable by a single sync. Each shard has one
// Journal in each log directory, and each log is a Member of it:
//
//	log --Add, Enqueue--> Member --Journal.Drained--> frame: write, sync --Log.Advance--> log
//	                                                    |
//	next start: Load --> Records of each log <----------'
//	                       '--> storage.Replay, into the segments --> Remove
//
// The journal has a second copy of the records, which their segments get through the page cache. It
// is needed only until the segments are synced. The package sees a log through the interface Log.
//
//	member.go     what the journal knows about one log, and needs from it
//	journal.go    frames: one in flight, for all logs that wait
//	half.go       the two halves of the file, and the syncs that free one
//	truncate.go   entries that keep removed records from being replayed
//	notes.go      entries that say how far a log is synced
//	file.go       creation, removal, and the entry in the manifest; grow.go: growth
//	frame.go      the format
//	read.go       reading the journals of an earlier process; tail.go: those in use, for the simulator
//
// Tests that need logs are in the package storage.
package journal
