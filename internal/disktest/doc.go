// Package disktest runs code that emits disk operations on a simulated disk, for tests of a single
// file format. Operations are carried out one at a time, in the order in which they were emitted:
//
//	code under test --> Process.Out --RunUntilIdle--> Process.Disk --completions--> code under test
//
// The tests of the package storage also reorder operations, and cut the power between them.
package disktest
