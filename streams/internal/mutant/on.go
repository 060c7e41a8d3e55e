//go:build streams_mutants

package mutant

// Active is the mutant that is enabled; "" for none.
var Active string
