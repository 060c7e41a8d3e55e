package faults

import (
	"slices"
	"strings"
	"time"
)

// OneLine returns the plan on one line, for use as a command-line argument.
func (p Plan) OneLine() string {
	return strings.Join(strings.Split(strings.TrimSuffix(p.String(), "\n"), "\n"), "; ")
}

// Without returns the plan without the faults from index from up to, but not including, to. The
// result is never nil.
func (p Plan) Without(from, to int) Plan { return append(append(Plan{}, p[:from]...), p[to:]...) }

// Replace returns a copy of the plan in which the i-th fault is f.
func (p Plan) Replace(i int, f Fault) Plan {
	other := slices.Clone(p)
	other[i] = f
	return other
}

// WithoutNode returns the plan for a cluster without one node. Faults of this node and its
// links are removed, and nodes with a higher index are renumbered.
func (p Plan) WithoutNode(node int) Plan {
	fewer := Plan{}
	for _, f := range p {
		if f, left := f.withoutNode(node); left {
			fewer = append(fewer, f)
		}
	}
	return fewer
}

// withoutNode returns the fault for a cluster without one node. It returns false if the fault
// belongs to that node.
func (f Fault) withoutNode(node int) (Fault, bool) {
	switch {
	case f.Kind == Reset:
		return f, true // connections are not numbered by node
	case f.Kind == Partition:
		f.Groups = f.Groups.without(node)
		return f, strings.Contains(string(f.Groups), "|")
	case f.On == node || (f.Kind.OnLink() && f.To == node):
		return f, false
	}
	f.On = renumbered(f.On, node)
	if f.Kind.OnLink() {
		f.To = renumbered(f.To, node)
	}
	return f, true
}

// renumbered returns the index of node a after the node with the index removed was taken out.
func renumbered(a, removed int) int {
	if a > removed {
		return a - 1
	}
	return a
}

// without returns the groups without a node. Fewer than two groups may be left.
func (g Groups) without(node int) Groups {
	var left [][]int
	for group := range strings.SplitSeq(string(g), "|") {
		var members []int
		for name := range strings.SplitSeq(group, ",") {
			if w := (lineParser{}); name != sideName(node) {
				members = append(members, renumbered(w.side(name), node))
			}
		}
		if len(members) > 0 {
			left = append(left, members)
		}
	}
	return GroupsOf(left)
}

// Weaker returns the fault with half its duration and half its Delay. It returns false if both
// are shorter than a millisecond.
func (f Fault) Weaker() (Fault, bool) {
	was := f
	if f.Kind.HasEnd() {
		f.Until = f.At + halfOf(f.Until-f.At)
	}
	f.Delay = halfOf(f.Delay)
	return f, f != was
}

// Earlier returns the fault at half its time, or at half its operation number. It returns false
// if it already happens within the first millisecond.
func (f Fault) Earlier() (Fault, bool) {
	was := f
	f.Op -= f.Op / 2
	f.At = halfOf(f.At)
	f.File.CopiedAt = min(halfOf(f.File.CopiedAt), f.At)
	f.Until -= was.At - f.At
	if !f.Kind.HasEnd() {
		f.Until = 0
	}
	return f, f != was
}

// Later returns the fault moved by d, which may be negative, but not to a negative time. A fault at a disk
// operation moves by one operation for each millisecond.
func (f Fault) Later(d time.Duration) Fault {
	if f.ByOp {
		f.Op = uint64(max(int64(f.Op)+d.Milliseconds(), 1))
		return f
	}
	d = max(d, -f.At)
	f.At += d
	if f.Kind.HasEnd() {
		f.Until += d
	}
	f.File.CopiedAt = min(f.File.CopiedAt, f.At)
	return f
}

// halfOf returns half of d in whole microseconds; it returns d if that is less than a
// millisecond.
func halfOf(d time.Duration) time.Duration {
	if d.Abs() < time.Millisecond {
		return d
	}
	return (d / 2).Truncate(time.Microsecond)
}

// Rounded returns the fault with its times rounded down to multiples of unit, which makes them
// easier to read. Times below unit stay. It returns false if nothing changes or the fault would
// last longer.
func (f Fault) Rounded(unit time.Duration) (Fault, bool) {
	was := f
	f.At, f.Until, f.Delay = round(f.At, unit), round(f.Until, unit), round(f.Delay, unit)
	f.File.CopiedAt = min(round(f.File.CopiedAt, unit), f.At)
	if f.Kind.HasEnd() && (f.Until <= f.At || f.Until-f.At > was.Until-was.At) {
		return was, false
	}
	return f, f != was
}

// round rounds d down to a multiple of unit; it returns d if that would be 0.
func round(d, unit time.Duration) time.Duration {
	if d.Abs() < unit {
		return d
	}
	return d.Truncate(unit)
}
