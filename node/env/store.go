package env

import (
	"errors"
	"time"
)

// StoreKind is the type of an operation on the object store.
type StoreKind uint8

// Operations on the object store. Each is atomic, and a result reflects all operations that were complete before it
// began, as in S3. There is no other order between them.
const (
	// GetObject: Key, Off, Len -> Data, ETag. Len 0 reads the whole object; only then ETag is set. Data is shorter
	// than Len, or empty, if the object ends before Off+Len.
	GetObject StoreKind = iota + 1
	// PutObject: Key, Data, ETag. Without an ETag the object must not exist; with one it must exist and have that
	// ETag. Otherwise the error is ErrCondition.
	PutObject
	// DeleteObject: Key. A missing object is not an error.
	DeleteObject
	// ListObjects: Key, After, Len -> Names, Sizes. It lists the objects in the directory Key, which ends with a slash,
	// and below it. Names are relative to Key, sort after After, and ascend. They are fewer than Len only at the end.
	ListObjects
	// ListPrefixes: Key -> Names. It lists all subdirectories of the directory Key that contain an object, without
	// slashes, ascending.
	ListPrefixes
)

var storeKindNames = [...]string{"", "get", "put", "delete", "list", "list prefixes of"}

func (k StoreKind) String() string { return storeKindNames[k] }

// Store is the effect of one operation on the object store that all nodes of a cluster share. The event StoreDone
// reports its completion.
type Store struct {
	Kind    StoreKind
	Key     string // relative to the URL of the store, separated by slashes
	Off     int64
	Len     int
	After   string
	ETag    string
	Data    []byte        // must not be modified afterwards, unless the result is success or ErrCondition
	Timeout time.Duration // after which the operation fails; positive
	Task    *Task         // waits for the result
}

// StoreDone reports the completion of an operation on the object store. After any error a put or delete may have
// taken effect, or may still do so at any later time. ErrCondition may be the answer to its own first attempt.
type StoreDone struct {
	Task  *Task  // from the effect
	Data  []byte // owned by the machine
	ETag  string
	Names []string
	Sizes []int64 // of the objects with these names, in bytes
	Err   error   // never contains a secret
}

func (*Store) effect()    {}
func (*StoreDone) event() {}

// Errors of the object store, for errors.Is. All others may end by themselves.
var (
	ErrNoObject    = errors.New("no such object")
	ErrCondition   = errors.New("the object was written by another request")
	ErrStoreDenied = errors.New("access to the store is denied") // no or wrong credentials, or no permission
	ErrStoreSetup  = errors.New("the store cannot be used")      // no such bucket, wrong region, no conditions
)

// Store carries out one operation on the object store and returns its result. Only the function of the task may
// call it.
func (t *Task) Store(op Store) *StoreDone {
	if t.cancelled {
		return &StoreDone{Err: ErrCancelled}
	}
	op.Task = t
	t.out.Emit(&op)
	if !t.yield(yielded{park: true}) {
		return &StoreDone{Err: ErrCancelled}
	}
	done := t.storeResult
	t.storeResult = nil
	return done
}

// Deliver resumes the task that waits for the result.
func (d *StoreDone) Deliver(now Time, out *Outbox) {
	if t := d.Task; !t.cancelled {
		t.storeResult = d
		t.resume(now, out)
	}
}
