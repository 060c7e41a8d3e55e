package partition_test

import (
	"bytes"
	"errors"
	"testing"

	"odradek/node/env"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

// An elected replica does not lead while its producers and epochs lack damaged records. The log reports that it has
// advanced before the owner calls LogRepaired. Found by seed 0 of the campaign damage-files.
func TestALeaderWaitsForItsFollowersAsSoonAsItsLogIsRepaired(t *testing.T) {
	const segment, file, committed = "d/t-0/00000000000000000000.log", 1 << 40, 4
	l := newLeader(t, 1, 2)
	for range 3 {
		l.produce()
	}
	state := l.p.State()
	data, _ := l.disk.Cached(segment)
	first := bytes.Clone(data[:len(data)/3])
	l.disk.Crash()
	l.disk.Do(&env.Disk{Kind: env.Open, File: file, Path: segment})
	l.disk.Do(&env.Disk{Kind: env.Write, File: file, Off: int64(len(first) - 1), Data: []byte{^first[len(first)-1]}})

	l.p = partition.New(1)
	l.p.SetOwner(l, maxLag)
	config := storage.DefaultConfig()
	l.openWith(storage.Options{Config: &config, Repairable: true, Expected: manifest.ExpectedLog{End: committed}})
	l.p.Apply(l.now, state, l.out)
	if l.p.Leads() {
		t.Fatal("the replica leads with damaged records")
	}

	err := storage.ErrBusy
	for i := 0; i < 3 && errors.Is(err, storage.ErrBusy); i++ {
		l.tasks.Start(l.now, l.out, func(t *env.Task) error {
			err = l.p.Log().Repairer().Repair(t, record.Range{From: 0, To: 2}, first)
			return nil
		}, nil)
		l.runDisk()
	}
	if err != nil || !l.p.Leads() {
		t.Fatalf("the repair ends with %v; the replica leads: %v", err, l.p.Leads())
	}
	l.wantHighWatermark(committed)
	l.followerFetch(2, 6)
	l.wantHighWatermark(6)
}
