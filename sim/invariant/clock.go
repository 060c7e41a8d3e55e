package invariant

import (
	"fmt"
	"math/bits"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// maxClockError is by how many ms a node's time may be wrong: it may agree with a clock that agrees with a right one.
const maxClockError = 2 * machine.ClockTolerance

// noteWrongClocks adds the nodes to wrongClocks whose clocks are wrong now.
func (x *Checker) noteWrongClocks() {
	for _, n := range x.w.Nodes() {
		if n.ClockError() != 0 {
			x.wrongClocks |= 1 << n.Index()
		}
	}
}

// checkTime checks the time of a shard's last step, in a cluster of three or more nodes in which a majority of the
// clocks has always been right. Everything expires by Earliest, and all stored times are taken from Wall. So neither
// may be wrong in the direction that deletes early. The workloads check that from outside, for what they let expire.
func (x *Checker) checkTime(n *world.Node, shard replicaShard) error {
	timed, hasTime := shard.(interface{ Time() (env.Time, bool) })
	if !hasTime {
		return nil
	}
	now, hasStarted := timed.Time()
	x.noteWrongClocks()
	wrong, members := 0, 0
	for _, other := range x.w.Nodes() {
		if other.ClockError() != 0 {
			wrong++
		}
		if !other.WasRemoved { // otherwise some nodes do not read its clock
			members++
		}
	}
	x.hadWrongMajority = x.hadWrongMajority || (wrong > 0 && 2*wrong >= members)
	if !hasStarted || x.w.Exempts(exemption.WrongMajority, x.hadWrongMajority) {
		return nil
	}
	truth := x.w.WallClock()
	if ahead := now.Earliest() - truth; ahead > maxClockError {
		return fmt.Errorf("expires-early: node %d deletes by a time that is %d ms ahead", id(n), ahead)
	}
	behind, knowsTime := truth-now.Wall, now.Earliest() > 0
	if behind <= maxClockError || (!knowsTime && !n.Up()) { // it stores nothing before it serves
		return nil
	}
	if !x.w.Exempts(exemption.TooFewClocks, !knowsTime && bits.OnesCount64(x.wrongClocks) > 1) {
		return fmt.Errorf("stores-old-time: node %d stores a time that is %d ms behind", id(n), behind)
	}
	return nil
}
