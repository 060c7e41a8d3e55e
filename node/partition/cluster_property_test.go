package partition_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
)

var clusterSeeds = flag.Uint64("seeds", 60, "number of clusters in TestManyClusters")

// catchFailure runs a test and returns its failure as an error.
func catchFailure(run func()) (err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case failure:
			err = fmt.Errorf("%s", string(r))
		default:
			panic(r)
		}
	}()
	run()
	return nil
}

// runCluster runs a cluster for a number of random steps, and then repairs all faults.
func runCluster(steps int, seed uint64, draw func(int, string) int, reached map[string]int) error {
	return catchFailure(func() {
		n := []int{1, 2, 2, 3, 3, 3, 5}[draw(7, "replicas")]
		c := newCluster(n, min(1+draw(2, "min.insync.replicas"), n), seed, draw)
		c.coverage = reached
		for range steps {
			c.step()
		}
		c.heal()
	})
}

// seededDraw returns a function that draws numbers from a seed.
func seededDraw(seed uint64) func(int, string) int {
	rng := rand.New(rand.NewPCG(seed, 77))
	return func(n int, _ string) int { return rng.IntN(n) }
}

func TestCommittedRecordsAreDurableInTheISR(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		draw := func(n int, name string) int { return rapid.IntRange(0, n-1).Draw(t, name) }
		err := runCluster(rapid.IntRange(0, 200).Draw(t, "steps"), rapid.Uint64().Draw(t, "seed"), draw,
			map[string]int{})
		if err != nil {
			t.Fatal(err)
		}
	})
}

func TestManyClusters(t *testing.T) {
	reached := map[string]int{}
	for seed := range *clusterSeeds {
		if err := runCluster(400, seed, seededDraw(seed), reached); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	for _, situation := range []string{
		"acknowledged", "expanded", "shrunk", "no response to a proposal", "stale response", "truncated", "began anew",
		"elected of the ELR",
	} {
		if reached[situation] == 0 {
			t.Errorf("never %s: %v", situation, reached)
		}
	}
}
