package replicas

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/storage/journal"
)

// minJournalBytes is the smallest size of a journal. With a smaller odradek.journal.bytes there are
// no journals.
const minJournalBytes = 4096

// journals are the journals of a shard, one in each log directory. Each is begun when the journals of earlier
// processes in its directory are replayed and deleted.
type journals struct {
	shard     *shard
	dirs      *logDirs
	all       []*journal.Journal            // in the order of dirs.all; empty if journals are off
	old       map[string]logdir.JournalEnds // what journals of earlier processes have, by log directory
	hasSuffix bool                          // see journal.Options.HasSuffix
}

// create creates a journal for each directory, unless journals are turned off.
func (j *journals) create() {
	s := j.shard
	size := s.staticConfig.Int(config.OdradekJournalBytes)
	if size < minJournalBytes {
		return
	}
	j.hasSuffix = j.hasJournalTopic()
	for _, d := range j.dirs.all {
		j.all = append(j.all, journal.New(journal.Options{
			Dir: d.Path, ID: d.ID, Shard: s.Index, Tasks: &s.Tasks, Rand: j.shard.rand,
			MaxBytes:        size,
			DirectSyncBytes: s.staticConfig.Int(config.OdradekJournalBatchBytes),
			HasSuffix:       j.hasSuffix,
			OnFailure:       func(_ env.Time, err error, _ *env.Outbox) { j.shard.reportDir(d, err) },
			UpdateManifest:  func(t *env.Task, entry []byte) error { return s.awaitManifestEntry(t, d.Path, entry) },
		}))
	}
	j.prepare()
}

// hasJournalTopic reports whether meta.JournalTopic exists, or has left directories.
func (j *journals) hasJournalTopic() bool {
	isOfTopic := func(dir string) bool { return dir[:max(strings.LastIndexByte(dir, '-'), 0)] == meta.JournalTopic }
	names := slices.Sorted(maps.Keys(j.dirs.found))
	return j.shard.image.Topic(meta.JournalTopic) != nil || slices.ContainsFunc(names, isOfTopic)
}

// collideWith reports whether a journal may have the name of a log's directory. That ends when the journals of
// earlier processes are deleted, unless the topic was created after this node has started.
func (j *journals) collideWith(topic string, f *logFiles) bool {
	if topic != meta.JournalTopic || j.dirs.found[f.name] != nil {
		return false
	}
	return j.old[f.dir.Path] != nil || j.haveUsualNames()
}

// haveUsualNames reports whether the journals of this process are named like partitions of meta.JournalTopic.
func (j *journals) haveUsualNames() bool { return len(j.all) > 0 && !j.hasSuffix }

// prepare creates the files of journals where that is possible.
func (j *journals) prepare() {
	for i, x := range j.all {
		if d := j.dirs.all[i].Path; !j.dirs.offline[d] && !j.shard.stopping && j.old[d] == nil {
			x.Create(j.shard.Now, j.shard.Out)
		}
	}
}

// in returns the journal of a log directory, or nil.
func (j *journals) in(dir string) *journal.Journal {
	for i, x := range j.all {
		if j.dirs.all[i].Path == dir {
			return x
		}
	}
	return nil
}

// addManifestEntries adds the entries of journals that have changed to those of their log directories.
func (j *journals) addManifestEntries(byDir map[string][]byte) {
	for i, x := range j.all {
		if entry := x.ManifestUpdate(); entry != nil {
			dir := j.dirs.all[i].Path
			byDir[dir] = append(byDir[dir], entry...)
		}
	}
}

// close closes the journals; the logs are closed before them.
func (j *journals) close(done func(error)) {
	if len(j.all) == 0 {
		done(nil)
		return
	}
	j.shard.Start(func(t *env.Task) (err error) {
		for _, x := range j.all {
			err = errors.Join(err, x.Close(t))
		}
		return err
	}, done)
}

// oldEnd returns the offset below which journals of earlier processes have records of a log, or 0.
func (j *journals) oldEnd(f *logFiles) int64 { return j.old[f.dir.Path][f.name] }

// oldHave reports whether journals of earlier processes have records of a log.
func (j *journals) oldHave(f *logFiles) bool {
	_, found := j.old[f.dir.Path][f.name]
	return found
}

// awaitOld waits until the journals of earlier processes are deleted from a log directory.
func (j *journals) awaitOld(t *env.Task, dir string) error {
	return t.Await(func() bool { return j.old[dir] == nil })
}

// StartJournals begins the journal of this process in a log directory when those of earlier ones are
// deleted, and opens the logs that waited for that.
func (s *Set) StartJournals(dir string) {
	delete(s.journals.old, dir)
	s.journals.prepare()
	s.releaseName(meta.JournalTopic)
	s.loader.resumeWaiting()
}
