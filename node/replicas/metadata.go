package replicas

import (
	"cmp"
	"maps"
	"strconv"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/storage/segment"
)

// isRegistered reports whether the metadata has the registration of this process. Until then it
// names leaders for the previous process: this one must not lead in their epochs, nor acknowledge
// anything.
func (s *Set) isRegistered() bool {
	b := s.image.Broker(s.staticConfig.NodeID)
	return b != nil && b.Incarnation == s.incarnation
}

// applyAll applies the metadata to all replicas.
func (s *Set) applyAll() {
	for t := range s.image.Topics() {
		s.applyTopic(t)
	}
}

// Replay applies committed records to the image and to the replicas. It calls done when the
// directories of deleted topics are removed or renamed.
func (s *Set) Replay(first int64, records []meta.Record, done func()) {
	deletions := newDeletions(done)
	defer deletions.finish()
	known := s.isRegistered()
	for i, r := range records {
		if removal, ok := r.(*meta.RemoveTopicRecord); ok {
			s.deleteTopic(s.image.TopicByID(removal.TopicID), deletions)
		}
		s.image.MustReplay(first+int64(i), r)
		s.apply(r, deletions)
	}
	if !known && s.isRegistered() {
		s.applyAll()
	}
}

// ReplaySnapshot replaces the image by a snapshot that ends before an offset. Topics that are not
// in the snapshot are deleted. done is called as by Replay.
func (s *Set) ReplaySnapshot(end int64, records []meta.Record, done func()) {
	fresh := meta.ImageFromSnapshot(s.image.ClusterID, end, records)
	deletions := newDeletions(done)
	defer deletions.finish()
	for t := range s.image.Topics() {
		if fresh.TopicByID(t.ID) == nil {
			s.deleteTopic(t, deletions)
		}
	}
	*s.image = *fresh
	s.reloadConfig()
	for t := range s.image.Topics() {
		if s.topics[t.ID] == nil {
			s.addTopic(t)
			continue
		}
		s.configureTopic(s.topics[t.ID])
		for i := range t.Partitions {
			s.applyAssignment(meta.PartitionKey{Topic: t.ID, Index: t.Partitions[i].Index}, deletions)
		}
		s.applyTopic(t)
	}
}

// Open creates the replicas of this shard from what the controller found at the start.
func (s *Set) Open(b *logdir.Startup) {
	s.manifestTopics = maps.Clone(b.ManifestTopics)
	s.image.ClusterID, s.incarnation = b.ClusterID, b.Incarnation
	s.dirs, s.foundDirs = b.Dirs, maps.Clone(b.PartitionDirs) // entries are removed later, and the map is shared with other shards
	s.image.MustReplay(b.Version-int64(len(b.Records)-1), b.Records...)
	s.oldJournals = maps.Clone(b.OldJournals)
	s.reloadConfig()
	s.createJournals()
	s.indexes = segment.NewIndexCache(cmp.Or(s.Out.Knobs.IndexCacheBytes, maxIndexBytes))
	s.loader.openAtStartLeft = s.staticConfig.Int(config.OdradekOpenAtStart)
	s.closedLogs, s.manifestLogs = b.IdleLogs, b.ExpectedLogs
	s.absentDirs, s.isOpening = b.AbsentDirs, true
	for t := range s.image.Topics() {
		s.addTopic(t)
	}
	s.closedLogs, s.manifestLogs, s.isOpening = nil, nil, false
	s.startPeriodicWork()
	s.loader.run()
}

// apply carries out a record that was just replayed.
func (s *Set) apply(r meta.Record, deletions *deletions) {
	switch r := r.(type) {
	case *meta.PartitionRecord:
		s.addReplica(s.image.TopicByID(r.TopicID), r.PartitionID)
	case *meta.PartitionChangeRecord:
		key := meta.PartitionKey{Topic: r.TopicID, Index: r.PartitionID}
		s.applyAssignment(key, deletions)
		s.applyState(key)
	case *meta.TopicRecord:
		s.addTopic(s.image.TopicByID(r.TopicID))
	case *meta.ConfigRecord:
		s.reconfigure(r)
	case *meta.ClearELRRecord:
		s.applyClearedELR(r.TopicName)
	}
}

// applyClearedELR applies the metadata after ELRs were emptied: of one topic, or with "" of all.
// Their partition epochs have changed.
func (s *Set) applyClearedELR(topic string) {
	for t := range s.image.Topics() {
		if topic == "" || t.Name == topic {
			s.applyTopic(t)
		}
	}
}

// reconfigure carries out a change of dynamic configurations.
func (s *Set) reconfigure(r *meta.ConfigRecord) {
	switch r.ResourceType {
	case meta.ResourceTopic:
		if t := s.image.Topic(r.ResourceName); t != nil {
			s.configureTopic(s.topics[t.ID])
			s.applyTopic(t)
		}
	case meta.ResourceBroker:
		s.reloadConfig()
		for t := range s.image.Topics() {
			s.configureTopic(s.topics[t.ID])
			s.applyTopic(t)
		}
	}
}

// reloadConfig computes the node's configuration from its file and the dynamic configs of brokers.
func (s *Set) reloadConfig() {
	brokerConfigs := s.image.Configs(meta.ResourceBroker, strconv.Itoa(int(s.staticConfig.NodeID)))
	defaults := s.image.Configs(meta.ResourceBroker, "")
	s.config = s.staticConfig.WithDynamic(defaults.Map(), brokerConfigs.Map())
	s.cleaner.configure()
	s.owner.ConfigChanged(s.config)
}

// addTopic adds the replicas of a topic that belong to this shard.
func (s *Set) addTopic(t *meta.Topic) {
	x := &topic{name: t.Name}
	s.topics[t.ID] = x
	s.configureTopic(x)
	for i := range t.Partitions {
		s.addReplica(t, t.Partitions[i].Index)
	}
}

// configureTopic computes the configuration of a topic.
func (s *Set) configureTopic(x *topic) {
	x.config = s.config.Topic(s.image.Configs(meta.ResourceTopic, x.name).Map())
	x.log = logdir.LogConfig(&x.config)
	if x.log.Compact {
		s.cleaner.start()
	}
}

// applyTopic applies the metadata of a topic to its replicas.
func (s *Set) applyTopic(t *meta.Topic) {
	for i := range t.Partitions {
		s.applyState(meta.PartitionKey{Topic: t.ID, Index: t.Partitions[i].Index})
	}
}

// applyState applies the metadata of a partition to its replica.
func (s *Set) applyState(key meta.PartitionKey) {
	if r := s.replicas[key]; r != nil {
		r.markActive()
		before := r.partition.State()
		p := s.image.Partition(key)
		r.partition.Apply(s.Now, r.partitionState(p), s.Out)
		r.applyDir(p)
		r.countISRChange(len(before.ISR))
		r.logStateChange(before.PartitionEpoch)
		r.clearLossFlag()
		r.updateFetcher()
		r.s.owner.ReplicaChanged(r)
	}
}

// logStateChange logs the state of the partition, unless it is still that of a partition epoch.
func (r *Replica) logStateChange(before int32) {
	if x := r.partition.State(); x.PartitionEpoch != before && r.s.IsDebugging(env.StateChangeLogger) {
		r.s.Out.LogTo(env.StateChangeLogger, env.Debug, "%s: leader %d, leader epoch %d, replicas %v, ISR %v, ELR %v", r.name(), x.Leader, x.LeaderEpoch, x.Replicas, x.ISR, x.ELR)
	}
}
