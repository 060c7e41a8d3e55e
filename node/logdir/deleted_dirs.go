package logdir

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"path"
	"slices"
	"sort"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/meta"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

// DeletedDir is the renamed directory of a deleted topic's partition.
type DeletedDir struct {
	LogDir, Path string
	Until        int64 // when it is removed, in ms since the Unix epoch
}

// RemovalTime returns DeletedDir.Until for a deletion that happens now. delay is file.delete.delay.ms.
func RemovalTime(now env.Time, delay int64) int64 {
	from := max(now.Wall, 0)
	return from + min(delay, math.MaxInt64-from)
}

// DeletedDirs removes the directories of deleted topics after file.delete.delay.ms, or when their disk is full:
//
//	a shard deletes a topic ---------------------------.
//	a topic was deleted while the broker was down ------+--> renamed to *-delete --> removed
//	a replica was moved while the broker was down ------+
//	found with such a name at the start ---------------------^
type DeletedDirs struct {
	node      *local.Node
	set       *Set
	manifests *Manifests
	journals  *OldJournals

	kept       []DeletedDir // the first to be removed first
	isChecking bool         // the timer is set, or its task runs

	// Changes that were replayed before the shards started.
	missed map[env.UUID]int64         // deleted topics, with their delays in ms
	moved  map[meta.PartitionKey]bool // replicas that were taken from this broker
}

// deletedDirsInterval is how often the kept directories are checked.
const deletedDirsInterval = 500 * time.Millisecond

// Keep removes a directory later.
func (d *DeletedDirs) Keep(dir DeletedDir) {
	at := sort.Search(len(d.kept), func(i int) bool { return d.kept[i].Until > dir.Until })
	d.kept = slices.Insert(d.kept, at, dir)
	d.schedule()
}

func (d *DeletedDirs) schedule() {
	if !d.isChecking && len(d.kept) > 0 {
		d.isChecking = true
		d.node.SetTimer(d, deletedDirsInterval)
	}
}

// Fired removes the directories that are due.
func (d *DeletedDirs) Fired() {
	d.node.Start(d.removeDue, func(error) {
		d.isChecking = false
		d.schedule()
	})
}

// removeDue removes directories whose time has come, and others until their disk has room.
func (d *DeletedDirs) removeDue(t *env.Task) error {
	hasRoom := map[string]bool{}
	for _, dir := range slices.Clone(d.kept) {
		logDir := dir.LogDir
		if d.node.IsEnding() || d.set.IsOffline(logDir) {
			continue
		}
		if !d.node.HasStarted() || t.Now().Earliest() < dir.Until { // the clock is checked when the shards start
			hasRoom[logDir] = hasRoom[logDir] || !d.isFull(t, logDir)
			if hasRoom[logDir] {
				continue
			}
			t.Out().Logf(env.Warn, "%s is removed before the end of file.delete.delay.ms, because the disk is full",
				dir.Path)
		}
		at := slices.Index(d.kept, dir)
		d.kept = slices.Delete(d.kept, at, at+1)
		if err := d.remove(t, dir); err != nil {
			return err
		}
	}
	return nil
}

// isFull reports whether a disk has less room than the reserve file needs. So kept directories are removed before
// records are refused, and until they are accepted again.
func (d *DeletedDirs) isFull(t *env.Task, logDir string) bool {
	const withoutReserve = 1 << 20
	needed := cmp.Or(roomForReserve(d.node.Config.Int(config.OdradekReserveBytes)), withoutReserve)
	free := t.Do(env.Disk{Kind: env.FreeSpace, Path: logDir})
	return free.Err == nil && free.Size < needed
}

// found handles a directory that an earlier process has renamed. The start may need its space.
func (d *DeletedDirs) found(t *env.Task, logDir, name string) {
	dir := DeletedDir{LogDir: logDir, Path: path.Join(logDir, name), Until: storage.RemovalTime(name)}
	if dir.Until == 0 || d.isFull(t, logDir) {
		_ = d.remove(t, dir) // the next operation of a cancelled task fails, too
		return
	}
	d.Keep(dir)
}

// removalRetryDelay is the time after which a removal that has failed is repeated.
const removalRetryDelay = 10 * time.Second

// remove removes a directory, or keeps it for another attempt. It returns an error only if the task was cancelled.
func (d *DeletedDirs) remove(t *env.Task, dir DeletedDir) error {
	err := t.Do(env.Disk{Kind: env.Remove, Path: dir.Path}).Err
	if errors.Is(err, env.ErrCancelled) {
		return err
	}
	if err != nil {
		t.Out().LogLimited(env.Warn, "cannot delete %s, which belongs to a deleted partition: %v. "+
			"The node tries again in %v", dir.Path, err, removalRetryDelay)
		dir.Until = RemovalTime(t.Now(), removalRetryDelay.Milliseconds())
		d.Keep(dir)
	}
	return nil
}

// NoteDeletions must be called before records are replayed, while their topics still have configs.
func (d *DeletedDirs) NoteDeletions(records []meta.Record) {
	if d.node.HasStarted() {
		return
	}
	for _, r := range records {
		switch r := r.(type) {
		case *meta.PartitionChangeRecord:
			key := meta.PartitionKey{Topic: r.TopicID, Index: r.PartitionID}
			if r.Replicas != nil && d.isAssigned(key) && !slices.Contains(r.Replicas, d.node.ID()) {
				d.moved[key] = true
			}
		case *meta.RemoveTopicRecord:
			if t := d.node.Image.TopicByID(r.TopicID); t != nil {
				d.missed[r.TopicID] = d.node.TopicConfig(t.Name).FileDeleteDelayMs
			}
		}
	}
}

// hasMoved reports whether a partition exists, was taken from this broker, and has not come back.
func (d *DeletedDirs) hasMoved(key meta.PartitionKey) bool {
	return d.moved[key] && d.node.Image.Partition(key) != nil && !d.isAssigned(key)
}

// isAssigned reports whether this broker is a replica of a partition.
func (d *DeletedDirs) isAssigned(key meta.PartitionKey) bool {
	p := d.node.Image.Partition(key)
	return p != nil && slices.Contains(p.Replicas, d.node.ID())
}

// renameMissed renames the directories of replicas that were deleted or moved while this broker was down, and then
// calls then. It needs the record of that change: a directory that the metadata merely do not name may be the last
// copy. If a new topic has the name, its shard renames the directory to -stray.
func (d *DeletedDirs) renameMissed(startup *Startup, then func()) {
	d.node.Start(func(t *env.Task) error {
		for _, name := range slices.Sorted(maps.Keys(startup.ManifestTopics)) {
			topicID := startup.ManifestTopics[name]
			delay, isDeleted := d.missed[topicID]
			current, p := partitionIn(d.node.Image, name)
			if isDeleted && current == nil {
				d.rename(t, startup, name, delay)
			}
			if p != nil && d.hasMoved(meta.PartitionKey{Topic: topicID, Index: p.Index}) {
				d.rename(t, startup, name, d.node.TopicConfig(current.Name).FileDeleteDelayMs)
			}
		}
		clear(d.missed)
		clear(d.moved)
		return nil
	}, func(error) { then() })
}

// rename completes a directory with the records in old journals, and renames it. After an error it stays, unused.
func (d *DeletedDirs) rename(t *env.Task, startup *Startup, name string, delay int64) {
	logDir := startup.PartitionDirs[name].Path
	if d.journals.replayNow(t, logDir, name) != nil {
		return
	}
	until := RemovalTime(t.Now(), delay)
	kept, err := storage.RenameToDeleted(t, path.Join(logDir, name), env.NewUUID(d.node.Rand), until)
	if err != nil {
		t.Out().Logf(env.Warn, "partition %s was deleted or moved while this broker was down: %v. "+
			"Delete its directory by hand", name, err)
		return
	}
	t.Out().Logf(env.Info,
		"partition %s was deleted or moved while this broker was down. Its files stay in %s for %d ms",
		name, kept, delay)
	delete(startup.PartitionDirs, name)
	delete(startup.ManifestTopics, name)
	d.manifests.Add(logDir, manifest.DeletedEntry(name))
	d.Keep(DeletedDir{LogDir: logDir, Path: kept, Until: until})
}
