// A write does not wait for a sync, because the changelog has it. Writes become durable in their
// order, after five seconds at most. That limits what must be restored after a crash.
//
// The database starts with small buffers, and is opened again with other options when its use
// needs them (mode.go).
package disk
