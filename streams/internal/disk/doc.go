// Package disk implements core.Disk with one pebble database for all stores of an instance.
//
//	prefix 0       -> checkpoint         prefix: 8 bytes of the hash of the changelog partition
//	prefix 1 key   -> value
//	"id"           -> id of the instance
//
// A write does not wait for a sync, because the changelog has it. Writes become durable in their
// order, after five seconds at most. That limits what must be restored after a crash.
package disk
