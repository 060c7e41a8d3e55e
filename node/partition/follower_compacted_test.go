package partition_test

import (
	"testing"

	"odradek/node/partition"
	"odradek/node/record"
)

// respond handles a response, and returns where the log ends after it.
func (f *follower) respond(r partition.Response) (end int64, err error) {
	err = f.handle(f.nextFetch(), r)
	f.sync()
	return f.p.Log().End(), err
}

func TestAFollowerCopiesAPurgedLogInOnePiece(t *testing.T) {
	f := newFollower(t)
	for i, step := range []struct {
		purgeID uint64
		end     int64
	}{{7, 2}, {7, 4}, {8, 0}, {8, 2}, {0, 4}, {8, 0}} {
		end, err := f.respond(partition.Response{
			HighWatermark: 100, PurgeID: step.purgeID, Records: batch(t, f.p.Log().End(), 1),
		})
		if err != nil || end != step.end {
			t.Fatalf("after response %d the log ends at %d, want %d: %v", i, end, step.end, err)
		}
	}
}

func TestAFollowerThatMayBeElectedDoesNotEmptyItsLog(t *testing.T) {
	f := newFollower(t)
	f.receive(2, batch(t, 0, 1))
	s := f.p.State()
	s.ELR = []int32{1}
	f.p.Apply(f.now, s, f.out)
	end, err := f.respond(partition.Response{PurgeID: 7, Records: batch(t, 2, 1)})
	if end != 2 || err != partition.ErrMustLeaveISR || !f.p.Loss().IsPending() {
		t.Fatalf("the log ends at %d: %v", end, err)
	}
}

func TestACompactedLogIsCopiedAgainAfterAnUncleanElection(t *testing.T) {
	f := newFollower(t)
	f.receive(6, batch(t, 0, 1), record.Gap{From: 2, To: 4, LeaderEpoch: 1}.Batch(), batch(t, 4, 1))
	s := f.p.State()
	s.LeaderEpoch, s.UncleanEpoch = 6, 6
	f.p.Apply(f.now, s, f.out)
	if end, err := f.respond(partition.Response{Diverged: true, Epoch: 1, End: 4}); end != 0 || err != nil {
		t.Fatalf("the log ends at %d: %v", end, err)
	}
}
