package clock

import (
	"slices"
	"time"

	"odradek/node/machine"
)

// vote derives the time of the cluster from readings of clocks. If a majority of m clocks is right, the true time
// is not before the m-th latest reading, and not after the m-th earliest one:
//
//	three nodes, m = 2     readings            earliest   latest
//	one is ahead           10:00 10:00 18:00   10:00      10:00
//	and one is down        10:00 18:00         10:00      18:00, or what a majority has agreed on before
//	two are down           18:00               unknown    18:00, or what a majority has agreed on before
type vote struct {
	time     machine.ClusterTime
	agreed   int64 // offset on which clocks have agreed last
	agreedBy int   // how many were needed for that; 0: none have agreed yet
}

// round is the result of reading the clocks of all nodes once. Offsets are explained in package machine.
type round struct {
	nodes     int     // that were asked, and this one
	own       int64   // offset of this node
	others    []int64 // offsets of the nodes that have responded
	silent    int     // voters and unfenced brokers that were asked, and have not responded
	uptime    time.Duration
	hasJumped bool // the clock of this node has jumped within jumpDelay
}

// mayStoreTimes reports whether more clocks were read than can be wrong, so that the latest one is not behind. Brokers
// show their clocks only after their start. So the nodes in service are enough, or no broker could be the first.
func (r *round) mayStoreTimes() bool {
	return len(r.others) >= max((r.nodes-1)/2, 1) || r.silent == 0
}

const (
	// jumpDelay is how long a node that has no other clock to ask waits before things expire by a clock that has
	// jumped.
	jumpDelay = time.Minute
	// majorityWait is how long after its start a node waits for the clocks of a majority. If most nodes stay down,
	// two are enough then.
	majorityWait = 20 * time.Second
)

// needed returns how many clocks have to agree.
func (v *vote) needed(r *round, isComplete bool) int {
	majority, read := r.nodes/2+1, len(r.others)+1
	switch {
	case !isComplete || read >= majority:
		return majority
	case r.nodes < 3:
		return read
	case r.uptime >= majorityWait && v.agreedBy < majority:
		return max(read, 2)
	}
	return majority
}

// count updates the time, and reports whether enough clocks agree. Only that changes the time before the round is
// complete.
func (v *vote) count(r *round, isComplete bool) (agree bool) {
	offsets, needed := append([]int64{r.own}, r.others...), v.needed(r, isComplete)
	if needed == 1 && r.hasJumped && v.agreedBy > 0 {
		v.set(min(r.own, v.agreed), max(r.own, v.agreed))
		return machine.ClocksAgree(r.own, v.agreed)
	}
	slices.Sort(offsets)
	earliest, latest := int64(machine.UnknownOffset), offsets[len(offsets)-1]
	hasEnough := len(offsets) >= needed
	if hasEnough {
		earliest, latest = offsets[len(offsets)-needed], offsets[needed-1]
		agree = machine.ClocksAgree(earliest, latest)
	}
	isPossible := !hasEnough || machine.ClocksAgree(v.agreed, min(max(v.agreed, earliest), latest))
	switch {
	case agree:
		v.agreed, v.agreedBy = latest, needed
		v.set(latest, latest)
	case !isComplete:
	case v.agreedBy >= needed && isPossible:
		v.set(v.agreed, v.agreed)
	case !hasEnough && v.time.IsSet: // the only right clock may be one of an earlier round
		v.set(earliest, max(latest, v.time.Latest))
	default:
		v.set(earliest, latest)
	}
	return agree
}

func (v *vote) set(earliest, latest int64) {
	v.time = machine.ClusterTime{IsSet: true, Earliest: earliest, Latest: latest}
}

// isConfirmed reports whether the time is known exactly.
func (v *vote) isConfirmed() bool { return v.time.Earliest == v.time.Latest }
