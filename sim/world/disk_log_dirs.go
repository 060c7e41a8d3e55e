package world

import (
	"bytes"
	"maps"
	"slices"

	"odradek/faults"
	"odradek/node/env"
)

// LogDirs are the paths of a node's first, second and third log directory. Each can fail or fill up alone, as if it
// had a disk of its own.
var LogDirs = [...]string{DataDir, "/data2", "/data3"}

// dirFaults is the state of a log directory with faults, which may overlap.
type dirFaults struct {
	failing, filling, hanging int   // numbers of faults
	freeBytes                 int64 // as Disk.freeBytes
}

// LogDirs returns the log directories with which the disk was created.
func (d *Disk) LogDirs() []string { return d.logDirs }

// AnyLogDirHas reports whether a disk with several log directories has a file or directory in one of them whose name
// matches.
func (d *Disk) AnyLogDirHas(matches func(name string) bool) bool {
	return len(d.logDirs) > 1 && slices.ContainsFunc(d.logDirs, func(dir string) bool {
		at := d.tree.find(dir, false)
		return at != nil && slices.ContainsFunc(slices.Sorted(maps.Keys(at.entries)), matches)
	})
}

// LogDirOf returns the first log directory that has the directory of a partition; DataDir if none has.
func (d *Disk) LogDirOf(partition string) string {
	for _, dir := range d.logDirs {
		if len(d.logDirs) > 1 && d.tree.find(dir+"/"+partition, false) != nil {
			return dir
		}
	}
	return DataDir
}

// AssignedLogDirOf is like LogDirOf, but prefers the log directory with an id: another one may have an old copy.
func (d *Disk) AssignedLogDirOf(partition string, id env.UUID) string {
	if len(d.logDirs) < 2 {
		return DataDir
	}
	text := []byte(id.String()) // parsing the files would make runs slow
	for _, dir := range d.logDirs {
		if n := d.tree.find(dir+"/meta.properties", false); n != nil && bytes.Contains(n.cached, text) {
			return dir
		}
	}
	return d.LogDirOf(partition)
}

// IsFailing reports whether the operations in a log directory fail or hang.
func (d *Disk) IsFailing(dir string) bool {
	return d.isHanging(dir) || (d.dirFaults[dir] != nil && d.dirFaults[dir].failing > 0)
}

func (d *Disk) isHanging(dir string) bool {
	return d.dirFaults[dir] != nil && d.dirFaults[dir].hanging > 0
}

// dirOf returns the directory below the root in which an operation is.
func (d *Disk) dirOf(op *env.Disk) string {
	name, _ := cutName(d.pathOf(op))
	return "/" + name
}

// changeDirFaults begins (1) or ends (-1) a fault of a log directory.
func (d *Disk) changeDirFaults(f faults.Fault, change int) {
	if len(d.logDirs) == 0 {
		return
	}
	dir := d.logDirs[f.Bit%uint64(len(d.logDirs))]
	if d.dirFaults[dir] == nil {
		d.dirFaults[dir] = &dirFaults{}
	}
	x := d.dirFaults[dir]
	if f.Kind == faults.DirFail {
		x.failing += change
		return
	}
	if f.Kind == faults.DirHang {
		x.hanging += change
		return
	}
	x.filling += change
	if x.filling == 0 {
		x.freeBytes = 0
	}
}

// Do executes one operation and returns its result.
func (d *Disk) Do(op *env.Disk) *env.DiskDone {
	if len(d.dirFaults) == 0 {
		return d.execute(op)
	}
	x := d.dirFaults[d.dirOf(op)]
	switch {
	case x == nil:
	case x.failing > 0:
		pending := d.failures
		d.failures = []faults.Kind{faults.EIO}
		defer func() { d.failures = pending }()
	case x.filling > 0:
		full, freeBytes := d.full, d.freeBytes
		d.full, d.freeBytes = true, x.freeBytes
		defer func() { x.freeBytes, d.full, d.freeBytes = d.freeBytes, full, freeBytes }()
	}
	return d.execute(op)
}

// isLogDir reports whether a name in the root directory is that of a log directory.
func isLogDir(name string) bool { return slices.Contains(LogDirs[:], "/"+name) }
