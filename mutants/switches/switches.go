// Package switches turns mutants on in a program that contains many of them. The command mutants writes the code that
// uses these variables into copies of the node's files: see mutants/switched.go.
package switches

// Limit is the largest number of mutants in one program.
const Limit = 4096

// IsOn holds, by the number of a mutant, whether its code runs in place of the original.
var IsOn [Limit]bool

// IsReached holds, by the number of a mutant, whether a statement has run that it would change.
var IsReached [Limit]bool
