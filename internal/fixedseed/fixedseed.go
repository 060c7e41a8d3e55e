// Package fixedseed makes the rapid tests of a package draw the same cases in every run.
// A test file imports it for this effect alone:
//
//	import _ "odradek/internal/fixedseed"
//
// Other cases are drawn with -rapid.seed=N or RAPID_SEED=N, where 0 means a new seed in
// every run. `make explore` does this with seeds that it prints.
//
// With -short the cases are the same, too. Left to itself, rapid would run a fifth of them
// with half of the steps, too few for tests that count what their cases reached.
//
// A case that fails is not saved, because its seed draws it again. To keep one that every
// later run replays, run the test with -rapid.nofailfile=false and commit the file that
// appears below testdata/rapid.
package fixedseed

import (
	"flag"
	"os"
	"slices"

	_ "pgregory.net/rapid" // registers the flags
)

// init sets the defaults after rapid has registered its flags and before the command line is
// parsed. So a flag on the command line takes precedence.
func init() {
	setDefault("RAPID_SEED", "rapid.seed", "1")
	setDefault("RAPID_NOFAILFILE", "rapid.nofailfile", "true")
	if slices.Contains(os.Args, "-test.short=true") {
		setDefault("RAPID_CHECKS", "rapid.checks", "500")
		setDefault("RAPID_STEPS", "rapid.steps", "60")
	}
}

// setDefault changes the default of a flag of rapid, unless the environment sets the flag.
func setDefault(variable, name, value string) {
	if _, ok := os.LookupEnv(variable); ok {
		return
	}
	if err := flag.Set(name, value); err != nil {
		panic(err) // rapid has renamed its flag, so the tests would draw random cases
	}
}
