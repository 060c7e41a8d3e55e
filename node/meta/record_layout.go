package meta

import "odradek/node/env"

// The layouts of the records, in wire order. They are those of the JSON schemas
// in Kafka's metadata module (4.4.0): every version is flexible, and what comes
// after c.tags lies in tagged fields.

func (*RegisterBrokerRecord) recordType() recordType           { return recordType{0, 4} }
func (*UnregisterBrokerRecord) recordType() recordType         { return recordType{1, 0} }
func (*TopicRecord) recordType() recordType                    { return recordType{2, 0} }
func (*PartitionRecord) recordType() recordType                { return recordType{3, 2} }
func (*ConfigRecord) recordType() recordType                   { return recordType{4, 0} }
func (*PartitionChangeRecord) recordType() recordType          { return recordType{5, 2} }
func (*RemoveTopicRecord) recordType() recordType              { return recordType{9, 0} }
func (*FeatureLevelRecord) recordType() recordType             { return recordType{12, 0} }
func (*ProducerIdsRecord) recordType() recordType              { return recordType{15, 0} }
func (*BrokerRegistrationChangeRecord) recordType() recordType { return recordType{17, 3} }
func (*NoOpRecord) recordType() recordType                     { return recordType{20, 0} }
func (*ClearELRRecord) recordType() recordType                 { return recordType{28, 0} }

// newRecord returns an empty record of a type, with the defaults of its fields; nil if the
// type is unknown.
func newRecord(key int16) Record {
	switch key {
	case 0:
		return &RegisterBrokerRecord{}
	case 1:
		return &UnregisterBrokerRecord{}
	case 2:
		return &TopicRecord{}
	case 3:
		return &PartitionRecord{}
	case 4:
		return &ConfigRecord{}
	case 5:
		return &PartitionChangeRecord{Leader: LeaderUnchanged, LeaderRecoveryState: -1}
	case 9:
		return &RemoveTopicRecord{}
	case 11:
		return &CredentialRecord{}
	case 12:
		return &FeatureLevelRecord{}
	case 14:
		return &ClientQuotaRecord{}
	case 15:
		return &ProducerIdsRecord{}
	case 17:
		return &BrokerRegistrationChangeRecord{}
	case 18:
		return &AccessControlEntryRecord{}
	case 19:
		return &RemoveAccessControlEntryRecord{}
	case 20:
		return &NoOpRecord{}
	case 22:
		return &RemoveCredentialRecord{}
	case 28:
		return &ClearELRRecord{}
	case remoteLogType:
		return &RemoteLogRecord{}
	case prefixLimitType:
		return &PrefixLimit{}
	case ownerType:
		return &OwnerRecord{}
	case testRecordType:
		return &testRecord{}
	}
	return nil
}

func (r *RegisterBrokerRecord) fields(c *codec) {
	c.int32(&r.BrokerID)
	if c.version >= 2 {
		c.bool(&r.MigratingZk)
	}
	c.uuid(&r.IncarnationID)
	c.int64(&r.BrokerEpoch)
	array(c, &r.EndPoints, 6, (*EndPoint).fields)
	array(c, &r.Features, 6, (*FeatureRange).fields)
	c.nullableString(&r.Rack)
	c.bool(&r.Fenced)
	if c.version >= 1 {
		c.bool(&r.InControlledShutdown)
	}
	c.taggedFields(
		taggedField{0, 3, len(r.LogDirs) > 0, func() { c.uuids(&r.LogDirs) }},
		taggedField{1, 4, r.CordonedLogDirs != nil, func() { c.nullableUUIDs(&r.CordonedLogDirs) }},
		storageMarkField(c, &r.StorageMark),
		taggedField{fullDirsTag, 0, !r.FullDirs.isEmpty(), func() { r.FullDirs.fields(c) }},
		taggedField{missingDirsTag, 0, len(r.MissingDirs) > 0, func() { c.uuids(&r.MissingDirs) }},
	)
}

// StorageMarkTag is the tagged field with the storage mark (see Broker), in records and in
// requests. Only this broker uses it; Kafka's tools skip it.
const StorageMarkTag = 20001

// confirmedStorageMarkTag is the tagged field of a heartbeat with the storage mark that the reported one replaces.
const confirmedStorageMarkTag = 20054

// uncleanEpochTag is the tagged field with Partition.UncleanEpoch. Only this broker uses
// it.
const uncleanEpochTag = 20002

// storageMarkField returns the tagged field with the storage mark.
func storageMarkField(c *codec, mark *env.UUID) taggedField {
	return taggedField{StorageMarkTag, 0, !mark.IsZero(), func() { c.uuid(mark) }}
}

func (e *EndPoint) fields(c *codec) {
	c.string(&e.Name)
	c.string(&e.Host)
	c.uint16(&e.Port)
	c.int16(&e.SecurityProtocol)
	c.taggedFields()
}

func (f *FeatureRange) fields(c *codec) {
	c.string(&f.Name)
	c.int16(&f.Min)
	c.int16(&f.Max)
	c.taggedFields()
}

func (r *UnregisterBrokerRecord) fields(c *codec) {
	c.int32(&r.BrokerID)
	c.int64(&r.BrokerEpoch)
	c.taggedFields()
}

func (r *TopicRecord) fields(c *codec) {
	c.string(&r.Name)
	c.uuid(&r.TopicID)
	c.taggedFields()
}

func (r *PartitionRecord) fields(c *codec) {
	c.int32(&r.PartitionID)
	c.uuid(&r.TopicID)
	c.int32s(&r.Replicas)
	c.int32s(&r.ISR)
	c.int32s(&r.Removing)
	c.int32s(&r.Adding)
	c.int32(&r.Leader)
	c.int32(&r.LeaderEpoch)
	c.int32(&r.PartitionEpoch)
	if c.version >= 1 {
		c.uuids(&r.Directories)
	}
	c.taggedFields(
		taggedField{0, 0, r.LeaderRecoveryState != 0, func() { c.int8(&r.LeaderRecoveryState) }},
		taggedField{1, 2, r.ELR != nil, func() { c.nullableInt32s(&r.ELR) }},
		taggedField{2, 2, r.LastKnownELR != nil, func() { c.nullableInt32s(&r.LastKnownELR) }},
		taggedField{uncleanEpochTag, 0, r.UncleanEpoch != 0, func() { c.int32(&r.UncleanEpoch) }},
	)
}

func (r *ConfigRecord) fields(c *codec) {
	c.int8(&r.ResourceType)
	c.string(&r.ResourceName)
	c.string(&r.Name)
	c.nullableString(&r.Value)
	c.taggedFields()
}

func (r *PartitionChangeRecord) fields(c *codec) {
	c.int32(&r.PartitionID)
	c.uuid(&r.TopicID)
	c.taggedFields(
		taggedField{0, 0, r.ISR != nil, func() { c.nullableInt32s(&r.ISR) }},
		taggedField{1, 0, r.Leader != LeaderUnchanged, func() { c.int32(&r.Leader) }},
		taggedField{2, 0, r.Replicas != nil, func() { c.nullableInt32s(&r.Replicas) }},
		taggedField{3, 0, r.Removing != nil, func() { c.nullableInt32s(&r.Removing) }},
		taggedField{4, 0, r.Adding != nil, func() { c.nullableInt32s(&r.Adding) }},
		taggedField{5, 0, r.LeaderRecoveryState != -1, func() { c.int8(&r.LeaderRecoveryState) }},
		taggedField{6, 2, r.ELR != nil, func() { c.nullableInt32s(&r.ELR) }},
		taggedField{7, 2, r.LastKnownELR != nil, func() { c.nullableInt32s(&r.LastKnownELR) }},
		taggedField{8, 1, r.Directories != nil, func() { c.nullableUUIDs(&r.Directories) }},
	)
}

func (r *RemoveTopicRecord) fields(c *codec) {
	c.uuid(&r.TopicID)
	c.taggedFields()
}

func (r *FeatureLevelRecord) fields(c *codec) {
	c.string(&r.Name)
	c.int16(&r.Level)
	c.taggedFields()
}

func (r *ProducerIdsRecord) fields(c *codec) {
	c.int32(&r.BrokerID)
	c.int64(&r.BrokerEpoch)
	c.int64(&r.NextProducerID)
	c.taggedFields()
}

func (r *BrokerRegistrationChangeRecord) fields(c *codec) {
	c.int32(&r.BrokerID)
	c.int64(&r.BrokerEpoch)
	c.taggedFields(
		taggedField{0, 0, r.Fenced != 0, func() { c.int8(&r.Fenced) }},
		taggedField{1, 1, r.InControlledShutdown != 0, func() { c.int8(&r.InControlledShutdown) }},
		taggedField{2, 2, len(r.LogDirs) > 0, func() { c.uuids(&r.LogDirs) }},
		taggedField{3, 3, r.CordonedLogDirs != nil, func() { c.nullableUUIDs(&r.CordonedLogDirs) }},
		storageMarkField(c, &r.StorageMark),
		taggedField{fullDirsTag, 0, r.FullDirs != nil, func() {
			if c.reading {
				r.FullDirs = &FullDirs{}
			}
			r.FullDirs.fields(c)
		}},
	)
}

func (*NoOpRecord) fields(c *codec) { c.taggedFields() }

func (r *ClearELRRecord) fields(c *codec) {
	c.string(&r.TopicName)
	c.taggedFields()
}
