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

// Inspect sets x to the state of each replica in turn, in the order of their keys, and calls look.
// The simulator does so after every step. look must not keep slices of x.
func (s *Set) Inspect(x *State, look func()) {
	var t *meta.Topic
	for _, r := range s.All() {
		if t == nil || t.ID != r.key.Topic {
			t = s.image.TopicByID(r.key.Topic)
		}
		r.inspect(t, x)
		look()
	}
}

// inspect sets x to the state of the replica. t is nil if the topic was deleted.
func (r *Replica) inspect(t *meta.Topic, x *State) {
	*x = State{}
	x.Topic, x.TopicName, x.Dir, x.Index = r.key.Topic, r.topic.name, r.dir.Path, r.key.Index
	x.Leads, x.State, x.LostStorage, x.Failed, x.CommittedTruncations = r.partition.Leads(), r.partition.State(), r.partition.Loss().IsPending(), r.failure, r.partition.Follower().CommittedTruncations()
	if x.ReplayedEpoch = -1; t != nil {
		x.ReplayedEpoch = t.Partition(r.key.Index).PartitionEpoch
	}
	x.Proposal, x.Joining, x.Proposing = r.partition.Leader().PendingISRChange()
	if l := r.partition.Log(); l != nil {
		x.Truncating, x.IsIncomplete = l.CheckAppendable() != nil, l.StateIncomplete()
		x.Loaded, x.HighWatermark, x.Start, x.End, x.AckLimit = true, r.partition.HighWatermark(), l.Start(), l.End(), l.AckLimit()
		x.Written, x.LogClosed, x.LastStable = l.Written(), r.log == nil, r.partition.LastStable()
		x.Log = r.log
	}
}
