package controller

import (
	"cmp"
	"errors"
	"maps"
	"path"
	"slices"
	"sort"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

// deletedDirs removes the directories of deleted topics after file.delete.delay.ms, or when their disk is full:
//
//	a shard deletes a topic ---------------------------.
//	a topic was deleted while the broker was down ------+--> renamed to *-delete --> removed
//	a replica was moved while the broker was down ------+
//	found with such a name at the start ---------------------^
type deletedDirs struct {
	c          *Controller
	kept       []logdir.DeletedDir // the first to be removed first
	isChecking bool                // the timer is set, or its task runs
	missed     map[env.UUID]int64  // delays in ms of the topics that were deleted before the shards started

	moved map[meta.PartitionKey]bool // replicas that were taken from this broker before the shards started
}

// deletedDirsInterval is how often the kept directories are checked.
const deletedDirsInterval = 500 * time.Millisecond

// KeepDeleted removes a directory later.
func (c *Controller) KeepDeleted(dir logdir.DeletedDir) {
	d := c.deletedDirs
	at := sort.Search(len(d.kept), func(i int) bool { return d.kept[i].Until > dir.Until })
	d.kept = slices.Insert(d.kept, at, dir)
	d.schedule()
}

func (d *deletedDirs) schedule() {
	if !d.isChecking && len(d.kept) > 0 && !mutant.On("J153") { // J153: deleted directories stay
		d.isChecking = true
		d.c.SetTimer(d, deletedDirsInterval)
	}
}

// Fired removes the directories that are due.
func (d *deletedDirs) Fired() {
	d.c.Start(d.removeDue, func(error) {
		d.isChecking = false
		d.schedule()
	})
}

// removeDue removes directories whose time has come, and others until their disk has room.
func (d *deletedDirs) removeDue(t *env.Task) error {
	c, hasRoom := d.c, map[string]bool{}
	for _, dir := range slices.Clone(d.kept) {
		logDir := dir.LogDir
		if c.stopping || c.hasStopped || c.offlineDirs[logDir] {
			continue
		}
		if !c.shardsStarted || t.Now().Earliest() < dir.Until { // the clock is checked when the shards start
			hasRoom[logDir] = hasRoom[logDir] || !d.isFull(t, logDir)
			if hasRoom[logDir] {
				continue
			}
			t.Out().Logf(env.Warn, "%s is removed before the end of file.delete.delay.ms, because the disk is full",
				dir.Path)
		}
		if err := removeDeletedDir(t, dir.Path); err != nil {
			return err
		}
		at := slices.Index(d.kept, dir)
		d.kept = slices.Delete(d.kept, at, at+1)
	}
	return nil
}

// isFull reports whether a disk has less room than the reserve file needs (see diskSpace). So kept directories are
// removed before records are refused, and until they are accepted again.
func (d *deletedDirs) isFull(t *env.Task, logDir string) bool {
	const withoutReserve = 1 << 20
	reserve := d.c.config.Int(config.OdradekReserveBytes)
	free := t.Do(env.Disk{Kind: env.FreeSpace, Path: logDir})
	return free.Err == nil && free.Size < cmp.Or(reserve+reserve/4, withoutReserve)
}

// found handles a directory that an earlier process has renamed. The start may need its space.
func (d *deletedDirs) found(t *env.Task, logDir, name string) {
	dir := logdir.DeletedDir{LogDir: logDir, Path: path.Join(logDir, name), Until: storage.RemovalTime(name)}
	if dir.Until == 0 || d.isFull(t, logDir) {
		_ = removeDeletedDir(t, dir.Path) // the next operation of a cancelled task fails, too
		return
	}
	d.c.KeepDeleted(dir)
}

// removeDeletedDir logs a failure. It returns an error only if the task was cancelled.
func removeDeletedDir(t *env.Task, dir string) error {
	err := t.Do(env.Disk{Kind: env.Remove, Path: dir}).Err
	if errors.Is(err, env.ErrCancelled) {
		return err
	}
	if err != nil {
		t.Out().Logf(env.Warn, "cannot delete %s, which belongs to a deleted partition: %v. "+
			"Delete it by hand, or the next start tries again", dir, err)
	}
	return nil
}

// noteDeletions is called before records are replayed, while their topics still have configs.
func (d *deletedDirs) noteDeletions(records []meta.Record) {
	c := d.c
	if c.shardsStarted {
		return
	}
	for _, r := range records {
		if change, ok := r.(*meta.PartitionChangeRecord); ok && change.Replicas != nil {
			key := meta.PartitionKey{Topic: change.TopicID, Index: change.PartitionID}
			d.moved[key] = d.moved[key] || (c.isAssigned(key) && !slices.Contains(change.Replicas, c.config.NodeID))
		}
		if removal, ok := r.(*meta.RemoveTopicRecord); ok && c.image.TopicByID(removal.TopicID) != nil {
			d.missed[removal.TopicID] = c.deleteDelay(c.image.TopicByID(removal.TopicID))
		}
	}
}

// deleteDelay returns file.delete.delay.ms of a topic.
func (c *Controller) deleteDelay(t *meta.Topic) int64 {
	return c.effectiveConfig().Topic(c.image.Configs(meta.ResourceTopic, t.Name).Map()).FileDeleteDelayMs
}

// hasMoved reports whether a partition exists, was taken from this broker, and has not come back.
func (d *deletedDirs) hasMoved(key meta.PartitionKey) bool {
	return d.moved[key] && d.c.image.Partition(key) != nil && !d.c.isAssigned(key)
}

// isAssigned reports whether this broker is a replica of a partition.
func (c *Controller) isAssigned(key meta.PartitionKey) bool {
	p := c.image.Partition(key)
	return p != nil && slices.Contains(p.Replicas, c.config.NodeID)
}

// renameMissed renames the directories of replicas that were deleted or moved while this broker was down, and then
// calls then. It needs the record of that change: a directory that the metadata merely do not name may be the last
// copy. If a new topic has the name, its shard renames the directory to -stray.
func (d *deletedDirs) renameMissed(startup *logdir.Startup, then func()) {
	d.c.Start(func(t *env.Task) error {
		for _, name := range slices.Sorted(maps.Keys(startup.ManifestTopics)) {
			delay, isDeleted := d.missed[startup.ManifestTopics[name]]
			successor, p := d.c.partitionIn(name)
			if isDeleted && successor == nil {
				d.rename(t, startup, name, delay)
			}
			if p != nil && d.hasMoved(meta.PartitionKey{Topic: startup.ManifestTopics[name], Index: p.Index}) {
				d.rename(t, startup, name, d.c.deleteDelay(successor))
			}
		}
		clear(d.missed)
		clear(d.moved)
		return nil
	}, func(error) { then() })
}

// rename completes a directory with the records in old journals, and renames it. After an error it stays, unused.
func (d *deletedDirs) rename(t *env.Task, startup *logdir.Startup, name string, delay int64) {
	c, logDir := d.c, startup.PartitionDirs[name].Path
	if j := c.oldJournalsIn(logDir); j != nil && j.byName[name] != nil && !j.byName[name].done {
		l := j.byName[name]
		if j.replayLog(t, l) != nil {
			return // the replay is repeated with the others, and its error handled
		}
		l.started, l.done = true, true
	}
	until := logdir.RemovalTime(t.Now(), delay)
	kept, err := storage.RenameToDeleted(t, path.Join(logDir, name), env.NewUUID(c.rand), until)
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
	c.UpdateManifest(message.ManifestEntries{Dir: logDir, Entries: manifest.DeletedEntry(name)})
	c.KeepDeleted(logdir.DeletedDir{LogDir: logDir, Path: kept, Until: until})
}
