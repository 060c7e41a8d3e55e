package controller

import (
	"errors"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/storage/journal"
	"odradek/node/storage/manifest"
)

// The controller writes the manifest of each log directory (manifest.Writer): the manifest
// is read before the shards start, and all shards share it.

// readManifests reads the manifests, and then calls then. They tell which logs are idle and need
// not be opened, and which records the others must contain.
func (c *Controller) readManifests(startup *logdir.Startup, then func()) {
	if !c.config.IsBroker() {
		then()
		return
	}
	c.Start(func(t *env.Task) error {
		for _, d := range startup.Dirs {
			if c.offlineDirs[d.Path] {
				continue
			}
			l := &manifest.Writer{Dir: d.Path, Tasks: &c.Tasks, OnFailure: func(err error) { c.FailDir(message.DirFailed{Path: d.Path, Reason: err.Error()}) }}
			err := l.Open(t, func(m *manifest.Manifest, known bool) { c.reviewManifest(t, startup, d, m, known) })
			if errors.Is(err, env.ErrCancelled) {
				return err
			}
			if err != nil {
				c.FailDir(message.DirFailed{Path: d.Path, Reason: err.Error()})
			}
			c.manifests[d.Path] = l
		}
		return nil
	}, func(error) { then() })
}

// storageMark returns the storage mark that this broker has reported last; zero if none. See
// renewStorageMark.
func (c *Controller) storageMark() env.UUID {
	if b := c.image.Broker(c.config.NodeID); b != nil {
		return b.StorageMark
	}
	return env.UUID{}
}

// reviewManifest compares the manifest of a directory with the metadata. A directory without the
// last reported storage mark is an older copy, or its manifest and perhaps other files are lost.
// Its replicas are not trusted (see untrustedStorage). Its marks are removed, so that this also holds after
// a restart.
func (c *Controller) reviewManifest(t *env.Task, startup *logdir.Startup, d *logdir.Dir, m *manifest.Manifest, known bool) {
	mark, f := c.storageMark(), c.oldJournalsIn(d.Path)
	current := known && slices.Contains(m.StorageMarks[:], mark) && c.hasJournals(t, d, m)
	if !mark.IsZero() && !current && !mutant.On("H3") { // H3: an older copy rejoins with its old state
		c.outdatedDirs = append(c.outdatedDirs, d.Path)
		if !mutant.On("H12") { // H12: a start before the registration no longer knows of a missing journal
			clear(m.StorageMarks[:])
		}
		c.logOutdatedDir(d)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Idle)) {
		isElsewhere := startup.PartitionDirs[name] != d || c.isAssignedElsewhere(name, d)
		if mark.IsZero() || !current || (f != nil && f.contents.Damaged) || isElsewhere {
			m.SetChanged(name)
		}
	}
	if f != nil && !known {
		f.addMissingLogs(startup, m)
	}
	if current {
		addTopics(startup, d, m)
	}
	ofDeletedTopics := c.logsOfDeletedTopics(startup, d, m)
	maps.DeleteFunc(m.Idle, func(name string, r manifest.IdleLog) bool { return !c.assigned(r.TopicID, name) })
	maps.DeleteFunc(m.Expected, func(name string, h manifest.ExpectedLog) bool { return !c.assigned(h.TopicID, name) })
	maps.DeleteFunc(m.Expected, func(name string, _ manifest.ExpectedLog) bool { return c.isInOtherManifest(name, d) })
	maps.Copy(startup.IdleLogs, m.Idle)
	maps.Copy(startup.ExpectedLogs, m.Expected)
	if !mutant.On("H13") { // H13: the next start does not know the topics of these directories
		maps.Copy(m.Expected, ofDeletedTopics)
	}
	if f != nil {
		f.skipComplete(m.Idle)
	}
}

// logOutdatedDir informs the operator of a log directory without the last storage mark.
func (c *Controller) logOutdatedDir(d *logdir.Dir) {
	if !slices.Contains(c.image.Broker(c.config.NodeID).LogDirs, d.ID) {
		c.Out.Logf(env.Warn, "log directory %s is new, or was offline: its replicas copy what they lack", d.Path)
		return
	}
	c.Out.Logf(env.Error, "log directory %s is an older copy or incomplete: "+
		"it was restored from a backup, or its %s or a journal is missing. "+
		"Its replicas leave the ISR and copy missing records from other brokers. "+
		"A partition without another in-sync replica stays offline until you run 'odradek cluster elect-leaders'", d.Path, manifest.FileName)
}

// isAssignedElsewhere reports whether the metadata assign the replica with a directory name to another log
// directory than d.
func (c *Controller) isAssignedElsewhere(name string, d *logdir.Dir) bool {
	_, p := c.partitionIn(name)
	if p == nil {
		return false
	}
	id, isKnown := p.DirOf(c.config.NodeID)
	return isKnown && id != d.ID
}

// isInOtherManifest reports whether another log directory than d says which records a replica must have.
func (c *Controller) isInOtherManifest(name string, d *logdir.Dir) bool {
	if !c.isAssignedElsewhere(name, d) {
		return false
	}
	_, p := c.partitionIn(name)
	return logdir.AssignedDir(p, c.config.NodeID, c.dirs) != nil
}

// addTopics adds the topics to which the partition directories belong according to their manifest.
func addTopics(startup *logdir.Startup, d *logdir.Dir, m *manifest.Manifest) {
	add := func(name string, topic env.UUID) {
		if startup.PartitionDirs[name] == d {
			startup.ManifestTopics[name] = topic
		}
	}
	for _, name := range slices.Sorted(maps.Keys(m.Idle)) {
		add(name, m.Idle[name].TopicID)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Expected)) {
		add(name, m.Expected[name].TopicID)
	}
}

// logsOfDeletedTopics returns the entries of directories whose topics were deleted while this broker
// was down. They stay in the manifest: if partition.metadata is damaged, only they keep a new topic of
// the same name from taking the records.
func (c *Controller) logsOfDeletedTopics(startup *logdir.Startup, d *logdir.Dir, m *manifest.Manifest) map[string]manifest.ExpectedLog {
	logs := maps.Clone(m.Expected)
	for _, name := range slices.Sorted(maps.Keys(m.Idle)) {
		logs[name] = m.Idle[name].Expected()
	}
	maps.DeleteFunc(logs, func(name string, l manifest.ExpectedLog) bool {
		return startup.PartitionDirs[name] != d || c.image.TopicByID(l.TopicID) != nil
	})
	return logs
}

// hasJournals reports whether all journals that the manifest names exist and are no older copies.
// It removes the others from the manifest.
func (c *Controller) hasJournals(t *env.Task, d *logdir.Dir, m *manifest.Manifest) bool {
	all, old := true, c.oldJournalsIn(d.Path)
	for _, name := range slices.Sorted(maps.Keys(m.Journals)) {
		exists, err := journal.Exists(t, path.Join(d.Path, name), d.ID, m.Journals[name].Size)
		isOlder := old != nil && !old.contents.LastFrames[name].Reaches(m.Journals[name].Position)
		if !exists && err == nil || isOlder {
			all = false
			delete(m.Journals, name)
		}
	}
	return all
}

// assigned reports whether the directory name belongs to a partition of the topic that has a
// replica on this node.
func (c *Controller) assigned(topic env.UUID, name string) bool {
	t, p := c.partitionIn(name)
	return p != nil && t.ID == topic && slices.Contains(p.Replicas, c.config.NodeID)
}

// partitionIn returns the topic and the partition to which a directory name belongs, or nil.
func (c *Controller) partitionIn(name string) (*meta.Topic, *meta.Partition) {
	at := strings.LastIndexByte(name, '-')
	if at < 0 {
		return nil, nil
	}
	t := c.image.Topic(name[:at])
	index, err := strconv.ParseInt(name[at+1:], 10, 32)
	if t == nil || err != nil {
		return nil, nil
	}
	return t, t.Partition(int32(index))
}

// addMissingLogs adds logs to a new manifest that are in a journal and whose directory is missing. A
// journal does not contain the start offset of a log.
//
// If a known manifest does not list the log, its creation was interrupted: the directory was never
// durable, and no record was acknowledged.
func (j *oldJournals) addMissingLogs(startup *logdir.Startup, m *manifest.Manifest) {
	for _, x := range j.contents.Logs {
		if n := len(x.Batches); n > 0 && startup.PartitionDirs[x.Name] == nil && m.Expected[x.Name].TopicID != x.TopicID {
			m.Expected[x.Name] = manifest.ExpectedLog{TopicID: x.TopicID, End: x.Batches[n-1].NextOffset()}
		}
	}
}

// skipComplete excludes idle logs from the replay. They already contain everything that a journal
// has of them.
func (j *oldJournals) skipComplete(idle map[string]manifest.IdleLog) {
	for _, x := range j.contents.Logs {
		if _, idle := idle[x.Name]; idle {
			l := j.byName[x.Name]
			l.started, l.done, l.complete = true, true, true
		}
	}
}

// UpdateManifest appends entries to the manifest of a directory.
func (c *Controller) UpdateManifest(e message.ManifestEntries) {
	if l := c.manifests[e.Dir]; l != nil {
		l.Add(c.Now, e.Entries, c.Out)
	}
}

// OpenLog replaces the manifest entry of an idle log before a shard writes to it.
func (c *Controller) OpenLog(req message.OpenLogRequest, reply func(error)) {
	l := c.manifests[req.Dir]
	if l == nil {
		reply(nil)
		return
	}
	l.ReplaceIdleEntry(c.Now, req.Entries, func() {
		switch {
		case c.offlineDirs[req.Dir]: // the entry may not have been written
			reply(errors.New("the log directory is offline"))
		case l.IsOutdated():
			reply(env.ErrNoSpace)
		default:
			reply(nil)
		}
	}, c.Out)
}

// renewStorageMark writes a new random storage mark into the manifests of all log directories. It
// calls then in any case: also if no mark had to be written, or a write failed. The next registration or heartbeat reports the mark, and the active controller
// stores it. At the next start, a directory without the stored mark is recognized as an older
// copy. A new mark is written only after the last one was stored. Outdated directories have no
// mark until the active controller knows of them.
func (c *Controller) renewStorageMark(then func()) {
	confirmed := c.storageMark()
	if c.renewingMark || c.registration.epoch < 0 && len(c.outdatedDirs) > 0 || !c.registration.mark.IsZero() && c.registration.mark != confirmed || c.hasStopped || c.stopping {
		then()
		return
	}
	hasMarkToKeep := !confirmed.IsZero() || !mutant.On("J122") // J122: after a recovery of the quorum, as H41
	if hasMarkToKeep && c.awaitsDir() && !mutant.On("H41") {   // H41: a disk that returns counts as an older copy
		c.keepStorageMark(confirmed)
		then()
		return
	}
	if mark := c.unconfirmedMark(confirmed); !mark.IsZero() {
		c.registration.mark = mark
		then()
		return
	}
	next, remaining, all := env.NewUUID(c.rand), 1, true
	c.renewingMark = true
	done := func(ok bool) {
		all = all && ok
		if remaining--; remaining == 0 {
			if c.renewingMark = false; all {
				c.registration.mark = next
			}
			then()
		}
	}
	for _, d := range c.dirs {
		if l := c.manifests[d.Path]; l != nil && !c.offlineDirs[d.Path] {
			remaining++
			l.SetStorageMark(c.Now, confirmed, next, done, c.Out)
		}
	}
	done(len(c.manifests) > 0)
}

// keepStorageMark writes the present mark into the log directories that lack it. With a new mark, a directory that
// is not online now would be an older copy when it returns. After a recovery of the quorum the mark is zero, and all
// directories are trusted.
func (c *Controller) keepStorageMark(mark env.UUID) {
	if mark.IsZero() {
		return
	}
	for _, d := range c.dirs {
		l := c.manifests[d.Path]
		if l == nil || c.offlineDirs[d.Path] {
			continue
		}
		if marks := l.StorageMarks(); !slices.Contains(marks[:], mark) {
			l.SetStorageMark(c.Now, mark, mark, func(bool) {}, c.Out) // the next renewal repeats it
		}
	}
}

// unconfirmedMark returns the mark that an earlier process wrote into all directories and may have
// reported, so that the active controller may still store it; zero if there is none.
func (c *Controller) unconfirmedMark(confirmed env.UUID) (mark env.UUID) {
	if !c.registration.mark.IsZero() {
		return env.UUID{}
	}
	for i, d := range c.dirs {
		l := c.manifests[d.Path]
		if l == nil || c.offlineDirs[d.Path] {
			return env.UUID{}
		}
		marks := l.StorageMarks()
		if marks[0] != confirmed || marks[1] == confirmed || i > 0 && marks[1] != mark {
			return env.UUID{}
		}
		mark = marks[1]
	}
	return mark
}

// closeManifests appends the entries of the logs that the shards closed during the shutdown.
func (c *Controller) closeManifests(t *env.Task, rests map[string][]byte) error {
	var all error
	for _, d := range c.dirs {
		if l := c.manifests[d.Path]; l != nil && !c.offlineDirs[d.Path] {
			all = errors.Join(all, l.Close(t, rests[d.Path]))
		}
	}
	return all
}
