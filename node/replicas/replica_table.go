package replicas

import (
	"iter"
	"maps"
	"slices"

	"odradek/node/meta"
)

// replicaTable holds the replicas of a shard.
//
// Invariant: a replica is in the table from its creation until it is removed.
type replicaTable struct {
	byKey   map[meta.PartitionKey]*Replica
	sorted  []*Replica // all replicas in the order of their keys; nil: to be sorted again
	changes changeList
}

func (t *replicaTable) add(r *Replica) {
	t.byKey[r.key] = r
	t.sorted, t.changes = nil, changeList{}
}

func (t *replicaTable) remove(r *Replica) {
	delete(t.byKey, r.key)
	t.sorted, t.changes = nil, changeList{}
}

// all returns all replicas in the order of their keys. The caller must not change the slice.
func (t *replicaTable) all() []*Replica {
	if t.sorted == nil {
		for _, key := range slices.SortedFunc(maps.Keys(t.byKey), meta.PartitionKey.Compare) {
			t.sorted = append(t.sorted, t.byKey[key])
		}
	}
	return t.sorted
}

// openLogs returns the replicas whose logs are open and work, in the order of their keys.
func (t *replicaTable) openLogs() iter.Seq[*Replica] { return withOpenLogs(t.all()) }

// withOpenLogs returns the replicas of a list whose logs are open and work.
func withOpenLogs(list []*Replica) iter.Seq[*Replica] {
	return func(yield func(*Replica) bool) {
		for _, r := range list {
			if r.state.isOpen() && !yield(r) {
				return
			}
		}
	}
}
