// Package assert stops a node whose own state is impossible, before it acknowledges or deletes anything wrongly.
// After its restart the node derives its state from its files again.
//
//	if l.written > l.end {
//		assert.Failf("%s: written %d is beyond the end %d", l.opts.Dir, l.written, l.end)
//	}
//
// An assertion states what the code guarantees. A request, a setting or a damaged file must never violate one: these
// get errors. Each package has its assertions in assertions.go. They use no randomness and emit nothing, so they do
// not change a trace.
package assert
