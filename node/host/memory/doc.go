// Package memory is an in-memory file system, for a node whose data need not survive its
// process.
//
//	node/host: Write, Sync, Rename ... --> Disk: paths --> file: bytes
//
// Disk.PowerCut takes back what was written to files after their last Sync. Changes of directories
// are durable at once.
package memory
