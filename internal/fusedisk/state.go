package fusedisk

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"time"
)

// State is a file system as programs see it, and the part of it that is durable. It is not safe for concurrent use.
type State struct {
	inodes       map[Inode]*inode
	lastInode    Inode
	pendingNames []Op // changes of names that are not durable, in order
}

// inode is a file, a directory or a symbolic link.
type inode struct {
	mode     fs.FileMode
	modified time.Time
	links    int
	lastName Entry

	data, durableData       content
	pending                 []Op // writes and truncations since the last sync
	entries, durableEntries map[string]Inode
}

// NewState returns an empty file system.
func NewState() *State {
	return &State{inodes: map[Inode]*inode{Root: newInode(fs.ModeDir|0o755, time.Now())}, lastInode: Root}
}

func newInode(mode fs.FileMode, modified time.Time) *inode {
	n := &inode{mode: mode, modified: modified}
	if mode.IsDir() {
		n.entries, n.durableEntries = map[string]Inode{}, map[string]Inode{}
	}
	return n
}

// Apply carries out an operation. It must be from the log of a Disk that began with an equal State.
func (s *State) Apply(op Op) {
	n := s.inodes[op.Inode]
	switch op.Kind {
	case Write, Truncate:
		n.data.apply(op)
		n.pending, n.modified = append(n.pending, op), op.Time
	case Sync:
		n.sync(op.Failed)
	case SyncDir:
		s.syncDir(op.Inode)
	case Create:
		n = newInode(op.Mode, op.Time)
		n.data.write(op.Data, 0)
		n.durableData.write(op.Data, 0)
		s.inodes[op.Inode], s.lastInode = n, max(s.lastInode, op.Inode)
		s.changeNames(op)
	case Link, Rename, Remove:
		s.changeNames(op)
	}
}

func (n *inode) sync(failed bool) {
	if !failed {
		for _, op := range n.pending {
			n.durableData.apply(op)
		}
		if n.durableData.size != n.data.size { // after a failed sync
			n.durableData.truncate(n.data.size)
		}
	}
	n.pending = nil
}

func (s *State) changeNames(op Op) {
	for _, entry := range op.entries() {
		dir := s.inodes[entry.Dir]
		if old, found := dir.entries[entry.Name]; found {
			s.inodes[old].links--
		}
		dir.modified = op.Time
	}
	if op.To != (Entry{}) {
		s.inodes[op.Inode].links++
		s.inodes[op.Inode].lastName = op.To
	}
	op.changeEntries(func(dir Inode) map[string]Inode { return s.inodes[dir].entries })
	s.pendingNames = append(s.pendingNames, op)
}

// entries returns the names that the operation changes.
func (op Op) entries() []Entry {
	return slices.DeleteFunc([]Entry{op.From, op.To}, func(e Entry) bool { return e == Entry{} })
}

func (op Op) changeEntries(entriesOf func(dir Inode) map[string]Inode) {
	if op.From != (Entry{}) {
		delete(entriesOf(op.From.Dir), op.From.Name)
	}
	if op.To != (Entry{}) {
		entriesOf(op.To.Dir)[op.To.Name] = op.Inode
	}
}

// syncDir makes the changes of a directory durable. A rename between two directories takes with it the earlier
// changes of its name in the other one.
func (s *State) syncDir(dir Inode) {
	needed := map[Entry]bool{}
	isNeeded := func(e Entry) bool { return e.Dir == dir || needed[e] }
	durable := make([]bool, len(s.pendingNames))
	for i, op := range slices.Backward(s.pendingNames) {
		if slices.ContainsFunc(op.entries(), isNeeded) {
			durable[i], needed[op.From], needed[op.To] = true, true, true
		}
	}
	var left []Op
	for i, op := range s.pendingNames {
		if durable[i] {
			op.changeEntries(func(dir Inode) map[string]Inode { return s.inodes[dir].durableEntries })
		} else {
			left = append(left, op)
		}
	}
	s.pendingNames = left
}

// Unsynced returns the number of operations that a power cut may undo, without the writes to removed files.
func (s *State) Unsynced() int {
	count := len(s.pendingNames)
	for _, n := range s.inodes {
		if n.links > 0 {
			count += len(n.pending)
		}
	}
	return count
}

// Clone returns an independent copy.
func (s *State) Clone() *State {
	clone := &State{inodes: map[Inode]*inode{}, lastInode: s.lastInode, pendingNames: slices.Clone(s.pendingNames)}
	for id, n := range s.inodes {
		c := *n
		c.data, c.durableData, c.pending = n.data.clone(), n.durableData.clone(), slices.Clone(n.pending)
		c.entries, c.durableEntries = maps.Clone(n.entries), maps.Clone(n.durableEntries)
		clone.inodes[id] = &c
	}
	return clone
}

// path returns the name that an inode got last.
func (s *State) path(id Inode) string {
	if id == Root {
		return "."
	}
	return s.entryPath(s.inodes[id].lastName)
}

func (s *State) entryPath(e Entry) string { return path.Join(s.path(e.Dir), e.Name) }

// walk calls visit for all that has a name: in the order of the names, and for a directory before its entries.
func (s *State) walk(dir Inode, prefix string, visit func(path string, n *inode)) {
	entries := s.inodes[dir].entries
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		visit(prefix+name, s.inodes[entries[name]])
		s.walk(entries[name], prefix+name+"/", visit)
	}
}
