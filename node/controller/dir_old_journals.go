package controller

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/storage"
	"odradek/node/storage/journal"
	"odradek/node/storage/loss"
	"odradek/node/storage/manifest"
)

// oldJournals are the journals that an earlier process left in a log directory. They are read at
// the start. Their records are written into the logs while the shards are already running, first
// into those that a shard wants to open:
//
//	read -> shards start -> each log: replayed, then opened when a shard needs it -> journals deleted
//
// After a crash, journals that still exist are replayed again. So a log that was replayed must not
// be truncated below its replayed end before the journals are deleted, and a log that already
// differs from its journal is not opened before that.
type oldJournals struct {
	c        *Controller
	dir      *logdir.Dir
	contents journal.Contents
	logs     []*journalLog // one for each name
	byName   map[string]*journalLog
	urgent   []*journalLog // logs that a shard waits for
	next     int           // index in logs of the next one to replay
	active   int           // number of replays in progress
	removing bool          // the journals are being deleted
}

// journalLog is a log of which the journals contain records. It has several parts if topics with
// the same name were created after one another.
type journalLog struct {
	parts    []*journal.Records // records by topic id
	end      int64              // end offset of the log in the journals
	started  bool               // the replay has started
	done     bool               // the replay has ended
	complete bool               // the log is idle and contains all these records already, see skipComplete
	waiters  []func(error)      // replies to shards that want to open the log
}

// fullDiskRetryDelay is the time until the next attempt after the disk was full.
const fullDiskRetryDelay = time.Second

// maxParallelReplays is the number of logs that are replayed at the same time.
const maxParallelReplays = 32

// readOldJournals reads the old journals of all directories, and then calls then.
func (c *Controller) readOldJournals(startup *logdir.Startup, then func()) {
	remaining := 1
	done := func() {
		if remaining--; remaining == 0 {
			then()
		}
	}
	for _, d := range startup.Dirs {
		if len(d.OldJournals) > 0 && !c.offlineDirs[d.Path] {
			remaining++
			c.readJournalsIn(startup, d, done)
		}
	}
	done()
}

// readJournalsIn reads the old journals of a directory. If this fails, the directory goes offline;
// if the disk is full, it is tried again.
func (c *Controller) readJournalsIn(startup *logdir.Startup, d *logdir.Dir, done func()) {
	f := &oldJournals{c: c, dir: d, byName: map[string]*journalLog{}}
	c.Start(func(t *env.Task) (err error) {
		if f.contents, err = journal.Load(t, d.Path, d.ID, d.OldJournals); err == nil && f.contents.Damaged {
			t.Out().Logf(env.Error, "a journal of %s is damaged: STORAGE LOSS. Any partition in this directory may lack records; "+
				"its replica copies them from other brokers", d.Path)
			err = markPartitionsDamaged(t, startup, d)
		}
		return err
	}, func(err error) {
		switch {
		case c.hasStopped:
		case errors.Is(err, env.ErrNoSpace):
			c.Out.Logf(env.Warn, "cannot read the journals of %s, the disk is full; retrying: %v", d.Path, err)
			c.After(fullDiskRetryDelay, func() { c.readJournalsIn(startup, d, done) })
			return
		case err != nil:
			c.FailDir(message.DirFailed{Path: d.Path, Reason: err.Error()})
		default:
			startup.OldJournals[d.Path] = f.indexLogs()
			c.oldJournals = append(c.oldJournals, f)
		}
		done()
	})
}

// indexLogs groups the contents by log, and returns the end offset of each log in the journals.
func (j *oldJournals) indexLogs() logdir.JournalEnds {
	all := logdir.JournalEnds{}
	for _, x := range j.contents.Logs {
		l := j.byName[x.Name]
		if l == nil {
			l = &journalLog{}
			j.byName[x.Name], j.logs = l, append(j.logs, l)
		}
		l.parts, l.end = append(l.parts, x), max(l.end, x.DurableEnd)
		if n := len(x.Batches); n > 0 {
			l.end = max(l.end, x.Batches[n-1].NextOffset())
		}
		all[x.Name] = l.end
	}
	return all
}

// oldJournalsIn returns the old journals of a directory, or nil if there are none.
func (c *Controller) oldJournalsIn(dir string) *oldJournals {
	for _, f := range c.oldJournals {
		if f.dir.Path == dir {
			return f
		}
	}
	return nil
}

// ReplayJournal replays a log before the others, and replies when it can be opened.
func (c *Controller) ReplayJournal(q message.ReplayJournalRequest, reply func(error)) {
	f := c.oldJournalsIn(q.Dir)
	if f == nil {
		reply(nil)
		return
	}
	l := f.byName[q.Name]
	switch {
	case l == nil || l.done && l.canOpenEarly():
		reply(nil)
	default:
		l.waiters = append(l.waiters, reply)
		f.urgent = append(f.urgent, l)
	}
}

// canOpenEarly reports whether the log may be opened before the journals are deleted.
func (l *journalLog) canOpenEarly() bool {
	return l.complete || len(l.parts) == 1 && l.parts[0].InSegments
}

// nextLog returns the next log to replay, or nil if none is left.
func (j *oldJournals) nextLog() *journalLog {
	for len(j.urgent) > 0 {
		l := j.urgent[0]
		if j.urgent = j.urgent[1:]; !l.started {
			return l
		}
	}
	for ; j.next < len(j.logs); j.next++ {
		if l := j.logs[j.next]; !l.started {
			return l
		}
	}
	return nil
}

// startReplays starts further replays, and deletes the journals after the last one.
func (j *oldJournals) startReplays() {
	c := j.c
	if c.offlineDirs[j.dir.Path] || c.hasStopped {
		j.finish(nil)
		return
	}
	for j.active < cmp.Or(j.c.Out.Knobs.ParallelReplays, maxParallelReplays) {
		l := j.nextLog()
		if l == nil {
			break
		}
		l.started = true
		j.active++
		j.startReplay(l)
	}
	if j.active == 0 && !j.removing {
		j.removing = true
		j.removeJournals()
	}
}

// removeJournals deletes the journals after it has removed them from the manifest.
func (j *oldJournals) removeJournals() {
	c := j.c
	remove := func() {
		if c.offlineDirs[j.dir.Path] && !mutant.On("J123") { // J123: the manifest still names the deleted journals
			j.finish(nil)
			return
		}
		c.Start(func(t *env.Task) error { return journal.Remove(t, j.dir.Path, j.dir.OldJournals) }, j.finish)
	}
	l := c.manifests[j.dir.Path]
	if l == nil {
		remove()
		return
	}
	var removed []byte
	for _, name := range j.dir.OldJournals {
		removed = append(removed, manifest.DeletedEntry(name)...)
	}
	l.ReplaceIdleEntry(c.Now, removed, remove, c.Out)
}

// startReplay starts a task that replays one log.
func (j *oldJournals) startReplay(l *journalLog) {
	j.c.Start(func(t *env.Task) error { return j.replayLog(t, l) }, func(err error) { j.replayEnded(l, err) })
}

// replayLog writes the records in the journals to a log.
func (j *oldJournals) replayLog(t *env.Task, l *journalLog) error {
	for _, x := range l.parts {
		dir := path.Join(j.dir.Path, x.Name)
		report, err := storage.Replay(t, x, j.c.logOptions(dir, x))
		if storage.IsDamage(err) { // files may have been deleted during the replay
			report, err = storage.Replay(t, x, j.c.logOptions(dir, x))
		}
		if storage.IsDamage(err) { // only this partition is affected
			t.Out().Logf(env.Error, "%s: the journal is not replayed, files are missing or damaged: %v", dir, err)
			report.Loss = loss.JournalNotReplayed
			err = loss.WriteFlag(t, dir, report.Loss)
		}
		if err != nil {
			return fmt.Errorf("replay journal into %s: %w", dir, err)
		}
		report.Log(t.Out(), dir)
	}
	return nil
}

// replayEnded is called at the end of each replay.
func (j *oldJournals) replayEnded(l *journalLog, err error) {
	c := j.c
	switch {
	case errors.Is(err, env.ErrNoSpace) && !c.hasStopped:
		c.Out.Logf(env.Warn, "cannot replay a journal of %s, the disk is full; retrying: %v", j.dir.Path, err)
		c.After(fullDiskRetryDelay, func() { j.startReplay(l) })
		return
	case err != nil && !c.hasStopped:
		c.FailDir(message.DirFailed{Path: j.dir.Path, Reason: err.Error()})
	}
	j.active--
	if l.done = true; err == nil && l.canOpenEarly() {
		l.notifyWaiters()
	}
	j.startReplays()
}

// notifyWaiters replies to the shards that wait for the log.
func (l *journalLog) notifyWaiters() {
	for _, reply := range l.waiters {
		reply(nil)
	}
	l.waiters = nil
}

// finish is called when the journals are deleted, or the directory is offline. All logs may be
// opened now.
func (j *oldJournals) finish(err error) {
	c := j.c
	if c.oldJournalsIn(j.dir.Path) != j {
		return // finish was called before
	}
	if err != nil && !c.hasStopped {
		c.FailDir(message.DirFailed{Path: j.dir.Path, Reason: err.Error()})
	}
	c.oldJournals = slices.DeleteFunc(c.oldJournals, func(x *oldJournals) bool { return x == j })
	for i := range c.shards {
		c.Out.Send(i+1, message.JournalsReplayed{Dir: j.dir.Path})
	}
	for _, l := range j.logs {
		l.notifyWaiters()
	}
}

// logOptions returns the options for opening a log that is in a journal. The metadata may not
// contain its topic yet, or no longer.
func (c *Controller) logOptions(dir string, x *journal.Records) storage.Options {
	rules := storage.DefaultConfig()
	o := storage.Options{Dir: dir, Config: &rules, Tasks: &c.Tasks, Rand: c.rand, Repairable: true}
	t := c.image.TopicByID(x.TopicID)
	if t == nil {
		return o
	}
	topic := c.effectiveConfig().Topic(c.image.Configs(meta.ResourceTopic, t.Name).Map())
	rules = logdir.LogConfig(&topic)
	for i := range t.Partitions {
		if p := &t.Partitions[i]; logdir.DirName(t.Name, p.Index) == x.Name {
			o.Repairable = len(p.Replicas) > 1
		}
	}
	return o
}

// markPartitionsDamaged marks all partitions of a directory as having lost records: each may have
// been in the damaged part of the journal.
func markPartitionsDamaged(t *env.Task, startup *logdir.Startup, d *logdir.Dir) error {
	for _, name := range slices.Sorted(maps.Keys(startup.PartitionDirs)) {
		if startup.PartitionDirs[name] != d {
			continue
		}
		err := loss.WriteFlag(t, path.Join(d.Path, name), loss.JournalDamaged)
		if err != nil && !errors.Is(err, env.ErrNotExist) { // the manifest shows the loss of a whole directory
			return err
		}
	}
	return nil
}
