// Package exemption lists where the simulator skips or weakens a check, discards an alarm, or avoids a fault or a
// request that would cause one.
//
//	covered.go    exemptions that a sentence of design.md or missing.md in docs allows, with that sentence
//	uncovered.go  exemptions without one: limits that were documented only later
//
//	a check --World.Exempts--> Set of the run --> sim.Verdict --> a sweep counts the runs of each
//
// A precondition is no exemption: a run without transactions has no check of transactions. Neither is the time that
// a check waits for a result, or a model that admits both outcomes of a request without a response.
package exemption
