package invariant

import (
	"slices"
	"testing"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/storage"
	"odradek/sim/world"
)

const firstSegment = "/data/a-0/00000000000000000000.log"

// openLog opens a log of these batches on a node.
func openLog(t *testing.T, n *world.Node, batches ...record.Batch) *replicas.State {
	n.Disk().Do(&env.Disk{Kind: env.Mkdir, Path: "/data/a-0"})
	n.Disk().WriteFile(firstSegment, slices.Concat(batches...))
	r, tasks, out := &replicas.State{TopicName: "a", Dir: "/data"}, &env.Tasks{}, env.NewOutbox(1)
	tasks.Start(env.Time{}, out, func(task *env.Task) (err error) {
		r.Log, _, err = storage.Open(task, storage.Options{Dir: "/data/a-0", Config: &storage.Config{}, Tasks: tasks})
		if err != nil {
			t.Error(err)
		}
		return err
	}, nil)
	for effects := out.Take(); len(effects) > 0; effects = out.Take() {
		for _, e := range slices.Clone(effects) {
			if op, is := e.(*env.Disk); is {
				op.OnDone.Completed(env.Time{}, n.Disk().Do(op), out)
			}
		}
	}
	r.End = r.Log.End()
	return r
}

// transactionOf returns a batch of producer 7 at offset 0, and its marker.
func transactionOf(t *testing.T, producerEpoch int16, leaderEpoch int32, end record.ControlType) []record.Batch {
	build := record.NewBuilder(nil)
	build.ProducerID, build.ProducerEpoch, build.BaseSequence, build.Transactional = 7, producerEpoch, 0, true
	build.Append(record.Record{})
	b, err := build.Build()
	if err != nil {
		t.Fatal(err)
	}
	marker, err := record.NewMarkerBatch(7, producerEpoch, end, 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	all := []record.Batch{b, marker.Batch}
	for i, b := range all {
		b.SetBaseOffset(int64(i))
		b.SetLeaderEpoch(leaderEpoch)
	}
	return all
}

func TestDerivedStateMustFollowFromTheBatches(t *testing.T) {
	x, nodes := newTestChecker(false)
	p, n := x.partition(partitionKey{}, "a"), nodes[0]
	r := openLog(t, n, transactionOf(t, 0, 3, record.Commit)...)
	if err := p.checkDerived(n, r); err != nil {
		t.Fatal(err)
	}
	for name, batches := range map[string][]record.Batch{
		"wrong-producer-state":       transactionOf(t, 1, 3, record.Commit),
		"wrong-leader-epoch":         transactionOf(t, 0, 4, record.Commit),
		"wrong-aborted-transactions": transactionOf(t, 0, 3, record.Abort),
	} {
		n.Disk().WriteFile(firstSegment, slices.Concat(batches...))
		wantViolation(t, p.checkDerived(n, r), name)
	}
}

func TestASnapshotAboveTheEndIsFound(t *testing.T) {
	x, nodes := newTestChecker(false)
	p, n := x.partition(partitionKey{}, "a"), nodes[0]
	r := openLog(t, n, batchOf(t, 0, "a"))
	if err := p.checkNoLaterFiles(n, r); err != nil {
		t.Fatal(err)
	}
	n.Disk().WriteFile("/data/a-0/00000000000000000002.snapshot", nil)
	wantViolation(t, p.checkNoLaterFiles(n, r), "file-above-end")
}

func TestAnUnsyncedBatchThatCountsAsSyncedIsFound(t *testing.T) {
	x, nodes := newTestChecker(false)
	p, n, b := x.partition(partitionKey{}, "a"), nodes[0], batchOf(t, 0, "a")
	r := openLog(t, n, b)
	if err := p.checkSynced(n, r); err != nil {
		t.Fatal(err)
	}
	r.Log.SegmentFiles(func(file env.FileID, _ int64) { n.Disk().Do(&env.Disk{Kind: env.Write, File: file, Data: b}) })
	wantViolation(t, p.checkSynced(n, r), "not-synced")
}

func TestALogMayStartInsideAnUnsyncedBatch(t *testing.T) {
	x, nodes := newTestChecker(false)
	p, n := x.partition(partitionKey{}, "a"), nodes[0]
	r := openLog(t, n, batchOf(t, 0, "a")) // synced below 1
	build := record.NewBuilder(nil)
	build.Append(record.Record{})
	build.Append(record.Record{})
	b, err := build.Build()
	if err != nil {
		t.Fatal(err)
	}
	r.Log.SegmentFiles(func(file env.FileID, _ int64) { n.Disk().Do(&env.Disk{Kind: env.Write, File: file, Data: b}) })
	wantViolation(t, p.checkSynced(n, r), "not-synced")
	r.Start = 1
	if err := p.checkSynced(n, r); err != nil {
		t.Fatal(err)
	}
}
