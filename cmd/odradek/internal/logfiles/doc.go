// Package logfiles reads the records in the directory of a partition that no node uses, as a consumer with
// read_committed would get them:
//
//	Open: all batches are checked, markers end transactions --> Records: without aborted and open ones
//
// It needs only the .log files, and changes nothing. Start reading with Log (log.go).
// ScanBatches, which reads one file, also serves kafka-dump-log.
package logfiles
