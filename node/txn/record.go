package txn

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
)

// Records of __transaction_state have Kafka's format: the transactional id is the key, the value is the
// whole state. A record without a value removes the id.

// newestVersion is the newest version of values and keys that can be read.
const (
	newestKeyVersion   = 0
	newestValueVersion = 1
)

// record returns the record of the transaction's current state.
func (t *transaction) record(version int16) coordinator.Record {
	v := kmsg.NewTxnMetadataValue()
	v.Version, v.State, v.TimeoutMillis = version, t.state, t.timeout
	v.ProducerID, v.ProducerEpoch = t.producer.ID, t.producer.Epoch
	v.LastUpdateTimestamp, v.StartTimestamp = t.updated, t.started
	v.PreviousProducerID, v.ClientTransactionVersion = t.previousID, t.clientVersion
	v.NextProducerID = t.nextID
	if t.state != stateEmpty {
		v.Topics = []kmsg.TxnMetadataValueTopic{}
	}
	indexes, first := make([]int32, len(t.partitions)), 0
	for i, p := range t.partitions {
		indexes[i] = p.index
		if i+1 == len(t.partitions) || t.partitions[i+1].topic != p.topic {
			v.Topics = append(v.Topics, kmsg.TxnMetadataValueTopic{Topic: p.topic, Partitions: indexes[first : i+1]})
			first = i + 1
		}
	}
	return coordinator.Encode(&kmsg.TxnMetadataKey{TransactionalID: t.id}, &v)
}

// tombstone returns the record that removes a transactional id.
func tombstone(id string) coordinator.Record {
	return coordinator.Encode(&kmsg.TxnMetadataKey{TransactionalID: id}, nil)
}

// Upper bounds of what a record needs beside the names in it, in any state and version, in bytes.
const (
	maxFixedBytes     = 128
	maxTopicBytes     = 8
	maxPartitionBytes = 4
)

// canStore reports whether all records of a transactional id with these sorted partitions are readable and fit
// into a batch. Otherwise the transaction could never end.
func (c *Coordinator) canStore(id string, partitions []partition) bool {
	size := maxFixedBytes + len(id) + maxPartitionBytes*len(partitions)
	for i, p := range partitions {
		if i == 0 || partitions[i-1].topic != p.topic {
			size += maxTopicBytes + len(p.topic)
		}
	}
	return len(id) <= coordinator.MaxStringBytes && size <= int(coordinator.NewRoom(c.cluster.MaxBatchBytes()))
}

// Replay applies a record of the log. Records of versions that this node does not know are skipped,
// as in Kafka.
func (c *Coordinator) Replay(r coordinator.Record, _ coordinator.Origin) error {
	if versionOf(r.Key) > newestKeyVersion || (r.Value != nil && versionOf(r.Value) > newestValueVersion) {
		return nil
	}
	key := kmsg.NewTxnMetadataKey()
	if err := key.ReadFrom(r.Key); err != nil {
		return fmt.Errorf("key of a transaction record: %w", err)
	}
	t := c.transactions[key.TransactionalID]
	if r.Value == nil {
		if t != nil {
			c.forget(t)
		}
		return nil
	}
	v := kmsg.NewTxnMetadataValue()
	if err := v.ReadFrom(r.Value); err != nil {
		return fmt.Errorf("record of transactional id %q: %w", key.TransactionalID, err)
	}
	if t == nil {
		t = &transaction{id: key.TransactionalID}
	}
	t.read(&v)
	c.index(t)
	return nil
}

// ReplayMarker is never called: the log has no transactions of its own.
func (c *Coordinator) ReplayMarker(coordinator.Marker) error { return nil }

// read sets the state that a record has.
func (t *transaction) read(v *kmsg.TxnMetadataValue) {
	t.state, t.timeout, t.clientVersion = v.State, v.TimeoutMillis, v.ClientTransactionVersion
	t.producer = coordinator.Producer{ID: v.ProducerID, Epoch: v.ProducerEpoch}
	t.previousID, t.nextID, t.requestedEpoch = v.PreviousProducerID, v.NextProducerID, noEpoch
	t.started, t.updated, t.partitions = v.StartTimestamp, v.LastUpdateTimestamp, nil
	for _, topic := range v.Topics {
		for _, index := range topic.Partitions {
			t.partitions = append(t.partitions, partition{topic.Topic, index})
		}
	}
	slices.SortFunc(t.partitions, partition.compare)
	t.partitions = slices.Compact(t.partitions)
}

// versionOf returns the version with which a key or value begins, or 0.
func versionOf(b []byte) int16 {
	if len(b) < 2 {
		return 0
	}
	return int16(binary.BigEndian.Uint16(b))
}
