package coordinator

import (
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/wire"
)

// Limited is a StateMachine whose state clients can enlarge. That state consists of items with ids: groups, or
// transactional ids. Sizes are estimates of memory, in bytes.
type Limited interface {
	// Growth returns what a request would add. It changes nothing.
	Growth(req kmsg.Request) Growth
	// TakeResized calls visit for each item that has changed since the last call, perhaps more than once. The size of
	// an item that does not exist is 0.
	TakeResized(visit func(id string, size int64))
}

// Growth is what a request adds to an item. The zero value stands for requests that are never refused.
type Growth struct {
	ID    string
	Bytes int64
	// IsOpen means that the request continues work that may need more than Bytes. See limit.Ledger.CheckOverrun.
	IsOpen bool
}

// Owners charges each item of a StateMachine to the tenant that has last added to it. The owner is a record in the log,
// so that the next coordinator charges the same tenant. Kafka skips these records:
//
//	key    | int16 20000 | string id |
//	value  | int16 0 | string principal |
//
// Invariant: charged is what the ledger has of this partition: the sizes of all items, by owner.
type Owners struct {
	state         Limited
	ledger        *limit.Ledger
	kind          limit.Kind
	maxBatchBytes func() int

	items   map[string]item
	charged limit.Usage
}

type item struct {
	owner string
	size  int64
}

const ownerRecordType = 20000

// NewOwners returns the owners of a StateMachine without records. maxBatchBytes returns the size limit of a batch.
func NewOwners(state Limited, ledger *limit.Ledger, kind limit.Kind, maxBatchBytes func() int) *Owners {
	return &Owners{state: state, ledger: ledger, kind: kind, maxBatchBytes: maxBatchBytes, items: map[string]item{}}
}

// ownerRecord returns the record for the owner of an item: a tombstone if it has none.
func ownerRecord(id, owner string) Record {
	r := Record{
		Key:          kbin.AppendString(kbin.AppendInt16(nil, ownerRecordType), id),
		IsUnreadable: max(len(id), len(owner)) > MaxStringBytes,
	}
	if owner != limit.NoOwner {
		r.Value = kbin.AppendString(kbin.AppendInt16(nil, 0), owner)
	}
	return r
}

func isOwnerRecord(key []byte) bool { return (&kbin.Reader{Src: key}).Int16() == ownerRecordType }

// replay applies an owner record.
func (o *Owners) replay(r Record) error {
	key, value := kbin.Reader{Src: r.Key[2:]}, kbin.Reader{Src: r.Value}
	id, owner := key.String(), limit.NoOwner
	if r.Value != nil {
		value.Int16() // later versions may only add fields
		owner = value.String()
	}
	if !key.Ok() || !value.Ok() {
		return fmt.Errorf("record type %d is too short", ownerRecordType)
	}
	o.set(id, item{owner, o.items[id].size})
	return nil
}

// set changes the owner or the size of an item.
func (o *Owners) set(id string, next item) {
	switch old := o.items[id]; {
	case old == next:
		return
	case old.owner == next.owner:
		o.charge(old.owner, next.size-old.size)
	default:
		o.charge(old.owner, -old.size)
		o.charge(next.owner, next.size)
	}
	o.items[id] = next
	if next == (item{}) {
		delete(o.items, id)
	}
}

func (o *Owners) charge(owner string, amount int64) {
	o.charged.Add(owner, amount)
	o.ledger.Add(o.kind, owner, amount)
}

// countReplayed charges the records that were replayed. An owner comes before its item, so it is kept without one.
func (o *Owners) countReplayed() {
	o.state.TakeResized(func(id string, size int64) { o.set(id, item{o.items[id].owner, size}) })
}

// removeUnused removes the owners of items that do not exist, after a load.
func (o *Owners) removeUnused(out *Outcome) {
	var tombstones []Record
	for _, id := range slices.Sorted(maps.Keys(o.items)) {
		if o.items[id].size == 0 {
			tombstones = append(tombstones, ownerRecord(id, limit.NoOwner))
			o.set(id, item{})
		}
	}
	out.Batches = append(out.Batches, o.inBatches(tombstones)...)
}

// admit returns what a request adds, or the error if its client may not add that.
func (o *Owners) admit(req *Request) (Growth, error) {
	g := o.state.Growth(req.Body)
	switch {
	case g.Bytes > 0:
		old, moved := o.items[g.ID], int64(0)
		if req.Client.IsTenant && old.owner != req.Client.Principal {
			moved = old.size
		}
		return g, o.ledger.Check(o.kind, req.Client, wire.KeyName(req.Body.Key()), g.Bytes, moved)
	case g.IsOpen:
		return g, o.ledger.CheckOverrun(o.items[g.ID].owner, wire.KeyName(req.Body.Key()))
	}
	return g, nil
}

// claim makes a tenant the owner of an item, if its request has enlarged that. The record comes before all others of
// the step, so that the log never has the state without it.
func (o *Owners) claim(id string, c limit.Client, out *Outcome) {
	old := o.items[id]
	o.countStep(out)
	size := o.items[id].size
	if c.IsTenant && old.owner != c.Principal && size > old.size {
		o.set(id, item{c.Principal, size})
		out.Batches = append(o.inBatches([]Record{ownerRecord(id, c.Principal)}), out.Batches...)
	}
}

// countStep charges the changes of a step, and removes the owners of the items that it has deleted.
func (o *Owners) countStep(out *Outcome) {
	var tombstones []Record
	o.state.TakeResized(func(id string, size int64) {
		owner := o.items[id].owner
		if size == 0 && owner != limit.NoOwner {
			owner = limit.NoOwner
			tombstones = append(tombstones, ownerRecord(id, owner))
		}
		o.set(id, item{owner, size})
	})
	out.Batches = append(out.Batches, o.inBatches(tombstones)...)
}

// inBatches divides records into batches. It leaves out one that fits into none: the log would refuse it.
func (o *Owners) inBatches(records []Record) (all []Batch) {
	var room Room
	for _, r := range records {
		if !room.Take(r) {
			next := NewRoom(o.maxBatchBytes())
			if !next.Take(r) {
				continue
			}
			room, all = next, append(all, Batch{})
		}
		all[len(all)-1].Records = append(all[len(all)-1].Records, r)
	}
	return all
}

// release removes all charges from the ledger.
func (o *Owners) release() {
	for _, owner := range o.charged.Owners() {
		o.charge(owner, -o.charged.Of(owner))
	}
	o.ledger = new(limit.Ledger) // a load may still be running
}
