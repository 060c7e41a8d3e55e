//go:build mutants

package quorum_test

import (
	"testing"

	"odradek/node/mutant"
)

// plansByMutant are plans that find a mutant within a few hundred seeds.
var plansByMutant = map[string]faultPlan{
	"A23": {n: 3, partitions: 6},
	"A29": {n: 3, wipes: 15, crashes: 2, partitions: 6},
	"B8":  {n: 3, powerCuts: 15},
	"G2":  {n: 3, snapshots: 15, crashes: 6},
	"G3":  {n: 3, partitions: 15, crashes: 6},
}

func TestEveryMutantIsFound(t *testing.T) {
	for id, p := range plansByMutant {
		t.Run(id, func(t *testing.T) {
			if err := mutant.Enable(id); err != nil {
				t.Fatal(err)
			}
			defer mutant.Enable("")
			for p.seed = 1; p.seed <= 400; p.seed++ {
				p.ticks = 250
				if err := p.run(); err != nil {
					t.Logf("seed %d: %.200v", p.seed, err)
					return
				}
			}
			t.Error("not found")
		})
	}
}

func TestMutantG4LeadsOnWithoutAMajority(t *testing.T) {
	if err := mutant.Enable("G4"); err != nil {
		t.Fatal(err)
	}
	defer mutant.Enable("")
	w := quorumOf(t, 3)
	l := w.leader()
	isolateLeader(w, l)
	if l.epoch == 0 {
		t.Fatal("it resigned")
	}
}

func TestMutantG12VotesTwiceInATerm(t *testing.T) {
	if err := mutant.Enable("G12"); err != nil {
		t.Fatal(err)
	}
	defer mutant.Enable("")
	if !votesTwice(t) {
		t.Fatal("it refused the second candidate")
	}
}

func TestMutantN1NeedsQuorumState(t *testing.T) {
	if err := mutant.Enable("N1"); err != nil {
		t.Fatal(err)
	}
	defer mutant.Enable("")
	w := quorumOf(t, 3)
	commit(t, w, 5)
	n := w.leader()
	n.kill(true)
	n.disk.RemoveAll(statePath)
	for n.start(); !n.ready && w.processEvent(); {
	}
	if len(n.q.AwaitedVoters()) == 0 {
		t.Fatal("it knows its vote")
	}
}
