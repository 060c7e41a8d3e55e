package logdir

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/storage"
	"odradek/node/storage/journal"
	"odradek/node/storage/loss"
	"odradek/node/storage/manifest"
)

// OldJournals are the journals that an earlier process left in the log directories. They are read at the start.
// Their records are written into the logs while the shards are already running, first into those that a shard wants
// to open:
//
//	read -> shards start -> each log: replayed, then opened when a shard needs it -> journals deleted
//
// After a crash, journals that still exist are replayed again. So a log that was replayed must not be truncated below
// its replayed end before the journals are deleted, and a log that already differs from its journal is not opened
// before that.
type OldJournals struct {
	node       *local.Node
	set        *Set
	manifests  *Manifests
	onReplayed func(dir string)
	queues     []*replayQueue // one for each directory whose journals are read, and not deleted yet
}

const (
	fullDiskRetryDelay = time.Second // until the next attempt after the disk was full
	maxParallelReplays = 32          // logs of one directory that are replayed at the same time
)

// HasPending reports whether journals are not deleted yet.
func (j *OldJournals) HasPending() bool { return len(j.queues) > 0 }

// in returns the queue of a directory, or nil if it has no old journals.
func (j *OldJournals) in(dir string) *replayQueue {
	for _, q := range j.queues {
		if q.dir.Path == dir {
			return q
		}
	}
	return nil
}

// topicOf returns the topic id that the replay gives to a log without one. It is zero if no journal has the log.
func (j *OldJournals) topicOf(dir, name string) env.UUID {
	q := j.in(dir)
	if q == nil || q.byName[name] == nil {
		return env.UUID{}
	}
	return q.byName[name].parts[0].TopicID
}

// read reads the old journals of all directories, and then calls then.
func (j *OldJournals) read(startup *Startup, then func()) {
	remaining := 1
	done := func() {
		remaining--
		if remaining == 0 {
			then()
		}
	}
	for d := range j.set.online() {
		if len(d.oldJournals) > 0 {
			remaining++
			j.readDir(startup, d, done)
		}
	}
	done()
}

// readDir reads the old journals of a directory. If this fails, the directory goes offline; if the disk is full, it
// is tried again.
func (j *OldJournals) readDir(startup *Startup, d *Dir, done func()) {
	var contents journal.Contents
	j.node.Start(func(t *env.Task) (err error) {
		contents, err = journal.Load(t, d.Path, d.ID, d.oldJournals)
		if err != nil || !contents.Damaged {
			return err
		}
		t.Out().Logf(env.Error, "a journal of %s is damaged: STORAGE LOSS. "+
			"Any partition in this directory may lack records; its replica copies them from other brokers", d.Path)
		return flagAllPartitions(t, startup, d)
	}, func(err error) {
		switch {
		case j.node.HasStopped():
		case errors.Is(err, env.ErrNoSpace):
			j.node.Out.Logf(env.Warn, "cannot read the journals of %s, the disk is full; retrying: %v", d.Path, err)
			j.node.After(fullDiskRetryDelay, func() { j.readDir(startup, d, done) })
			return
		case err != nil:
			j.set.Fail(d.Path, err.Error())
		default:
			q, ends := newReplayQueue(d, contents)
			startup.OldJournals[d.Path] = ends
			j.queues = append(j.queues, q)
		}
		done()
	})
}

// flagAllPartitions writes the loss flag into all partitions of a directory: each may have been in the damaged part of
// the journal.
func flagAllPartitions(t *env.Task, startup *Startup, d *Dir) error {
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

// StartReplays starts to replay the journals of all directories. It is called once, after Manager.Load.
func (j *OldJournals) StartReplays() {
	for _, q := range slices.Clone(j.queues) {
		j.advance(q)
	}
}

// AwaitLog replays the log with a directory name before the others, and calls done when it may be opened.
func (j *OldJournals) AwaitLog(dir, name string, done func()) {
	q := j.in(dir)
	if q == nil {
		done()
		return
	}
	q.await(name, done)
}

// advance starts further replays, and deletes the journals after the last one.
func (j *OldJournals) advance(q *replayQueue) {
	if j.set.IsOffline(q.dir.Path) || j.node.HasStopped() {
		j.finish(q, nil)
		return
	}
	for q.active < cmp.Or(j.node.Out.Knobs.ParallelReplays, maxParallelReplays) {
		l := q.next()
		if l == nil {
			break
		}
		q.active++
		j.startReplay(q, l)
	}
	if q.active == 0 && !q.isRemoving {
		q.isRemoving = true
		j.remove(q)
	}
}

// startReplay replays one log in a task. On a full disk it tries again.
func (j *OldJournals) startReplay(q *replayQueue, l *journalLog) {
	j.node.Start(func(t *env.Task) error { return j.replay(t, q.dir, l) }, func(err error) {
		switch {
		case err == nil || j.node.HasStopped():
		case errors.Is(err, env.ErrNoSpace):
			j.node.Out.Logf(env.Warn, "cannot replay a journal of %s, the disk is full; retrying: %v", q.dir.Path, err)
			j.node.After(fullDiskRetryDelay, func() { j.startReplay(q, l) })
			return
		default:
			j.set.Fail(q.dir.Path, err.Error())
		}
		q.active--
		l.isDone = true
		if err == nil && l.canOpenEarly() {
			l.notifyWaiters()
		}
		j.advance(q)
	})
}

// replayNow replays the log of a deleted replica, if the journals have it. It is for the time before StartReplays.
// A full disk keeps no deleted records, so it ends the replay without an error.
// After another error the replay is repeated with the others, and the error handled then.
func (j *OldJournals) replayNow(t *env.Task, dir, name string) error {
	q := j.in(dir)
	if q == nil || q.byName[name] == nil || q.byName[name].isDone {
		return nil
	}
	l := q.byName[name]
	if err := j.replay(t, q.dir, l); err != nil && !errors.Is(err, env.ErrNoSpace) {
		return err
	}
	l.isStarted, l.isDone = true, true
	return nil
}

// replay writes the records in the journals to a log.
func (j *OldJournals) replay(t *env.Task, d *Dir, l *journalLog) error {
	for _, x := range l.parts {
		dir := path.Join(d.Path, x.Name)
		report, err := storage.Replay(t, x, j.logOptions(dir, x))
		if storage.IsDamage(err) { // files may have been deleted during the replay
			report, err = storage.Replay(t, x, j.logOptions(dir, x))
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

// logOptions returns the options for opening a log that is in a journal. The metadata may not
// contain its topic yet, or no longer.
func (j *OldJournals) logOptions(dir string, x *journal.Records) storage.Options {
	rules := storage.DefaultConfig()
	o := storage.Options{Dir: dir, Config: &rules, Tasks: &j.node.Tasks, Rand: j.node.Rand, Repairable: true}
	t := j.node.Image.TopicByID(x.TopicID)
	if t == nil {
		return o
	}
	rules = LogConfig(new(j.node.TopicConfig(t.Name)))
	for i := range t.Partitions {
		if p := &t.Partitions[i]; DirName(t.Name, p.Index) == x.Name {
			o.Repairable = len(p.Replicas) > 1
		}
	}
	return o
}

// remove deletes the journals of a directory after it has removed them from the manifest. On a full disk it
// waits for that: the next start would take a journal that only the manifest has for lost.
func (j *OldJournals) remove(q *replayQueue) {
	d := q.dir
	var entries []byte
	for _, name := range d.oldJournals {
		entries = append(entries, manifest.DeletedEntry(name)...)
	}
	j.manifests.Replace(d.Path, entries, func(err error) {
		if errors.Is(err, env.ErrNoSpace) {
			j.node.Out.Logf(env.Warn, "cannot delete the old journals of %s, the disk is full; retrying", d.Path)
			j.node.After(fullDiskRetryDelay, func() { j.remove(q) })
			return
		}
		if j.set.IsOffline(d.Path) {
			j.finish(q, nil)
			return
		}
		removeFiles := func(t *env.Task) error { return journal.Remove(t, d.Path, d.oldJournals) }
		j.node.Start(removeFiles, func(err error) { j.finish(q, err) })
	})
}

// finish is called when the journals of a directory are deleted, or it is offline. All its logs may be opened now.
func (j *OldJournals) finish(q *replayQueue, err error) {
	if !slices.Contains(j.queues, q) {
		return // finish was called before
	}
	if err != nil && !j.node.HasStopped() {
		j.set.Fail(q.dir.Path, err.Error())
	}
	j.queues = slices.DeleteFunc(j.queues, func(x *replayQueue) bool { return x == q })
	j.onReplayed(q.dir.Path)
	for _, l := range q.logs {
		l.notifyWaiters()
	}
}
