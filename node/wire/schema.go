package wire

import (
	"reflect"
	"unsafe"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// schema describes how a request is encoded in every version, and how much memory the elements of
// its arrays take when kmsg has decoded them. checkBody needs it. A test compares it with kmsg's
// encoding in every version.
type schema struct {
	flexible int16 // first flexible version
	fields
}

// fields are the fields of one struct in the order of their encoding, and its known tagged fields.
type fields struct {
	list []field
	tags map[uint32]fields // content of a tagged field, by its key; looked up, never ranged over
}

// field is one field, and the versions that have it.
type field struct {
	kind          kind
	min, max      int16
	nullable      int16   // first version in which it may be null
	entity        Entity  // what a string or UUID names
	size          int     // fixed size: encoded bytes; array, struct: memory of one decoded element
	element       *fields // array, struct: fields of an element
	plainElements bool    // array: the elements are strings or numbers, described by element.list[0], not structs
	isPointer     bool    // string: decoded to a *string
}

// kind is how the value of a field is encoded.
type kind uint8

const (
	kindFixed kind = iota // fixed number of bytes
	kindString
	kindBytes // decoded without a copy
	kindArray
	kindOptionalStruct // int8, -1 for null, and the struct
	kindTags           // tagged fields of a struct that is no element of an array
)

// Version limits: always as the last version means all later ones, never as the first one means none.
const (
	always = int16(1<<15 - 1)
	never  = always
)

// fixedSize is a field with a fixed number of encoded bytes.
func fixedSize(size int) field { return field{kind: kindFixed, size: size, max: always} }

// Types of fields without a name or id.
var (
	i8      = fixedSize(1)
	i16     = fixedSize(2)
	i32     = fixedSize(4)
	i64     = fixedSize(8)
	records = field{kind: kindBytes, max: always}
	// requiredBytes are bytes that must not be null.
	requiredBytes = field{kind: kindBytes, max: always, nullable: never}
	nestedTags    = field{kind: kindTags, max: always}
)

// text and uuid are a string and a UUID. The Entity says what they name.
func text(e Entity) field { return field{kind: kindString, max: always, nullable: never, entity: e} }
func uuid(e Entity) field { return field{kind: kindFixed, size: 16, max: always, entity: e} }

// Names and ids that many requests have.
var (
	topicName  = text(TopicName)
	topicID    = uuid(TopicID)
	groupID    = text(GroupID)
	memberID   = text(MemberID)
	clientText = text(ClientText)
)

// optional makes a string nullable: a *string in kmsg.
func (f field) optional() field { f.isPointer, f.nullable = true, 0; return f }

// structs is an array of structs that kmsg decodes to []T.
func structs[T any](sub ...field) field {
	var t T
	return field{
		kind: kindArray, max: always, nullable: never, size: int(unsafe.Sizeof(t)), element: &fields{list: sub},
	}
}

// values is an array of strings or numbers that kmsg decodes to []T.
func values[T any](elem field) field {
	f := structs[T](elem)
	f.plainElements = true
	return f
}

// optionalStruct is a nullable struct that kmsg decodes to *T.
func optionalStruct[T any](sub ...field) field {
	f := structs[T](sub...)
	f.kind, f.nullable = kindOptionalStruct, 0
	return f
}

// from and to limit the versions, both included. nullableFrom allows null from a version on.
func (f field) from(v int16) field         { f.min = v; return f }
func (f field) to(v int16) field           { f.max = v; return f }
func (f field) nullableFrom(v int16) field { f.nullable = v; return f }

// withTags adds tagged fields to the request itself.
func (s schema) withTags(tags map[uint32]fields) schema { s.tags = tags; return s }

// withTags adds tagged fields to the elements of an array.
func (f field) withTags(tags map[uint32]fields) field {
	f.element.tags = tags
	return f
}

// requestSize returns the memory of the request struct itself, in bytes.
func requestSize(req kmsg.Request) int64 {
	return int64(reflect.TypeOf(req).Elem().Size())
}

// newSchema returns the schema of a request with the given fields. flexible is the first flexible
// version, or never.
func newSchema(flexible int16, list ...field) schema {
	return schema{flexible: flexible, fields: fields{list: list}}
}
