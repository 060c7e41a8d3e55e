package state

import (
	"cmp"
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/node/assert"
	"odradek/node/coordinator"
)

// Records have Kafka's formats ShareSnapshot and ShareUpdate, which package kmsg lacks. A key begins with the type of
// its record, a value with its version. A snapshot without a value removes the share partition.
const (
	snapshotType = 0
	updateType   = 1

	valueVersion = 0
	completeTag  = 0 // of the field DeliveryCompleteCount

	batchBytes    = 20
	maxFixedBytes = 128 // of a record, beside its group and its batches
)

// unknown is a start offset, or a number of finished records, that no leader has stored yet.
const unknown = -1

// key identifies a share partition.
type key struct {
	group string
	coordinator.Partition
}

// value is the state of a share partition, or in an update the change of it.
type value struct {
	snapshotEpoch int32 // number of snapshots before the last one
	leaderEpoch   int32
	start         int64 // all records before it are finished
	complete      int32 // number of finished records from start on
	batches       batches

	// Only in snapshots:
	stateEpoch       int32
	created, written int64 // in ms; they differ in a cold snapshot
}

// apply changes a state by an update.
func (v *value) apply(update *value) {
	v.leaderEpoch = max(v.leaderEpoch, update.leaderEpoch)
	v.start, v.complete = max(v.start, update.start), update.complete
	v.batches.add(update.batches)
	v.batches.removeBefore(v.start)
}

// entry is a decoded record.
type entry struct {
	recordType int16
	key        key
	value      *value // nil: a tombstone
}

// encode returns the record.
func (e entry) encode() (r coordinator.Record) {
	r.Key = kbin.AppendInt16(make([]byte, 0, 24+len(e.key.group)), e.recordType)
	r.Key = kbin.AppendString(r.Key, e.key.group)
	r.Key = kbin.AppendUuid(r.Key, e.key.Topic)
	r.Key = kbin.AppendInt32(r.Key, e.key.Index)
	if e.value != nil {
		r.Value = e.value.encode(e.recordType)
	}
	if assert.Expensive {
		read, _ := decode(r)
		assert.ReadBack(e.key.group, e, read)
	}
	return r
}

func (v *value) encode(recordType int16) []byte {
	b := kbin.AppendInt16(make([]byte, 0, 48+batchBytes*len(v.batches)), valueVersion)
	b = kbin.AppendInt32(b, v.snapshotEpoch)
	if recordType == snapshotType {
		b = kbin.AppendInt32(b, v.stateEpoch)
	}
	b = kbin.AppendInt32(b, v.leaderEpoch)
	b = kbin.AppendInt64(b, v.start)
	if recordType == snapshotType {
		b = kbin.AppendInt64(b, v.created)
		b = kbin.AppendInt64(b, v.written)
	}
	b = kbin.AppendCompactArrayLen(b, len(v.batches))
	for _, x := range v.batches {
		b = kbin.AppendInt64(b, x.first)
		b = kbin.AppendInt64(b, x.last)
		b = kbin.AppendInt8(b, x.state)
		b = kbin.AppendInt16(b, x.count)
		b = append(b, 0) // no tagged fields
	}
	if v.complete == unknown {
		return append(b, 0)
	}
	b = append(b, 1, completeTag, 4) // one tagged field of four bytes
	return kbin.AppendInt32(b, v.complete)
}

var errNewerFormat = errors.New("unknown type or version")

// decode reads a record. It keeps none of its bytes.
func decode(r coordinator.Record) (e entry, err error) {
	in := kbin.Reader{Src: r.Key}
	e.recordType = in.Int16()
	if e.recordType != snapshotType && e.recordType != updateType {
		return e, errNewerFormat
	}
	e.key.group, e.key.Topic, e.key.Index = in.String(), in.Uuid(), in.Int32()
	if !in.Ok() || r.Value == nil {
		return e, in.Complete()
	}
	e.value = &value{complete: unknown}
	return e, e.value.decode(&kbin.Reader{Src: r.Value}, e.recordType)
}

func (v *value) decode(in *kbin.Reader, recordType int16) error {
	version := in.Int16()
	if version != valueVersion {
		return errNewerFormat
	}
	v.snapshotEpoch = in.Int32()
	if recordType == snapshotType {
		v.stateEpoch = in.Int32()
	}
	v.leaderEpoch, v.start = in.Int32(), in.Int64()
	if recordType == snapshotType {
		v.created, v.written = in.Int64(), in.Int64()
	}
	var list []batch
	for n := in.CompactArrayLen(); n > 0 && in.Ok(); n-- {
		list = append(list, batch{in.Int64(), in.Int64(), delivery{in.Int8(), in.Int16()}})
		readTags(in)
	}
	v.batches = newBatches(slices.DeleteFunc(list, batch.isMalformed)) // Kafka stores whatever it gets
	tagged := kbin.Reader{Src: readTags(in)}
	if tagged.Src != nil {
		v.complete = tagged.Int32()
	}
	return cmp.Or(in.Complete(), tagged.Complete())
}

// readTags reads the tagged fields of a struct, and returns the one with completeTag, or nil.
func readTags(in *kbin.Reader) (complete []byte) {
	for n := in.Uvarint(); n > 0 && in.Ok(); n-- {
		tag := in.Uvarint()
		field := in.Span(int(in.Uvarint()))
		if tag == completeTag {
			complete = field
		}
	}
	return complete
}
