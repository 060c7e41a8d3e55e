package invariant

import (
	"fmt"
	"reflect"
	"slices"

	"odradek/node/access/limit"
	"odradek/node/machine"
	"odradek/sim/world"
)

// The machines of a node report an inventory (machine.Inventory), for two checks:
//
//	regularly                         each account equals the result of counting again
//	after the end of the faults       each request and job of that moment ends, before a restart would hide it
//
// The shards of a node learn of one another's use of the limits by messages. So a ledger that differs from the sum of
// all shards is unfinished work.

// inventoryInterval is the number of steps of a process after which its accounts are checked.
const inventoryInterval = 1024

type (
	controllerInventory interface{ TakeInventory(machine.Inventory) }
	shardInventory      interface {
		TakeInventory(machine.Inventory) (kept, own *[limit.KindCount]limit.Usage)
	}
)

// work is a request or a job that must end.
type work struct {
	process processID
	machine int // in the order of the first steps
	name    string
	id      any
}

// inventory is that of one process. It implements machine.Inventory.
type inventory struct {
	process    processID
	machine    int
	unfinished []work
	err        error // for the first wrong account
}

func (v *inventory) Account(name string, kept, counted int) {
	if kept != counted && v.err == nil {
		v.err = fmt.Errorf(
			"account-differs: node %d has %d for %s, but they are %d",
			v.process.node,
			kept,
			name,
			counted,
		)
	}
}

func (v *inventory) Unfinished(name string, id any) {
	v.unfinished = append(v.unfinished, work{v.process, v.machine, name, id})
}

// isInventoryDue counts a step, and reports whether the accounts are checked after it.
func (s *processView) isInventoryDue() bool {
	s.steps++
	return s.steps%inventoryInterval == 0
}

// takeInventory returns the inventory of a node's process.
func (x *Checker) takeInventory(n *world.Node) *inventory {
	s, v := x.processView(n), &inventory{process: processID{id(n), n.Incarnation()}}
	if s.controller != nil {
		s.controller.TakeInventory(v)
	}
	var sums [limit.KindCount]limit.Usage
	var ledgers []*[limit.KindCount]limit.Usage
	for _, l := range s.shards {
		shard, hasInventory := l.shard.(shardInventory)
		if !hasInventory {
			continue
		}
		v.machine++
		kept, own := shard.TakeInventory(v)
		for _, c := range l.coordinators {
			c.reportUnfinished(v)
		}
		for k := range limit.KindCount {
			for _, owner := range own[k].Owners() {
				sums[k].Add(owner, own[k].Of(owner))
			}
		}
		v.Account("the slots of fetch sessions",
			int(kept[limit.FetchSessions].Total()), int(own[limit.FetchSessions].Total()))
		ledgers = append(ledgers, kept)
	}
	for _, kept := range ledgers {
		v.compareLedger(kept, &sums)
	}
	return v
}

// compareLedger reports the limits of a broker whose usage a shard does not know exactly.
func (v *inventory) compareLedger(kept, sums *[limit.KindCount]limit.Usage) {
	for k := range limit.KindCount {
		differs := func(owner string) bool { return kept[k].Of(owner) != sums[k].Of(owner) }
		isWrong := kept[k].Total() != sums[k].Total() || slices.ContainsFunc(sums[k].Owners(), differs)
		if isWrong && k != limit.FetchSessions {
			v.Unfinished("a difference between the ledger and the state", k)
		}
	}
}

// allUnfinished returns the work of all nodes, and the first wrong account.
func (x *Checker) allUnfinished() (all []work, err error) {
	for _, n := range x.w.Nodes() {
		if n.HasOtherLog {
			continue
		}
		v := x.takeInventory(n)
		if v.err != nil {
			return nil, v.err
		}
		all = append(all, v.unfinished...)
	}
	return all, nil
}

// NoteUnfinished implements world.WorkInspector.
func (x *Checker) NoteUnfinished() {
	x.unfinished, _ = x.allUnfinished() // CheckFinished checks the accounts
}

// CheckFinished implements world.WorkInspector.
func (x *Checker) CheckFinished() error {
	now, err := x.allUnfinished()
	x.unfinished = slices.DeleteFunc(x.unfinished, func(w work) bool { return !slices.Contains(now, w) })
	if err != nil || len(x.unfinished) == 0 {
		return err
	}
	w := x.unfinished[0]
	return fmt.Errorf("work-never-ends: node %d has had %s%s since the faults ended", w.process.node, w.name, w.label())
}

// label returns the id of the work, unless it has an address, which differs from run to run.
func (w work) label() string {
	if kind := reflect.ValueOf(w.id).
		Kind(); kind == reflect.Invalid || kind == reflect.Pointer ||
		kind == reflect.Array {
		return ""
	}
	return fmt.Sprintf(" (%+v)", w.id)
}
