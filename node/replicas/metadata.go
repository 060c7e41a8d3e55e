package replicas

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/storage/manifest"
	"odradek/node/storage/segment"
)

// Replay applies a batch of committed records to the image and to the replicas. It calls done when the
// directories of deleted topics are removed or renamed.
//
// A batch is one decision of the controller, which keeps its rules only for the state after the last record. For
// example, it clears the ELR with one record and restores it with the next. So replicas see only that state.
func (s *Set) Replay(first int64, records []meta.Record, done func()) {
	deletions := newDeletions(done)
	defer deletions.finish()
	known := s.shard.isRegistered()
	for i, r := range records {
		if removal, ok := r.(*meta.RemoveTopicRecord); ok {
			s.deleteTopic(s.shard.image.TopicByID(removal.TopicID), deletions)
		}
		s.shard.image.MustReplay(first+int64(i), r)
	}
	for _, r := range records {
		s.configure(r)
	}
	for _, r := range records {
		s.apply(r, deletions)
	}
	if !known && s.shard.isRegistered() {
		s.applyTopics("")
	}
	if slices.ContainsFunc(records, unfencesBroker) {
		s.wakeLeaders()
	}
}

// ReplaySnapshot replaces the image by a snapshot that ends before an offset. Topics that are not
// in the snapshot are deleted. done is called as by Replay.
func (s *Set) ReplaySnapshot(end int64, records []meta.Record, done func()) {
	fresh := meta.ImageFromSnapshot(s.shard.image.ClusterID, end, records)
	deletions := newDeletions(done)
	defer deletions.finish()
	for t := range s.shard.image.Topics() {
		if fresh.TopicByID(t.ID) == nil {
			s.deleteTopic(t, deletions)
		}
	}
	*s.shard.image = *fresh
	s.shard.closeStaleLinks()
	s.reloadConfig()
	s.prefixLimits.configureAll()
	for t := range s.shard.image.Topics() {
		if s.topics[t.ID] == nil {
			s.addTopic(t)
			continue
		}
		s.configureTopic(t)
		for i := range t.Partitions {
			s.applyAssignment(meta.PartitionKey{Topic: t.ID, Index: t.Partitions[i].Index}, deletions)
		}
		s.applyTopic(t)
	}
}

// startupLogs is what the manifests say about the logs at the start, by the names of their directories. It is zero
// except during Open.
type startupLogs struct {
	isRunning bool                            // Open is running
	closed    map[string]manifest.IdleLog     // logs that were closed when the node stopped
	expected  map[string]manifest.ExpectedLog // logs that have records
	moves     map[string]logdir.Move          // that are not finished
}

// Open creates the replicas of this shard from what the controller found at the start.
func (s *Set) Open(b *logdir.Startup) {
	s.shard.image.ClusterID, s.shard.incarnation = b.ClusterID, b.Incarnation
	s.shard.image.MustReplay(b.Version-int64(len(b.Records)-1), b.Records...)
	s.dirs.all, s.dirs.absent = b.Dirs, b.AbsentDirs
	// Entries of these maps are removed later, and other shards get the same ones.
	s.dirs.found, s.dirs.manifestTopics = maps.Clone(b.PartitionDirs), maps.Clone(b.ManifestTopics)
	s.journals.old = maps.Clone(b.OldJournals)
	s.reloadConfig()
	s.prefixLimits.configureAll()
	s.journals.create()
	s.indexes = segment.NewIndexCache(cmp.Or(s.Out.Knobs.IndexCacheBytes, maxIndexBytes))
	s.loader.openAtStartLeft = s.shard.staticConfig.Int(config.OdradekOpenAtStart)
	s.startup = startupLogs{isRunning: true, closed: b.IdleLogs, expected: b.ExpectedLogs, moves: b.Moves}
	for t := range s.shard.image.Topics() {
		s.addTopic(t)
	}
	s.startup = startupLogs{}
	s.startPeriodicWork()
	s.loader.run()
}

// configure computes the configurations that a replayed record changes.
func (s *Set) configure(r meta.Record) {
	switch r := r.(type) {
	case *meta.TopicRecord:
		s.configureTopic(s.shard.image.TopicByID(r.TopicID))
	case *meta.ConfigRecord:
		if r.ResourceType == meta.ResourceBroker {
			s.reloadConfig()
		}
		s.forTopicsOf(r, s.configureTopic)
	case *meta.PrefixLimit:
		s.prefixLimits.configure(r.Prefix)
		for t := range s.shard.image.TopicsWithPrefix(r.Prefix) {
			s.configureTopic(t)
		}
	}
}

// apply applies the metadata to the replicas and links that a replayed record concerns.
func (s *Set) apply(r meta.Record, deletions *deletions) {
	switch r := r.(type) {
	case *meta.RegisterBrokerRecord:
		s.shard.closeStaleLinks()
	case *meta.PartitionRecord:
		s.addReplica(s.shard.image.TopicByID(r.TopicID), r.PartitionID, predecessor{})
	case *meta.PartitionChangeRecord:
		key := meta.PartitionKey{Topic: r.TopicID, Index: r.PartitionID}
		s.applyAssignment(key, deletions)
		s.applyState(key)
	case *meta.RemoteLogRecord:
		s.applyState(meta.PartitionKey{Topic: r.TopicID, Index: r.PartitionID})
	case *meta.ConfigRecord:
		s.forTopicsOf(r, s.applyTopic)
	case *meta.ClearELRRecord:
		s.applyTopics(r.TopicName) // their partition epochs have changed
	}
}

// unfencesBroker reports whether a record brings a broker into service.
func unfencesBroker(r meta.Record) bool {
	switch r := r.(type) {
	case *meta.RegisterBrokerRecord:
		return !r.Fenced
	case *meta.BrokerRegistrationChangeRecord:
		return r.Fenced < 0
	}
	return false
}

// wakeLeaders is called when a broker has come into service. Its replicas may have fetched before, and fetch again only
// when a tick of their leaders notifies them.
func (s *Set) wakeLeaders() {
	for _, r := range s.All() {
		s.active.addIfNeeded(r)
	}
}

// forTopicsOf calls f for each topic whose configuration a record may change.
func (s *Set) forTopicsOf(r *meta.ConfigRecord, f func(*meta.Topic)) {
	switch r.ResourceType {
	case meta.ResourceTopic:
		if t := s.shard.image.Topic(r.ResourceName); t != nil {
			f(t)
		}
	case meta.ResourceBroker:
		for t := range s.shard.image.Topics() {
			f(t)
		}
	}
}

// reloadConfig computes the node's configuration from its file and the dynamic configs of brokers.
func (s *Set) reloadConfig() {
	brokerConfigs := s.shard.image.Configs(meta.ResourceBroker, strconv.Itoa(int(s.shard.nodeID())))
	defaults := s.shard.image.Configs(meta.ResourceBroker, "")
	s.shard.config = s.shard.staticConfig.WithDynamic(defaults.Map(), brokerConfigs.Map())
	s.cleaner.configure()
	s.tiering.configure()
	s.owner.ConfigChanged(s.shard.config)
}

// addTopic adds the replicas of a topic that belong to this shard.
func (s *Set) addTopic(t *meta.Topic) {
	s.configureTopic(t)
	for i := range t.Partitions {
		s.addReplica(t, t.Partitions[i].Index, predecessor{})
	}
}

// configureTopic computes the configuration of a topic, which may be new.
func (s *Set) configureTopic(t *meta.Topic) {
	x := s.topics[t.ID]
	if x == nil {
		x = &topic{name: t.Name}
		s.topics[t.ID] = x
	}
	x.config = s.shard.config.Topic(s.shard.image.Configs(meta.ResourceTopic, x.name).Map())
	x.log, x.prefixes = logdir.LogConfig(&x.config), s.prefixLimits.of(x.name)
	x.log.DeletesActiveSegment = len(x.prefixes) > 0 // otherwise a prefix could stay full without any record
	if x.log.Compact {
		s.cleaner.start()
	}
}

// applyTopics applies the metadata of the topic with a name, or with "" of all topics.
func (s *Set) applyTopics(name string) {
	for t := range s.shard.image.Topics() {
		if name == "" || t.Name == name {
			s.applyTopic(t)
		}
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
	r := s.Get(key)
	if r == nil {
		return
	}
	r.setActive()
	before, p := r.partition.State(), s.shard.image.Partition(key)
	if remote := s.shard.image.TopicByID(key.Topic).RemoteLog(key.Index); *remote != *r.remote {
		r.remote, r.remoteSince = remote, s.shard.image.Version()
	}
	r.partition.Apply(s.Now, r.partitionState(p), s.Out)
	r.applyDir(p)
	after := r.partition.State()
	if r.partition.Leads() {
		s.isrChanges.count(len(before.ISR), len(after.ISR))
	}
	if after.PartitionEpoch != before.PartitionEpoch && s.IsDebugging(env.StateChangeLogger) {
		s.Out.LogTo(env.StateChangeLogger, env.Debug, "%s: leader %d, leader epoch %d, replicas %v, ISR %v, ELR %v",
			r.files.name, after.Leader, after.LeaderEpoch, after.Replicas, after.ISR, after.ELR)
	}
	r.clearLossFlag()
	s.fetchers.update(r)
	r.notifyOwner()
}
