package group

import (
	"encoding/binary"
	"errors"
	"fmt"

	"odradek/node/coordinator"
	"odradek/node/env"
)

// encoder writes the primitive types of Kafka's flexible versions:
//
//	string   | uvarint length+1 | bytes          0: null
//	array    | uvarint count+1 | elements        0: null
//	tags     | uvarint count | (uvarint tag | uvarint size | bytes)*
type encoder struct {
	buf          []byte
	isUnreadable bool // a string exceeds coordinator.MaxStringBytes
}

func (e *encoder) int8(v int8)       { e.buf = append(e.buf, byte(v)) }
func (e *encoder) int32(v int32)     { e.buf = binary.BigEndian.AppendUint32(e.buf, uint32(v)) }
func (e *encoder) int64(v int64)     { e.buf = binary.BigEndian.AppendUint64(e.buf, uint64(v)) }
func (e *encoder) uvarint(v int)     { e.buf = binary.AppendUvarint(e.buf, uint64(v)) }
func (e *encoder) uuid(v env.UUID)   { e.buf = append(e.buf, v[:]...) }
func (e *encoder) arrayLength(n int) { e.uvarint(n + 1) }
func (e *encoder) bytes(v []byte)    { e.arrayLength(len(v)); e.buf = append(e.buf, v...) }

func (e *encoder) string(v string) {
	e.isUnreadable = e.isUnreadable || len(v) > coordinator.MaxStringBytes
	e.arrayLength(len(v))
	e.buf = append(e.buf, v...)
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

// decoder reads what encoder writes. After the first error all values are zero.
type decoder struct {
	buf []byte // not read yet
	err error
}

var errTruncated = errors.New("record is truncated")

// take returns the next n bytes; nil after an error.
func (d *decoder) take(n int) []byte {
	if d.err == nil && (n < 0 || n > len(d.buf)) {
		d.err = errTruncated
	}
	if d.err != nil {
		return nil
	}
	taken := d.buf[:n]
	d.buf = d.buf[n:]
	return taken
}

func (d *decoder) int8() int8 {
	if b := d.take(1); b != nil {
		return int8(b[0])
	}
	return 0
}

func (d *decoder) int16() int16 {
	if b := d.take(2); b != nil {
		return int16(binary.BigEndian.Uint16(b))
	}
	return 0
}

func (d *decoder) int32() int32 {
	if b := d.take(4); b != nil {
		return int32(binary.BigEndian.Uint32(b))
	}
	return 0
}

func (d *decoder) int64() int64 {
	if b := d.take(8); b != nil {
		return int64(binary.BigEndian.Uint64(b))
	}
	return 0
}

func (d *decoder) uuid() (id env.UUID) {
	copy(id[:], d.take(len(id)))
	return id
}

func (d *decoder) uvarint() int {
	v, n := binary.Uvarint(d.buf)
	if n <= 0 || v > 1<<31 {
		n = len(d.buf) + 1
	}
	d.take(n)
	if d.err != nil {
		return 0
	}
	return int(v)
}

// arrayLength returns the number of elements of an array; -1 for null. An element takes at
// least one byte, so the length is limited by the rest of the record.
func (d *decoder) arrayLength() int {
	n := d.uvarint() - 1
	if n > len(d.buf) {
		d.err = errTruncated
	}
	if d.err != nil {
		return -1
	}
	return n
}

func (d *decoder) bytes() []byte {
	n := d.arrayLength()
	if n < 0 {
		return nil
	}
	return append([]byte{}, d.take(n)...)
}

func (d *decoder) nullableString() *string {
	n := d.arrayLength()
	if n < 0 {
		return nil
	}
	s := string(d.take(n))
	return &s
}

func (d *decoder) string() string {
	s := d.nullableString()
	if s == nil {
		if d.err == nil {
			d.err = errors.New("required string is null")
		}
		return ""
	}
	return *s
}

// taggedField reads the tagged fields of a structure. read gets the one with the number;
// others, of later versions, are skipped.
func (d *decoder) taggedField(number int, read func(field *decoder)) {
	for range d.uvarint() {
		if d.err != nil {
			return
		}
		tag := d.uvarint()
		field := &decoder{buf: d.take(d.uvarint())}
		if tag == number && read != nil && d.err == nil {
			read(field)
			d.err = field.err
		}
	}
}

// skipTaggedFields skips the tagged fields of a structure without known ones.
func (d *decoder) skipTaggedFields() { d.taggedField(-1, nil) }

// expectVersion0 reads the version of a value. All records of consumer groups have version
// 0.
func (d *decoder) expectVersion0() {
	if v := d.int16(); v != 0 && d.err == nil {
		d.err = fmt.Errorf("unsupported record version %d", v)
	}
}
