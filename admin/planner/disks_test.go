package planner

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func drawDisks(t *rapid.T) (disks []Disk) {
	unit := rapid.SampledFrom([]int64{1, 1 << 20, 1 << 30}).Draw(t, "unit")
	for i := range rapid.IntRange(1, 5).Draw(t, "disks") {
		d := Disk{Path: fmt.Sprint("/", i), Free: Unlimited, IsCordoned: rapid.IntRange(0, 3).Draw(t, "cordon") == 3}
		d.Capacity = rapid.SampledFrom([]int64{1 << 40, 1 << 40, 3 << 40, -1}).Draw(t, "capacity")
		for j, size := range rapid.SliceOfN(rapid.Int64Range(0, 100), 0, 30).Draw(t, "sizes") {
			d.Replicas = append(d.Replicas, Partition{Topic: d.Path, Index: int32(j), Bytes: size * unit})
		}
		disks = append(disks, d)
	}
	return disks
}

// balanceDisks plans, checks what holds for every plan, and changes the disks accordingly.
func balanceDisks(t *rapid.T, disks []Disk) []DiskMove {
	moves, err := BalanceDisks(disks)
	if err != nil {
		t.Fatal(err)
	}
	find := func(path string) *Disk {
		return &disks[slices.IndexFunc(disks, func(d Disk) bool { return d.Path == path })]
	}
	isMoved := map[string]bool{}
	for _, m := range moves {
		from, to := find(m.From), find(m.To)
		at := slices.IndexFunc(from.Replicas, func(p Partition) bool { return p.String() == m.String() })
		to.Free -= m.Bytes
		if at < 0 || from == to || to.IsCordoned || to.Free < 0 || isMoved[m.String()] {
			t.Fatalf("%s cannot move from %+v to %+v", m, from, to)
		}
		isMoved[m.String()] = true
		from.Replicas, to.Replicas = slices.Delete(from.Replicas, at, at+1), append(to.Replicas, m.Partition)
	}
	hasTarget := slices.ContainsFunc(disks, func(d Disk) bool { return !d.IsCordoned })
	if hasTarget && slices.ContainsFunc(disks, func(d Disk) bool { return d.IsCordoned && len(d.Replicas) > 0 }) {
		t.Fatalf("a cordoned disk keeps replicas: %+v", disks)
	}
	return moves
}

func TestBalancedDisksNeedNoFurtherMoves(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		disks := drawDisks(t)
		balanceDisks(t, disks)
		if again := balanceDisks(t, disks); len(again) > 0 {
			t.Fatalf("the second plan has %v", again)
		}
	})
}

func TestAPlanForDisksFitsTheirFreeSpaceOrIsRefused(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		disks := drawDisks(t)
		for i := range disks {
			disks[i].Free = rapid.Int64Range(0, 500).Draw(t, "free") << rapid.IntRange(0, 30).Draw(t, "shift")
		}
		_, err := BalanceDisks(disks)
		if !errors.Is(err, ErrNoSpace) || !slices.ContainsFunc(disks, func(d Disk) bool { return d.IsCordoned }) {
			balanceDisks(t, disks)
		}
	})
}

func TestEqualDisksDifferByTheToleranceOrAboutOneReplica(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		disks := drawDisks(t)
		for i := range disks {
			disks[i].Capacity, disks[i].IsCordoned = 1<<40, false
		}
		balanceDisks(t, disks)
		var largest, total int64
		bytes, counts := make([]int64, len(disks)), make([]int, len(disks))
		for i, d := range disks {
			for _, p := range d.Replicas {
				bytes[i], total, largest = bytes[i]+p.Bytes, total+p.Bytes, max(largest, p.Bytes)
				counts[i]++
			}
		}
		if slices.Max(bytes)-slices.Min(bytes) > max(total/int64(5*len(disks)), minDiskTolerance, largest*3/2) {
			t.Fatalf("the disks have %v bytes", bytes)
		}
		if total < minDiskTolerance && slices.Max(counts)-slices.Min(counts) > 1 {
			t.Fatalf("the disks have %v small replicas", counts)
		}
	})
}

func TestANewDiskGetsTheShareOfItsCapacityAndNothingElseMoves(t *testing.T) {
	replicas := slices.Repeat([]Partition{{Bytes: 1 << 30}}, 5000)
	moves, err := BalanceDisks([]Disk{
		{Path: "a", Capacity: 10 << 40, Free: Unlimited, Replicas: replicas},
		{Path: "b", Capacity: 10 << 40, Free: Unlimited, Replicas: replicas},
		{Path: "new", Capacity: 20 << 40, Free: Unlimited},
	})
	isOther := func(m DiskMove) bool { return m.To != "new" }
	if err != nil || len(moves) < 4999 || len(moves) > 5000 || slices.ContainsFunc(moves, isOther) {
		t.Errorf("%d moves, error %v", len(moves), err)
	}
}
