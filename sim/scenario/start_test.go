package scenario_test

import (
	"strings"
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

// The first registration fails because there is no controller yet. The next one must come at
// once, not after the retry interval of 100 ms.
func TestANodeOfItsOwnLetsClientsInAsSoonAsItLeads(t *testing.T) {
	k := cluster.Params{Brokers: 1, Shards: []int{1}, Replicas: 1, MinISR: 1, SessionTimeout: 9 * time.Second}
	for seed := range uint64(10) {
		w := world.NewWorld(seed)
		n := w.AddNode(func(b world.Boot) []env.Machine { return production.With(k.Settings(b.Node), nil, b) }, "/data")
		if !w.Run(100*time.Millisecond, 1<<20, n.Up) {
			t.Errorf("seed %d: not by %v", seed, w.Now())
		}
		w.Close()
	}
}

// The disk fails the first sync, which is the one of the parent directory.
func TestALogDirectoryIsDurableBeforeTheNodeServes(t *testing.T) {
	k := cluster.Params{Brokers: 1, Shards: []int{1}, Replicas: 1, MinISR: 1, SessionTimeout: 9 * time.Second}
	w := world.NewWorld(1)
	defer w.Close()
	// the log directory does not exist yet
	n := w.AddNode(func(b world.Boot) []env.Machine { return production.With(k.Settings(b.Node), nil, b) })
	n.Disk().FailNext(faults.EIOSync)
	if !w.Run(10*time.Second, 1<<20, n.Up) {
		t.Fatal("the node does not start")
	}
	if _, durable := n.Disk().Durable(world.DataDir + "/meta.properties"); !durable {
		t.Error("a power cut would remove the log directory")
	}
}

func TestADirectoryOfApacheKafkaIsRefusedAndLeftAsItIs(t *testing.T) {
	k := cluster.Params{Brokers: 1, Shards: []int{1}, Replicas: 1, MinISR: 1, SessionTimeout: 9 * time.Second}
	w := world.NewWorld(1)
	defer w.Close()
	var lines strings.Builder
	w.LogTo(&lines)
	n := w.AddNode(func(b world.Boot) []env.Machine {
		return production.With(k.Settings(b.Node), nil, b)
	}, world.DataDir)
	for _, op := range []env.Disk{
		{Kind: env.Open, File: 1 << 40, Path: world.DataDir + "/recovery-point-offset-checkpoint", Flags: env.Create},
		{Kind: env.Close, File: 1 << 40},
	} {
		if done := n.Disk().Do(&op); done.Err != nil {
			t.Fatal(done.Err)
		}
	}
	before := n.Disk().Summary()
	w.Run(time.Second, 1<<20, n.Up)
	if n.Up() || !strings.Contains(lines.String(), "has data of Apache Kafka") || n.Disk().Summary() != before {
		t.Errorf("the node runs: %v\n%s", n.Up(), lines.String())
	}
}
