package scenario_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

// slowCluster returns a cluster of five nodes. Messages take up to 400 ms, depending on the
// link.
func slowCluster(t *testing.T, seed uint64) *world.World {
	w := world.NewWorld(seed)
	k := cluster.Params{
		Brokers: 5, Shards: []int{1, 1, 1, 1, 1}, Replicas: 3, MinISR: 2, SessionTimeout: 3 * time.Second,
		MaxReplicaLag: 3 * time.Second, MaxFetchWait: 500 * time.Millisecond, FetchBackoff: 50 * time.Millisecond,
	}
	for range k.Brokers {
		w.AddNode(func(b world.Boot) []env.Machine { return production.With(k.Settings(b.Node), nil, b) }, "/data")
	}
	rng := rand.New(rand.NewPCG(seed, 1))
	var plan faults.Plan
	for on := range k.Brokers {
		for to := range k.Brokers {
			if on != to {
				plan = append(plan, faults.Fault{Kind: faults.DelayLink, On: on, To: to,
					Delay: 1 + time.Duration(rng.Int64N(int64(400*time.Millisecond))), Until: time.Hour})
			}
		}
	}
	w.ScheduleFaults(plan)
	return w
}

func TestEveryNodeOfAClusterWithASlowNetworkComesUp(t *testing.T) {
	for seed := range uint64(40) {
		w := slowCluster(t, seed)
		up := func() bool {
			for _, n := range w.Nodes() {
				if !n.Up() {
					return false
				}
			}
			return true
		}
		w.Run(30*time.Second, 2_000_000, up)
		if w.Crash() != nil || !up() {
			t.Errorf("seed %d: %v; not all nodes are up after %v", seed, w.Crash(), w.Now())
		}
		w.Close()
	}
}
