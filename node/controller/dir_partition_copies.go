package controller

import (
	"errors"
	"path"
	"slices"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/storage"
)

// setAsideCopies handles partitions that exist in two log directories: it selects one directory,
// renames the other, and then calls then.
func (c *Controller) setAsideCopies(startup *logdir.Startup, then func()) {
	if len(startup.DuplicateDirs) == 0 {
		then()
		return
	}
	c.Start(func(t *env.Task) error {
		for _, x := range startup.DuplicateDirs {
			if err := c.setAsideCopy(t, startup, x); errors.Is(err, env.ErrCancelled) {
				return err
			}
		}
		return nil
	}, func(error) { then() })
}

// setAsideCopy keeps the directory that the metadata assign to the partition, or else the one with
// the longer log. The other one is not used, even if it cannot be renamed.
func (c *Controller) setAsideCopy(t *env.Task, startup *logdir.Startup, x logdir.PartitionCopy) error {
	used, other := startup.PartitionDirs[x.Name], x.Dir
	if c.prefersDir(t, startup, x.Name, other, used) {
		used, other = other, used
	}
	startup.PartitionDirs[x.Name] = used
	dir := path.Join(other.Path, x.Name)
	err := storage.RenameToStray(t, dir, env.NewUUID(c.rand))
	if err != nil {
		t.Out().Logf(env.Error, "partition %s exists in two log directories, %s and %s: the first one is used. The other one cannot be renamed: %v. Move %s out of the log directory",
			x.Name, used.Path, other.Path, err, dir)
		return err
	}
	t.Out().Logf(env.Warn, "partition %s exists in two log directories, %s and %s: the first one is used. The other one was renamed with the suffix -stray. "+
		"Keep it until you have checked that the partition has all its records",
		x.Name, used.Path, other.Path)
	return nil
}

// prefersDir reports whether a partition should use the log directory one rather than other.
func (c *Controller) prefersDir(t *env.Task, startup *logdir.Startup, name string, one, other *logdir.Dir) bool {
	topic, p := c.partitionIn(name)
	if p == nil {
		return false // the partition is not assigned to this node and will be deleted
	}
	if d := logdir.AssignedDir(p, c.config.NodeID, startup.Dirs); d == one || d == other {
		return d == one
	}
	longer := slices.Compare(logSize(t, one, name), logSize(t, other, name))
	return longer > 0 || longer == 0 && one == logdir.DefaultDir(meta.PartitionKey{Topic: topic.ID, Index: p.Index}, startup.Dirs, c.shards)
}

// logSize returns the base offset of a log's last segment, and the size of this segment. The
// longer of two copies has the greater value.
func logSize(t *env.Task, d *logdir.Dir, name string) (size []int64) {
	for _, e := range t.Do(env.Disk{Kind: env.List, Path: path.Join(d.Path, name)}).Entries {
		digits, is := strings.CutSuffix(e.Name, ".log")
		if first, err := strconv.ParseInt(digits, 10, 64); is && err == nil && (size == nil || first >= size[0]) {
			size = []int64{first, e.Size}
		}
	}
	return size
}
