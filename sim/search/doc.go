// Package search runs the simulator many times, and chooses each run by the results of earlier ones:
//
//	Guided   runs that reached a rare situation --more faults just then--> a failure
//	Shrink   a failure --fewer faults, nodes and clients--> the smallest run that fails in the same way
//
// Both are deterministic.
package search
