// Soak runs torture for hours on one cluster of real processes, and fails if the use of a resource does not level
// off. docs/internals/soak.md describes it.
//
//	rounds of torture (run.go) --+
//	visitors (visitors.go) ------+--> three nodes, --> sampler.go --> samples.csv --+--> verdict.go
//	the probe (probe.go) --------+    and a store                                   '--> plot.go
//
// A round is one run of package torture, with one fault. It creates its topics and groups, is judged, and deletes them,
// so that this process never has more than the history of one round. A visitor is a client that works for a moment
// under a new name, and vanishes. The probe is a producer that stays, and measures the latency.
//
// The command "run" does all of it. "report" repeats the verdict and the plot, also while a run goes on.
package main
