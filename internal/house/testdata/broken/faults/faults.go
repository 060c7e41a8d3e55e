// Package faults is imported by a test.
package faults

// Name is a name.
const Name = "f"
