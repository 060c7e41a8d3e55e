package replicas

import (
	"errors"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage"
	"odradek/node/storage/loss"
)

// logOptions returns the options with which the log is opened.
func (r *Replica) logOptions() storage.Options {
	s := r.s
	return storage.Options{
		Dir: r.Path(), TopicID: r.key.Topic, Config: &r.topic.log, Owner: r, Tasks: &s.Tasks, Rand: s.rand, Journal: s.journalIn(r.dir.Path),
		Pacer:      s.pacer,
		Allocator:  &s.allocator,
		IndexCache: s.indexes, OldJournalEnd: r.oldJournalEnd, Reopened: r.reopened, Expected: r.manifestEntry, PreviousTopic: r.previousTopic(), RegisterInManifest: r.enterManifest, Repairable: len(r.partition.State().Replicas) > 1,
	}
}

// unknownTopic is the id of no topic.
var unknownTopic = env.UUID{15: 2}

// previousTopic returns the topic of the log's directory if the manifest names another topic than the
// replica's; else zero. Records that have appeared since the start, and that this process has not
// written, are of an unknown topic: someone has restored them.
func (r *Replica) previousTopic() env.UUID {
	closed := r.partition.Log()
	isNew := r.s.foundDirs[r.name()] == nil && !r.manifestEntry.HasRecords() && (closed == nil || closed.End() == 0)
	if isNew && !mutant.On("H21") { // H21: a new topic adopts restored segments
		return unknownTopic
	}
	if id := r.s.manifestTopics[r.name()]; id != r.key.Topic {
		return id
	}
	return env.UUID{}
}

// load opens the log. If its directory belongs to a deleted topic of the same name, the directory
// is renamed first.
func (r *Replica) load(t *env.Task) error {
	dir, o := r.Path(), r.logOptions()
	l, report, err := storage.Open(t, o)
	if errors.Is(err, storage.ErrOtherTopic) {
		t.Out().Logf(env.Warn, "%s: %v. The directory is renamed and not used", dir, err)
		if err = r.s.awaitOldJournals(t, r.dir); err != nil {
			return err
		}
		if err = storage.RenameToStray(t, dir, env.NewUUID(r.s.rand)); err == nil {
			o.PreviousTopic = env.UUID{}
			l, report, err = storage.Open(t, o)
		}
	}
	if err != nil {
		return err
	}
	delete(r.s.manifestTopics, r.name()) // partition.metadata has the id now
	if report.HasLoss() {
		r.partition.Loss().SetFlagged()
	} else if closed := r.partition.Log(); closed != nil && l.End() < closed.End() {
		report.Loss = loss.BelowClosedLog // files were removed or replaced while the log was closed
	}
	r.log = l
	r.s.repairs.found += len(report.Damaged)
	if report.HasLoss() && len(r.partition.State().Replicas) > 1 { // a sole replica keeps what it has
		r.partition.Loss().Declare(report.Loss)
	}
	if len(report.Damaged) > 0 {
		r.reportDamage()
	}
	r.partition.Attach(t.Now(), l)
	report.Log(t.Out(), dir)
	return nil
}
