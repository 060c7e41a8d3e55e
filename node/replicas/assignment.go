package replicas

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/partition"
	"odradek/node/storage/manifest"
)

// Reassignments (KIP-455) bring replicas and take them away:
//
//	change record -> assigned here, no replica    -> addReplica: empty, it follows
//	              -> a replica, not assigned here -> remove: its directory is deleted
//
// One that comes back while its directory is being deleted waits for that, or it
// would find the log of before and lose it under its hands.

// applyAssignment adds the replica of a partition if the metadata assigns it to this node, and
// otherwise deletes it as one of several deletions.
func (s *Set) applyAssignment(key meta.PartitionKey, deletions *deletions) {
	t := s.image.TopicByID(key.Topic)
	if t == nil || key.Shard(s.staticConfig.NumShards) != s.Index {
		return
	}
	r := s.replicas[key]
	if slices.Contains(t.Partition(key.Index).Replicas, s.staticConfig.NodeID) {
		s.addReplica(t, key.Index)
		return
	}
	if r == nil {
		return
	}
	s.assertNotNeeded(r, t.Partition(key.Index))
	done := deletions.begin()
	s.deleting[key] = true
	s.deleteReplica(r, kerr.NotLeaderForPartition, 0, func() {
		delete(s.deleting, key)
		if t := s.image.TopicByID(key.Topic); t != nil && !s.stopping {
			s.addReplica(t, key.Index)
		}
		done()
	})
}

// addReplica adds the replica of a partition if it belongs to this shard and does not exist yet.
func (s *Set) addReplica(t *meta.Topic, index int32) {
	key := meta.PartitionKey{Topic: t.ID, Index: index}
	p := t.Partition(index)
	if key.Shard(s.staticConfig.NumShards) != s.Index || !slices.Contains(p.Replicas, s.staticConfig.NodeID) || s.replicas[key] != nil || s.deleting[key] {
		return
	}
	r := &Replica{s: s, key: key, topic: s.topics[t.ID], partition: partition.New(s.staticConfig.NodeID)}
	r.dir = s.dirFor(r, p, s.isOpening)
	if held := s.manifestLogs[r.name()]; held.TopicID == key.Topic {
		r.manifestEntry = held
	}
	if before, replaced := s.predecessors[key]; replaced {
		r.predecessor, r.manifestEntry, r.reopened = before, before.manifestEntry, true
	}
	r.waitsForName = s.deletedNames[t.Name] > 0 && !mutant.On("H10") // H10: the deletion removes the directory of the new topic
	if t.Name == meta.JournalTopic && s.needsRestartForJournalTopic() {
		s.Out.Logf(env.Error, "%s is not opened, because journals have such names. "+
			"Delete the topic, or restart this node: its journals then get other names", r.Path())
	}
	s.replicas[key], s.sorted = r, nil
	r.partition.SetOwner(r, s.staticConfig.Duration(config.ReplicaLagTimeMaxMs))
	r.partition.Apply(s.Now, r.partitionState(p), s.Out)
	r.updateFetcher()
	r.useDir()
	s.dirAssignments.add(r)
}

// useDir opens the log of a replica that has got its log directory, or leaves it closed.
func (r *Replica) useDir() {
	s := r.s
	if r.isAbsent() || s.offline[r.dir.Path] {
		r.failure = errOffline
		return
	}
	r.waitsForName = r.waitsForName || r.collidesWithJournal()
	r.waitsForAssignment = !r.isAssigned()
	if !r.attachClosed() {
		s.loader.add(r)
		s.loader.run()
	}
}

// deleteReplica deletes a replica with its files, once its log is loaded or has failed to load.
// Requests that wait for it get the reason as their error. The files stay for delay, in ms.
func (s *Set) deleteReplica(r *Replica, reason error, delay int64, done func()) {
	if r.waitsForName { // it has no files
		r.waitsForName = false
		s.detach(r, reason)
		r.runLoadWaiters()
		done()
		return
	}
	r.waitsForAssignment = false
	s.withReplica(r.key, func(*Replica, error) {
		s.assertNoSuccessor(r)
		if r.log == nil || r.failure != nil {
			done()
			return
		}
		s.Start(func(t *env.Task) error { return r.deleteLog(t, delay) }, func(err error) {
			if err != nil {
				s.Out.Logf(env.Error, "%s: the directory of this deleted partition cannot be removed: %v. Remove it by hand to free its space", r.Path(), err)
			}
			done()
		})
	})
	s.Out.Send(machine.ControllerIndex, message.ManifestEntries{Dir: r.dir.Path, Entries: manifest.DeletedEntry(r.name())})
	s.detach(r, reason)
	delete(s.foundDirs, r.name())
	delete(s.manifestTopics, r.name())
}

// detach removes a replica from the set. The caller closes or deletes its log.
func (s *Set) detach(r *Replica, reason error) {
	r.removalReason = reason
	r.markActive()
	r.s.owner.ReplicaChanged(r)
	r.partition.Close(reason)
	r.updateFetcher()
	delete(s.replicas, r.key)
	s.sorted = nil
}

// All returns all replicas in the order of their keys. The caller must not change the slice.
func (s *Set) All() []*Replica {
	if s.sorted != nil {
		return s.sorted
	}
	for _, key := range slices.SortedFunc(maps.Keys(s.replicas), meta.PartitionKey.Compare) {
		s.sorted = append(s.sorted, s.replicas[key])
	}
	return s.sorted
}
