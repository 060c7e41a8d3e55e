package planner

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
)

// Disk is a log directory of a broker.
type Disk struct {
	Path       string
	Capacity   int64 // in bytes; 0 or less: unknown
	Free       int64 // see Broker.Free
	IsCordoned bool
	Replicas   []Partition // of each, only the name and the size count
}

// DiskMove is the move of a replica between two disks of its broker, which are named by their paths.
type DiskMove struct {
	Partition
	From, To string
}

// minDiskTolerance is the difference in bytes between two disks that is never worth a move.
const minDiskTolerance = 64 << 20

// BalanceDisks returns the moves that empty the cordoned disks of a broker, and give each other one a share of the
// bytes that follows its capacity. It evens out the numbers of replicas as far as the bytes stay even. A replica moves
// at most once. If all disks are cordoned there are no moves: such a broker has to be drained.
func BalanceDisks(disks []Disk) ([]DiskMove, error) {
	m, cordoned := newDiskModel(disks)
	if len(m.disks) == 0 {
		return nil, nil
	}
	for _, r := range slices.Backward(cordoned) {
		order := m.sortedBy((*disk).excessBytes)
		at := slices.IndexFunc(order, func(d *disk) bool { return d.hasRoomFor(r) })
		if at < 0 {
			return nil, fmt.Errorf("%w: no other log directory has room for %s in %s", ErrNoSpace, r.Partition, r.From)
		}
		order[at].add(r)
	}
	for m.moveForBytes() || m.moveForCount() {
	}
	var moves []DiskMove
	for _, r := range m.replicas {
		if r.From != r.To {
			moves = append(moves, *r)
		}
	}
	return moves, nil
}

// diskModel is the disks of a broker that are not cordoned, during a plan.
type diskModel struct {
	disks     []*disk
	replicas  []*DiskMove
	tolerance float64 // by how many bytes the excess of two disks may differ
}

// disk is a disk of a diskModel.
type disk struct {
	path                   string
	free, bytes            int64
	replicas               []*DiskMove // the smallest first
	bytesShare, countShare float64
}

// newDiskModel also returns the replicas on cordoned disks, the smallest first.
func newDiskModel(disks []Disk) (m diskModel, cordoned []*DiskMove) {
	hasCapacities := !slices.ContainsFunc(disks, func(d Disk) bool { return !d.IsCordoned && d.Capacity <= 0 })
	var weights []float64
	var bytes, sum float64
	for _, from := range disks {
		d := &disk{path: from.Path, free: from.Free}
		for _, p := range from.Replicas {
			d.replicas, d.bytes = append(d.replicas, &DiskMove{p, d.path, d.path}), d.bytes+p.Bytes
		}
		m.replicas, bytes = append(m.replicas, d.replicas...), bytes+float64(d.bytes)
		if from.IsCordoned {
			cordoned = append(cordoned, d.replicas...)
			continue
		}
		slices.SortStableFunc(d.replicas, compareSizes)
		weight := 1.0
		if hasCapacities {
			weight = float64(from.Capacity)
		}
		m.disks, weights, sum = append(m.disks, d), append(weights, weight), sum+weight
	}
	smallest := bytes
	for i, d := range m.disks {
		d.bytesShare, d.countShare = bytes*weights[i]/sum, float64(len(m.replicas))*weights[i]/sum
		smallest = min(smallest, d.bytesShare)
	}
	m.tolerance = max(smallest/5, minDiskTolerance)
	slices.SortStableFunc(cordoned, compareSizes)
	return m, cordoned
}

func compareSizes(a, b *DiskMove) int { return cmp.Compare(a.Bytes, b.Bytes) }

func (d *disk) excessBytes() float64 { return float64(d.bytes) - d.bytesShare }

func (d *disk) excessCount() float64 { return float64(len(d.replicas)) - d.countShare }

func (d *disk) hasRoomFor(r *DiskMove) bool { return r.From == d.path || r.Bytes <= d.free }

// countUpTo returns the number of replicas that are not larger than a size.
func (d *disk) countUpTo(size int64) int {
	return sort.Search(len(d.replicas), func(i int) bool { return d.replicas[i].Bytes > size })
}

func (d *disk) add(r *DiskMove) {
	r.To, d.bytes = d.path, d.bytes+r.Bytes
	d.replicas = slices.Insert(d.replicas, d.countUpTo(r.Bytes), r)
	if r.From != d.path {
		d.free -= r.Bytes
	}
}

func (d *disk) remove(at int) *DiskMove {
	r := d.replicas[at]
	d.replicas, d.bytes = slices.Delete(d.replicas, at, at+1), d.bytes-r.Bytes
	if r.From != d.path {
		d.free += r.Bytes
	}
	return r
}

// sortedBy returns the disks, the one with the least excess first.
func (m *diskModel) sortedBy(excess func(*disk) float64) []*disk {
	return slices.SortedStableFunc(slices.Values(m.disks), func(a, b *disk) int {
		return cmp.Compare(excess(a), excess(b))
	})
}

// moveOne tries the pairs of disks whose excess differs by more than a limit, the most different ones first. It moves
// the first replica whose position choose returns instead of -1, and reports whether there was one.
func (m *diskModel) moveOne(excess func(*disk) float64, limit float64, choose func(from, to *disk) int) bool {
	order := m.sortedBy(excess)
	for _, from := range slices.Backward(order) {
		for _, to := range order {
			if excess(from)-excess(to) <= limit {
				break
			}
			if at := choose(from, to); at >= 0 {
				to.add(from.remove(at))
				return true
			}
		}
	}
	return false
}

// moveForBytes moves the largest replica that does not reverse the difference between two disks, or else one that
// halves it at least.
func (m *diskModel) moveForBytes() bool {
	return m.moveOne((*disk).excessBytes, m.tolerance, func(from, to *disk) int {
		gap := int64(from.excessBytes() - to.excessBytes())
		for _, size := range []int64{gap / 2, gap / 4 * 3} {
			if at := from.countUpTo(min(size, to.free)) - 1; at >= 0 && from.replicas[at].Bytes > 0 {
				return at
			}
		}
		return -1
	})
}

// moveForCount moves the smallest replica of a disk that has too many, if it is empty or all bytes are even afterwards.
func (m *diskModel) moveForCount() bool {
	const limit = 1.5 // at a difference of 1 a move only exchanges the roles
	return m.moveOne((*disk).excessCount, limit, func(from, to *disk) int {
		if len(from.replicas) == 0 || !to.hasRoomFor(from.replicas[0]) {
			return -1
		}
		if size := from.replicas[0].Bytes; size > 0 && m.spreadAfter(from, to, size) > m.tolerance-1 {
			return -1
		}
		return 0
	})
}

// spreadAfter returns the largest difference in excess bytes that the disks would have after a move.
func (m *diskModel) spreadAfter(from, to *disk, size int64) float64 {
	low, high := math.Inf(1), math.Inf(-1)
	for _, d := range m.disks {
		excess := d.excessBytes()
		switch d {
		case from:
			excess -= float64(size)
		case to:
			excess += float64(size)
		}
		low, high = min(low, excess), max(high, excess)
	}
	return high - low
}
