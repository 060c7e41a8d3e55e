package inprocess

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"odradek/faults"
)

// A mistake of an application shows only if a fault falls between two of its steps, which are milliseconds apart. So
// most faults wait for such a step. Clients need seconds to recover, and one fault can hide the result of another: a
// restart writes a lost record again. So a round has the faults of one theme, and few others.
var themes = []func(*draw){(*draw).commits, (*draw).writes, (*draw).rebalances, (*draw).outages}

// Faults begin to wait in this part of a round. The rest is for their triggers, and for the recovery.
const (
	firstFault = 300 * time.Millisecond
	lastFault  = 6 * time.Second
)

// drawChaos draws the plan of a round. Consecutive seeds or rounds take the themes in turn. No fault loses synced
// data, so the cluster keeps every record that was acknowledged with acks=all (guarantee T1 in
// docs/internals/design.md).
func drawChaos(seed, round uint64, nodes int) faults.Plan {
	count := uint64(len(themes))
	d := &draw{rng: rand.New(rand.NewPCG(seed, round)), nodes: nodes, turn: (seed + round) / count, first: firstFault}
	// The first fault also reaches an application that has finished within moments.
	d.plan = faults.Plan{{Kind: faults.DropResponse, Name: "Produce"}}
	themes[(seed+round)%count](d)
	d.loseUnreplicated(d.between(d.first, (d.first+lastFault)/2), faults.Crash)
	d.killOn("OffsetCommit", "EndTxn")
	slices.SortStableFunc(d.plan, func(a, b faults.Fault) int { return cmp.Compare(a.At, b.At) })
	return d.plan
}

// draw is a plan that is being drawn.
type draw struct {
	rng   *rand.Rand
	nodes int
	turn  uint64        // counts the rounds of a theme
	first time.Duration // the earliest time of further faults
	plan  faults.Plan
}

// inTurn returns one of some choices, and the next one in the next round of the theme.
func inTurn[T any](d *draw, choices ...T) T { return choices[d.turn%uint64(len(choices))] }

// commits finds progress that is committed before its work is done, or apart from it. Writes are slow, so that some
// are pending at each commit. Nothing else restarts the application, so that a periodic commit has the time to come.
func (d *draw) commits() {
	d.plan = append(d.plan, faults.Fault{
		Kind: faults.DelayRequests, Name: "Produce", Until: ChaosLength * 4 / 5,
		Delay: d.between(200*time.Millisecond, 400*time.Millisecond),
	})
	d.killOn("OffsetCommit", "TxnOffsetCommit", "EndTxn")
	for _, api := range []string{"OffsetCommit", "TxnOffsetCommit", "EndTxn"} {
		d.add(faults.Fault{Kind: faults.DropResponse, Name: api})
		d.fail(api, inTurn(d, "NOT_COORDINATOR", "COORDINATOR_NOT_AVAILABLE", "COORDINATOR_LOAD_IN_PROGRESS"))
	}
}

// writes finds writes that count as done too early, or whose failure is ignored.
func (d *draw) writes() {
	d.loseUnreplicated(d.between(lastFault/2, lastFault), inTurn(d, faults.PowerCut, faults.Crash))
	d.add(faults.Fault{Kind: faults.DropResponse, Name: "Produce"})
	d.fail("Produce", inTurn(d, "NOT_ENOUGH_REPLICAS", "NOT_LEADER_OR_FOLLOWER"))
	d.failForGood()
	d.failForGood()
}

// rebalances finds work that outlasts the ownership of its partition.
func (d *draw) rebalances() {
	d.plan = append(d.plan, faults.Fault{
		Kind: faults.AddMember, Name: faults.All, Trigger: onAck + "Produce", At: d.between(firstFault, time.Second),
	})
	d.first = 4500 * time.Millisecond // members notice that rebalance with a heartbeat, usually after three seconds
	d.add(faults.Fault{Kind: faults.Rebalance, Name: faults.All, Trigger: onRequest + "OffsetCommit"})
	d.add(faults.Fault{Kind: faults.Rebalance, Name: faults.All, Trigger: onRequest + "TxnOffsetCommit"})
	d.add(inTurn(d,
		faults.Fault{Kind: faults.Crash, On: faults.AnyNode, Trigger: onRebalance, Delay: d.downtime()},
		faults.Fault{Kind: faults.KillApplication, Trigger: onRebalance},
		faults.Fault{Kind: faults.DropResponse, Name: "SyncGroup"}))
	d.move(faults.MoveCoordinator, faults.MoveTxnCoordinator)
}

// outages has the faults that come at any time, and an end of the application in the middle of its work.
func (d *draw) outages() {
	node, at := d.rng.IntN(d.nodes), d.between(lastFault/2, lastFault*2/3)
	until := at + d.between(time.Second, 4500*time.Millisecond) // a silent node is replaced after 3 seconds
	d.plan = append(d.plan, inTurn(d,
		faults.Fault{Kind: faults.Partition, Groups: d.groups(node), At: at, Until: until},
		faults.Fault{Kind: faults.Pause, On: node, At: at, Until: until},
		faults.Fault{
			Kind: faults.PowerCut, On: faults.AllNodes, At: at, Trigger: onAck + "Produce", Delay: d.downtime(),
		}))
	d.add(faults.Fault{Kind: faults.Stop, On: d.rng.IntN(d.nodes), Delay: d.downtime()})
	d.add(faults.Fault{Kind: faults.DropResponse, Name: "Fetch"})
	d.move(faults.MoveLeader)
	d.killOn("Produce")
	d.failForGood()
}

// add adds a fault at a random time.
func (d *draw) add(f faults.Fault) {
	f.At = d.between(d.first, lastFault)
	d.plan = append(d.plan, f)
}

// killOn kills the application just after a request of each API has succeeded.
func (d *draw) killOn(apis ...string) {
	for _, api := range apis {
		d.add(faults.Fault{Kind: faults.KillApplication, Trigger: onAck + api})
	}
}

func (d *draw) fail(api, code string) {
	d.add(faults.Fault{Kind: faults.FailRequest, Name: api, Error: code})
}

// failForGood lets a write and a transaction fail in a way that clients do not retry.
func (d *draw) failForGood() {
	d.fail("Produce", "UNKNOWN_SERVER_ERROR")
	d.add(faults.Fault{Kind: faults.AbortTransaction, Name: faults.All, Trigger: onRequest + "EndTxn"})
}

func (d *draw) move(kinds ...faults.Kind) {
	for _, kind := range kinds {
		if d.nodes > 1 {
			d.add(faults.Fault{Kind: kind, Name: faults.All})
		}
	}
}

// loseUnreplicated lets the followers lag from a write on, and ends the leader when it has acknowledged the write.
func (d *draw) loseUnreplicated(at time.Duration, end faults.Kind) {
	const lag = 300 * time.Millisecond
	if d.nodes > 1 {
		d.plan = append(d.plan, faults.Fault{
			Kind: faults.Lag, On: faults.AllNodes, Trigger: onRequest + "Produce", At: at, Until: at + lag, Delay: lag,
		})
	}
	d.plan = append(d.plan,
		faults.Fault{Kind: end, On: faults.AnyNode, Trigger: onAck + "Produce", At: at, Delay: d.downtime()})
}

func (d *draw) downtime() time.Duration {
	return d.between(500*time.Millisecond, 1500*time.Millisecond)
}

// groups cuts a node off from the other nodes, from the clients, or from both.
func (d *draw) groups(node int) faults.Groups {
	var others []int
	for i := range d.nodes {
		if i != node {
			others = append(others, i)
		}
	}
	choices := [][]int{{faults.Clients}, others, append(slices.Clone(others), faults.Clients)}
	if d.nodes == 1 {
		choices = choices[:1]
	}
	return faults.GroupsOf([][]int{{node}, choices[d.rng.IntN(len(choices))]})
}

// between draws a duration in whole milliseconds.
func (d *draw) between(least, most time.Duration) time.Duration {
	return (least + time.Duration(d.rng.Int64N(int64(most-least)))).Truncate(time.Millisecond)
}
