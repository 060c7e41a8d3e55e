package meta

import "strconv"

// latestMetadataVersion is the level of metadata.version in Kafka 4.4.0.
const latestMetadataVersion = 33

// BootstrapRecords returns the first records of a new cluster's log: the features, at the
// levels of Kafka 4.4.0, and min.insync.replicas of the first controller as the default of
// all brokers. Kafka writes it, too, when eligible leader replicas are enabled (KIP-966).
// The caller adds the LevelRecord.
func BootstrapRecords(minISR int64) []Record {
	records := []Record{&FeatureLevelRecord{metadataVersion, latestMetadataVersion}}
	for _, f := range SupportedFeatures(LatestLevel) {
		if f.Name != metadataVersion && f.Name != LevelFeature {
			records = append(records, &FeatureLevelRecord{f.Name, f.Max})
		}
	}
	return append(records, configRecord(resource{ResourceBroker, ""}, minInsyncReplicas, strconv.FormatInt(minISR, 10)))
}

// SupportedFeatures returns the features that this version supports, by name (Kafka 4.4.0's
// MetadataVersion and Feature, and LevelFeature up to a level).
func SupportedFeatures(supported Level) []FeatureRange {
	return []FeatureRange{
		{"eligible.leader.replicas.version", 0, 1},
		{"group.version", 0, 1},
		{"metadata.version", 7, latestMetadataVersion},
		{LevelFeature, 0, int16(supported)},
		{"share.version", 0, 2},
		{"streams.version", 0, 1},
		{"transaction.version", 0, 2},
	}
}
