package txn

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/mutant"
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
	v.PreviousProducerID, v.NextProducerID, v.ClientTransactionVersion = t.previousID, t.nextID, t.clientVersion
	if mutant.On("E22") { // KAFKA-20310: the next producer id is not stored
		v.NextProducerID = noProducerID
	}
	if t.state != stateEmpty {
		v.Topics = []kmsg.TxnMetadataValueTopic{}
	}
	indexes, first := make([]int32, len(t.partitions)), 0
	for i, p := range t.partitions {
		if indexes[i] = p.index; i+1 == len(t.partitions) || t.partitions[i+1].topic != p.topic {
			v.Topics = append(v.Topics, kmsg.TxnMetadataValueTopic{Topic: p.topic, Partitions: indexes[first : i+1]})
			first = i + 1
		}
	}
	return coordinator.Record{Key: recordKey(t.id), Value: v.AppendTo(make([]byte, 0, usualValueBytes+4*len(t.partitions)))}
}

// usualValueBytes is the room that a value gets at first, without its partitions. It suits one topic
// with a short name.
const usualValueBytes = 96

// recordKey returns the key of a transactional id's records.
func recordKey(id string) []byte {
	key := kmsg.NewTxnMetadataKey()
	key.TransactionalID = id
	return key.AppendTo(make([]byte, 0, 4+len(id)))
}

// Replay applies a record of the log. Records of versions that this node does not know are skipped,
// as in Kafka.
func (c *Coordinator) Replay(r coordinator.Record, _ coordinator.Origin) error {
	if versionOf(r.Key) > newestKeyVersion || r.Value != nil && versionOf(r.Value) > newestValueVersion {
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
