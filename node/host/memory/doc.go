// Package memory is an in-memory file system, for a node whose data need not survive its
// process.
//
//	node/host: Write, Sync, Rename ... --> Disk: paths --> file: bytes
//
// Sync does nothing, since no crash can lose the files and leave the process running.
package memory
