package group

import (
	"encoding/binary"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
)

// Records of __consumer_offsets have Kafka's schemas. The first number of a key is the type
// of the record (kmsg calls it Version), the first number of a value is the version of its
// schema. A record without a value is a tombstone.
//
//	key    | int16 type | group | ...    0, 1: OffsetCommit (topic, partition)
//	                                     2: GroupMetadata
//	                                     3 to 8, 16: consumer groups (see record_consumer.go)
//	                                     10 to 15: share groups (see record_share.go)
//	value  | int16 version | ...
//
// Other types belong to streams groups.
const (
	keyOffsetV0        = 0
	keyOffset          = 1
	keyClassicMetadata = 2

	offsetExpiryVersion    = 1 // has an expiry time (OffsetCommit v2 to v4 sent a retention time)
	offsetVersion          = 4 // has the leader epoch (from v3) and the topic id
	classicMetadataVersion = 3 // has static members, and the time of the last change of state

	noLeaderEpoch = -1
	noExpiry      = -1 // ms
	noTimestamp   = -1 // ms
)

// recordType returns the type of a record, the first number of its key.
func recordType(key []byte) (int16, error) {
	if len(key) < 2 {
		return 0, fmt.Errorf("record key of %d bytes is too short for a record type", len(key))
	}
	return int16(binary.BigEndian.Uint16(key)), nil
}

func offsetKey(group string, p topicPartition) *kmsg.OffsetCommitKey {
	return &kmsg.OffsetCommitKey{Version: keyOffset, Group: group, Topic: p.topic, Partition: p.partition}
}

// offsetTombstone returns the record that deletes an offset.
func offsetTombstone(group string, p topicPartition) Record {
	return coordinator.Encode(offsetKey(group, p), nil)
}

func classicKey(group string) *kmsg.GroupMetadataKey {
	return &kmsg.GroupMetadataKey{Version: keyClassicMetadata, Group: group}
}
