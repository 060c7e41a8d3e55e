// Package rehearsal finds out what a start would make of the files of a log, without disturbing the run. A rehearsal
// copies the directory of a running log, with all that is not synced, and runs the code of the node on the copy:
//
//	copy --> crash or power cut --> damage? --> replay, open --> check --> use the log --.
//	                  ^-------------------------------------------------------- once ----'
//
// A start, and each use of the log, may get an error of the disk or a crash at any of its operations.
//
// A run has a few crashes, and waits for its loss budget before each damage. A rehearsal takes a thousandth of the time
// of a run, needs no budget, and begins with the states that a cluster really produces.
//
//	rehearsal.go   the input, and the order of the steps
//	process.go     runs the tasks of a log on a disk, and interrupts them
//	start.go       replays the journals and opens the log, as a node does
//	damage.go      damages a file, and says how much of that the log must notice
//	repair.go      lets the log find damaged records, and repairs them
//	use.go         appends, truncates, deletes, compacts and closes
//	metadata.go    the same for the metadata log, without damage and use
//	check.go       compares the opened log with the running one, and with its own batches
//
// Package invariant decides when to rehearse.
package rehearsal
