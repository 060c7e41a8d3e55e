package meta

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/node/env"
)

// codec encodes or decodes a record. A record type describes its fields once, in wire
// order, by calls of the codec's methods; each call appends the field, or reads it. After
// an error nothing more is read. The bytes of the primitive types are left to kbin.
type codec struct {
	out     []byte      // what was written
	in      kbin.Reader // what is left to read
	version int16       // of the record
	reading bool        // decode; otherwise encode
	err     error
}

// newDecoder returns a codec that reads b.
func newDecoder(b []byte) *codec { return &codec{in: kbin.Reader{Src: b}, reading: true} }

// fail sets the first error.
func (c *codec) fail(format string, args ...any) {
	if c.err == nil {
		c.err = fmt.Errorf("%w: %s", ErrRecord, fmt.Sprintf(format, args...))
	}
}

// field encodes or decodes a value of fixed size with a pair of kbin's functions.
func field[T any](c *codec, p *T, write func([]byte, T) []byte, read func(*kbin.Reader) T) {
	switch {
	case !c.reading:
		c.out = write(c.out, *p)
	case c.err == nil:
		*p = read(&c.in)
		c.checkTruncation()
	}
}

func (c *codec) checkTruncation() {
	if !c.in.Ok() {
		c.fail("record is truncated")
	}
}

func (c *codec) bool(p *bool)       { field(c, p, kbin.AppendBool, (*kbin.Reader).Bool) }
func (c *codec) int8(p *int8)       { field(c, p, kbin.AppendInt8, (*kbin.Reader).Int8) }
func (c *codec) int16(p *int16)     { field(c, p, kbin.AppendInt16, (*kbin.Reader).Int16) }
func (c *codec) uint16(p *uint16)   { field(c, p, kbin.AppendUint16, (*kbin.Reader).Uint16) }
func (c *codec) int32(p *int32)     { field(c, p, kbin.AppendInt32, (*kbin.Reader).Int32) }
func (c *codec) int64(p *int64)     { field(c, p, kbin.AppendInt64, (*kbin.Reader).Int64) }
func (c *codec) float64(p *float64) { field(c, p, kbin.AppendFloat64, (*kbin.Reader).Float64) }
func (c *codec) uuid(p *env.UUID)   { field(c, (*[16]byte)(p), kbin.AppendUuid, (*kbin.Reader).Uuid) }

// take returns the next n bytes, or nil if there are fewer.
func (c *codec) take(n uint64) []byte {
	b := c.in.Span(int(n))
	c.checkTruncation()
	return b
}

// uvarint reads a number of at most 32 bits; 0 after an error.
func (c *codec) uvarint() uint64 {
	if c.err != nil {
		return 0
	}
	v := c.in.Uvarint()
	if !c.in.Ok() {
		c.fail("invalid uvarint")
	}
	return uint64(v)
}

func (c *codec) putUvarint(v uint64) { c.out = kbin.AppendUvarint(c.out, uint32(v)) }

// string encodes or decodes a compact string: length plus one as a uvarint, and the bytes.
func (c *codec) string(p *string) {
	s := p
	c.nullableString(&s)
	if s == nil {
		c.fail("required string is null")
		return
	}
	*p = *s
}

// nullableString encodes or decodes a compact string that may be null.
func (c *codec) nullableString(p **string) {
	if !c.reading {
		c.out = kbin.AppendCompactNullableString(c.out, *p)
		return
	}
	*p = nil
	if n := c.uvarint(); n > 0 {
		*p = new(string(c.take(n - 1)))
	}
}
