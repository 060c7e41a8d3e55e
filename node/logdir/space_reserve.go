package logdir

import (
	"cmp"
	"math/rand/v2"
	"path"

	"odradek/node/env"
)

const (
	reserveFile  = "odradek-reserve"
	reserveChunk = 1 << 20 // size of one write to it
)

// reserve is a file in each directory that only occupies space. It is deleted when the disk is full, so that the node
// has room for the metadata log, its own restart and the deletion of records.
type reserve struct {
	dir    string
	size   int64 // in bytes
	exists bool
}

// roomForReserve returns the free bytes with which a reserve file of a size is written.
func roomForReserve(size int64) int64 { return size + size/4 }

func (r *reserve) path() string { return path.Join(r.dir, reserveFile) }

// open looks for the file, and deletes it if the disk is nearly full.
func (r *reserve) open(t *env.Task) error {
	r.find(t)
	if !r.exists {
		return nil
	}
	_, err := r.releaseIfFull(t)
	return err
}

// find checks whether the file exists. An earlier process may have written it, and it may have been deleted since.
func (r *reserve) find(t *env.Task) {
	id := t.Out().NewFile()
	open := t.Do(env.Disk{Kind: env.Open, File: id, Path: r.path(), Flags: env.ReadOnly})
	r.exists = open.Err == nil && open.Size == r.size // another error is reported when the directory is used
	if open.Err == nil {
		t.Do(env.Disk{Kind: env.Close, File: id})
	}
}

// releaseIfFull deletes the file if the disk is nearly full. It returns the free bytes.
func (r *reserve) releaseIfFull(t *env.Task) (free int64, err error) {
	done := t.Do(env.Disk{Kind: env.FreeSpace, Path: r.dir})
	if done.Err != nil || !r.exists || done.Size >= r.size/4 {
		return done.Size, done.Err
	}
	if done := t.Do(env.Disk{Kind: env.Remove, Path: r.path()}); done.Err != nil {
		return 0, done.Err
	}
	r.exists = false
	return r.releaseIfFull(t)
}

// write writes the file with random bytes, which no file system can compress.
func (r *reserve) write(t *env.Task) error {
	chunk := make([]byte, min(r.size, cmp.Or(t.Out().Knobs.ReserveChunkBytes, reserveChunk)))
	noise := rand.NewChaCha8([32]byte{})
	_, _ = noise.Read(chunk)
	id := t.Out().NewFile()
	done := t.Do(env.Disk{Kind: env.Open, File: id, Path: r.path(), Flags: env.Create})
	for at := int64(0); at < r.size && done.Err == nil; at += int64(len(chunk)) {
		done = t.Do(env.Disk{Kind: env.Write, File: id, Off: at, Data: chunk[:min(int64(len(chunk)), r.size-at)]})
	}
	if done.Err == nil {
		done = t.Do(env.Disk{Kind: env.Sync, File: id})
	}
	t.Do(env.Disk{Kind: env.Close, File: id})
	r.exists = done.Err == nil
	if !r.exists {
		t.Do(env.Disk{Kind: env.Remove, Path: r.path()})
	}
	return done.Err
}
