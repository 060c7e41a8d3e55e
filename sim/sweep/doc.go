// Package sweep runs many seeds of the simulator on all cores, and counts what happened in them.
//
//	Spec, Range --> worker processes --verdicts, in the order of the seeds--> Sweep --> summary, JSON, JUnit
//
// The files are:
//
//	spec.go, range.go       what is run, and with which seeds
//	sweep.go                the loop, and which verdicts are failures
//	workers.go              the processes; the seed of a failure runs again in the parent
//	coverage.go, losses.go  where the runs have been; whether a campaign lost as much storage as it should
//	probes.go               how many runs have reached each probe of the node
//	results.go, junit.go    the files of results, which `odradek torture` writes as well
//
// This package is outside the simulation: it reads the real clock, and starts processes.
package sweep
