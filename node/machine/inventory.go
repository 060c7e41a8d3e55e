package machine

import (
	"maps"
	"slices"
)

// Inventory is how the parts of a machine show the simulator, between two steps, what they have counted and what they
// wait for. Production takes none.
type Inventory interface {
	// Account gets a number that is kept up to date, and the result of counting again. They must be equal.
	Account(name string, kept, counted int)
	// Unfinished gets work that must end, even if no client sends anything more. id is comparable, and distinguishes
	// it from other work with the same name.
	Unfinished(name string, id any)
}

// TakeInventory reports the requests to other machines that have no response, and those that wait for metadata.
func (m *Machine) TakeInventory(v Inventory) {
	for _, number := range slices.Sorted(maps.Keys(m.pending)) {
		v.Unfinished("a request to another machine", number)
	}
	if len(m.postponed) > 0 {
		v.Unfinished("a request that waits for metadata", nil)
	}
}
