package rehearsal

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"strings"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/probe"
	"odradek/node/quorum"
	"odradek/sim/world"
)

// RunMetadata rehearses the start of an open metadata log on a disk whose files are not damaged. Whenever the process
// ends, the next one must be able to open the log, and must find the checkpoint that this one uses.
func RunMetadata(rng *rand.Rand, disk *world.Disk, live quorum.View, knobs env.Knobs) Result {
	observer := probe.Observe(nil)
	p := process{disk: disk.CopyDir(rng, live.Dir())}
	defer func() {
		probe.Observe(observer)
		p.tasks.Discard()
	}()
	open := func(t *env.Task) error {
		o := quorum.Options{Dir: live.Dir(), Self: live.Self(), Owner: metadataOwner{}, Tasks: &p.tasks, Rand: rng}
		opened, err := openMetadata(t, o)
		if err == nil && opened.Progress().Base < live.Progress().Base {
			err = fmt.Errorf("its checkpoint has index %d instead of %d", opened.Progress().Base, live.Progress().Base)
		}
		return err
	}
	var story []string
	restart := func() {
		how := world.OneOf(rng, faults.Crash, faults.PowerCut, faults.PowerCut)
		p.restart(how, knobs)
		story = append(story, how.String())
	}
	restart()
	if rng.IntN(3) == 0 {
		p.planFault(rng)
		story = append(story, fmt.Sprintf("start with %v at operation %d", p.fault, p.untilFault))
		_ = p.run(open) // only the next start has to succeed
		p.endFault()
		restart()
	}
	err := p.run(open)
	if err != nil {
		err = fmt.Errorf("%s, start: %w", strings.Join(story, ", "), err)
	}
	return Result{Work: 50 + p.operations, Err: err}
}

// openMetadata opens a metadata log in the role that its files show.
func openMetadata(t *env.Task, o quorum.Options) (quorum.View, error) {
	hasVote, err := quorum.HasVote(t, o)
	if err != nil {
		return quorum.View{}, err
	}
	if hasVote {
		q, err := quorum.Open(t, o)
		if err != nil {
			return quorum.View{}, err
		}
		return q.View(), nil
	}
	observer, err := quorum.OpenObserver(t, o)
	if err != nil {
		return quorum.View{}, err
	}
	return observer.View(), nil
}

// metadataOwner is a quorum.Owner without state.
type metadataOwner struct{}

func (metadataOwner) Send(int32, []byte, *env.Outbox)                                    {}
func (metadataOwner) Committed(env.Time, int64, [][]byte, int32, *env.Outbox)            {}
func (metadataOwner) CommittedControl(env.Time, int64, int32, *env.Outbox)               {}
func (metadataOwner) Leading(env.Time, int32, *env.Outbox)                               {}
func (metadataOwner) Following(env.Time, int32, int32, *env.Outbox)                      {}
func (metadataOwner) LoadSnapshot(env.Time, int64, int32, iter.Seq[[]byte], *env.Outbox) {}
func (metadataOwner) Snapshot() iter.Seq[[]byte]                                         { return nil }
func (metadataOwner) Failed(env.Time, error, *env.Outbox)                                {}
