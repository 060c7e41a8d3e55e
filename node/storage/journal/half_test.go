package journal

import (
	"errors"
	"testing"

	"odradek/node/env"
)

// twoSegments is a log that has two segments to sync.
type twoSegments struct {
	Log     // the other methods must not be called
	results []error
}

func (*twoSegments) State() LogState { return LogState{} }

func (*twoSegments) SegmentsEnd() int64 { return 0 }

func (*twoSegments) Advance(env.Time, *env.Outbox) {}

func (l *twoSegments) SegmentSyncs(int64) []SegmentSync {
	done := func(_ env.Time, err error, _ *env.Outbox) { l.results = append(l.results, err) }
	return []SegmentSync{{File: 1, Done: done}, {File: 2, Done: done}}
}

// Otherwise the log could sync the file again meanwhile, and trust that sync.
func TestALogLearnsOfAFailedSyncWhileOthersAreRunning(t *testing.T) {
	log, tasks, out := &twoSegments{}, &env.Tasks{}, env.NewOutbox(0)
	defer tasks.Discard()
	members := []*Member{{log: log, halfEnds: [2]int64{5}}}
	tasks.Start(env.Time{}, out, func(t *env.Task) error { return syncLogs(t, members, 0) }, nil)

	first, failure := out.Take()[0].(*env.Disk), errors.New("input/output error")
	first.OnDone.Completed(env.Time{}, &env.DiskDone{Op: first.Op, Kind: env.Sync, Err: failure}, out)
	if len(log.results) != 1 || log.results[0] != failure {
		t.Errorf("the log has got the results %v", log.results)
	}
}
