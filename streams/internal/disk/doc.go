// Package disk implements core.Disk with one pebble database for all stores of an instance.
//
//	prefix 0       -> checkpoint         prefix: 8 bytes of the hash of the changelog partition
//	prefix 1 key   -> value
//	"id"           -> id of the instance
//
// A write does not wait for a sync, because the changelog has it. The write-ahead log is synced
// once a second, which limits what must be restored after a crash.
//
// The database starts with small buffers, and is opened again with others when its use needs them
// (mode.go). A long restore has no write-ahead log; a crash then loses two memtables at most.
package disk
