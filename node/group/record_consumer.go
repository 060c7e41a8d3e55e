package group

import (
	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/node/coordinator"
	"odradek/node/group/assign"
)

// Types of the records of consumer groups. The names are those of Kafka's schemas without
// the prefix ConsumerGroup. Keys are:
//
//	| int16 type | int16 length | group |                                of the group
//	| int16 type | int16 length | group | int16 length | member or regex |
const (
	keyConsumerMetadata          = 3  // groupMetadata
	keyConsumerPartitionMetadata = 4  // written by Kafka before 4.1; only deleted
	keyMemberMetadata            = 5  // memberMetadata
	keyTargetMetadata            = 6  // targetMetadata
	keyTargetAssignment          = 7  // target assignment of a member
	keyCurrentAssignment         = 8  // currentAssignment
	keyResolvedRegex             = 16 // resolvedRegex
)

// consumerTombstone returns a record without a value. names are the group id and, if the key has one,
// the member id or regular expression.
func consumerTombstone(kind int16, names ...string) Record {
	return new(encoder).record(kind, names...)
}

// record returns a record whose value is what was encoded. Its key is that of consumerTombstone.
func (e *encoder) record(kind int16, names ...string) Record {
	r := Record{Key: kbin.AppendInt16(nil, kind), Value: e.buf, IsUnreadable: e.isUnreadable}
	for _, name := range names {
		r.IsUnreadable = r.IsUnreadable || len(name) > coordinator.MaxStringBytes
		r.Key = kbin.AppendString(r.Key, name)
	}
	return r
}

// parseConsumerKey parses a key. name is the member id or regular expression; "" in keys of
// the group.
func parseConsumerKey(key []byte) (group, name string, err error) {
	d := newDecoder(key)
	kind := d.Int16()
	group = d.String()
	switch kind {
	case keyMemberMetadata, keyTargetAssignment, keyCurrentAssignment, keyResolvedRegex,
		keyShareMemberMetadata, keyShareTargetAssignment, keyShareCurrentAssignment:
		name = d.String()
	}
	return group, name, d.err()
}

// groupMetadata is the value of ConsumerGroupMetadata:
//
//	| int16 0 | int32 epoch | tags: 0: int64 hash of the topics |
type groupMetadata struct {
	epoch      int32
	topicsHash int64 // see consumerGroup.topicsHash; 0: no topics
}

func (v groupMetadata) record(group string) Record {
	e := encoder{buf: []byte{0, 0}}
	e.int32(v.epoch)
	e.taggedField(0, int64Field(v.topicsHash))
	return assertValue(group, e.record(keyConsumerMetadata, group), v, parseGroupMetadata)
}

// int64Field returns a tagged field whose default is 0; nil for the default.
func int64Field(v int64) []byte {
	if v == 0 {
		return nil
	}
	return kbin.AppendInt64(nil, v)
}

func parseGroupMetadata(value []byte) (v groupMetadata, err error) {
	d := newDecoder(value)
	d.expectVersion0()
	v.epoch = d.Int32()
	d.taggedField(0, func(f *decoder) { v.topicsHash = f.Int64() })
	return v, d.err()
}

// targetMetadata is the value of ConsumerGroupTargetAssignmentMetadata:
//
//	| int16 0 | int32 epoch | tags: 0: int64 time of the assignment, ms |
type targetMetadata struct {
	epoch      int32
	assignedAt int64 // ms; 0: unknown
}

func (v targetMetadata) record(group string) Record {
	e := encoder{buf: []byte{0, 0}}
	e.int32(v.epoch)
	e.taggedField(0, int64Field(v.assignedAt))
	return assertValue(group, e.record(keyTargetMetadata, group), v, parseTargetMetadata)
}

func parseTargetMetadata(value []byte) (v targetMetadata, err error) {
	d := newDecoder(value)
	d.expectVersion0()
	v.epoch = d.Int32()
	d.taggedField(0, func(f *decoder) { v.assignedAt = f.Int64() })
	return v, d.err()
}

// targetRecord returns the ConsumerGroupTargetAssignmentMember record of a member:
//
//	| int16 0 | array: ( uuid topic | array: int32 partition | tags ) | tags |
func targetRecord(group, member string, target assign.Assignment) Record {
	e := encoder{buf: []byte{0, 0}}
	e.assignment(target)
	e.taggedField(0, nil)
	return e.record(keyTargetAssignment, group, member)
}

// parseTargetAssignment parses the value of a ConsumerGroupTargetAssignmentMember record.
func parseTargetAssignment(value []byte) (assign.Assignment, error) {
	d := newDecoder(value)
	d.expectVersion0()
	all := d.assignment()
	d.skipTaggedFields()
	return all.assignment(), d.err()
}

// assignment writes an array of topics with their partitions.
func (e *encoder) assignment(a assign.Assignment) {
	e.arrayLength(len(a))
	for _, t := range a {
		e.uuid(t.ID)
		e.int32s(t.Partitions)
		e.taggedField(0, nil)
	}
}

// assignment reads an array of topics with their partitions.
func (d *decoder) assignment() (all assignedPartitions) {
	for range d.arrayLength() {
		topic := d.Uuid()
		for _, p := range d.int32s() {
			all = append(all, assignedPartition{topicIDPartition: topicIDPartition{topic, p}})
		}
		d.skipTaggedFields()
	}
	return all.union(nil)
}

// resolvedRegex is the value of ConsumerGroupRegularExpression, the topics that a regular
// expression matches:
//
//	| int16 0 | array: string topic | int64 metadata version | int64 time, ms | tags |
//
// The metadata version is always 0: a coordinator resolves all expressions again after it
// is loaded.
type resolvedRegex struct {
	topics     []string // sorted
	resolvedAt int64    // ms
}

func (v resolvedRegex) record(group, regex string) Record {
	e := encoder{buf: []byte{0, 0}}
	e.arrayLength(len(v.topics))
	for _, t := range v.topics {
		e.string(t)
	}
	e.int64(0)
	e.int64(v.resolvedAt)
	e.taggedField(0, nil)
	return assertValue(group, e.record(keyResolvedRegex, group, regex), v, parseResolvedRegex)
}

func parseResolvedRegex(value []byte) (v resolvedRegex, err error) {
	d := newDecoder(value)
	d.expectVersion0()
	for range d.arrayLength() {
		v.topics = append(v.topics, d.string())
	}
	d.Int64()
	v.resolvedAt = d.Int64()
	d.skipTaggedFields()
	v.topics = sortedUnique(v.topics)
	return v, d.err()
}
