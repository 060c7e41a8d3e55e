package rehearsal

import (
	"fmt"

	"odradek/node/env"
	"odradek/node/storage"
	"odradek/node/storage/loss"
	"odradek/node/storage/manifest"
)

// owner is the owner of a log and of its cleanings.
type owner struct{}

func (owner) LogAdvanced(env.Time, *env.Outbox)      {}
func (owner) LogFailed(env.Time, error, *env.Outbox) {}
func (owner) Throttle(int) bool                      { return false }
func (owner) MayPurge() bool                         { return true }
func (owner) IsCancelled() bool                      { return false }

// start opens the log. A quarter of the starts have a fault, and are repeated if they fail. The log is nil afterwards
// if it cannot be opened because its records are damaged.
func (r *rehearsal) start() error {
	if r.rng.IntN(4) == 0 {
		if r.attempt("start", r.open) == nil && r.log.StopError() == nil {
			return nil
		}
		r.restart()
	}
	r.note("start")
	err := r.process.run(r.open)
	if storage.IsDamage(err) && r.damage.hitsRecords {
		r.log = nil
		return nil
	}
	return err
}

// attempt runs a task with a fault at one of its operations.
func (r *rehearsal) attempt(name string, task func(*env.Task) error) error {
	p := &r.process
	p.planFault(r.rng)
	r.note("%s with %v at operation %d", name, p.fault, p.untilFault)
	defer p.endFault()
	return p.run(task)
}

// expected returns what the manifest says about the log.
func (r *rehearsal) expected() manifest.ExpectedLog {
	x := r.Manifest.Expected[r.name()]
	if idle, ok := r.Manifest.Idle[r.name()]; ok {
		x = idle.Expected()
	}
	if x.TopicID != r.TopicID {
		return manifest.ExpectedLog{}
	}
	return x
}

// open replays the journals, opens the log, and checks the sizes of the segments that this has skipped.
func (r *rehearsal) open(t *env.Task) error {
	o := storage.Options{
		Dir: r.Dir, TopicID: r.TopicID, Config: &r.config, Owner: owner{}, Tasks: &r.process.tasks, Rand: r.rng,
		Repairable: r.HasReplicas,
	}
	if err := r.replay(t, o); err != nil {
		return err
	}
	o.Expected, o.Summarize = r.expected(), true
	for attempt := 1; ; attempt++ {
		var err error
		r.log, r.report, err = storage.Open(t, o)
		r.damage.hasSkipped = r.damage.hasSkipped || r.report.Skipped.To > 0
		if err != nil {
			return err
		}
		err = r.log.CheckSizes(t)
		if !storage.IsDamage(err) || r.damage.file == "" || attempt == maxOpenings {
			return err
		}
		if err := r.log.Abandon(t); err != nil {
			return err
		}
	}
}

// maxOpenings is how often a start opens a log whose summaries are wrong. Their removal may fail once.
const maxOpenings = 3

// replay writes the records of the journals into the log. The journals count as removed afterwards.
func (r *rehearsal) replay(t *env.Task, o storage.Options) error {
	if _, isIdle := r.Manifest.Idle[r.name()]; isIdle {
		r.Journaled = nil
	}
	for _, x := range r.Journaled {
		report, err := storage.Replay(t, &x, o)
		r.damage.hasSkipped = r.damage.hasSkipped || report.Skipped.To > 0
		if storage.IsDamage(err) && r.damage.hitsRecords {
			err = loss.WriteFlag(t, r.Dir, loss.JournalNotReplayed)
		}
		if err != nil {
			return fmt.Errorf("replay the journal: %w", err)
		}
	}
	r.Journaled = nil
	return nil
}
