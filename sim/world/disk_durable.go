package world

import "odradek/node/env"

// DurableFile is a file in the state that certainly survives a power cut. Data must not be
// changed.
type DurableFile struct {
	Name string
	Data []byte

	node     *inode
	rewrites uint64
}

func durableOf(name string, n *inode) DurableFile { return DurableFile{name, n.durable, n, n.rewrites} }

// Extends reports whether d is the same file as before, and still begins with the same bytes.
// Then everything that was read from before is still true.
func (d DurableFile) Extends(before DurableFile) bool {
	return d.node == before.node && d.rewrites == before.rewrites && len(d.Data) >= len(before.Data)
}

// OverwritesSince returns how many writes and truncations have changed existing bytes, if d is the same file as before.
func (d DurableFile) OverwritesSince(before DurableFile) (count int, isSameFile bool) {
	return int(d.rewrites - before.rewrites), d.node == before.node
}

// EachDurable calls visit for each file of a directory that certainly survives a power cut,
// ordered by name.
func (d *Disk) EachDurable(dir string, visit func(DurableFile)) {
	at := d.tree.find(dir, true)
	if at == nil || !at.dir {
		return
	}
	for _, f := range at.durableFiles.of(at.durableEntries) {
		visit(durableOf(f.name, f.node))
	}
}

// EachWritten calls visit for each file of a directory as processes see it, ordered by name.
func (d *Disk) EachWritten(dir string, visit func(name string, data []byte)) {
	at := d.tree.find(dir, false)
	if at == nil || !at.dir {
		return
	}
	for _, f := range at.files.of(at.entries) {
		visit(f.name, f.node.cached)
	}
}

// FirstUnsynced returns the data of the oldest write to an open file that no sync has covered, or nil.
func (d *Disk) FirstUnsynced(file env.FileID) []byte {
	if h := d.files[file]; h != nil && len(h.node.dirty) > 0 {
		return h.node.dirty[0].data
	}
	return nil
}
