package replicas

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/storage/manifest"
)

// Reassignments (KIP-455) bring replicas and take them away:
//
//	change record -> assigned here, no replica    -> addReplica: empty, it follows
//	              -> a replica, not assigned here -> deleteReplica: its directory is deleted
//
// A replica that is assigned again while its directory is being deleted waits for that. Otherwise it would open the
// old log, whose files are then deleted.

// applyAssignment adds the replica of a partition if the metadata assigns it to this node, and
// otherwise deletes it as one of several deletions.
func (s *Set) applyAssignment(key meta.PartitionKey, deletions *deletions) {
	t := s.shard.image.TopicByID(key.Topic)
	if t == nil || key.Shard(s.shard.staticConfig.NumShards) != s.Index {
		return
	}
	r := s.Get(key)
	if slices.Contains(t.Partition(key.Index).Replicas, s.shard.nodeID()) {
		s.addReplica(t, key.Index, predecessor{})
		return
	}
	if r == nil {
		return
	}
	s.assertNotNeeded(r, t.Partition(key.Index))
	if o := s.shard.observer; o != nil {
		o.DeletesReplica(key, t.Partition(key.Index).PartitionEpoch)
	}
	done := deletions.begin()
	s.deleting[key] = true
	s.deleteReplica(r, kerr.NotLeaderForPartition, 0, func() {
		delete(s.deleting, key)
		if t := s.shard.image.TopicByID(key.Topic); t != nil && !s.shard.stopping {
			s.addReplica(t, key.Index, predecessor{})
		}
		done()
	})
}

// addReplica adds the replica of a partition if it belongs to this shard and does not exist yet. before is zero
// unless it replaces a replica whose log has failed.
func (s *Set) addReplica(t *meta.Topic, index int32, before predecessor) {
	key, p, node := meta.PartitionKey{Topic: t.ID, Index: index}, t.Partition(index), s.shard.nodeID()
	if len(s.dirs.preferred) > 0 && slices.Contains(p.Replicas, node) && !s.deleting[key] {
		defer delete(s.dirs.preferred, logdir.DirName(t.Name, index)) // in all shards
	}
	belongsHere := key.Shard(s.shard.staticConfig.NumShards) == s.Index && slices.Contains(p.Replicas, node)
	if !belongsHere || s.Get(key) != nil || s.deleting[key] {
		return
	}
	r := &Replica{s: s, key: key, topic: s.topics[t.ID], partition: partition.New(node), recoveries: before.recoveries}
	r.remote, r.remoteSince = t.RemoteLog(index), s.shard.image.Version()
	name := logdir.DirName(t.Name, index)
	r.files = logFiles{shard: s.shard, name: name, topicID: t.ID, dir: s.dirs.choose(key, name, p, s.startup.isRunning)}
	if held := s.startup.expected[name]; held.TopicID == t.ID {
		r.files.manifestEntry = held
	}
	if before.recoveries > 0 {
		r.files.manifestEntry, r.files.wasOpen = before.manifestEntry, true
	}
	if s.deletedNames[t.Name] > 0 {
		r.jobs.add(jobAwaitName)
	}
	if t.Name == meta.JournalTopic && s.journals.haveUsualNames() {
		s.Out.Logf(env.Error, "%s is not opened, because journals have such names. "+
			"Delete the topic, or restart this node: its journals then get other names", r.Path())
	}
	s.replicas.add(r)
	if o := s.shard.observer; o != nil {
		o.AddsReplica(key, r.partition)
	}
	r.partition.SetOwner(r, s.shard.staticConfig.Duration(config.ReplicaLagTimeMaxMs))
	r.partition.Apply(s.Now, r.partitionState(p), s.Out)
	if before.recoveries > 0 {
		r.partition.AssumeFetched()
		r.renewLeaderEpoch()
	}
	s.fetchers.update(r)
	if move, isFound := s.startup.moves[name]; isFound {
		s.mover.resume(r, move)
	}
	r.useDir()
	s.dirAssignments.add(r)
}

// useDir opens the log of a replica that has got its log directory, or leaves it closed.
func (r *Replica) useDir() {
	s := r.s
	if s.dirs.isUnusable(r.files.dir) {
		r.fail(errOffline)
		return
	}
	if s.journals.collideWith(r.topic.name, &r.files) {
		r.jobs.add(jobAwaitName)
	}
	if !s.dirs.isAssigned(r.key, r.files.dir) {
		r.jobs.add(jobAwaitAssignment)
	}
	exists := s.dirs.found[r.files.name] != nil
	r.attachClosed(exists)
	if r.state == stateUnopened {
		s.loader.add(r, exists)
		s.loader.run()
	}
}

// deleteReplica deletes a replica with its files, once its log is loaded or has failed to load.
// Requests that wait for it get the reason as their error. The files stay for delay, in ms.
func (s *Set) deleteReplica(r *Replica, reason error, delay int64, done func()) {
	if r.jobs.has(jobAwaitName) { // it has no files
		r.jobs.remove(jobAwaitName)
		s.detach(r, reason)
		r.runLoadWaiters()
		done()
		return
	}
	r.jobs.remove(jobAwaitAssignment)
	r.moving.isOverdue = false // the deletion waits for the switch
	s.mover.cancel(r)
	s.loader.withReplica(r.key, func(*Replica, error) {
		s.assertNoSuccessor(r)
		if !r.state.isOpen() && (s.dirs.isUnusable(r.files.dir) || isRenameFailure(r.failure)) {
			done() // the files are out of reach, or belong to another topic
			return
		}
		s.Start(func(t *env.Task) error { return r.deleteFiles(t, delay) }, func(err error) {
			r.reportDeletion(err)
			done()
		})
	})
	s.shard.sendManifestEntries(r.files.dir.Path, manifest.DeletedEntry(r.files.name))
	s.detach(r, reason)
	delete(s.dirs.found, r.files.name)
	delete(s.dirs.manifestTopics, r.files.name)
}

// detach removes a replica from the set. The caller closes or deletes its log.
func (s *Set) detach(r *Replica, reason error) {
	r.removalReason = reason
	r.transition(eventRemoved)
	r.setActive()
	r.notifyOwner()
	r.partition.Close(reason)
	s.fetchers.update(r)
	s.replicas.remove(r)
}
