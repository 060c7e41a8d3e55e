package logdir

import (
	"errors"
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/meta"
	"odradek/node/storage"
	"odradek/node/storage/segment"
)

// setAsideCopies handles partitions that exist in two log directories: it selects one directory,
// renames the other, and then calls then.
func setAsideCopies(node *local.Node, startup *Startup, then func()) {
	if len(startup.DuplicateDirs) == 0 {
		then()
		return
	}
	node.Start(func(t *env.Task) error {
		for _, x := range startup.DuplicateDirs {
			if err := setAsideCopy(t, node, startup, x); errors.Is(err, env.ErrCancelled) {
				return err
			}
		}
		return nil
	}, func(error) { then() })
}

// setAsideCopy keeps the better directory of a partition. The other one is not used, even if it cannot be renamed.
func setAsideCopy(t *env.Task, node *local.Node, startup *Startup, x PartitionCopy) error {
	used, other := startup.PartitionDirs[x.Name], x.Dir
	if isBetterCopy(t, node, startup.Dirs, x, used) {
		used, other = other, used
	}
	startup.PartitionDirs[x.Name] = used
	dir := path.Join(other.Path, x.Name)
	const format = "partition %s exists in two log directories, %s and %s: the first one is used. "
	if err := storage.RenameToStray(t, dir, env.NewUUID(node.Rand)); err != nil {
		t.Out().Logf(env.Error, format+"The other one cannot be renamed: %v. Move %s out of the log directory",
			x.Name, used.Path, other.Path, err, dir)
		return err
	}
	t.Out().Logf(env.Warn, format+"The other one was renamed with the suffix -stray. "+
		"Keep it until you have checked that the partition has all its records", x.Name, used.Path, other.Path)
	return nil
}

// isBetterCopy reports whether a partition should use x rather than its copy in other. The better one is where the
// metadata assign the partition, or else has the longer log.
func isBetterCopy(t *env.Task, node *local.Node, dirs []*Dir, x PartitionCopy, other *Dir) bool {
	topic, p := partitionIn(node.Image, x.Name)
	if p == nil {
		return false // the partition is not assigned to this node and will be deleted
	}
	if d := AssignedDir(p, node.ID(), dirs); d == x.Dir || d == other {
		return d == x.Dir
	}
	if order := slices.Compare(logSize(t, x.Dir, x.Name), logSize(t, other, x.Name)); order != 0 {
		return order > 0
	}
	return x.Dir == DefaultDir(meta.PartitionKey{Topic: topic.ID, Index: p.Index}, dirs, node.Shards)
}

// logSize returns the base offset of a log's last segment, and the size of this segment. The
// longer of two copies has the greater value.
func logSize(t *env.Task, d *Dir, name string) (size []int64) {
	for _, e := range t.Do(env.Disk{Kind: env.List, Path: path.Join(d.Path, name)}).Entries {
		first, isSegment := segment.ParseFileName(e.Name, segment.LogSuffix)
		if isSegment && (size == nil || first >= size[0]) {
			size = []int64{first, e.Size}
		}
	}
	return size
}
