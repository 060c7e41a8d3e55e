// Package probe names rare conditions in a node that some simulated run must reach. FoundationDB calls them code
// probes, and Antithesis "sometimes" assertions. Coverage shows that a statement has run. A probe shows that two things
// have happened together:
//
//	probe.When(l.truncating, "partition: a replica is elected while it truncates its log")
//
// A name is a string literal: the package, a colon, and a sentence. After adding one, update the list of all names:
//
//	go test ./sim/sweep -run Probes -write
//
// In production there is no observer, so that a probe costs its condition and one comparison. Keep the condition
// cheap, and free of side effects.
package probe

// observer is nil in production. A process simulates one run at a time.
var observer func(name string)

// Observe lets a function get the name of each probe that is reached, until it is called with nil. It returns the
// previous function.
func Observe(f func(name string)) (previous func(name string)) {
	previous, observer = observer, f
	return previous
}

// Reach reports that a node has reached a condition.
func Reach(name string) { When(true, name) }

// When reports that a node has reached a condition, if that holds.
func When(holds bool, name string) {
	if observer != nil && holds {
		observer(name)
	}
}
