package invariant

import (
	"testing"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/sim/world"
)

func TestATemporaryFileHasOneWriterAndIsSyncedBeforeItsRename(t *testing.T) {
	const file = "/data/a.tmp"
	x, nodes := newTestChecker(false)
	steps, n := newDiskSteps(x), nodes[0]
	rename, remove := world.DiskStep{Kind: env.Rename, Path: file}, world.DiskStep{Kind: env.Remove, Path: file}
	n.Disk().Do(&env.Disk{Kind: env.Open, File: 1, Path: file, Flags: env.Create})
	n.Disk().Do(&env.Disk{Kind: env.Write, File: 1, Data: []byte{1}})
	wantViolation(t, steps.check(n, rename), "renamed-before-sync")
	wantViolation(t, steps.check(n, remove), "two-writers")
	n.Disk().Do(&env.Disk{Kind: env.Sync, File: 1})
	n.Disk().Do(&env.Disk{Kind: env.Close, File: 1})
	for _, step := range []world.DiskStep{rename, remove} {
		if err := steps.check(n, step); err != nil {
			t.Error(err)
		}
	}
}

func TestAnOpenLogMustNoticeAMissingSegment(t *testing.T) {
	x, nodes := newTestChecker(false)
	p, n := x.partition(partitionKey{}, "a"), nodes[0]
	r := openLog(t, n, transactionOf(t, 0, 3, record.Commit)...)
	if err := p.checkSegmentsExist(n, r); err != nil {
		t.Fatal(err)
	}
	n.Disk().RemoveAll(firstSegment)
	wantViolation(t, p.checkSegmentsExist(n, r), "damage-not-noticed")
}
