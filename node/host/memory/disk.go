package memory

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"odradek/node/env"
	"odradek/node/host"
)

// Disk implements host.FileSystem in memory.
type Disk struct {
	mu    sync.Mutex
	files map[string]*file // by path
}

// New returns an empty disk.
func New() *Disk { return &Disk{files: map[string]*file{}} }

// Open opens or creates a file. Errors are those of package io/fs.
func (d *Disk) Open(name string, flags int) (host.File, int64, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	name = path.Clean(name)
	f := d.files[name]
	switch {
	case f != nil && f.dir:
		return nil, 0, fs.ErrInvalid
	case f != nil && flags&env.Exclusive != 0:
		return nil, 0, fs.ErrExist
	case f == nil && (flags&env.Create == 0 || !d.isDir(path.Dir(name))):
		return nil, 0, fs.ErrNotExist
	case f == nil:
		f = &file{}
		d.files[name] = f
	}
	size, err := f.Size()
	return f, size, err
}

func (d *Disk) isDir(name string) bool {
	f := d.files[name]
	return name == "." || name == "/" || (f != nil && f.dir)
}

// SyncDir does nothing.
func (d *Disk) SyncDir(string) error { return nil }

// Mkdir creates a directory and its missing parents.
func (d *Disk) Mkdir(name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for name = path.Clean(name); !d.isDir(name); name = path.Dir(name) {
		if d.files[name] != nil {
			return fs.ErrExist
		}
		d.files[name] = &file{dir: true}
	}
	return nil
}

// Rename moves a file or a directory, and replaces what is at the new path.
func (d *Disk) Rename(from, to string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	from, to = path.Clean(from), path.Clean(to)
	if d.files[from] == nil {
		return fs.ErrNotExist
	}
	d.remove(to)
	for _, name := range d.subtree(from) {
		d.files[to+strings.TrimPrefix(name, from)] = d.files[name]
		delete(d.files, name)
	}
	return nil
}

// Remove removes a file or a directory with its content. Open files remain usable until they are
// closed.
func (d *Disk) Remove(name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.remove(path.Clean(name))
	return nil
}

func (d *Disk) remove(name string) {
	for _, one := range d.subtree(name) {
		delete(d.files, one)
	}
}

// subtree returns name and all paths below it.
func (d *Disk) subtree(name string) (all []string) {
	for one := range d.files {
		if one == name || strings.HasPrefix(one, name+"/") {
			all = append(all, one)
		}
	}
	return all
}

// List returns the entries of a directory, sorted by name.
func (d *Disk) List(dir, _ string) (entries []env.Entry, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	dir = path.Clean(dir)
	if !d.isDir(dir) {
		return nil, fs.ErrNotExist
	}
	for _, name := range slices.Sorted(maps.Keys(d.files)) {
		if path.Dir(name) == dir && name != dir {
			f := d.files[name]
			size, _ := f.Size()
			entries = append(entries, env.Entry{Name: path.Base(name), Dir: f.dir, Size: size})
		}
	}
	return entries, nil
}

// PowerCut returns each file to its content at its last Sync. No node may be using the disk.
func (d *Disk) PowerCut() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, f := range d.files {
		f.dropUnsynced()
	}
}

// Free returns a large constant.
func (d *Disk) Free(string) (free, capacity int64, err error) { return 1 << 40, 1 << 40, nil }
