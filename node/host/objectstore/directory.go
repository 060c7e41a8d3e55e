package objectstore

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"odradek/node/env"
)

// directory is a store in a file system that several processes may share. An object is a file, so its key cannot
// also be the directory of another. Its ETag is the hash of its content.
//
// Invariants: a file is complete and synced before it gets the name of an object, and is never modified. Only the
// holder of its flock replaces or removes it. The root is never created or removed.
type directory struct{ root string }

// hiddenPattern matches temporary files, and entries that ext4 and NFS create.
var hiddenPattern = regexp.MustCompile(`^(` + regexp.QuoteMeta(tempPrefix) + `.*|lost\+found/|\.nfs[0-9a-f]{16,})$`)

func (d directory) close() {}

func (d directory) path(key string) string { return filepath.Join(d.root, key) }

// translate checks the root also after a success, so that an unmounted disk does not look like an empty store.
func (d directory) translate(_ *env.Store, err error) error {
	_, rootErr := os.Stat(d.root + "/")
	if isMissing(rootErr) {
		return fmt.Errorf("%w: there is no directory %s: mount its disk, or create it", env.ErrStoreSetup, d.root)
	}
	err = cmp.Or(rootErr, err)
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) {
		return fmt.Errorf("%w: %v: let the user of the broker read and write %s", env.ErrStoreDenied, err, d.root)
	}
	return err
}

func isMissing(err error) bool {
	return errors.Is(err, syscall.ENOENT) || errors.Is(err, syscall.ENOTDIR)
}

func (d directory) get(_ context.Context, op *env.Store) ([]byte, string, error) {
	f, err := os.Open(d.path(op.Key))
	if isMissing(err) {
		return nil, "", env.ErrNoObject
	}
	if err != nil {
		return nil, "", err
	}
	data, etag, err := readFile(f, op)
	return data, etag, cmp.Or(err, f.Close())
}

func readFile(f *os.File, op *env.Store) (data []byte, etag string, err error) {
	info, err := f.Stat()
	if err != nil {
		return nil, "", err
	}
	if info.IsDir() {
		return nil, "", env.ErrNoObject
	}
	off, n := rangeOf(op, info.Size())
	if n > maxBytes {
		return nil, "", errTooLarge
	}
	data = make([]byte, n)
	_, err = f.ReadAt(data, off)
	if op.Len == 0 {
		etag = fmt.Sprintf("%x", sha256.Sum256(data))
	}
	return data, etag, err
}

func (d directory) list(_ context.Context, op *env.Store) ([]object, error) {
	return d.appendObjects(nil, op, "")
}

// appendObjects appends the objects below op.Key+sub that sort after op.After, until there are op.Len.
func (d directory) appendObjects(objects []object, op *env.Store, sub string) ([]object, error) {
	entries, err := d.entries(op.Key + sub)
	for _, entry := range entries {
		if err != nil || len(objects) >= op.Len {
			break
		}
		switch name := sub + entry; {
		case strings.HasSuffix(name, "/") && (name > op.After || strings.HasPrefix(op.After, name)):
			objects, err = d.appendObjects(objects, op, name)
		case name > op.After:
			info, statErr := os.Stat(d.path(op.Key + name))
			if statErr == nil {
				objects = append(objects, object{name, info.Size()})
			} else if !isMissing(statErr) { // it may just have been deleted
				err = statErr
			}
		}
	}
	return objects, err
}

func (d directory) listPrefixes(ctx context.Context, op *env.Store) (names []string, err error) {
	entries, err := d.entries(op.Key)
	for _, entry := range entries {
		name, isDir := strings.CutSuffix(entry, "/")
		if !isDir {
			continue
		}
		objects, err := d.list(ctx, &env.Store{Key: op.Key + entry, Len: 1}) // a crash may leave empty directories
		if err != nil {
			return nil, err
		}
		if len(objects) > 0 {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names, err
}

// entries returns the names in a directory in the order of keys. Those of subdirectories end with a slash.
func (d directory) entries(key string) (names []string, err error) {
	entries, err := os.ReadDir(d.path(key))
	if isMissing(err) {
		return nil, nil
	}
	for _, entry := range entries {
		name := entry.Name()
		if entry.IsDir() {
			name += "/"
		}
		if !hiddenPattern.MatchString(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names, err
}
