package meta

import (
	"iter"
	"maps"
	"slices"
)

// metadataVersion is the feature that decides on the versions of records. A snapshot begins
// with it.
const metadataVersion = "metadata.version"

// ImageFromSnapshot returns the image of a snapshot's records. end is the offset after the
// last record that the snapshot contains.
func ImageFromSnapshot(clusterID string, end int64, records []Record) *Image {
	im := NewImage()
	im.ClusterID = clusterID
	im.MustReplay(end-int64(len(records)), records...)
	return im
}

// Records iterates over the records that rebuild the image, in the order of Kafka's
// snapshots: features, brokers, topics with their partitions, configs, producer ids. Do not
// call Replay during the iteration.
func (im *Image) Records() iter.Seq[Record] {
	return func(yield func(Record) bool) {
		_ = im.featureRecords(yield) && im.brokerRecords(yield) && im.topicRecords(yield) &&
			im.configRecords(yield) && im.quotaRecords(yield) && im.producerRecords(yield) &&
			im.credentialRecords(yield) && im.aclRecords(yield) && im.owners.records(yield) &&
			im.prefixLimits.records(yield)
	}
}

// featureRecords yields the records of the features. Like the functions below, it returns
// false if the iteration was stopped.
func (im *Image) featureRecords(yield func(Record) bool) bool {
	if level := im.features[metadataVersion]; level != 0 && !yield(&FeatureLevelRecord{metadataVersion, level}) {
		return false
	}
	for f := range im.FinalizedFeatures() {
		if f.Name != metadataVersion && !yield(&FeatureLevelRecord{f.Name, f.Max}) {
			return false
		}
	}
	return true
}

// FinalizedFeatures iterates over the finalized features by name. Min and Max are both the
// finalized level.
func (im *Image) FinalizedFeatures() iter.Seq[FeatureRange] {
	return func(yield func(FeatureRange) bool) {
		for _, name := range slices.Sorted(maps.Keys(im.features)) {
			level := im.features[name]
			if !yield(FeatureRange{name, level, level}) {
				return
			}
		}
	}
}

func (im *Image) brokerRecords(yield func(Record) bool) bool {
	for b := range im.Brokers() {
		if !yield(b.record()) {
			return false
		}
	}
	return true
}

// record returns the record that creates the registration.
func (b *Broker) record() *RegisterBrokerRecord {
	return &RegisterBrokerRecord{
		BrokerID: b.ID, IncarnationID: b.Incarnation, BrokerEpoch: b.Epoch, EndPoints: b.EndPoints,
		Features: b.Features, Rack: b.Rack, Fenced: b.Fenced, InControlledShutdown: b.InControlledShutdown,
		LogDirs: b.LogDirs, CordonedLogDirs: b.CordonedLogDirs, StorageMark: b.StorageMark,
		FullDirs: b.FullDirs, MissingDirs: b.MissingDirs,
	}
}

func (im *Image) topicRecords(yield func(Record) bool) bool {
	for t := range im.Topics() {
		if !yield(&TopicRecord{t.Name, t.ID}) {
			return false
		}
		for i := range t.Partitions {
			if !yield(t.Partitions[i].record(t)) {
				return false
			}
			index := t.Partitions[i].Index
			if l := t.remoteLogs[index]; l != nil && !yield(&RemoteLogRecord{t.ID, index, *l}) {
				return false
			}
		}
	}
	return true
}

// record returns the record that creates the partition.
func (p *Partition) record(t *Topic) *PartitionRecord {
	return &PartitionRecord{
		PartitionID: p.Index, TopicID: t.ID, Replicas: p.Replicas, ISR: p.ISR, Removing: p.Removing, Adding: p.Adding,
		Leader: p.Leader, LeaderRecoveryState: p.LeaderRecoveryState, LeaderEpoch: p.LeaderEpoch,
		PartitionEpoch: p.PartitionEpoch, Directories: p.Directories, ELR: p.ELR, LastKnownELR: p.LastKnownELR,
		UncleanEpoch: p.UncleanEpoch,
	}
}

func (im *Image) configRecords(yield func(Record) bool) bool {
	for _, res := range im.configuredResources() {
		for _, c := range im.configs[res] {
			if !yield(configRecord(res, c.Name, c.Value)) {
				return false
			}
		}
	}
	return true
}

// configRecord returns the record that sets a config.
func configRecord(res resource, name, value string) *ConfigRecord {
	return &ConfigRecord{res.kind, res.name, name, &value}
}

func (im *Image) producerRecords(yield func(Record) bool) bool {
	return im.nextProducerID == 0 || yield(&ProducerIdsRecord{-1, -1, im.nextProducerID})
}
