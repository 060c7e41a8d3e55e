package replicas

import (
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/storage"
)

// State is the state of one replica, for the simulator's checks.
type State struct {
	Topic                env.UUID
	TopicName            string
	Dir                  string // log directory
	Index                int32
	Leads                bool
	State                partition.State // as last applied
	ReplayedEpoch        int32           // partition epoch that the shard has replayed; -1: the topic was deleted
	Loaded               bool            // the fields below are valid
	LogClosed            bool            // the replica is idle
	Log                  *storage.Log    // nil: it is not open
	HighWatermark        int64
	LastStable           int64
	Start, End           int64 // log start offset, and end of the log
	Written              int64 // all records below are in the page cache
	AckLimit             int64 // see storage.Log.AckLimit
	Truncating           bool  // the log is being truncated, or is about to be
	LostStorage          bool  // the log has lost records, and the replica waits to leave ISR and ELR
	IsIncomplete         bool  // epochs, producers and transactions lack what is in damaged records
	Failed               error
	CommittedTruncations int // truncations below the high watermark
	Proposing            bool
	Proposal             partition.Proposal // pending ISR, while Proposing
	Joining              int32              // replica that Proposal would add to the ISR; -1: none
}

// Name returns the name of the log's directory, such as orders-0.
func (x *State) Name() string { return logdir.DirName(x.TopicName, x.Index) }

// changeList tells the simulator which replicas a step may have changed. It stays empty in production.
//
// Invariant: replicas is empty unless isComplete.
type changeList struct {
	isComplete bool  // since the last inspection no replica was added or removed, and the others are listed
	version    int64 // of the metadata at the last inspection
	replicas   []*Replica
}

// add is called in each step that may change the State of a replica.
func (c *changeList) add(r *Replica) {
	if n := len(c.replicas); c.isComplete && (n == 0 || c.replicas[n-1] != r) {
		c.replicas = append(c.replicas, r)
	}
}

// InspectChanged is Inspect for the replicas that may have changed since its last call. It calls look for none and
// returns false if that is not known: at first, when replicas were added or removed, and with new metadata.
func (s *Set) InspectChanged(x *State, look func()) bool {
	c, image := &s.replicas.changes, s.shard.image
	isComplete := c.isComplete && c.version == image.Version()
	for _, r := range c.replicas {
		if isComplete && !r.state.isRemoved() {
			r.inspect(image.TopicByID(r.key.Topic), x)
			look()
		}
	}
	*c = changeList{isComplete: true, version: image.Version(), replicas: c.replicas[:0]}
	return isComplete
}

// Inspect sets x to the state of each replica in turn, in the order of their keys, and calls look.
// look must not keep slices of x.
func (s *Set) Inspect(x *State, look func()) {
	var t *meta.Topic
	for _, r := range s.All() {
		if t == nil || t.ID != r.key.Topic {
			t = s.shard.image.TopicByID(r.key.Topic)
		}
		r.inspect(t, x)
		look()
	}
}

// inspect sets x to the state of the replica. t is nil if the topic was deleted.
func (r *Replica) inspect(t *meta.Topic, x *State) {
	p := r.partition
	*x = State{}
	x.Topic, x.TopicName, x.Dir, x.Index = r.key.Topic, r.topic.name, r.files.dir.Path, r.key.Index
	x.Leads, x.State, x.LostStorage, x.Failed = p.Leads(), p.State(), p.Loss().IsPending(), r.failure
	x.CommittedTruncations, x.ReplayedEpoch = p.Follower().CommittedTruncations(), -1
	if t != nil {
		x.ReplayedEpoch = t.Partition(r.key.Index).PartitionEpoch
	}
	x.Proposal, x.Joining, x.Proposing = p.Leader().PendingISRChange()
	if l := p.Log(); l != nil {
		x.Loaded, x.Log, x.LogClosed = true, r.log, r.log == nil
		x.Truncating, x.IsIncomplete = l.CheckAppendable() != nil, l.StateIncomplete()
		x.Start, x.End, x.Written, x.AckLimit = l.Start(), l.End(), l.Written(), l.AckLimit()
		x.HighWatermark, x.LastStable = p.HighWatermark(), p.LastStable()
	}
}
