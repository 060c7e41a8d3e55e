// Command mutants shows that the tests and the simulator find bugs. A mutant is a bug in the form of a patch,
// in a directory beside this file. The patch is applied to copies, never to the work tree:
//
//	NAME.patch --> copies of the files --go build -overlay--> a test, or ./seeds --> must fail
//	                                       the same program without the patch ----> must pass
//
// A build error or a time limit does not count as a failure. All programs are built with
// no_assertions.diff, so that the checks must find a bug without help from the code that has it.
//
//	mutant.go          the header of a patch: the bug, its source, and what must find it
//	patch.go           applies a diff, also after the file has changed
//	build.go           builds programs with a patch
//	compile_cache.go   avoids compiling the packages that import a patched one
//	trial.go           decides whether a mutant is found
//	run.go             tries many mutants, and prints the results
//	survey.go          runs the same seeds with all mutants, and says why the missed ones were missed
//	switched.go        puts many mutants into one program, each behind a switch
//	table.go           writes results.tsv
//	save.go            writes a patch from the work tree
//
// docs/internals/testing.md says how to run mutants, and how to add one.
package main
