// Package recovery finds out what the files of a log are worth after a crash or damage, and makes
// them a consistent log again.
//
//	             finding                 row
//	survey ----------------> decide ----------------> apply
//	reads   subject, evidence  table   action, loss   writes
//
// All decisions are rows of one table (decide.go), which docs/internals/design.md shows. The survey
// (survey*.go) does not know what follows from its findings, and apply (apply*.go) does not know
// why an action was chosen.
//
// Recovery.Run goes round this loop once for each subject, from the directory to the end of the log,
// and not once for the whole log: what there is to read depends on earlier actions, such as the
// completion of a swap, and the batches after the recovery point need not fit into memory.
//
// The survey changes no file, with one exception: package segment saves an index whenever it has had
// to rebuild it.
//
// The scan is the part that reads records, and writes them again in large pieces (batch_writer.go):
//
//	segments below the point | the segment of the point              | later segments
//	only their sizes         | before it headers, after it all batches, with their CRC
//
// Two other readers of the same files use the survey: Replay writes the batches of a journal into the
// segments before a log is opened, and Inspect predicts what Run will find.
package recovery
