package logdir

import (
	"maps"
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/meta"
	"odradek/node/storage/journal"
	"odradek/node/storage/manifest"
)

// manifestReview compares the manifest of a directory with the metadata and the files, once at the start. It finds out
// which logs are idle and need not be opened, and which records the others must contain.
type manifestReview struct {
	node     *local.Node
	startup  *Startup // gets the result
	dir      *Dir
	manifest *manifest.Manifest // is changed, and written afterwards
	journals *replayQueue       // nil: the directory has no old journals
}

// run reviews the manifest. A directory without the confirmed storage mark is an older copy, or its manifest and
// perhaps other files are lost. Its storage marks are removed, so that this also holds after a restart.
func (r manifestReview) run(t *env.Task, storageMark *StorageMark, isReadable bool) {
	m, mark := r.manifest, storageMark.Confirmed()
	isCurrent := isReadable && slices.Contains(m.StorageMarks[:], mark) && r.hasJournals(t)
	if !mark.IsZero() && !isCurrent {
		clear(m.StorageMarks[:])
		storageMark.setOutdated(r.dir)
	}
	isJournalDamaged := r.journals != nil && r.journals.contents.Damaged
	for _, name := range slices.Sorted(maps.Keys(m.Idle)) {
		isElsewhere := r.startup.PartitionDirs[name] != r.dir || r.assignedElsewhere(name) != nil
		if mark.IsZero() || !isCurrent || isJournalDamaged || isElsewhere {
			m.SetChanged(name)
		}
	}
	if r.journals != nil && !isReadable {
		r.addMissingLogs()
	}
	if isCurrent {
		r.addTopics()
	}
	ofDeletedTopics := r.logsOfDeletedTopics()
	maps.DeleteFunc(m.Idle, func(name string, l manifest.IdleLog) bool { return !r.isAssigned(l.TopicID, name) })
	maps.DeleteFunc(m.Expected, func(name string, l manifest.ExpectedLog) bool {
		return !r.isAssigned(l.TopicID, name) || r.isInOtherManifest(name)
	})
	maps.Copy(r.startup.IdleLogs, m.Idle)
	maps.Copy(r.startup.ExpectedLogs, m.Expected)
	maps.Copy(m.Expected, ofDeletedTopics)
	if r.journals != nil {
		r.journals.skipComplete(m.Idle)
	}
}

// hasJournals reports whether all journals that the manifest names exist and are no older copies.
// It removes the others from the manifest.
func (r manifestReview) hasJournals(t *env.Task) bool {
	hasAll := true
	for _, name := range slices.Sorted(maps.Keys(r.manifest.Journals)) {
		expected := r.manifest.Journals[name]
		exists, err := journal.Exists(t, path.Join(r.dir.Path, name), r.dir.ID, expected.Size)
		isOlder := r.journals != nil && !r.journals.contents.LastFrames[name].Reaches(expected.Position)
		if (!exists && err == nil) || isOlder {
			hasAll = false
			delete(r.manifest.Journals, name)
		}
	}
	return hasAll
}

// isAssigned reports whether a directory name belongs to a partition of the topic that has a replica on this node.
func (r manifestReview) isAssigned(topic env.UUID, name string) bool {
	t, p := partitionIn(r.node.Image, name)
	return p != nil && t.ID == topic && slices.Contains(p.Replicas, r.node.ID())
}

// assignedElsewhere returns the partition with a directory name if the metadata assign its replica to another log
// directory, and else nil.
func (r manifestReview) assignedElsewhere(name string) *meta.Partition {
	_, p := partitionIn(r.node.Image, name)
	if p == nil {
		return nil
	}
	if id, isKnown := p.DirOf(r.node.ID()); !isKnown || id == r.dir.ID {
		return nil
	}
	return p
}

// isInOtherManifest reports whether another log directory says which records a replica must have.
func (r manifestReview) isInOtherManifest(name string) bool {
	p := r.assignedElsewhere(name)
	return p != nil && AssignedDir(p, r.node.ID(), r.startup.Dirs) != nil
}

// addMissingLogs adds logs to a new manifest that are in a journal and whose directory is missing. A
// journal does not contain the start offset of a log.
//
// If a readable manifest does not list the log, its creation was interrupted: the directory was never
// durable, and no record was acknowledged.
func (r manifestReview) addMissingLogs() {
	expected := r.manifest.Expected
	for _, x := range r.journals.contents.Logs {
		n := len(x.Batches)
		if n > 0 && r.startup.PartitionDirs[x.Name] == nil && expected[x.Name].TopicID != x.TopicID {
			expected[x.Name] = manifest.ExpectedLog{TopicID: x.TopicID, End: x.Batches[n-1].NextOffset()}
		}
	}
}

// addTopics adds the topics to which the partition directories belong according to the manifest.
func (r manifestReview) addTopics() {
	add := func(name string, topic env.UUID) {
		if r.startup.PartitionDirs[name] == r.dir {
			r.startup.ManifestTopics[name] = topic
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.manifest.Idle)) {
		add(name, r.manifest.Idle[name].TopicID)
	}
	for _, name := range slices.Sorted(maps.Keys(r.manifest.Expected)) {
		add(name, r.manifest.Expected[name].TopicID)
	}
}

// logsOfDeletedTopics returns the entries of directories whose topics were deleted while this broker
// was down. They stay in the manifest: if partition.metadata is damaged, only they keep a new topic of
// the same name from taking the records.
func (r manifestReview) logsOfDeletedTopics() map[string]manifest.ExpectedLog {
	logs := maps.Clone(r.manifest.Expected)
	for _, name := range slices.Sorted(maps.Keys(r.manifest.Idle)) {
		logs[name] = r.manifest.Idle[name].Expected()
	}
	maps.DeleteFunc(logs, func(name string, l manifest.ExpectedLog) bool {
		return r.startup.PartitionDirs[name] != r.dir || r.node.Image.TopicByID(l.TopicID) != nil
	})
	return logs
}
