// Package mutant has switches for historical bugs.
package mutant

// On is false: this test module has no mutants.
func On(string) bool { return false }
