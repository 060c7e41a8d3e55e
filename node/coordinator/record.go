package coordinator

import (
	"math"
	"reflect"

	"odradek/node/record"
)

// MaxStringBytes is the length of the longest string in a record. Most schemas store it in an int16,
// and Kafka reads no longer string in the others.
const MaxStringBytes = math.MaxInt16

// Record is a record of the log. A nil Value is a tombstone.
type Record struct {
	Key, Value []byte
	// IsUnreadable says that Key or Value would not be read back as what was encoded, because a string
	// exceeds MaxStringBytes. The Runtime never appends such a record.
	IsUnreadable bool
}

// Encodable is a pointer to a key or value of package kmsg.
type Encodable interface{ AppendTo([]byte) []byte }

// usualBytes is the room that a key or value gets at first.
const usualBytes = 64

// Encode returns the record with a key and a value. A nil value makes a tombstone.
func Encode(key, value Encodable) Record {
	r := Record{Key: key.AppendTo(make([]byte, 0, usualBytes))}
	r.IsUnreadable = len(r.Key) > MaxStringBytes && hasLongString(reflect.ValueOf(key))
	if value == nil {
		return r
	}
	r.Value = value.AppendTo(make([]byte, 0, 2*usualBytes))
	r.IsUnreadable = r.IsUnreadable || (len(r.Value) > MaxStringBytes && hasLongString(reflect.ValueOf(value)))
	return r
}

// hasLongString reports whether a string anywhere in v exceeds MaxStringBytes.
func hasLongString(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.String:
		return v.Len() > MaxStringBytes
	case reflect.Pointer:
		return hasLongString(v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			if hasLongString(v.Field(i)) {
				return true
			}
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return false
		}
		for i := range v.Len() {
			if hasLongString(v.Index(i)) {
				return true
			}
		}
	}
	return false
}

// recordOverhead is the most that a record takes beside its key and value, in bytes.
const recordOverhead = 32

// Size returns the most that the record takes in a batch, in bytes.
func (r Record) Size() int { return recordOverhead + len(r.Key) + len(r.Value) }

// Room is the number of bytes that are left in a batch. A StateMachine asks it before it changes its state.
type Room int

// NewRoom returns the room in an empty batch that may have maxBytes, with its header.
func NewRoom(maxBytes int) Room { return Room(maxBytes - record.HeaderSize) }

// Take reports whether all records are readable and fit into the batch. Only then it subtracts their size.
func (room *Room) Take(records ...Record) bool {
	left := *room
	for _, r := range records {
		left -= Room(r.Size())
		if left < 0 || r.IsUnreadable {
			return false
		}
	}
	*room = left
	return true
}
