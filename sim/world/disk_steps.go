package world

import (
	"strings"

	"odradek/node/env"
)

// DiskStep is an operation that changes a disk, just before it is carried out.
type DiskStep struct {
	Kind     env.DiskKind
	Path     string // also of an operation on an open file
	FileType string // see fileType; "directory" for the operations that only directories have
}

// reportStep passes an operation to World.OnDiskStep, if it changes the disk.
func (n *Node) reportStep(op *env.Disk) {
	if n.w.OnDiskStep == nil || n.w.violation != nil {
		return
	}
	switch op.Kind {
	case env.Write, env.Sync, env.Truncate:
		if h := n.disk.files[op.File]; h != nil {
			n.w.violation = n.w.OnDiskStep(n, DiskStep{op.Kind, h.path, h.typeOfFile()})
		}
	case env.Open, env.SyncDir, env.Mkdir, env.Rename, env.Remove:
		if op.Kind != env.Open || op.Flags&env.Create != 0 {
			n.w.violation = n.w.OnDiskStep(n, DiskStep{op.Kind, op.Path, n.disk.typeOfTarget(op)})
		}
	}
}

// typeOfFile returns the fileType of the open file.
func (h *handle) typeOfFile() string {
	if h.fileType == "" {
		h.fileType = fileType(h.path)
	}
	return h.fileType
}

// typeOfTarget returns the type of the file of an operation, or "directory".
func (d *Disk) typeOfTarget(op *env.Disk) string {
	switch op.Kind {
	case env.SyncDir, env.Mkdir, env.List, env.FreeSpace:
		return "directory"
	case env.Rename, env.Remove:
		if strings.Count(op.Path, "/") == 2 && d.isDir(op.Path) {
			return "directory"
		}
	}
	if h := d.files[op.File]; op.Path == "" && h != nil {
		return h.typeOfFile()
	}
	return fileType(op.Path)
}

func (d *Disk) isDir(path string) bool {
	n := d.tree.find(path, false)
	return n != nil && n.dir
}

// HasUnsyncedData reports whether a file has writes or truncations that no sync has covered.
func (d *Disk) HasUnsyncedData(path string) bool {
	n := d.tree.find(path, false)
	return n != nil && len(n.dirty) > 0
}

// IsOpenForWriting reports whether the process has the file open that has a path now, and may write to it.
func (d *Disk) IsOpenForWriting(path string) bool {
	n := d.tree.find(path, false)
	return n != nil && n.writers > 0
}
