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
	"odradek/node/storage/recovery"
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
	mark      *StorageMark

	kept       []DeletedDir // the first to be removed first
	isChecking bool         // the timer is set, or its task runs

	missed map[string][]missedRemoval // replayed before the shards started, by directory name
}

// missedRemoval is a change of the metadata that has deleted a partition, or taken it from this broker.
type missedRemoval struct {
	key       meta.PartitionKey
	isDeleted bool
	delay     int64 // file.delete.delay.ms of the topic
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
			isLeftOut := r.Replicas != nil && !slices.Contains(r.Replicas, d.node.ID())
			if isLeftOut && d.isReplica(d.node.Image.Partition(key)) {
				d.note(d.node.Image.TopicByID(r.TopicID), r.PartitionID, false)
			}
		case *meta.RemoveTopicRecord:
			t := d.node.Image.TopicByID(r.TopicID)
			for i := 0; t != nil && i < len(t.Partitions); i++ {
				d.note(t, t.Partitions[i].Index, true)
			}
		}
	}
}

// note remembers the removal of a partition.
func (d *DeletedDirs) note(t *meta.Topic, index int32, isDeleted bool) {
	name, key := DirName(t.Name, index), meta.PartitionKey{Topic: t.ID, Index: index}
	d.missed[name] = append(d.missed[name], missedRemoval{key, isDeleted, d.node.TopicConfig(t.Name).FileDeleteDelayMs})
}

// isReplica reports whether a partition exists, and has a replica on this broker.
func (d *DeletedDirs) isReplica(p *meta.Partition) bool {
	return p != nil && slices.Contains(p.Replicas, d.node.ID())
}

// A start repeats a rename that fails. A disk that fails during all attempts is offline by then, and the next start
// tries again. There are only a few, because the shards wait for them.
const (
	renameRetries    = 2
	renameRetryDelay = time.Second
)

// renameMissed renames the directories of replicas whose deletion the previous process has not seen, or not finished,
// and then calls then. It needs the record of that change: a directory that the metadata merely do not name may be
// the last copy.
func (d *DeletedDirs) renameMissed(startup *Startup, then func()) {
	d.node.Start(func(t *env.Task) error {
		for i := 0; i < renameRetries && !d.renameAll(t, startup, false); i++ {
			if err := d.node.Sleep(t, renameRetryDelay); err != nil {
				return err
			}
		}
		d.renameAll(t, startup, true)
		return nil
	}, func(error) { then() })
}

// renameAll makes an attempt for each missed removal, and reports whether all have succeeded. It keeps the others for
// the next attempt, unless this is the last.
func (d *DeletedDirs) renameAll(t *env.Task, startup *Startup, isLast bool) bool {
	failed := map[string][]missedRemoval{}
	for len(d.missed) > 0 { // more records may be replayed meanwhile
		missed := d.missed
		d.missed = map[string][]missedRemoval{}
		for _, name := range slices.Sorted(maps.Keys(missed)) {
			switch err := d.renameIfRemoved(t, startup, name, missed[name]); {
			case err == nil || errors.Is(err, env.ErrCancelled):
			case isLast:
				t.Out().Logf(env.Warn, "partition %s was deleted or moved while this broker was down: %v. "+
					"Delete its directory by hand", name, err)
			default:
				failed[name] = append(failed[name], missed[name]...)
			}
		}
	}
	d.missed = failed
	return len(failed) == 0
}

// renameIfRemoved renames a directory if one of the removals concerns its topic. If a replica of a new topic has the
// name, its shard renames the directory to -stray.
//
// The metadata may be older than a log directory that lacks the storage mark. A replica that they have moved away may
// have come back since, but a deleted topic cannot.
func (d *DeletedDirs) renameIfRemoved(t *env.Task, startup *Startup, name string, removals []missedRemoval) error {
	dir := startup.PartitionDirs[name]
	if dir == nil || d.set.IsOffline(dir.Path) {
		return nil
	}
	var err error
	topic, isListed := startup.ManifestTopics[name]
	if !isListed { // a log leaves the manifest before it is renamed
		topic, err = recovery.ReadTopic(t, path.Join(dir.Path, name))
	}
	if topic.IsZero() && err == nil { // the power was cut before the new directory was synced
		topic = d.journals.topicOf(dir.Path, name)
	}
	if _, current := partitionIn(d.node.Image, name); d.isReplica(current) {
		return nil
	}
	for _, x := range slices.Backward(removals) {
		isMoved := d.node.Image.Partition(x.key) != nil && !d.mark.isOutdated(dir)
		if x.key.Topic == topic && (x.isDeleted || isMoved) {
			return d.rename(t, startup, name, x.delay)
		}
	}
	return err
}

// rename completes a directory with the records in old journals, and renames it. If only the sync of the new name
// fails, a power cut may undo the rename, and the next start repeats it.
func (d *DeletedDirs) rename(t *env.Task, startup *Startup, name string, delay int64) error {
	logDir := startup.PartitionDirs[name].Path
	if err := d.journals.replayNow(t, logDir, name); err != nil {
		return err
	}
	until := RemovalTime(t.Now(), delay)
	kept, err := storage.RenameToDeleted(t, path.Join(logDir, name), env.NewUUID(d.node.Rand), until)
	if errors.Is(err, storage.ErrNotRenamed) || errors.Is(err, env.ErrCancelled) {
		return err
	}
	t.Out().Logf(env.Info,
		"partition %s was deleted or moved while this broker was down. Its files stay in %s for %d ms",
		name, kept, delay)
	delete(startup.PartitionDirs, name)
	delete(startup.ManifestTopics, name)
	d.manifests.Add(logDir, manifest.DeletedEntry(name))
	d.Keep(DeletedDir{LogDir: logDir, Path: kept, Until: until})
	return nil
}
