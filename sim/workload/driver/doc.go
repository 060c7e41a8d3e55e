// Package driver takes the workloads of a run through their phases (phases.go), and checks the cluster as a whole:
//
//	Setup -> Start -> Work -> faults end -> WaitIdle -> BeforeRestart -> Resume -> Finish -> CheckStable -> Check
//
// It is the only package that knows the clients of all workloads, and connects those that build on others
// (workloads.go). It plays the rounds of a long run (rounds.go), and checks latency in a quiet cluster (latency.go)
// and progress during an outage (progress.go). After a restore, another Driver continues (generations.go).
package driver
