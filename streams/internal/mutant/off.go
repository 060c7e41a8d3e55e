//go:build !streams_mutants

package mutant

// Active is constant, so the compiler removes the code of all mutants.
const Active = ""
