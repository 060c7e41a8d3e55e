//go:build !mutants

package mutant

import "errors"

var errNotBuilt = errors.New("this binary has no mutants: build it with -tags mutants")

// On is always false without the tag mutants: the compiler removes the code that it guards.
func On(string) bool { return false }

// Enable returns an error, because this binary was built without the tag mutants.
func Enable(id string) error { return errNotBuilt }

// IsNone reports whether no mutant is enabled.
func IsNone() bool { return true }
