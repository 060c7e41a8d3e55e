package replicas

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/storage"
)

// stepper steps the machine of a set that has no shard.
type stepper struct{ *Set }

func (stepper) Event(env.Event) {}

// step calls the timers that are due at a time.
func step(s *Set, at time.Duration) {
	s.Run(stepper{s}, env.Time{Mono: at}, env.Wake{}, env.NewOutbox(1))
}

// indices returns the partition indexes of replicas as text.
func indices(list []*Replica) string {
	var all []int32
	for _, r := range list {
		all = append(all, r.key.Index)
	}
	return fmt.Sprint(all)
}

func TestLogsThatNoRequestNeedsAreOpenedInTheBackground(t *testing.T) {
	s := newSet(t)
	s.shard.stopping = true // so that no log is opened
	l := &s.loader
	l.openAtStartLeft = 2
	coordinators := newReplica(s, 5, 1, 2, 3)
	coordinators.topic.name = meta.TransactionsTopic
	l.add(coordinators, true)
	if indices(l.urgent) != "[5]" {
		t.Errorf("first: %s", indices(l.urgent))
	}
	l.urgent = nil
	l.add(newReplica(s, 0, 1, 2, 3), true)
	l.add(newReplica(s, 77, 1), false)
	for index := range int32(19) {
		l.add(newReplica(s, 1+index, 1), true)
	}
	if got := indices(l.queue); got != "[0 77 1 2]" {
		t.Errorf("at once: %s", got)
	}
	if len(l.background) != 17 || l.scheduled {
		t.Errorf("in the background: %s", indices(l.background))
	}
	s.shard.stopping = false
	l.loading = maxParallelLoads
	l.scheduleBackground()
	for round, want := range []int{14, 21, 21} {
		step(s, s.Now.Mono+backgroundOpenInterval)
		if len(l.queue) != want {
			t.Errorf("after round %d: %s", round, indices(l.queue))
		}
	}
	if !slices.IsSortedFunc(l.queue[4:], func(a, b *Replica) int { return a.key.Compare(b.key) }) || l.scheduled {
		t.Errorf("in the end: %s", indices(l.queue))
	}
}

func TestReplicasWaitForTheirDirectoryName(t *testing.T) {
	s := newSet(t)
	s.shard.stopping = true // so that no log is opened
	r := newReplica(s, 0, 1)
	lines := 0
	for range 3 {
		r.logLoaded(fmt.Errorf("%w: operation not permitted", storage.ErrNotRenamed))
		for _, e := range s.Out.Take() {
			switch e := e.(type) {
			case env.Log:
				lines++
			case *env.Disk, env.Send:
				t.Errorf("%+v", e)
			}
		}
	}
	if r.failure != nil || lines != 1 {
		t.Errorf("failed: %v, logged %d times", r.failure, lines)
	}
	step(s, loadRetryInterval)
	if len(s.loader.urgent) == 0 {
		t.Error("it does not try again")
	}
}

func TestALogWithRecordsInAnOldJournalWaitsForTheReplay(t *testing.T) {
	s := newSet(t)
	s.journals.old = map[string]logdir.JournalEnds{"d": {"t-0": 5, "t-1": 7}}
	l := &s.loader
	unneeded, needed, other := newReplica(s, 0, 1), newReplica(s, 1, 1), newReplica(s, 2, 1)
	needed.loadWaiters = append(needed.loadWaiters, func() {})
	l.queue = []*Replica{unneeded, needed, other}
	if l.next() != other {
		t.Fatal("logs with records in an old journal must wait, and no others")
	}
	if !needed.jobs.has(jobReplayJournal) || unneeded.jobs.has(jobReplayJournal) {
		t.Errorf("the jobs are %b and %b", needed.jobs, unneeded.jobs)
	}
	if end := s.journals.oldEnd(&needed.files); indices(l.waitingForJournal) != "[0]" || end != 7 {
		t.Errorf("waiting: %s; the journal ends at %d", indices(l.waitingForJournal), end)
	}
}

func TestOnlyALongStartLogsItsProgress(t *testing.T) {
	s := newSet(t)
	l := &s.loader
	var lines []string
	runFor := func(d time.Duration) {
		for range d / tickPeriod {
			s.Now.Mono += tickPeriod
			l.logProgress()
			for _, e := range s.Out.Take() {
				text, _, _ := strings.Cut(e.(env.Log).Text, ".")
				lines = append(lines, text)
			}
		}
	}
	for _, busy := range []time.Duration{progressInterval, 3 * time.Second} {
		l.progress.started, l.loading, l.queue = 5, 2, []*Replica{nil}
		runFor(busy)
		l.loading, l.queue = 0, nil
		runFor(time.Minute)
	}
	want := []string{
		"shard 1 has been opening logs for 2s: 3 done, 2 in progress, 1 queued, 0 waiting for the replay of a journal",
		"shard 1 has finished opening logs: 5 in 3s",
	}
	if !slices.Equal(lines, want) {
		t.Errorf("got %q, want %q", lines, want)
	}
}
