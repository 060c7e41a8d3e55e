package storage

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// ErrCopyTarget is wrapped by the errors of the disk to which a log is copied.
var ErrCopyTarget = errors.New("cannot write the copy")

// copySyncBytes is how many bytes are copied between two syncs. A large sync would delay the other logs of the disk.
const copySyncBytes = 16 << 20

// Copy copies the files of a log that is in use to another directory.
//
// Invariant: a copied file is the beginning of its original, as long as its segment has the same version.
type Copy struct {
	log    *Log
	dir    string
	files  map[string]copiedFile // by name
	buffer []byte
}

// copiedFile is a file of a Copy.
type copiedFile struct {
	version segmentVersion // zero: it belongs to no segment
	size    int64
}

// segmentVersion changes whenever the bytes of a segment change, except by an append.
type segmentVersion struct {
	segment *segment.Segment
	changes int
}

func versionOf(s *segment.Segment) segmentVersion {
	return segmentVersion{s, s.Replacements + s.Truncations}
}

func (v segmentVersion) isCurrent() bool {
	return v.segment != nil && !v.segment.Removed && v == versionOf(v.segment)
}

// NewCopy begins a copy in a directory, whose contents it removes.
func (l *Log) NewCopy(t *env.Task, dir string) (*Copy, error) {
	err := changeCopy(t, env.Disk{Kind: env.Remove, Path: dir}, env.Disk{Kind: env.Mkdir, Path: dir})
	return &Copy{log: l, dir: dir, files: map[string]copiedFile{}}, err
}

// changeCopy carries out operations on the disk of a copy.
func changeCopy(t *env.Task, ops ...env.Disk) error {
	if err := diskio.DoInOrder(t, ops...); err != nil {
		return fmt.Errorf("%w: %w", ErrCopyTarget, err)
	}
	return nil
}

// Progress returns the bytes of records that are copied, and an estimate of the number of records that are not.
func (c *Copy) Progress() (bytes, lag int64) {
	for s := range c.log.segments.All() {
		copied := int64(0)
		if f := c.files[segment.FileName(s.Base, segment.LogSuffix)]; f.version.isCurrent() {
			copied = min(f.size, s.Size)
		}
		bytes += copied
		if copied < s.Size {
			lag += max((s.End-max(s.Base, c.log.Start()))*(s.Size-copied)/s.Size, 1)
		}
	}
	return bytes, lag
}

// BytesLeft returns the bytes of records that are not copied yet.
func (c *Copy) BytesLeft() int64 {
	copied, _ := c.Progress()
	return c.log.Size() - copied
}

// CatchUp copies what the segments have gained since the last call, and the indexes that no longer change. It calls
// limitRate after each write, and ends with its error.
func (c *Copy) CatchUp(t *env.Task, limitRate func(bytes int) error) error {
	if err := c.removeOutdated(t); err != nil {
		return err
	}
	for _, s := range c.log.segments.Snapshot() {
		if s.File != 0 && s.Synced < s.End && c.isDue(s, segment.LogSuffix) {
			t.Do(env.Disk{Kind: env.Read, File: s.File, Off: s.Size, Len: 1}) // only to flush lazy writes
		}
		for _, suffix := range s.Suffixes() {
			if !c.isDue(s, suffix) {
				continue
			}
			err := c.extend(t, segment.FileName(s.Base, suffix), versionOf(s), limitRate)
			isDeleted := errors.Is(err, env.ErrNotExist) && !errors.Is(err, ErrCopyTarget) // Complete checks that
			if err != nil && !isDeleted {
				return err
			}
		}
	}
	return nil
}

// isDue reports whether CatchUp copies a file of a segment.
func (c *Copy) isDue(s *segment.Segment, suffix string) bool {
	f, isCopied := c.files[segment.FileName(s.Base, suffix)]
	switch {
	case s.Removed || s.Replacing || (isCopied && !f.version.isCurrent()):
		return false
	case suffix == segment.LogSuffix:
		return f.size < s.Size
	}
	return !isCopied && s.Sealed && !s.AbortedChanged && s.End < c.log.checkpoints.points.Saved.Offset
}

// removeOutdated removes the files of segments that were deleted, truncated or replaced.
func (c *Copy) removeOutdated(t *env.Task) error {
	return c.removeFiles(t, func(_ string, f copiedFile) bool { return !f.version.isCurrent() })
}

func (c *Copy) removeFiles(t *env.Task, isWrong func(name string, f copiedFile) bool) error {
	for _, name := range slices.Sorted(maps.Keys(c.files)) {
		if !isWrong(name, c.files[name]) {
			continue
		}
		if err := changeCopy(t, env.Disk{Kind: env.Remove, Path: path.Join(c.dir, name)}); err != nil {
			return err
		}
		delete(c.files, name)
	}
	return nil
}

// Complete makes the copy durable and equal to the log, which must be closed.
func (c *Copy) Complete(t *env.Task) error {
	sizes, err := fileSizes(t, c.log.opts.Dir)
	if err != nil {
		return err
	}
	for s := range c.log.segments.All() {
		if size := sizes[segment.FileName(s.Base, segment.LogSuffix)]; size < s.Size && len(s.Damaged) == 0 {
			return fmt.Errorf("%s has %d bytes instead of %d", s.Path(segment.LogSuffix), size, s.Size)
		}
	}
	err = c.removeFiles(t, func(name string, f copiedFile) bool {
		size, exists := sizes[name]
		isExtended := path.Ext(name) == segment.LogSuffix && size > f.size
		return !exists || !f.version.isCurrent() || (size != f.size && !isExtended)
	})
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		if f, isCopied := c.files[name]; !isCopied || f.size < sizes[name] {
			if err := c.extend(t, name, f.version, func(int) error { return nil }); err != nil {
				return err
			}
		}
	}
	if err := changeCopy(t, env.Disk{Kind: env.SyncDir, Path: c.dir}); err != nil {
		return err
	}
	copied, err := fileSizes(t, c.dir)
	if err == nil && !maps.Equal(copied, sizes) {
		return errCopyChanged
	}
	return err
}

var errCopyChanged = errors.New("another program has changed the files")

// fileSizes returns the sizes of the files in a directory, by name.
func fileSizes(t *env.Task, dir string) (map[string]int64, error) {
	list := t.Do(env.Disk{Kind: env.List, Path: dir})
	if list.Err != nil {
		return nil, fmt.Errorf("list %s: %w", dir, list.Err)
	}
	sizes := map[string]int64{}
	for _, e := range list.Entries {
		if !e.Dir {
			sizes[e.Name] = e.Size
		}
	}
	return sizes, nil
}

// extend durably appends to a file of the copy what its original has more.
func (c *Copy) extend(t *env.Task, name string, version segmentVersion, limitRate func(int) error) error {
	from, to := t.Out().NewFile(), t.Out().NewFile()
	original := t.Do(env.Disk{Kind: env.Open, File: from, Path: c.log.segments.Path(name), Flags: env.ReadOnly})
	if original.Err != nil {
		return fmt.Errorf("open %s: %w", c.log.segments.Path(name), original.Err)
	}
	defer t.Do(env.Disk{Kind: env.Close, File: from}) // it is only read
	end := original.Size
	opened := t.Do(env.Disk{Kind: env.Open, File: to, Path: path.Join(c.dir, name), Flags: env.Create})
	if opened.Err != nil {
		return fmt.Errorf("%w: open %s: %w", ErrCopyTarget, name, opened.Err)
	}
	err := errCopyChanged
	if opened.Size == c.files[name].size {
		c.files[name] = copiedFile{version, opened.Size}
		err = c.transfer(t, name, from, to, end, limitRate)
	}
	return errors.Join(err, changeCopy(t, env.Disk{Kind: env.Close, File: to}))
}

// transfer copies between open files up to a position, or to the end of the original, and syncs the copy.
func (c *Copy) transfer(t *env.Task, name string, from, to env.FileID, end int64, limitRate func(int) error) error {
	f, sync := c.files[name], env.Disk{Kind: env.Sync, File: to}
	for synced := f.size; f.size < end; {
		size := int(min(segment.ScanBytes(t), end-f.size))
		read := t.Do(env.Disk{Kind: env.Read, File: from, Off: f.size, Len: size, Data: c.buffer[:0]})
		if read.Err != nil {
			return fmt.Errorf("read %s: %w", c.log.segments.Path(name), read.Err)
		}
		c.buffer = read.Data
		if len(c.buffer) == 0 {
			break
		}
		ops := []env.Disk{{Kind: env.Write, File: to, Off: f.size, Data: c.buffer}}
		f.size += int64(len(c.buffer))
		if f.size-synced >= copySyncBytes {
			ops, synced = append(ops, sync), f.size
		}
		if err := changeCopy(t, ops...); err != nil {
			return err
		}
		c.files[name] = f
		if err := limitRate(len(c.buffer)); err != nil {
			return err
		}
	}
	return changeCopy(t, sync)
}

// Rename durably gives the complete copy another path on its disk. A directory that is there is set aside.
func (c *Copy) Rename(t *env.Task, to string) error {
	if err := RenameToStray(t, to, env.NewUUID(c.log.opts.Rand)); err != nil {
		return fmt.Errorf("%w: %w", ErrCopyTarget, err)
	}
	return changeCopy(t, env.Disk{Kind: env.Rename, Path: c.dir, To: to},
		env.Disk{Kind: env.SyncDir, Path: path.Dir(to)}, env.Disk{Kind: env.SyncDir, Path: path.Dir(c.dir)})
}
