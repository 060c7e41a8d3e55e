package replicas

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/storage/journal"
)

// Each shard has a journal in each log directory (journal.Journal), which it begins when the journals
// of earlier processes are replayed and deleted.

// minJournalBytes is the smallest size of a journal. With a smaller odradek.journal.bytes there are
// no journals.
const minJournalBytes = 4096

// createJournals creates a journal for each directory, unless journals are turned off.
func (s *Set) createJournals() {
	size := s.staticConfig.Int(config.OdradekJournalBytes)
	large := s.staticConfig.Int(config.OdradekJournalBatchBytes)
	if size < minJournalBytes {
		return
	}
	s.journalsHaveSuffix = s.hasJournalTopic()
	for _, d := range s.dirs {
		s.journals = append(s.journals, journal.New(journal.Options{
			Dir: d.Path, ID: d.ID, Shard: s.Index, MaxBytes: size, DirectSyncBytes: large, Tasks: &s.Tasks, Rand: s.rand,
			HasSuffix: s.journalsHaveSuffix,
			OnFailure: func(_ env.Time, err error, _ *env.Outbox) { s.reportDir(d, err) },
			UpdateManifest: func(t *env.Task, entry []byte) error {
				return s.awaitManifestEntry(t, message.OpenLogRequest{Dir: d.Path, Entries: entry})
			},
		}))
	}
	s.prepareJournals()
}

// hasJournalTopic reports whether meta.JournalTopic exists, or has left directories.
func (s *Set) hasJournalTopic() bool {
	return s.image.Topic(meta.JournalTopic) != nil || slices.ContainsFunc(slices.Sorted(maps.Keys(s.foundDirs)),
		func(dir string) bool { return dir[:max(strings.LastIndexByte(dir, '-'), 0)] == meta.JournalTopic })
}

// collidesWithJournal reports whether a journal may have the name of the replica's directory. That ends when
// the journals of earlier processes are deleted, unless the topic was created after this node has started.
func (r *Replica) collidesWithJournal() bool {
	s := r.s
	if r.topic.name != meta.JournalTopic || s.foundDirs[r.name()] != nil {
		return false
	}
	return s.oldJournals[r.dir.Path] != nil || s.needsRestartForJournalTopic()
}

// needsRestartForJournalTopic reports whether the journals of this process have their usual names.
func (s *Set) needsRestartForJournalTopic() bool { return len(s.journals) > 0 && !s.journalsHaveSuffix }

// awaitManifestEntry waits until an entry of a manifest is durable. It returns env.ErrNoSpace if the disk
// is full.
func (s *Set) awaitManifestEntry(t *env.Task, req message.OpenLogRequest) error {
	var failure error
	responded := false
	machine.SendRequest(s.Machine, machine.ControllerIndex, machine.NoVersion, req, func(err error) { responded, failure = true, err })
	return cmp.Or(t.Await(func() bool { return responded }), failure)
}

// StartJournals begins the journals of this process in a directory when those of earlier ones are
// deleted, and opens the logs that waited for that.
func (s *Set) StartJournals(dir string) {
	delete(s.oldJournals, dir)
	s.prepareJournals()
	s.releaseName(meta.JournalTopic)
	s.loader.resumeWaiting()
}

// prepareJournals creates the files of journals where that is possible.
func (s *Set) prepareJournals() {
	for i, j := range s.journals {
		if d := s.dirs[i].Path; !s.offline[d] && !s.stopping && s.oldJournals[d] == nil {
			j.Create(s.Now, s.Out)
		}
	}
}

// journalIn returns the journal of a directory, or nil.
func (s *Set) journalIn(dir string) *journal.Journal {
	for i, j := range s.journals {
		if s.dirs[i].Path == dir {
			return j
		}
	}
	return nil
}

// closeJournals closes the journals; the logs are closed before them.
func (s *Set) closeJournals(done func(error)) {
	if len(s.journals) == 0 {
		done(nil)
		return
	}
	s.Start(func(t *env.Task) (err error) {
		for _, j := range s.journals {
			err = errors.Join(err, j.Close(t))
		}
		return err
	}, done)
}

// oldJournalEnd returns the offset below which journals of earlier processes have records of the
// log, or 0.
func (r *Replica) oldJournalEnd() int64 { return r.s.oldJournals[r.dir.Path][r.name()] }

// awaitOldJournals waits until the journals of earlier processes are deleted from a directory.
func (s *Set) awaitOldJournals(t *env.Task, d *logdir.Dir) error {
	return t.Await(func() bool { return s.oldJournals[d.Path] == nil })
}
