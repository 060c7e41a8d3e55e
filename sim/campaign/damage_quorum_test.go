package campaign

import (
	"fmt"
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/sim/world"
)

// worldWithVoters returns a world whose nodes are voters with a term and metadata logs of the given
// lengths.
func worldWithVoters(t *testing.T, term int, entries ...int) *world.World {
	w := world.NewWorld(1)
	for _, count := range entries {
		n := w.AddNode(func(world.Boot) []env.Machine { return []env.Machine{idleMachine{}} }, world.DataDir)
		var log []byte
		for i := range count {
			b := record.NewBuilder(nil)
			b.Append(record.Record{Value: []byte("entry")})
			batch, err := b.Build()
			if err != nil {
				t.Fatal(err)
			}
			batch.SetBaseOffset(int64(i))
			batch.SetLeaderEpoch(1)
			log = append(log, batch...)
		}
		n.Disk().WriteFile(world.DataDir+"/__cluster_metadata-0/0.log", log)
		n.Disk().WriteFile(world.DataDir+"/__cluster_metadata-0/quorum-state",
			fmt.Appendf(nil, `{"leaderEpoch":%d}`, term))
	}
	w.RunFor(time.Second)
	return w
}

func TestAVoterIsDamagedOnlyWhileTheOthersHaveAllOfItsLog(t *testing.T) {
	stopped, running := "stop-damage 1s delete metadata-dir 0", "damage delete metadata-dir 0"
	for _, c := range []struct {
		name    string
		term    int
		entries []int
		damage  string
		may     bool
	}{
		{"all are equal", 1, []int{3, 3, 3}, stopped, true},
		{"it lags behind", 1, []int{1, 3, 3}, stopped, true},
		{"another lags behind", 1, []int{3, 3, 2}, stopped, false},
		{"it alone has an entry", 1, []int{3, 2, 2}, stopped, false},
		{"it has voted in the next term", 2, []int{3, 3, 3}, stopped, false},
		{"no voter has a log yet", 0, []int{0, 0, 0}, stopped, false},
		{"it would go on with a deleted log", 1, []int{3, 3, 3}, running, false},
		{"it would go on with a deleted quorum-state", 1, []int{3, 3, 3}, "damage delete quorum-state 0", true},
	} {
		f, err := faults.ParseFault("at 1s node 0 " + c.damage)
		if err != nil {
			t.Fatal(err)
		}
		if w := worldWithVoters(t, c.term, c.entries...); quorumKeepsAll(w, []int{0, 1, 2}, f) != c.may {
			t.Errorf("%s: it may be damaged: %v", c.name, !c.may)
		}
	}
}

// Campaign damage-files, seed 263: while one voter took a second to stop, another one fell behind.
func TestAVoterThatStoppedIsNotDamagedIfTheOthersNeedItMeanwhile(t *testing.T) {
	for _, needed := range []bool{false, true} {
		w := worldWithVoters(t, 1, 3, 3, 3)
		n := w.Nodes()[0]
		calls := 0
		w.AllowLoss = func(faults.Fault) bool { calls++; return calls == 1 || !needed }
		f, err := faults.ParseFault("at 2s node 0 stop-damage 1s delete metadata-dir 0")
		if err != nil {
			t.Fatal(err)
		}
		w.ScheduleFaults(faults.Plan{f})
		w.RunFor(5 * time.Second)
		if end, _ := metadataLogEnd(n); n.Incarnation() != 1 || (end.offset == 3) != needed {
			t.Errorf("needed: %v; it ended %d times, and its log ends at %v", needed, n.Incarnation(), end)
		}
	}
}

// idleMachine does nothing but stop when it is asked to.
type idleMachine struct{}

func (idleMachine) Discard() {}

func (idleMachine) Step(_ env.Time, ev env.Event, out *env.Outbox) {
	if _, ok := ev.(env.Shutdown); ok {
		out.Emit(env.Stopped{})
	}
}
