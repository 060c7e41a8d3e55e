// Command crash cuts the power of real odradek processes at each of their syncs.
// docs/internals/crash_states.md is the guide.
//
//	script --> odradek on a fusedisk --> recording: file operations and promises, in one order
//	                                         |  before each sync: all lost, all kept, mixtures
//	                                         v
//	                                    crash state --> odradek starts on it --> do the promises hold?
//
// A promise is a claim that a script makes after an acknowledgement, such as "the topic has these records".
//
//	scripts*.go    the scripts; steps.go, records.go and requests.go have their steps and claims
//	recording.go   runs a script on a fusedisk; cluster.go starts its nodes
//	states.go      builds the crash states of a recording
//	check.go       starts the nodes on one state; run.go does so for all
//	marks.go       builds a program that notes which place in the code has issued each operation
//	places.go      checks that the scripts reach all places, except those in unreached.txt
//	prove.go       removes and moves each sync; the checks must notice it, except for those in unnoticed.txt
package main
