package world

import (
	"cmp"
	"errors"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"strings"

	"odradek/faults"
	"odradek/node/env"
)

// Disk simulates the file system of one node, with a page cache. It executes one operation
// at a time; diskQueue decides on their order.
//
//	              Sync, SyncDir
//	cached image --------------> durable image
//	    |                            |
//	 Crash keeps this            PowerCut keeps this, and a random part of the unsynced changes
type Disk struct {
	tree     tree
	files    map[env.FileID]*handle
	rng      *rand.Rand
	failures []faults.Kind
	full     bool

	logDirs   []string
	dirFaults map[string]*dirFaults // by log directory

	limits    Limits
	freeBytes int64 // while the disk is full: bytes that were deleted and can be written again

	// ReusesSpace makes space of deleted files available again on a full disk. Otherwise the
	// disk stays full, as if other programs took the space.
	ReusesSpace bool
}

// handle is an open file.
type handle struct {
	node     *inode
	path     string
	fileType string // "": not known yet
	readOnly bool
	failed   bool // an operation failed; later ones are skipped until env.Reset
}

var errDevice = errors.New("input/output error")

// NewDisk returns an empty disk on which these directories exist and are durable.
func NewDisk(rng *rand.Rand, dirs ...string) *Disk {
	d := &Disk{tree: tree{root: newDir()}, files: map[env.FileID]*handle{}, rng: rng, limits: linuxLimits}
	d.dirFaults = map[string]*dirFaults{}
	for _, dir := range dirs {
		d.tree.mkdir(dir)
		if slices.Contains(LogDirs[:], dir) {
			d.logDirs = append(d.logDirs, dir)
		}
	}
	d.syncTree()
	return d
}

// syncTree makes all directory changes durable.
func (d *Disk) syncTree() {
	for _, c := range d.tree.journal {
		c.makeDurable()
	}
	d.tree.journal = nil
}

// FailNext makes the next operation fail to which a fault of kind k applies (EIOSync, EIOWrite,
// EIORead, EIO).
func (d *Disk) FailNext(k faults.Kind) { d.failures = append(d.failures, k) }

// Heal gives the disk space, and cancels the failures that FailNext has requested.
func (d *Disk) Heal() {
	d.SetFull(false)
	d.failures = nil
}

// SetFull sets whether the disk is full.
func (d *Disk) SetFull(full bool) {
	if full != d.full {
		d.full, d.freeBytes = full, 0
	}
}

// allocate reserves space for a file to grow; it returns false if the disk is full.
func (d *Disk) allocate(bytes int64) bool {
	if d.full && bytes > d.freeBytes {
		return false
	}
	d.release(-bytes)
	return true
}

// release returns the space of deleted data.
func (d *Disk) release(bytes int64) {
	if d.full && d.ReusesSpace {
		d.freeBytes += bytes
	}
}

// size returns the size of a file, or of all files below a directory.
func (n *inode) size() (bytes int64) {
	if n == nil {
		return 0
	}
	bytes = int64(len(n.cached))
	walk(n, "", false, func(_ string, c *inode) { bytes += int64(len(c.cached)) })
	return bytes
}

// diskCapacity is the free space that a disk reports while it is not full.
const diskCapacity = 1 << 40

// free returns the free space in done.Size.
func (d *Disk) free(op *env.Disk, done *env.DiskDone) error {
	if d.tree.find(op.Path, false) == nil {
		return env.ErrNotExist
	}
	done.Size, done.Capacity = diskCapacity, diskCapacity
	if d.full {
		done.Size = d.freeBytes
	} else if d.limits.Space > 0 {
		done.Size = max(d.limits.Space-d.used(), 0)
	}
	return nil
}

// takeFailure reports whether FailNext has requested a failure of kind k or of any operation, and removes it.
func (d *Disk) takeFailure(k faults.Kind) bool { return d.takeExactly(k) || d.takeExactly(faults.EIO) }

// takeExactly reports whether FailNext has requested a failure of kind k, and removes it.
func (d *Disk) takeExactly(k faults.Kind) bool {
	i := slices.Index(d.failures, k)
	if i < 0 {
		return false
	}
	d.failures = slices.Delete(d.failures, i, i+1)
	return true
}

// execute executes one operation, without the faults of its log directory.
func (d *Disk) execute(op *env.Disk) *env.DiskDone {
	done := &env.DiskDone{Op: op.Op, Kind: op.Kind, File: op.File, OnDone: op.OnDone}
	switch op.Kind {
	case env.Nop:
	case env.Open, env.SyncDir, env.Mkdir, env.Rename, env.Remove, env.List, env.FreeSpace:
		done.Err = d.executeOnPath(op, done)
	default:
		done.Err = d.executeOnFile(op, done)
	}
	return done
}

// executeOnPath executes an operation on a path.
func (d *Disk) executeOnPath(op *env.Disk, done *env.DiskDone) error {
	if err := cmp.Or(d.tooLong(op), d.deviceFailure(op)); err != nil {
		return err
	}
	switch op.Kind {
	case env.Open:
		return d.open(op, done)
	case env.SyncDir:
		return d.syncDir(op)
	case env.Mkdir:
		return d.mkdir(op)
	case env.Rename:
		return d.rename(op)
	case env.FreeSpace:
		return d.free(op, done)
	case env.Remove:
		d.release(d.tree.find(op.Path, false).size())
		d.tree.remove(op.Path)
	case env.List:
		return d.list(op, done)
	}
	return nil
}

func (d *Disk) open(op *env.Disk, done *env.DiskDone) error {
	n := d.tree.find(op.Path, false)
	switch {
	case n != nil && op.Flags&env.Create != 0 && op.Flags&env.Exclusive != 0:
		return env.ErrExist
	case n != nil && n.dir:
		return &env.IOError{Kind: op.Kind, Path: op.Path, Err: errors.New("is a directory")}
	case n == nil && op.Flags&env.Create == 0:
		return env.ErrNotExist
	case n == nil && d.full && d.freeBytes == 0:
		return env.ErrNoSpace
	}
	if n == nil {
		dir, name := d.tree.parent(op.Path)
		if dir == nil {
			return env.ErrNotExist
		}
		n = &inode{}
		d.tree.link(dir, name, n)
	}
	d.files[op.File] = &handle{node: n, path: op.Path, readOnly: op.Flags&env.ReadOnly != 0}
	if op.Flags&env.ReadOnly == 0 {
		n.writers++
	}
	done.Size = n.flushedSize()
	return nil
}

// rename renames a file or directory. As in node/host, only a file replaces another one atomically.
func (d *Disk) rename(op *env.Disk) error {
	source, target := d.tree.find(op.Path, false), d.tree.find(op.To, false)
	switch {
	case source == nil:
		return env.ErrNotExist
	case op.Path == op.To:
		return nil
	case strings.HasPrefix(op.To, op.Path+"/") || strings.HasPrefix(op.Path, op.To+"/"):
		return &env.IOError{Kind: op.Kind, Path: op.Path, Err: errors.New("invalid argument")}
	}
	d.release(target.size())
	if target != nil && (target.dir || source.dir) {
		d.tree.remove(op.To)
	}
	if !d.tree.rename(op.Path, op.To) {
		return env.ErrNotExist
	}
	return nil
}

func (d *Disk) syncDir(op *env.Disk) error {
	n := d.tree.find(op.Path, false)
	if n == nil || !n.dir {
		return env.ErrNotExist
	}
	if d.takeFailure(faults.EIOSync) {
		return &env.IOError{Kind: op.Kind, Path: op.Path, Err: errDevice}
	}
	d.tree.sync(n)
	return nil
}

func (d *Disk) mkdir(op *env.Disk) error {
	if d.full && d.freeBytes == 0 && d.tree.find(op.Path, false) == nil {
		return env.ErrNoSpace
	}
	if dir, _ := d.tree.parent(op.Path); dir == nil && !d.isBelowFile(op.Path) {
		return env.ErrNotExist
	}
	if !d.tree.mkdir(op.Path) {
		return env.ErrExist
	}
	return nil
}

// isBelowFile reports whether a file is in the place of one of the directories of a path.
func (d *Disk) isBelowFile(name string) bool {
	parent := path.Dir(name)
	if n := d.tree.find(parent, false); n != nil {
		return !n.dir
	}
	return parent != name && d.isBelowFile(parent)
}

func (d *Disk) list(op *env.Disk, done *env.DiskDone) error {
	n := d.tree.find(op.Path, false)
	if n == nil || !n.dir {
		return env.ErrNotExist
	}
	for _, name := range slices.Sorted(maps.Keys(n.entries)) {
		c := n.entries[name]
		entry := env.Entry{Name: name, Dir: c.dir}
		if name >= op.To {
			entry.Size = c.flushedSize()
		}
		done.Entries = append(done.Entries, entry)
	}
	return nil
}
