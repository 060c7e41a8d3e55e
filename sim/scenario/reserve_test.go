package scenario_test

import (
	"testing"
	"time"

	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

func TestANewNodeWritesItsReserveFileAtTheStart(t *testing.T) {
	w := world.NewWorld(1)
	defer w.Close()
	w.NoSlowSyncs = true
	k := cluster.Params{Brokers: 1, Shards: []int{1}, Replicas: 1, MinISR: 1}
	n := w.AddNode(func(b world.Boot) []env.Machine { return production.With(k.Settings(0), nil, b) }, world.DataDir)
	if !w.RunUntil(time.Minute, n.Up) {
		t.Fatal("the node did not start")
	}
	if !w.RunUntil(50*time.Millisecond, func() bool { return cluster.HasReserve(n) }) {
		t.Errorf("no reserve file at %v", w.Now())
	}
}
