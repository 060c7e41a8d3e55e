package group

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/group/assign"
)

// memberMetadata is the value of ConsumerGroupMemberMetadata, what a member sends about
// itself:
//
//	| int16 0 | string? instance id | string? rack id | string client id | string client host |
//	| array: string topic | string? regex | int32 rebalance timeout, ms | string? assignor |
//	| tags: 0: classicMemberMetadata |
type memberMetadata struct {
	instanceID         *string
	rackID             *string
	client             Caller
	topics             []string // sorted, without duplicates
	regex              string   // "": none
	rebalanceTimeoutMs int32
	assignor           *string
	classic            *classicMemberMetadata // nil: the member speaks the consumer protocol
}

// classicMemberMetadata is sent by members that speak the classic protocol:
//
//	| int8 1, 0: null | int32 session timeout, ms | array: ( string name | bytes metadata | tags ) | tags |
type classicMemberMetadata struct {
	sessionTimeoutMs int32
	protocols        []kmsg.JoinGroupRequestProtocol
}

// record returns the record of a member.
func (v *memberMetadata) record(group, member string) Record {
	e := encoder{buf: []byte{0, 0}}
	e.nullableString(v.instanceID)
	e.nullableString(v.rackID)
	e.string(v.client.ClientID)
	e.string(v.client.Host)
	e.arrayLength(len(v.topics))
	for _, t := range v.topics {
		e.string(t)
	}
	e.string(v.regex)
	e.int32(v.rebalanceTimeoutMs)
	e.nullableString(v.assignor)
	classic := v.classic.encode()
	if v.classic == nil { // without this explicit null, Kafka takes the member for a classic one
		classic.int8(0)
	}
	e.taggedField(0, classic.buf)
	e.isUnreadable = e.isUnreadable || classic.isUnreadable
	return assertValue(group, e.record(keyMemberMetadata, group, member), *v, parseMemberMetadata)
}

// encode returns the tagged field, which has no bytes for members of the consumer protocol.
func (v *classicMemberMetadata) encode() (e encoder) {
	if v == nil {
		return e
	}
	e.int8(1) // not null
	e.int32(v.sessionTimeoutMs)
	e.arrayLength(len(v.protocols))
	for _, one := range v.protocols {
		e.string(one.Name)
		e.bytes(one.Metadata)
		e.taggedField(0, nil)
	}
	e.taggedField(0, nil)
	return e
}

func parseMemberMetadata(value []byte) (v memberMetadata, err error) {
	d := newDecoder(value)
	d.expectVersion0()
	v.instanceID, v.rackID = d.CompactNullableString(), d.CompactNullableString()
	v.client = Caller{ClientID: d.string(), Host: d.string()}
	for range d.arrayLength() {
		v.topics = append(v.topics, d.string())
	}
	v.regex = deref(d.CompactNullableString())
	v.rebalanceTimeoutMs = d.Int32()
	v.assignor = d.CompactNullableString()
	d.taggedField(0, func(f *decoder) { v.classic = parseClassicMemberMetadata(f) })
	v.topics = sortedUnique(v.topics)
	return v, d.err()
}

func parseClassicMemberMetadata(d *decoder) *classicMemberMetadata {
	if d.Int8() <= 0 {
		return nil
	}
	v := &classicMemberMetadata{sessionTimeoutMs: d.Int32()}
	for range d.arrayLength() {
		v.protocols = append(v.protocols, kmsg.JoinGroupRequestProtocol{Name: d.string(), Metadata: d.bytes()})
		d.skipTaggedFields()
	}
	d.skipTaggedFields()
	return v
}

// sortedUnique returns a sorted copy without duplicates; nil if it is empty.
func sortedUnique[T cmp.Ordered](names []T) []T {
	if len(names) == 0 {
		return nil
	}
	names = slices.Clone(names)
	slices.Sort(names)
	return slices.Compact(names)
}

// currentAssignment is the value of ConsumerGroupCurrentMemberAssignment, the partitions
// that a member owns now:
//
//	| int16 0 | int32 epoch | int32 previous epoch | int8 state |
//	| array assigned | array to be revoked | tags |
//	each array: ( uuid topic | array: int32 partition | tags: 0: array: int32 epoch )
//
// Partitions without an epoch have the epoch of the member.
type currentAssignment struct {
	epoch         int32
	previousEpoch int32
	state         memberState
	assigned      assignedPartitions
	revoking      assignedPartitions // the member still has to revoke these
}

// owned returns the partitions that the member may be consuming.
func (v currentAssignment) owned() assign.Assignment {
	return v.assigned.union(v.revoking).assignment()
}

func (v currentAssignment) equal(o currentAssignment) bool {
	return v.epoch == o.epoch && v.previousEpoch == o.previousEpoch && v.state == o.state &&
		slices.Equal(v.assigned, o.assigned) && slices.Equal(v.revoking, o.revoking)
}

// memberState is the progress of a member towards its target assignment.
type memberState int8

const (
	reconciled           memberState = 0 // has the target assignment of its epoch
	unrevokedPartitions  memberState = 1 // has to revoke partitions
	unreleasedPartitions memberState = 2 // waits for partitions that other members have to revoke
)

func (v *currentAssignment) record(group, member string) Record {
	e := encoder{buf: []byte{0, 0}}
	e.int32(v.epoch)
	e.int32(v.previousEpoch)
	e.int8(int8(v.state))
	e.assignedPartitions(v.assigned)
	e.assignedPartitions(v.revoking)
	e.taggedField(0, nil)
	return assertValue(group, e.record(keyCurrentAssignment, group, member), *v, parseCurrentAssignment)
}

// assignedPartitions writes an array of currentAssignment.
func (e *encoder) assignedPartitions(h assignedPartitions) {
	rows := h.byTopic()
	e.arrayLength(len(rows))
	for _, row := range rows {
		e.uuid(row[0].topicID)
		e.arrayLength(len(row))
		epochs := encoder{}
		epochs.arrayLength(len(row))
		for _, x := range row {
			e.int32(x.partition)
			epochs.int32(x.epoch)
		}
		e.taggedField(0, epochs.buf)
	}
}

func parseCurrentAssignment(value []byte) (v currentAssignment, err error) {
	d := newDecoder(value)
	d.expectVersion0()
	v.epoch, v.previousEpoch, v.state = d.Int32(), d.Int32(), memberState(d.Int8())
	v.assigned, v.revoking = d.assignedPartitions(v.epoch), d.assignedPartitions(v.epoch)
	d.skipTaggedFields()
	return v, d.err()
}

// assignedPartitions reads an array of currentAssignment. epoch is that of partitions
// without one.
func (d *decoder) assignedPartitions(epoch int32) (h assignedPartitions) {
	for range d.arrayLength() {
		topic := d.Uuid()
		first := len(h)
		for range d.arrayLength() {
			h = append(h, assignedPartition{topicIDPartition{topic, d.Int32()}, epoch})
		}
		d.taggedField(0, func(f *decoder) {
			for i := range f.arrayLength() {
				if since := f.Int32(); first+i < len(h) {
					h[first+i].epoch = since
				}
			}
		})
	}
	return assignedPartitions{}.union(h)
}
