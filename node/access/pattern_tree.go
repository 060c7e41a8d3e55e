package access

import (
	"slices"
	"strings"
)

// patternTree is a radix tree of the ACLs of one resource type. The ACLs that match a name are on the
// path to that name, so the cost of a decision does not depend on the other ACLs. The wildcard is stored
// as the empty prefix.
//
// Invariant: children[i].label begins with firstBytes[i], and these differ. Each leaf has entries.
type patternTree struct {
	label      string // what the node adds to the name of its parent
	firstBytes []byte
	children   []patternTree
	literals   patternEntries
	prefixes   patternEntries
}

// place returns the name of the ACL's node, and whether it is among the prefixes there.
func (a *ACL) place() (name string, isPrefix bool) {
	if a.Pattern == literal && a.Name == wildcard {
		return "", true
	}
	return a.Name, a.Pattern == prefixed
}

func (t *patternTree) entries(isPrefix bool) *patternEntries {
	if isPrefix {
		return &t.prefixes
	}
	return &t.literals
}

func (t *patternTree) add(e *Entry) {
	rest, isPrefix := e.place()
	for rest != "" {
		t = t.ensureChild(rest)
		rest = rest[len(t.label):]
	}
	t.entries(isPrefix).add(e)
}

// ensureChild returns the child whose label is a prefix of rest. It adds or splits one if necessary.
func (t *patternTree) ensureChild(rest string) *patternTree {
	at := slices.Index(t.firstBytes, rest[0])
	if at < 0 {
		at = len(t.children)
		t.firstBytes, t.children = append(t.firstBytes, rest[0]), append(t.children, patternTree{label: newLabel(rest)})
	}
	child, common := t.children[at], 0
	for common < min(len(rest), len(child.label)) && rest[common] == child.label[common] {
		common++
	}
	if common < len(child.label) {
		child.label = newLabel(child.label[common:])
		t.children[at] = patternTree{
			label: newLabel(rest[:common]), firstBytes: []byte{child.label[0]}, children: []patternTree{child},
		}
	}
	return &t.children[at]
}

// newLabel returns a copy of a part of a name. Labels are short, so their copies need less cache than the names.
func newLabel(part string) string { return strings.Clone(part) }

// remove removes an entry that is in the tree.
func (t *patternTree) remove(e *Entry) {
	name, isPrefix := e.place()
	t.removeAt(name, isPrefix, e)
}

func (t *patternTree) removeAt(rest string, isPrefix bool, e *Entry) {
	if rest == "" {
		t.entries(isPrefix).remove(e)
		return
	}
	at := slices.Index(t.firstBytes, rest[0])
	child := &t.children[at]
	child.removeAt(rest[len(child.label):], isPrefix, e)
	if len(child.children)+len(child.literals.all)+len(child.prefixes.all) == 0 {
		t.firstBytes, t.children = slices.Delete(t.firstBytes, at, at+1), slices.Delete(t.children, at, at+1)
	}
}

// visit calls do with the entries of each pattern that matches a name, from the widest pattern on.
func (t *patternTree) visit(name string, withLiterals bool, do func(*patternEntries)) {
	for {
		if len(t.prefixes.all) > 0 {
			do(&t.prefixes)
		}
		if name == "" {
			break
		}
		at := slices.Index(t.firstBytes, name[0])
		if at < 0 || !t.children[at].continues(name) {
			return
		}
		t = &t.children[at]
		name = name[len(t.label):]
	}
	if withLiterals && len(t.literals.all) > 0 {
		do(&t.literals)
	}
}

// continues reports whether a name begins with the label. The first byte is known to match, so the many
// labels of one byte are not read from memory.
func (t *patternTree) continues(name string) bool {
	return len(t.label) == 1 || strings.HasPrefix(name, t.label)
}
