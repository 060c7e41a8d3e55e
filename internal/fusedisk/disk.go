package fusedisk

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// ErrCannotMount means that this machine or this user cannot mount a Disk.
var ErrCannotMount = errors.New("cannot mount a FUSE file system (this needs Linux, root and /dev/fuse)")

// Options are the options of Mount.
type Options struct {
	// State is the initial contents, which the Disk copies. The default is the contents of the directory.
	State *State
	// Record keeps all operations for Log.
	Record bool
}

// Disk is a mounted State. Its methods are safe for concurrent use, except for PowerCut and Unmount with each other.
type Disk struct {
	dir     string
	records bool
	unmount func() error // nil: not mounted

	mu     sync.Mutex
	state  *State
	log    []Op
	faults []*ActiveFault
}

// Mount mounts a Disk on a directory, whose own files are hidden meanwhile and do not change. The caller must call
// Unmount. If a killed process has left a mount on the directory, Mount removes it.
func Mount(dir string, options Options) (d *Disk, err error) {
	removeDeadMount(dir)
	d = &Disk{dir: dir, records: options.Record}
	if options.State != nil {
		d.state = options.State.Clone()
	} else {
		d.state, err = Load(dir)
	}
	if err == nil {
		d.unmount, err = d.mount()
	}
	if err != nil {
		return nil, err
	}
	return d, nil
}

// Dir returns the directory on which the Disk is mounted.
func (d *Disk) Dir() string { return d.dir }

// Unmount removes all faults and the mount, even if files are open: their operations then fail. State and Log
// remain usable. A second call does nothing.
func (d *Disk) Unmount() error {
	d.Heal()
	unmount := d.unmount
	if unmount == nil {
		return nil
	}
	d.unmount = nil
	return unmount()
}

// PowerCut loses unsynced data and names, removes all faults, and begins a new log. Kill the processes that use the
// Disk first.
func (d *Disk) PowerCut(cut Cut) (err error) {
	if err := d.Unmount(); err != nil {
		return err
	}
	d.mu.Lock()
	d.state, d.log = d.state.After(cut), nil
	d.mu.Unlock()
	d.unmount, err = d.mount()
	return err
}

// State returns a copy of the current contents.
func (d *Disk) State() *State {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.state.Clone()
}

// Log returns the operations that changed or synced something, and the notes, in the order in which they happened.
// The caller must not change it.
func (d *Disk) Log() []Op {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clip(d.log)
}

// Note adds an event to the log, such as an acknowledgement.
func (d *Disk) Note(event any) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.apply(Op{Kind: Note, Note: event})
}

// apply carries out and records an operation. The caller holds d.mu.
func (d *Disk) apply(op Op) {
	op.Time = time.Now()
	d.state.Apply(op)
	if d.records {
		d.log = append(d.log, op)
	}
}

// FlipBit flips one bit, in memory and on disk. The seed selects a file among those for whose paths match returns
// true, and the bit. The change is not in the log.
func (d *Disk) FlipBit(seed uint64, match func(path string) bool) (path string, offset int64, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	var paths []string
	var files []*inode
	d.state.walk(Root, "", func(path string, n *inode) {
		if n.mode.IsRegular() && n.data.size > 0 && match(path) {
			paths, files = append(paths, path), append(files, n)
		}
	})
	if len(files) == 0 {
		return "", 0, fmt.Errorf("%s has no matching file with data in which to flip a bit", d.dir)
	}
	random := rand.New(rand.NewPCG(seed, 0))
	i := random.IntN(len(files))
	n := files[i]
	offset = random.Int64N(n.data.size)
	flipped := n.data.read(make([]byte, 1), offset)
	flipped[0] ^= 1 << random.IntN(8)
	n.data.write(flipped, offset)
	if offset < n.durableData.size {
		n.durableData.write(flipped, offset)
	}
	if len(n.pending) > 0 {
		n.pending = append(n.pending, Op{Kind: Write, Offset: offset, Data: flipped})
	}
	return paths[i], offset, nil
}
