package world

import (
	"maps"
	"math/rand/v2"
	"slices"

	"odradek/faults"
)

// CopyDir returns a new disk with one directory of a log directory, as the end of the process would leave it. What is
// not synced here is not synced there, so that a power cut of the copy has the results that it could have here.
func (d *Disk) CopyDir(rng *rand.Rand, dir string) *Disk {
	copied := NewDisk(rng, parentDir(dir))
	parent, name := d.tree.parent(dir)
	if parent == nil {
		return copied
	}
	c := copier{rng: rng, copies: map[*inode]*inode{}}
	own, _ := copied.tree.parent(dir)
	setEntry(own.entries, name, c.copy(parent.entries[name]))
	setEntry(own.durableEntries, name, c.copy(parent.durableEntries[name]))
	for _, change := range d.tree.journal {
		var kept dirChange
		for _, e := range change {
			if e.dir == parent && e.name == name {
				kept = append(kept, entryChange{own, name, c.copy(e.child)})
			} else if in := c.copies[e.dir]; in != nil {
				kept = append(kept, entryChange{in, e.name, c.copy(e.child)})
			}
		}
		if kept != nil {
			copied.tree.journal = append(copied.tree.journal, kept)
		}
	}
	return copied
}

// copier copies files and directories, each only once.
type copier struct {
	rng    *rand.Rand
	copies map[*inode]*inode
}

// copy returns the copy of a file or directory, or nil for nil.
func (c copier) copy(n *inode) *inode {
	switch {
	case n == nil || c.copies[n] != nil:
	case n.dir:
		own := newDir()
		c.copies[n] = own
		for _, name := range slices.Sorted(maps.Keys(n.entries)) {
			own.entries[name] = c.copy(n.entries[name])
		}
		for _, f := range n.durableFiles.of(n.durableEntries) {
			own.durableEntries[f.name] = c.copy(f.node)
		}
	default:
		c.copies[n] = n.clone()
		c.copies[n].dropLazyWrites(c.rng)
	}
	return c.copies[n]
}

// clone returns a file with the same states, and bytes of its own.
func (n *inode) clone() *inode {
	own := &inode{cached: slices.Clone(n.cached), lazyWrites: n.lazyWrites}
	own.durable = own.cached
	if n.diverged || len(n.dirty) > 0 {
		own.diverged, own.durable = true, slices.Clone(n.durable)
	}
	for _, c := range n.dirty {
		own.dirty = append(own.dirty, change{c.off, slices.Clone(c.data)})
	}
	return own
}

// DamagePath deletes, cuts, empties or restores a file or directory, as a fault does. number says how much a cut
// keeps. older is the disk from which it is restored, and must have the path.
func (d *Disk) DamagePath(action faults.Action, path string, number uint64, older *Disk) {
	var copy *inode
	if action == faults.Restore {
		copy = older.tree.root
	}
	d.damagePath(action, path, number, copy)
	if n := d.tree.find(path, false); n != nil && !n.dir {
		n.sync()
	}
	d.syncTree()
}
