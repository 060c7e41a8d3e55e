package env

import (
	"errors"
	"fmt"
)

// OpID identifies a disk operation of a node. It is never reused within a process; 0 means none.
type OpID uint64

// DiskKind is the type of a disk operation.
type DiskKind uint8

// Disk operations. Those on one file are completed in the order in which they were emitted. There
// is no other order between operations, except for that given by Disk.After.
const (
	Nop       DiskKind = iota // completes at once, but as a later event: lets other events be handled in between
	Open                      // Path, Flags -> Size. The machine sets File (Outbox.NewFile)
	Close                     // File. Replies that still send a range of the file keep it open
	Read                      // File, Off, Len -> Data (shorter at the end of the file)
	Write                     // File, Off, Data
	Sync                      // File: makes all earlier writes and truncations of the file durable
	Truncate                  // File, Off: the new size
	Reset                     // File: allows writes again after a failure (see ErrSkipped)
	SyncDir                   // Path: makes the entries of the directory durable
	Mkdir                     // Path. The parent must exist; an existing directory is not an error
	Rename                    // Path, To. Files and directories; replaces To, atomically only if both are files
	Remove                    // Path, with everything in it; a missing path is not an error
	List                      // Path, To -> Entries. Files whose names sort before To get no size, which is faster
	FreeSpace                 // Path of a directory -> Size, Capacity: free and all bytes of its disk
)

// Flags of Open.
const (
	Existing  = 0      // the file must exist, else ErrNotExist; for reading and writing
	Create    = 1 << 0 // creates the file if it is missing
	Exclusive = 1 << 1 // with Create: ErrExist if the file exists
	ReadOnly  = 1 << 2
)

// Disk is the effect of one disk operation. The event DiskDone reports its completion.
type Disk struct {
	Op    OpID // set by Outbox.Disk
	Kind  DiskKind
	File  FileID
	Path  string // separated by slashes, in one of the log directories
	To    string // new path of a Rename; for List see there
	Off   int64
	Len   int
	Flags int
	// Write: must not be modified until the operation is complete. Read: empty; the result may use its capacity.
	// After ErrAbandoned it must never be used again, because the operation may still be running.
	Data []byte
	// Lazy (for Write): the write may be delayed after it was reported as complete. It is lost if
	// the process dies before the next operation on the file. If it fails, the next write or sync
	// of the file fails. A read of delayed bytes only does not count as such an operation.
	// Until then only this FileID has the bytes: Open, List and other FileIDs of the file lack them.
	Lazy   bool
	After  OpID      // starts only after this operation is complete, and is skipped if that one has failed; 0: none
	OnDone Completer // is called with the completion; may be nil
}

// Errors of disk operations. After a failed Write, Sync or Truncate, all later operations on the
// file are skipped until Reset, except for Close and Read. So are operations whose After has
// failed. They complete with ErrSkipped.
var (
	ErrNotExist = errors.New("no such file or directory")
	ErrExist    = errors.New("file exists")
	ErrNoSpace  = errors.New("no space left on device")
	ErrSkipped  = errors.New("skipped after an earlier failure")
	ErrNoFile   = errors.New("file is not open")

	ErrAbandoned = errors.New("the disk does not respond") // see AbandonDir
)

// IOError is an error of the device, for instance EIO.
type IOError struct {
	Kind DiskKind
	Path string
	Err  error
}

func (e *IOError) Error() string { return fmt.Sprintf("%v %s: %v", e.Kind, e.Path, e.Err) }
func (e *IOError) Unwrap() error { return e.Err }

var kindNames = [...]string{"nop", "open", "close", "read", "write", "sync", "truncate", "reset",
	"syncdir", "mkdir", "rename", "remove", "list", "free"}

func (k DiskKind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return fmt.Sprintf("DiskKind(%d)", uint8(k))
}

// Abandoned returns the completion of an operation in a directory that was abandoned. path is that of its file.
func Abandoned(op *Disk, path string) DiskDone {
	done := DiskDone{Op: op.Op, Kind: op.Kind, File: op.File, OnDone: op.OnDone}
	if op.Kind != Close && op.Kind != Reset {
		done.Err = &IOError{Kind: op.Kind, Path: path, Err: ErrAbandoned}
	}
	return done
}
