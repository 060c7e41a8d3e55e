package fusedisk

import (
	"fmt"
	"io/fs"
	"math/bits"
	"time"
)

// Kind is a kind of operation. Kinds are bits, so that a Fault can select several.
type Kind uint

// The kinds of operations. Read, Open, List and Allocate change nothing, and are not recorded.
const (
	Write Kind = 1 << iota
	Truncate
	Sync
	SyncDir
	Create // a file, a directory or a symbolic link
	Link
	Rename
	Remove
	Read
	Open
	List
	Allocate
	Note // an event outside the file system; see Disk.Note

	AllKinds = Note - 1
)

var kindNames = []string{
	"write", "truncate", "sync", "syncdir", "create", "link", "rename", "remove", "read", "open", "list", "allocate",
	"note",
}

func (k Kind) String() string {
	if bits.OnesCount(uint(k)) != 1 || k > Note {
		return fmt.Sprintf("kinds %b", uint(k))
	}
	return kindNames[bits.TrailingZeros(uint(k))]
}

// Inode identifies a file or directory, whatever its names are.
type Inode uint64

// Root is the top directory.
const Root Inode = 1

// Entry is a name in a directory.
type Entry struct {
	Dir  Inode
	Name string
}

// Op is one operation.
type Op struct {
	Kind     Kind
	Inode    Inode
	From, To Entry       // the name that it removes, and the one that it adds
	Mode     fs.FileMode // of Create
	Offset   int64       // of Write; the new size for Truncate
	Data     []byte      // of Write; the target of a symbolic link
	Failed   bool        // a Sync that has lost its data
	Thread   uint32      // the id of the caller
	Time     time.Time
	Note     any

	// Path is relative to the top directory, with slashes. NewPath is the second path of Rename and Link.
	Path, NewPath string
}

func (op Op) String() string {
	switch op.Kind {
	case Write:
		return fmt.Sprintf("write %s: %d bytes at %d", op.Path, len(op.Data), op.Offset)
	case Truncate:
		return fmt.Sprintf("truncate %s to %d", op.Path, op.Offset)
	case Rename, Link:
		return fmt.Sprintf("%v %s to %s", op.Kind, op.Path, op.NewPath)
	case Note:
		return fmt.Sprint("note: ", op.Note)
	}
	return fmt.Sprint(op.Kind, " ", op.Path)
}
