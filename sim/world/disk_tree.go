package world

import (
	"maps"
	"slices"
	"strings"
)

// tree holds the directories of a disk. All entries that one operation changes form one record
// of the journal, so that a rename survives a power cut as a whole or not at all.
type tree struct {
	root    *inode
	journal []dirChange // changes that are not durable yet, in order
}

// dirChange is a set of directory changes that become durable together.
type dirChange []entryChange

// entryChange sets one entry of a directory; a nil child removes it.
type entryChange struct {
	dir   *inode
	name  string
	child *inode
}

// cutName returns the first name in a path, or "" if it has none, and the rest of the path.
func cutName(path string) (name, rest string) {
	name, rest, _ = strings.Cut(strings.TrimLeft(path, "/"), "/")
	return name, rest
}

// namedFile is a file in a directory.
type namedFile struct {
	name string
	node *inode
}

// fileList caches the files of a directory, ordered by name. The invariants list them after most steps.
type fileList struct {
	files   []namedFile
	isValid bool
}

// of returns the files among the entries of the directory.
func (l *fileList) of(entries map[string]*inode) []namedFile {
	if !l.isValid {
		l.files, l.isValid = make([]namedFile, 0, len(entries)), true
		for _, name := range slices.Sorted(maps.Keys(entries)) {
			if n := entries[name]; !n.dir {
				l.files = append(l.files, namedFile{name, n})
			}
		}
	}
	return l.files
}

// setEntry sets a directory entry; a nil child removes it.
func setEntry(entries map[string]*inode, name string, child *inode) {
	if child == nil {
		delete(entries, name)
		return
	}
	entries[name] = child
}

// find returns the file or directory at a path, in the cached or in the durable state; nil if
// there is none.
func (t *tree) find(path string, durable bool) *inode {
	at := t.root
	for name, rest := cutName(path); name != ""; name, rest = cutName(rest) {
		entries := at.entries
		if durable {
			entries = at.durableEntries
		}
		at = entries[name]
		if at == nil {
			return nil
		}
	}
	return at
}

// parent returns the directory that contains a path, and the last name of the path. The
// directory is nil if it does not exist.
func (t *tree) parent(path string) (*inode, string) {
	path = strings.TrimRight(path, "/")
	last := strings.LastIndexByte(path, '/') + 1
	dir := t.find(path[:last], false)
	if path == "" || dir == nil || !dir.dir {
		return nil, ""
	}
	return dir, path[last:]
}

// commit applies a change to the cached state and adds it to the journal.
func (t *tree) commit(c dirChange) {
	for _, e := range c {
		setEntry(e.dir.entries, e.name, e.child)
		e.dir.files.isValid = false
	}
	t.journal = append(t.journal, c)
}

// link sets one entry of a directory.
func (t *tree) link(dir *inode, name string, child *inode) {
	t.commit(dirChange{{dir, name, child}})
}

// mkdir creates a directory and its missing parents. It returns false if a file is in the way.
func (t *tree) mkdir(path string) bool {
	at := t.root
	for name, rest := cutName(path); name != ""; name, rest = cutName(rest) {
		child := at.entries[name]
		if child == nil {
			child = newDir()
			t.link(at, name, child)
		}
		at = child
		if !at.dir {
			return false
		}
	}
	return true
}

// rename moves an entry, in one record of the journal. It returns false if the source or the
// target directory does not exist.
func (t *tree) rename(from, to string) bool {
	a, x := t.parent(from)
	b, y := t.parent(to)
	if a == nil || b == nil || a.entries[x] == nil {
		return false
	}
	if a != b || x != y {
		t.commit(dirChange{{b, y, a.entries[x]}, {a, x, nil}})
	}
	return true
}

// remove removes a path and everything below it, each in its own record of the journal.
func (t *tree) remove(path string) {
	dir, name := t.parent(path)
	if dir == nil || dir.entries[name] == nil {
		return
	}
	t.clear(dir.entries[name])
	t.link(dir, name, nil)
}

// clear removes everything below a directory.
func (t *tree) clear(dir *inode) {
	for _, name := range slices.Sorted(maps.Keys(dir.entries)) {
		t.clear(dir.entries[name])
		t.link(dir, name, nil)
	}
}

// sync makes the changes of a directory durable. Earlier changes of other directories that
// belong to the same operations become durable, too, so that the order of changes is preserved.
func (t *tree) sync(dir *inode) {
	touched := []*inode{dir}
	chosen := make([]bool, len(t.journal))
	for i, c := range slices.Backward(t.journal) {
		chosen[i] = slices.ContainsFunc(c, func(e entryChange) bool { return slices.Contains(touched, e.dir) })
		for _, e := range c {
			if chosen[i] && !slices.Contains(touched, e.dir) {
				touched = append(touched, e.dir)
			}
		}
	}
	rest := t.journal[:0]
	for i, c := range t.journal {
		if chosen[i] {
			c.makeDurable()
		} else {
			rest = append(rest, c)
		}
	}
	t.journal = rest
}

// makeDurable applies the change to the durable state.
func (c dirChange) makeDurable() {
	for _, e := range c {
		setEntry(e.dir.durableEntries, e.name, e.child)
		e.dir.durableFiles.isValid = false
	}
}

// walk calls visit for each file and directory below a directory, once each, ordered by path.
func walk(dir *inode, prefix string, durable bool, visit func(path string, n *inode)) {
	entries := dir.entries
	if durable {
		entries = dir.durableEntries
	}
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		child := entries[name]
		visit(prefix+name, child)
		if child.dir {
			walk(child, prefix+name+"/", durable, visit)
		}
	}
}
