package journal

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"strings"

	"odradek/node/env"
	"odradek/node/storage/manifest"
)

// filePrefix begins the name of a journal; the number of the shard follows.
const filePrefix = "odradek-journal-"

// fileSuffix ends the name of a journal with Options.HasSuffix. Journals are found by
// their prefix.
const fileSuffix = ".wal"

// IsFile reports whether a file of a log directory is a journal.
func IsFile(name string) bool { return strings.HasPrefix(name, filePrefix) }

func (j *Journal) path() string {
	name := fmt.Sprint(filePrefix, j.opts.Shard)
	if j.opts.HasSuffix {
		name += fileSuffix
	}
	return path.Join(j.opts.Dir, name)
}

// zeroChunk is how many zeros are written at a time when a journal is created or grows, in bytes.
const zeroChunk = 256 << 10

// Create creates the journal's file if there is none. Until it is ready segments are synced
// directly. Call it again after a full disk.
func (j *Journal) Create(now env.Time, out *env.Outbox) {
	if j.state != stateAbsent {
		return
	}
	j.state = stateCreating
	j.tasks++
	j.opts.Tasks.Start(now, out, j.createFile, func(now env.Time, err error, out *env.Outbox) {
		j.tasks--
		switch {
		case err == nil:
			j.state = stateReady
		case errors.Is(err, env.ErrNoSpace):
			j.state = stateAbsent
		default:
			j.fail(now, err, out)
		}
	})
}

// createFile fills the initial file with zeros, so that its blocks are allocated before frames are
// synced. The header is written last: a file without a header was never used.
func (j *Journal) createFile(t *env.Task) error {
	j.file, j.id = t.Out().NewFile(), j.opts.Rand.Uint64()
	j.end = initialEnd(j.opts.MaxBytes)
	middle := fileHeader + (j.end-fileHeader)/2
	j.halves = [2]half{
		{
			area:        area{fileHeader, middle},
			nextFrame:   fileHeader,
			firstSeq:    1,
			activeSince: t.Now().Mono,
			phase:       phaseActive,
		},
		{area: area{middle, j.end}},
	}
	j.activeHalf, j.nextSeq, j.syncedSeq, j.neededSeq, j.durableNeededSeq = 0, 1, 0, 1, 1
	open := t.Do(env.Disk{Kind: env.Open, File: j.file, Path: j.path(), Flags: env.Create})
	if open.Err != nil {
		return fmt.Errorf("create journal: %w", open.Err)
	}
	ops := zeroOps(t, j.file, j.file, area{0, j.end})
	ops = append(ops,
		env.Disk{Kind: env.Write, File: j.file, Data: encodeHeader(j.opts.ID, j.id)},
		env.Disk{Kind: env.Sync, File: j.file},
		env.Disk{Kind: env.SyncDir, Path: j.opts.Dir},
	)
	for _, d := range ops {
		if done := t.Do(d); done.Err != nil {
			t.Do(env.Disk{Kind: env.Close, File: j.file})
			return fmt.Errorf("create journal: %w", done.Err)
		}
	}
	if err := j.updateManifest(t, j.manifestEntry()); !errors.Is(err, env.ErrNoSpace) {
		return err
	}
	return nil // its disappearance will not be noticed
}

// updateManifest makes an entry of the manifest durable, if there is a manifest.
func (j *Journal) updateManifest(t *env.Task, entry []byte) error {
	if j.opts.UpdateManifest == nil {
		return nil
	}
	return j.opts.UpdateManifest(t, entry)
}

// ManifestUpdate returns the journal's entry for the manifest, or nil if no frame has become durable
// since the last call.
func (j *Journal) ManifestUpdate() []byte {
	if j.state != stateReady || j.listedSeq == j.syncedSeq {
		return nil
	}
	j.listedSeq = j.syncedSeq
	return j.manifestEntry()
}

func (j *Journal) manifestEntry() []byte {
	position := manifest.JournalPosition{ID: j.id, Sequence: j.syncedSeq}
	return manifest.ExpectedJournal{Size: initialEnd(j.opts.MaxBytes), Position: position}.Entry(path.Base(j.path()))
}

// Exists reports whether the journal of a log directory exists, with its header and at
// least size bytes.
func Exists(t *env.Task, file string, dir env.UUID, size int64) (bool, error) {
	id := t.Out().NewFile()
	open := t.Do(env.Disk{Kind: env.Open, File: id, Path: file, Flags: env.ReadOnly})
	if errors.Is(open.Err, env.ErrNotExist) {
		return false, nil
	}
	if open.Err != nil {
		return false, fmt.Errorf("open %s: %w", file, open.Err)
	}
	read := t.Do(env.Disk{Kind: env.Read, File: id, Len: fileHeader})
	closed := t.Do(env.Disk{Kind: env.Close, File: id})
	if err := errors.Join(read.Err, closed.Err); err != nil {
		return false, fmt.Errorf("read %s: %w", file, err)
	}
	owner, _, ok := decodeHeader(read.Data)
	return ok && owner == dir && open.Size >= size, nil
}

// zeroOps returns the operations that fill an area with zeros. Each chunk is synced, through its
// own file handle.
func zeroOps(t *env.Task, write, sync env.FileID, a area) (ops []env.Disk) {
	chunk := cmp.Or(t.Out().Knobs.JournalZeroBytes, zeroChunk)
	zero := make([]byte, min(chunk, a.end-a.start))
	for at := a.start; at < a.end; at += chunk {
		ops = append(ops,
			env.Disk{Kind: env.Write, File: write, Off: at, Data: zero[:min(chunk, a.end-at)]},
			env.Disk{Kind: env.Sync, File: sync},
		)
	}
	return ops
}

// Close closes the journal, after its logs were closed. If their segments are synced the file is
// removed, and the next start has nothing to replay.
func (j *Journal) Close(t *env.Task) error {
	if err := t.Await(func() bool { return !j.writing && j.tasks == 0 }); err != nil {
		return err
	}
	ready := j.state == stateReady
	j.state = stateClosed
	done := t.Do(env.Disk{Kind: env.Close, File: j.file})
	switch {
	case errors.Is(done.Err, env.ErrNoFile):
		return nil
	case done.Err != nil:
		return fmt.Errorf("close journal: %w", done.Err)
	case !ready || !j.isObsolete():
		return nil
	}
	err := j.updateManifest(t, manifest.DeletedEntry(path.Base(j.path())))
	switch {
	case errors.Is(err, env.ErrNoSpace):
		return nil // the next start would miss the file
	case err != nil:
		return err
	}
	return removeFile(t, j.path())
}

// isObsolete reports whether the segments hold all records of the journal.
func (j *Journal) isObsolete() bool {
	for i, h := range j.halves {
		for _, m := range h.logs {
			if !m.isReleased(i) {
				return false
			}
		}
	}
	return true
}

// Remove durably removes journals that were replayed.
func Remove(t *env.Task, dir string, files []string) error {
	for _, name := range files {
		if err := removeFile(t, path.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// removeFile durably removes a journal's file.
func removeFile(t *env.Task, file string) error {
	for _, d := range []env.Disk{{Kind: env.Remove, Path: file}, {Kind: env.SyncDir, Path: path.Dir(file)}} {
		if done := t.Do(d); done.Err != nil {
			return fmt.Errorf("remove %s: %w", file, done.Err)
		}
	}
	return nil
}
