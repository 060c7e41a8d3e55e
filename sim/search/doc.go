// Package search runs the simulator many times to make a failure small:
//
//	a failure --fewer faults, nodes and clients--> the smallest run that fails in the same way
//
// It is deterministic.
package search
