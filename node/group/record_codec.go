package group

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/node/coordinator"
	"odradek/node/env"
)

// encoder appends the types of Kafka's flexible versions with kbin, and notes strings that are too long:
//
//	string   | uvarint length+1 | bytes          0: null
//	array    | uvarint count+1 | elements        0: null
//	tags     | uvarint count | (uvarint tag | uvarint size | bytes)*
type encoder struct {
	buf          []byte
	isUnreadable bool // a string exceeds coordinator.MaxStringBytes
}

func (e *encoder) int8(v int8)       { e.buf = kbin.AppendInt8(e.buf, v) }
func (e *encoder) int32(v int32)     { e.buf = kbin.AppendInt32(e.buf, v) }
func (e *encoder) int64(v int64)     { e.buf = kbin.AppendInt64(e.buf, v) }
func (e *encoder) uvarint(v int)     { e.buf = kbin.AppendUvarint(e.buf, uint32(v)) }
func (e *encoder) uuid(v env.UUID)   { e.buf = kbin.AppendUuid(e.buf, v) }
func (e *encoder) arrayLength(n int) { e.buf = kbin.AppendCompactArrayLen(e.buf, n) }
func (e *encoder) bytes(v []byte)    { e.buf = kbin.AppendCompactBytes(e.buf, v) }

func (e *encoder) int32s(all []int32) {
	e.arrayLength(len(all))
	for _, v := range all {
		e.int32(v)
	}
}

func (e *encoder) string(v string) {
	e.isUnreadable = e.isUnreadable || len(v) > coordinator.MaxStringBytes
	e.buf = kbin.AppendCompactString(e.buf, v)
}

func (e *encoder) nullableString(v *string) {
	if v == nil {
		e.uvarint(0)
		return
	}
	e.string(*v)
}

// taggedField writes the tagged fields of a structure that has at most one. nil means the
// default, which is not written.
func (e *encoder) taggedField(number int, value []byte) {
	if value == nil {
		e.uvarint(0)
		return
	}
	e.uvarint(1)
	e.uvarint(number)
	e.uvarint(len(value))
	e.buf = append(e.buf, value...)
}

// decoder reads what encoder writes. It adds tagged fields and the reason of an error to kbin's
// reader. After the first error all values are zero.
type decoder struct {
	kbin.Reader
	reason error // nil: there is no error, or kbin has found the record truncated
}

func newDecoder(b []byte) *decoder { return &decoder{Reader: kbin.Reader{Src: b}} }

var errTruncated = errors.New("record is truncated")

// err returns the first error.
func (d *decoder) err() error {
	if d.Ok() || d.reason != nil {
		return d.reason
	}
	return errTruncated
}

// fail ends the reading with an error, unless there was one before.
func (d *decoder) fail(reason error) {
	if d.Ok() {
		d.reason = reason
		d.Span(-1) // puts kbin's reader into its error state
	}
}

// arrayLength returns the number of elements of an array; -1 for null. An element takes at
// least one byte, so the length is limited by the rest of the record. kbin's CompactArrayLen would
// take a length above 1<<31 for null.
func (d *decoder) arrayLength() int {
	n := int64(d.Uvarint()) - 1
	if n > int64(len(d.Src)) {
		d.fail(errTruncated)
		return -1
	}
	return int(n)
}

func (d *decoder) int32s() (all []int32) {
	for range d.arrayLength() {
		all = append(all, d.Int32())
	}
	return all
}

// bytes returns a copy of a compact byte string; nil for null.
func (d *decoder) bytes() []byte { return bytes.Clone(d.CompactNullableBytes()) }

// string reads a compact string that must not be null.
func (d *decoder) string() string {
	s := d.CompactNullableString()
	if s == nil {
		d.fail(errors.New("required string is null"))
		return ""
	}
	return *s
}

// taggedField reads the tagged fields of a structure. read gets the one with the number;
// others, of later versions, are skipped.
func (d *decoder) taggedField(number uint32, read func(field *decoder)) {
	for n := d.Uvarint(); n > 0 && d.Ok(); n-- {
		tag := d.Uvarint()
		content := d.Span(int(d.Uvarint()))
		if tag != number || read == nil || !d.Ok() {
			continue
		}
		field := newDecoder(content)
		read(field)
		if !field.Ok() {
			d.fail(field.err())
		}
	}
}

// skipTaggedFields skips the tagged fields of a structure without known ones.
func (d *decoder) skipTaggedFields() { d.taggedField(0, nil) }

// expectVersion0 reads the version of a value. All records of consumer groups have version
// 0.
func (d *decoder) expectVersion0() {
	if v := d.Int16(); v != 0 {
		d.fail(fmt.Errorf("unsupported record version %d", v))
	}
}
