package meta

import (
	"slices"
	"strconv"
)

// latestMetadataVersion is the level of metadata.version in Kafka 4.4.0.
const latestMetadataVersion = 33

// BootstrapRecords returns the first records of a new cluster's log: the features, at the
// levels of Kafka 4.4.0, and min.insync.replicas of the first controller as the default of
// all brokers. Kafka writes it, too, when eligible leader replicas are enabled (KIP-966).
// The caller adds the LevelRecord.
func BootstrapRecords(minISR int64) []Record {
	records := []Record{&FeatureLevelRecord{metadataVersion, latestMetadataVersion}}
	for _, f := range SupportedFeatures() {
		if f.Name != metadataVersion && f.Name != LevelFeature {
			records = append(records, &FeatureLevelRecord{f.Name, f.Max})
		}
	}
	return append(records, configRecord(resource{ResourceBroker, ""}, minInsyncReplicas, strconv.FormatInt(minISR, 10)))
}

// TransactionsFeature is registered by brokers that store transactions. Earlier versions support
// transaction.version, too, but ignore markers. ApiVersions does not list it.
const TransactionsFeature = "odradek.transactions"

// SupportsTransactions reports whether all registered brokers store transactions.
func (im *Image) SupportsTransactions() bool { return im.allBrokersHave(TransactionsFeature) }

// AccessControlFeature is registered by brokers that know principals and ACLs. Earlier versions cannot
// read their records. ApiVersions does not list it.
const AccessControlFeature = "odradek.access.control"

// SupportsAccessControl reports whether all registered brokers know principals and ACLs.
func (im *Image) SupportsAccessControl() bool { return im.allBrokersHave(AccessControlFeature) }

// usesAccessControl reports whether the image has records that need AccessControlFeature.
func (im *Image) usesAccessControl() bool {
	return im.acls.Len() > 0 || !im.quotas.IsEmpty() || len(im.credentials) > 0
}

// allBrokersHave reports whether all brokers have registered a feature.
func (im *Image) allBrokersHave(feature string) bool {
	for b := range im.Brokers() {
		if !slices.ContainsFunc(b.Features, func(f FeatureRange) bool { return f.Name == feature }) {
			return false
		}
	}
	return true
}

// BrokerFeatures returns the features that a broker of this version registers.
func BrokerFeatures() []FeatureRange {
	return append(SupportedFeatures(),
		FeatureRange{TransactionsFeature, 0, 1}, FeatureRange{AccessControlFeature, 0, 1})
}

// SupportedFeatures returns the features that this version supports, by name (Kafka 4.4.0's
// MetadataVersion and Feature, and LevelFeature).
func SupportedFeatures() []FeatureRange {
	return []FeatureRange{
		{"eligible.leader.replicas.version", 0, 1},
		{"group.version", 0, 1},
		{"metadata.version", 7, latestMetadataVersion},
		{LevelFeature, 0, int16(LatestLevel)},
		{"share.version", 0, 2},
		{"streams.version", 0, 1},
		{"transaction.version", 0, 2},
	}
}
