//go:build mutants

package mutant

var active string

// On reports whether the mutant with this id is enabled in this process.
func On(id string) bool { return id == active }

// Enable enables one mutant for the rest of the process, and disables the others; "" disables all.
// It must not be called while a simulation runs.
func Enable(id string) error {
	active = id
	return nil
}

// IsNone reports whether no mutant is enabled.
func IsNone() bool { return active == "" }
