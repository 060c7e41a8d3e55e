package invariant

import (
	"slices"
	"testing"

	"odradek/node/env"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/sim/world"
)

// fakeShard is a shard that reports the given replicas.
type fakeShard struct{ replicas []replicas.State }

func (*fakeShard) Step(env.Time, env.Event, *env.Outbox) {}
func (*fakeShard) Discard()                              {}

func (*fakeShard) InspectChanged(*replicas.State, func()) bool { return false }

func (s *fakeShard) Inspect(x *replicas.State, look func()) {
	for _, r := range s.replicas {
		*x = r
		look()
	}
}

func TestAReplicaIsJudgedWheneverItHasChanged(t *testing.T) {
	x, nodes := newTestChecker(false)
	state := func(index int32, high int64) replicas.State {
		return replicas.State{
			TopicName:     "a",
			Index:         index,
			ReplayedEpoch: -1,
			Loaded:        true,
			Leads:         true,
			State:         partition.State{LeaderEpoch: 3},
			HighWatermark: high,
			End:           4,
		}
	}
	s := &fakeShard{[]replicas.State{state(0, 2), state(1, 2)}}
	for range 2 {
		if err := x.Stepped(nodes[0], s); err != nil {
			t.Fatal(err)
		}
	}
	s.replicas = s.replicas[1:] // the second replica is now the first
	if err := x.Stepped(nodes[0], s); err != nil {
		t.Fatal(err)
	}
	s.replicas[0].HighWatermark = 1
	wantViolation(t, x.Stepped(nodes[0], s), "high-watermark-fell")
}

// batchOf returns a batch with one record.
func batchOf(t *testing.T, base int64, value string) record.Batch {
	b := record.NewBuilder(nil)
	b.BaseOffset = base
	b.Append(record.Record{Value: []byte(value)})
	batch, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return batch
}

func TestLogsAreComparedAgainWhereTheyHaveChanged(t *testing.T) {
	x, nodes := newTestChecker(false)
	p := x.partition(partitionKey{}, "a")
	p.current, p.highestWatermark = partitionLedBy1(0, 0), 2
	do := func(n *world.Node, op env.Disk) {
		op.File = 1
		if n.Disk().Do(&op).Err != nil {
			t.Fatal(op)
		}
	}
	for _, n := range nodes {
		do(n, env.Disk{Kind: env.Mkdir, Path: "/data/a-0"})
		do(n, env.Disk{Kind: env.Open, Path: "/data/a-0/0.log", Flags: env.Create})
		do(n, env.Disk{Kind: env.SyncDir, Path: "/data"})
		do(n, env.Disk{Kind: env.SyncDir, Path: "/data/a-0"})
		at := 0
		for offset := range int64(2) {
			b := batchOf(t, offset, "same")
			do(n, env.Disk{Kind: env.Write, Off: int64(at), Data: b})
			do(n, env.Disk{Kind: env.Sync})
			at += len(b)
			if x.compareLogs() != nil {
				t.Fatal("the logs are the same")
			}
		}
	}
	withoutOffset := batchOf(t, 0, "torn")
	do(nodes[0], env.Disk{Kind: env.Write, Off: int64(2 * len(withoutOffset)), Data: withoutOffset})
	do(nodes[0], env.Disk{Kind: env.Sync})
	if err := x.compareLogs(); err != nil {
		t.Errorf("a batch that has lost its base offset is compared with the first one: %v", err)
	}
	do(nodes[0], env.Disk{Kind: env.Write, Data: batchOf(t, 0, "else")})
	if err := x.compareLogs(); err != nil {
		t.Errorf("a power cut would leave them the same: %v", err)
	}
	do(nodes[0], env.Disk{Kind: env.Sync})
	wantViolation(t, x.compareLogs(), "logs-differ")
}

func TestDamageBelowTheStartIsSkipped(t *testing.T) {
	p := &partitionState{readTo: map[segmentID]readPosition{}}
	damaged := make([]byte, 100) // was the record with offset 1
	data := slices.Concat(batchOf(t, 0, "deleted"), damaged, batchOf(t, 2, "start"), batchOf(t, 3, "last"))
	for _, c := range []struct{ start, end int64 }{{0, 1}, {1, 1}, {2, 4}, {3, 4}} {
		p.start = c.start
		if end := p.segmentEnd(segmentID{}, world.DurableFile{Data: data}); end != c.end {
			t.Errorf("the segment ends at %d if the log starts at %d; want %d", end, c.start, c.end)
		}
	}
}
