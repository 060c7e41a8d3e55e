package delivery

import (
	"cmp"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/share"
)

// Cluster is how Partitions reach other partitions, on any node. Each method calls done once.
type Cluster interface {
	// SendToShareCoordinator sends a request to the coordinator of a key.
	SendToShareCoordinator(key string, req kmsg.Request, done func(kmsg.Response, error))
	// Produce appends a batch with acks=all.
	Produce(to meta.PartitionKey, b record.Batch, done func(error))
}

// Partitions are the share partitions that a shard leads.
//
// Invariant: leaders has those that have not ended. Each is of the current leader epoch of its replica.
type Partitions struct {
	*Shard
	replicas   *replicas.Set
	cluster    Cluster
	authorizer *access.Authorizer

	leaders map[meta.PartitionKey]map[string]*leader // by group
	memory  cacheMemory
	stats   stats

	backoffs      map[meta.PartitionKey]map[string]*keptBackoffs // by group
	backoffMemory ownedMemory
	letterMemory  ownedMemory
	stateLimit    stateLimit

	leaderCount int
	records     int // sum of leader.records
	visitBytes  int // sum of visit.bytes
}

// leaderKey identifies a share partition.
type leaderKey struct {
	Group     string
	Partition meta.PartitionKey
}

// NewPartitions returns the share partitions of a shard. The authorizer may be nil.
func NewPartitions(s *Shard, set *replicas.Set, c Cluster, a *access.Authorizer) *Partitions {
	ps := &Partitions{
		Shard: s, replicas: set, cluster: c, authorizer: a, leaders: map[meta.PartitionKey]map[string]*leader{},
		backoffs: map[meta.PartitionKey]map[string]*keptBackoffs{},
	}
	machine.AddReceiver(s.Machine, ps)
	return ps
}

// get returns a leader with current settings, or nil.
func (ps *Partitions) get(key leaderKey) *leader {
	l := ps.leaders[key.Partition][key.Group]
	if l == nil {
		return nil
	}
	l.refreshSettings()
	if l.scope.HasEnded() {
		return nil
	}
	return l
}

// leadersOf returns the leaders of a partition in the order of their groups.
func (ps *Partitions) leadersOf(key meta.PartitionKey) (all []*leader) {
	for _, group := range slices.Sorted(maps.Keys(ps.leaders[key])) {
		all = append(all, ps.leaders[key][group])
	}
	return all
}

// ReplicaChanged ends the share partitions of a replica that does not lead in their epoch.
func (ps *Partitions) ReplicaChanged(r *replicas.Replica) {
	if ps.backoffs[r.Key()] != nil && !r.Leads() {
		ps.removeBackoffs(r.Key())
	}
	if ps.leaders[r.Key()] == nil {
		return
	}
	for _, l := range ps.leadersOf(r.Key()) {
		if l.replica.Leads() && l.epoch == l.replica.Partition().State().LeaderEpoch {
			l.Changed()
		} else {
			l.end(0)
		}
	}
}

// checkReplica returns the error code for a partition that the shard does not lead, or 0.
func (ps *Partitions) checkReplica(key meta.PartitionKey) int16 {
	switch r := ps.replicas.Get(key); {
	case r != nil && r.Leads():
		return 0
	case ps.Image.Partition(key) == nil:
		return kerr.UnknownTopicOrPartition.Code
	}
	return kerr.NotLeaderForPartition.Code
}

// acknowledgeRequest has the acknowledgements for one partition. Its response is an error code.
type acknowledgeRequest struct {
	Key              leaderKey
	Holder           share.Holder
	Acknowledgements []share.Acknowledgement
}

// Serve replies when the acknowledgements are durable.
func (q acknowledgeRequest) Serve(ps *Partitions, _ int, reply func(int16)) {
	l := ps.get(q.Key)
	if l == nil || l.state == nil {
		reply(cmp.Or(ps.checkReplica(q.Key.Partition), kerr.InvalidRecordState.Code))
		return
	}
	write, err := l.state.Acknowledge(ps.Now.Mono, q.Holder, q.Acknowledgements, &ps.stats.acknowledgements)
	switch {
	case err != nil:
		reply(err.Code)
	case l.state.IsDurable(write):
		reply(0)
	default:
		l.responses = append(l.responses, pendingResponse{write, ps.Now.Mono + acknowledgeTimeout, reply})
	}
	l.Changed()
}

// callEnded takes a call from the queues of partitions.
type callEnded struct {
	Call  callID
	Group string
	Keys  []meta.PartitionKey
}

// Receive also wakes the next call, because this one may not have used its turn.
func (m callEnded) Receive(ps *Partitions, _ int) {
	for _, key := range m.Keys {
		if l := ps.get(leaderKey{m.Group, key}); l != nil {
			l.queue = without(l.queue, m.Call)
			l.wakeNext()
		}
	}
}

// sessionClosed releases the records of a session.
type sessionClosed struct {
	Group  string
	Holder share.Holder
	Keys   []meta.PartitionKey
}

// Receive releases the records.
func (m sessionClosed) Receive(ps *Partitions, _ int) {
	for _, key := range m.Keys {
		if l := ps.get(leaderKey{m.Group, key}); l != nil {
			l.removeHolder(m.Holder)
		}
	}
}
