package meta

import "slices"

// topicNameIndex is a sorted list of topic names with cheap changes. New names are
// collected separately, and merged when the list is read. Names of removed topics stay
// until compact removes them; readers skip them.
type topicNameIndex struct {
	merged       []string // the names when the list was last read; ascending, without duplicates
	added        []string // names added since then
	removedCount int      // removed topics whose names are still here
}

func (n *topicNameIndex) add(name string) { n.added = append(n.added, name) }
func (n *topicNameIndex) remove()         { n.removedCount++ }

// sorted returns the names, which may include those of removed topics.
func (n *topicNameIndex) sorted() []string {
	if len(n.added) > 0 {
		slices.Sort(n.added)
		n.merged = merge(n.merged, n.added)
		n.added = n.added[:0]
	}
	return n.merged
}

// compact removes the names of removed topics once they are half of the list.
func (n *topicNameIndex) compact(alive func(string) bool) {
	if 2*n.removedCount <= len(n.merged)+len(n.added) {
		return
	}
	isRemoved := func(name string) bool { return !alive(name) }
	n.merged = slices.DeleteFunc(n.merged, isRemoved)
	n.added = slices.DeleteFunc(n.added, isRemoved)
	n.removedCount = 0
}

// merge returns the union of two ascending lists, ascending and without duplicates.
func merge(a, b []string) []string {
	all := make([]string, 0, len(a)+len(b))
	for len(a) > 0 || len(b) > 0 {
		next := &a
		if len(a) == 0 || (len(b) > 0 && b[0] < a[0]) {
			next = &b
		}
		if name := (*next)[0]; len(all) == 0 || all[len(all)-1] != name {
			all = append(all, name)
		}
		*next = (*next)[1:]
	}
	return all
}
