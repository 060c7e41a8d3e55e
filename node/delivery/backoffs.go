package delivery

// A leader ends with its last consumer. The shard keeps the ends of its backoffs for the next leader in the same leader
// epoch. Without them each wait would begin anew, and a consumer that connects only briefly would never get a retry.

import (
	"maps"
	"slices"
	"time"

	"odradek/node/meta"
	"odradek/node/share"
)

const (
	backoffBytes     = 16 << 20 // of a shard
	backoffRetention = 7 * 24 * time.Hour
)

// keptBackoffs are those of a share partition without a leader.
type keptBackoffs struct {
	share.Backoffs
	all               *Partitions
	key               leaderKey
	owner             string
	epoch, stateEpoch int32
}

func (k *keptBackoffs) bytes() int {
	const fixedBytes = 512 // with its timer and its place in the maps
	return fixedBytes + len(k.key.Group) + k.Bytes()
}

// keepBackoffs is called when a leader ends.
func (l *leader) keepBackoffs() {
	ps := l.all
	if l.state == nil || !l.replica.Leads() || !ps.backoffMemory.hasRoom(l.owner, backoffBytes) {
		return
	}
	b, any := l.state.Backoffs(ps.Now.Mono)
	if !any {
		return
	}
	k := &keptBackoffs{b, ps, l.key, l.owner, l.epoch, l.stateEpoch}
	if ps.backoffs[l.key.Partition] == nil {
		ps.backoffs[l.key.Partition] = map[string]*keptBackoffs{}
	}
	ps.backoffs[l.key.Partition][l.key.Group] = k
	ps.backoffMemory.add(k.owner, k.bytes())
	ps.Timers.Set(k, ps.Now.Mono+backoffRetention)
}

// resumeBackoffs is called for a new state machine. With other epochs, another leader may have released records since.
func (l *leader) resumeBackoffs() {
	k := l.all.backoffs[l.key.Partition][l.key.Group]
	if k == nil {
		return
	}
	if k.epoch == l.epoch && k.stateEpoch == l.stateEpoch {
		l.state.Resume(l.all.Now.Mono, k.Backoffs)
	}
	k.remove()
}

// Fired is called when no consumer has come for backoffRetention.
func (k *keptBackoffs) Fired() { k.remove() }

func (k *keptBackoffs) remove() {
	ps := k.all
	ps.Timers.Cancel(k)
	ps.backoffMemory.add(k.owner, -k.bytes())
	delete(ps.backoffs[k.key.Partition], k.key.Group)
	if len(ps.backoffs[k.key.Partition]) == 0 {
		delete(ps.backoffs, k.key.Partition)
	}
}

// removeBackoffs removes those of all groups in a partition.
func (ps *Partitions) removeBackoffs(key meta.PartitionKey) {
	for _, group := range slices.Sorted(maps.Keys(ps.backoffs[key])) {
		ps.backoffs[key][group].remove()
	}
}
