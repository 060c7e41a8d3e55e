package world

import (
	"errors"

	"odradek/faults"
	"odradek/node/env"
)

// Limits are the limits of a file system and of a process that uses it. 0 means no limit.
type Limits struct {
	Name  int   // bytes of a file name
	Path  int   // bytes of a path
	Open  int   // open files
	Space int64 // bytes of all files
}

// linuxLimits are the limits of a disk unless SetLimits changes them.
var linuxLimits = Limits{Name: 255, Path: 4096}

var errNameTooLong = errors.New("file name too long")

// SetLimits replaces the limits of the disk.
func (d *Disk) SetLimits(l Limits) { d.limits = l }

// limit sets the limit of a fault, which counts from what is in use now.
func (d *Disk) limit(f faults.Fault) {
	if f.Kind == faults.FileLimit {
		d.limits.Open = len(d.files) + int(f.Bit)
	} else {
		d.limits.Space = d.used() + int64(f.Bit)
	}
}

// lacksDescriptor reports whether an operation would exceed the limit of open files.
func (d *Disk) lacksDescriptor(op *env.Disk) bool {
	return op.Kind == env.Open && d.limits.Open > 0 && len(d.files) >= d.limits.Open
}

// tooLong returns an error if a path of an operation exceeds the limits.
func (d *Disk) tooLong(op *env.Disk) error {
	for _, path := range []string{op.Path, op.To} {
		long := d.limits.Path > 0 && len(path) >= d.limits.Path // the limit includes the terminating zero
		for name, rest := cutName(path); name != ""; name, rest = cutName(rest) {
			long = long || (d.limits.Name > 0 && len(name) > d.limits.Name)
		}
		if long {
			return &env.IOError{Kind: op.Kind, Path: path, Err: errNameTooLong}
		}
	}
	return nil
}

// fits reports whether a file can grow to a size within the limit of space.
func (d *Disk) fits(n *inode, size int64) bool {
	more := size - int64(len(n.cached))
	return more <= 0 || d.limits.Space == 0 || d.used()+more <= d.limits.Space
}

// used returns the size of all files that have a name.
func (d *Disk) used() (bytes int64) {
	walk(d.tree.root, "", false, func(_ string, n *inode) { bytes += int64(len(n.cached)) })
	return bytes
}
