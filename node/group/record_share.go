package group

import (
	"slices"

	"odradek/node/env"
)

// Types of the records of share groups. The names are those of Kafka's schemas. The keys have the same form as those
// of consumer groups, and so have the values of the two records about the target.
const (
	keyShareMemberMetadata    = 10
	keyShareMetadata          = 11
	keyShareTargetMetadata    = 12
	keyShareTargetAssignment  = 13
	keyShareCurrentAssignment = 14
	keyShareStatePartitions   = 15
)

// withType changes the type of a new record, and returns it.
func withType(kind byte, r Record) Record {
	r.Key[1] = kind
	return r
}

// shareRecord returns the ShareGroupMetadata record:
//
//	| int16 0 | int32 epoch | int64 hash of the topics | tags |
func (v groupMetadata) shareRecord(group string) Record {
	e := encoder{buf: []byte{0, 0}}
	e.int32(v.epoch)
	e.int64(v.topicsHash)
	e.taggedField(0, nil)
	return assertValue(group, e.record(keyShareMetadata, group), v, parseShareMetadata)
}

func parseShareMetadata(value []byte) (v groupMetadata, err error) {
	d := newDecoder(value)
	d.expectVersion0()
	v.epoch, v.topicsHash = d.Int32(), d.Int64()
	d.skipTaggedFields()
	return v, d.err()
}

// shareRecord returns the ShareGroupTargetAssignmentMetadata record.
func (v targetMetadata) shareRecord(group string) Record {
	return withType(keyShareTargetMetadata, v.record(group))
}

// shareRecord returns the ShareGroupMemberMetadata record:
//
//	| int16 0 | string? rack id | string client id | string client host | array: string topic | tags |
func (v *memberMetadata) shareRecord(group, member string) Record {
	e := encoder{buf: []byte{0, 0}}
	e.nullableString(v.rackID)
	e.string(v.client.ClientID)
	e.string(v.client.Host)
	e.arrayLength(len(v.topics))
	for _, t := range v.topics {
		e.string(t)
	}
	e.taggedField(0, nil)
	return assertValue(group, e.record(keyShareMemberMetadata, group, member), *v, parseShareMemberMetadata)
}

func parseShareMemberMetadata(value []byte) (v memberMetadata, err error) {
	d := newDecoder(value)
	d.expectVersion0()
	v.rackID = d.CompactNullableString()
	v.client = Caller{ClientID: d.string(), Host: d.string()}
	for range d.arrayLength() {
		v.topics = append(v.topics, d.string())
	}
	d.skipTaggedFields()
	v.topics = sortedUnique(v.topics)
	return v, d.err()
}

// shareRecord returns the ShareGroupCurrentMemberAssignment record. Its partitions have no epochs.
//
//	| int16 0 | int32 epoch | int32 previous epoch | int8 state |
//	| array: ( uuid topic | array: int32 partition | tags ) | tags |
func (v *currentAssignment) shareRecord(group, member string) Record {
	e := encoder{buf: []byte{0, 0}}
	e.int32(v.epoch)
	e.int32(v.previousEpoch)
	e.int8(int8(v.state))
	e.assignment(v.assigned.assignment())
	e.taggedField(0, nil)
	return assertValue(group, e.record(keyShareCurrentAssignment, group, member), *v, parseShareCurrentAssignment)
}

func parseShareCurrentAssignment(value []byte) (v currentAssignment, err error) {
	d := newDecoder(value)
	d.expectVersion0()
	v.epoch, v.previousEpoch, v.state = d.Int32(), d.Int32(), memberState(d.Int8())
	v.assigned = d.assignment()
	d.skipTaggedFields()
	return v, d.err()
}

// record returns the ShareGroupStatePartitionMetadata record:
//
//	| int16 0 | array initializing | array initialized | array deleting: ( uuid topic | string name | tags ) | tags |
//	the first two arrays: ( uuid topic | string name | array: int32 partition | tags )
func (s stateTopics) record(group string) Record {
	e := encoder{buf: []byte{0, 0}}
	e.statePartitions(s.sorted(), func(t stateTopic) []int32 { return t.initializing })
	e.statePartitions(s.sorted(), func(t stateTopic) []int32 { return t.initialized })
	deleting := slices.DeleteFunc(s.sorted(), func(t stateTopic) bool { return !t.isDeleting })
	e.arrayLength(len(deleting))
	for _, t := range deleting {
		e.uuid(t.id)
		e.string(t.name)
		e.taggedField(0, nil)
	}
	e.taggedField(0, nil)
	return e.record(keyShareStatePartitions, group)
}

// statePartitions writes the topics that have partitions of one kind. It modifies the list.
func (e *encoder) statePartitions(topics []stateTopic, partitions func(stateTopic) []int32) {
	topics = slices.DeleteFunc(topics, func(t stateTopic) bool { return len(partitions(t)) == 0 })
	e.arrayLength(len(topics))
	for _, t := range topics {
		e.uuid(t.id)
		e.string(t.name)
		e.int32s(partitions(t))
		e.taggedField(0, nil)
	}
}

// parseStateTopics parses a ShareGroupStatePartitionMetadata record. Kafka may list a partition in several arrays.
// Then initialized counts first, because members may be using the state, and deleting second.
func parseStateTopics(value []byte) (stateTopics, error) {
	d, s := newDecoder(value), stateTopics{}
	d.expectVersion0()
	readArray := func(readRest func(t *stateTopic)) {
		for range d.arrayLength() {
			id := env.UUID(d.Uuid())
			t := s[id]
			t.topicKey = topicKey{d.string(), id}
			readRest(&t)
			d.skipTaggedFields()
			s[id] = t
		}
	}
	readArray(func(t *stateTopic) { t.initializing = append(t.initializing, d.int32s()...) })
	readArray(func(t *stateTopic) { t.initialized = append(t.initialized, d.int32s()...) })
	readArray(func(t *stateTopic) {
		if len(t.initialized) == 0 {
			t.isDeleting, t.initializing = true, nil
		}
	})
	d.skipTaggedFields()
	for _, t := range s.sorted() {
		t.initialized = sortedUnique(t.initialized)
		t.initializing = without(sortedUnique(t.initializing), t.initialized)
		s[t.id] = t
		if !t.isDeleting && len(t.initialized)+len(t.initializing) == 0 {
			delete(s, t.id)
		}
	}
	return s, d.err()
}
