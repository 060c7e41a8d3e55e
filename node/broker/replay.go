package broker

import (
	"slices"

	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
)

// Replay passes committed metadata records to the replicas, and tells the controller when they are
// carried out.
func (s *shard) Replay(ch message.Change) {
	if ch.Startup != nil {
		s.startUp(ch.Startup)
		return
	}
	end := ch.First + int64(len(ch.Records))
	s.versions.begin(end - 1)
	done := func() { s.replayed(end - 1) }
	if ch.IsSnapshot {
		s.replicas.ReplaySnapshot(end, ch.Records, done)
	} else {
		s.replicas.Replay(ch.First, ch.Records, done)
	}
	if s.authorizer != nil && (ch.IsSnapshot || slices.ContainsFunc(ch.Records, meta.ChangesACLs)) {
		s.fetches.aclsChanged()
		s.coordinators.topicsChanged() // regular expressions match only topics that the client may describe
	}
	if ch.IsSnapshot || slices.ContainsFunc(ch.Records, changesQuota) {
		s.conns.quotasChanged()
		s.quotas.limitConnections(s.config)
	}
	s.DeliverPostponed()
	s.metadataWaits.recheck()
	if ch.IsSnapshot || slices.ContainsFunc(ch.Records, changesTopics) {
		s.coordinators.topicsChanged()
	}
}

// startUp creates the replicas from what the controller found at the start.
func (s *shard) startUp(b *logdir.Startup) {
	s.replicas.Open(b)
	s.versions = pendingVersions{completed: b.Version, newest: b.Version}
	s.Out.Send(machine.ControllerIndex, message.Replayed{Version: b.Version})
	s.DeliverPostponed()
}

// replayed tells the controller up to which version this shard has carried out all changes. They
// may finish in another order than they came.
func (s *shard) replayed(version int64) {
	s.versions.end(version)
	s.Out.Send(machine.ControllerIndex, message.Replayed{Version: s.versions.completed})
}

// pendingVersions are the metadata versions whose changes are being carried out. A deletion takes
// time while later changes go on.
type pendingVersions struct {
	pending   []int64 // ascending
	completed int64   // all versions up to this one are carried out
	newest    int64   // last version that was replayed
}

// begin notes that a version was replayed.
func (v *pendingVersions) begin(version int64) {
	v.pending, v.newest = append(v.pending, version), version
}

// end notes that the changes of a version are carried out.
func (v *pendingVersions) end(version int64) {
	v.pending = slices.DeleteFunc(v.pending, func(x int64) bool { return x == version })
	v.completed = v.newest
	if len(v.pending) > 0 {
		v.completed = v.pending[0] - 1
	}
}

func changesQuota(r meta.Record) bool {
	_, is := r.(*meta.ClientQuotaRecord)
	return is
}

// changesTopics reports whether a record adds or removes topics or partitions.
func changesTopics(r meta.Record) bool {
	switch r.(type) {
	case *meta.TopicRecord, *meta.PartitionRecord, *meta.RemoveTopicRecord:
		return true
	}
	return false
}
