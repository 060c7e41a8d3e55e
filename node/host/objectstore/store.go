package objectstore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"odradek/node/env"
)

const (
	// maxBytes is the most that one operation reads or writes.
	maxBytes = 256 << 20
	// maxParallel limits the operations in progress. Each holds descriptors, and a thread if a file system hangs.
	maxParallel = 128
)

var errTooLarge = fmt.Errorf("the object is larger than the limit of %d MiB", maxBytes>>20)

// backend has one method for each env.StoreKind. It gets only valid operations.
type backend interface {
	get(ctx context.Context, op *env.Store) (data []byte, etag string, err error)
	put(ctx context.Context, op *env.Store) error
	delete(ctx context.Context, op *env.Store) error
	list(ctx context.Context, op *env.Store) ([]object, error)
	listPrefixes(ctx context.Context, op *env.Store) ([]string, error)
	// translate returns the error for env.StoreDone, given that of an operation, which may be nil.
	translate(op *env.Store, err error) error
	close()
}

// object is an entry of a listing.
type object struct {
	name string
	size int64 // in bytes
}

// Store is an object store. It is safe for concurrent use.
type Store struct {
	backend backend
	slots   chan struct{} // one for each operation in progress
}

// Open returns the store at a URL, without accessing it. An error never quotes the URL, which may contain a secret.
func Open(url string) (*Store, error) {
	b, err := openBackend(url)
	if err != nil {
		return nil, err
	}
	return &Store{backend: b, slots: make(chan struct{}, maxParallel)}, nil
}

// Do carries out an operation. It ignores op.Task and op.Timeout.
func (s *Store) Do(ctx context.Context, op *env.Store) (done env.StoreDone) {
	if err := validate(op); err != nil {
		return env.StoreDone{Err: err}
	}
	select {
	case s.slots <- struct{}{}:
		defer func() { <-s.slots }()
	case <-ctx.Done():
		return env.StoreDone{Err: ctx.Err()}
	}
	var err error
	switch op.Kind {
	case env.GetObject:
		done.Data, done.ETag, err = s.backend.get(ctx, op)
	case env.PutObject:
		err = s.backend.put(ctx, op)
	case env.DeleteObject:
		err = s.backend.delete(ctx, op)
	case env.ListObjects:
		var objects []object
		objects, err = s.backend.list(ctx, op)
		for _, o := range objects {
			done.Names, done.Sizes = append(done.Names, o.name), append(done.Sizes, o.size)
		}
	case env.ListPrefixes:
		done.Names, err = s.backend.listPrefixes(ctx, op)
	default:
		err = errors.ErrUnsupported
	}
	if err = s.backend.translate(op, err); err != nil {
		return env.StoreDone{Err: err}
	}
	return done
}

// Close closes idle connections. It does not wait for operations in progress.
func (s *Store) Close() error {
	s.backend.close()
	return nil
}

func validate(op *env.Store) error {
	isList := op.Kind == env.ListObjects || op.Kind == env.ListPrefixes
	isRoot := isList && op.Key == ""
	name, hasSlash := strings.CutSuffix(op.Key, "/")
	switch {
	case !isRoot && (hasSlash != isList || !isPlainPath(name)):
		return errors.New("invalid key")
	case op.Off < 0 || op.Len < 0 || op.Off+int64(op.Len) < 0:
		return errors.New("invalid range")
	case len(op.Data) > maxBytes:
		return errTooLarge
	}
	return nil
}

// isPlainPath reports whether no element of a relative path is empty, "." or "..".
func isPlainPath(path string) bool { return path != "." && fs.ValidPath(path) }

// rangeOf returns the part that a get reads of an object of the given size.
func rangeOf(op *env.Store, size int64) (off, n int64) {
	if op.Len == 0 {
		return 0, size
	}
	off = min(op.Off, size)
	return off, min(int64(op.Len), size-off)
}
