package coordinator

import (
	"maps"
	"slices"

	"odradek/node/access/limit"
	"odradek/node/machine"
)

// This file is for the simulator's checks.

// Intercept lets the Runtime reach its StateMachine and its Log through other objects. It must precede Load.
func (r *Runtime) Intercept(wrap func(StateMachine, Log) (StateMachine, Log)) {
	r.state, r.log = wrap(r.state, r.log)
}

// HasEnded reports whether the Runtime has ended.
func (r *Runtime) HasEnded() bool { return r.scope.HasEnded() }

// HasAppendedAll reports whether the log has the batches of all steps.
func (r *Runtime) HasAppendedAll() bool { return r.active && len(r.queue) == 0 }

// TakeInventory reports the unfinished work, and adds the sizes of all items to a usage.
func (r *Runtime) TakeInventory(v machine.Inventory, sizes *limit.Usage) {
	if !r.active || r.isPaused() || len(r.queue) > 0 {
		v.Unfinished("the load or the pause of a coordinator", r)
	}
	v.Account("the requests of a coordinator", len(r.tokens), len(r.requests))
	if r.Owners == nil {
		return
	}
	total := 0
	for _, id := range slices.Sorted(maps.Keys(r.Owners.items)) {
		x := r.Owners.items[id]
		sizes.Add(x.owner, x.size)
		total += int(x.size)
	}
	v.Account("the bytes that a coordinator has charged", int(r.Owners.charged.Total()), total)
}

// ByID returns the owner of each item that has one. o may be nil.
func (o *Owners) ByID() map[string]string {
	if o == nil {
		return nil
	}
	all := map[string]string{}
	for _, id := range slices.Sorted(maps.Keys(o.items)) {
		if owner := o.items[id].owner; owner != limit.NoOwner {
			all[id] = owner
		}
	}
	return all
}

// Copy is the state that another Runtime would load from some records. It is charged to no principal.
type Copy struct {
	State  StateMachine
	Owners *Owners // nil: the State is not Limited
}

// NewCopy returns a Copy without records.
func NewCopy(empty StateMachine) Copy {
	if state, isLimited := empty.(Limited); isLimited {
		return Copy{empty, NewOwners(state, new(limit.Ledger), limit.Groups, nil)}
	}
	return Copy{State: empty}
}

// Replay applies a record.
func (c Copy) Replay(r Record, from Origin) error {
	if c.Owners != nil && isOwnerRecord(r.Key) {
		return c.Owners.replay(r)
	}
	return c.State.Replay(r, from)
}
