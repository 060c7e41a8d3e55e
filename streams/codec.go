package streams

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"

	"google.golang.org/protobuf/proto"

	"odradek/streams/internal/core"
)

// Codec converts keys or values to bytes and back. The zero Codec stands for the default of T:
//
//	string, []byte             the bytes
//	integers, floats, bool     big endian, as in Java; int and uint have 8 bytes
//	proto.Message              protocol buffers
//	anything else              JSON
//
// Equal keys must have equal bytes.
type Codec[T any] struct {
	// Format names the encoding. An application does not start if the format of a store changed.
	Format string
	// Append appends the encoding of v to dst.
	Append func(dst []byte, v T) ([]byte, error)
	// Decode must not keep or change data.
	Decode func(data []byte) (T, error)

	problem string // the reason why a default codec would lose data
}

// JSON returns a codec that uses encoding/json. For numbers, that is decimal text.
func JSON[T any]() Codec[T] {
	return Codec[T]{
		Format: "JSON",
		Append: func(dst []byte, v T) ([]byte, error) {
			data, err := json.Marshal(&v)
			return append(dst, data...), err
		},
		Decode: func(data []byte) (v T, err error) {
			err = json.Unmarshal(data, &v)
			return v, err
		},
	}
}

func protobufCodec[T any](message proto.Message) Codec[T] {
	return Codec[T]{
		Format: "protobuf",
		Append: func(dst []byte, v T) ([]byte, error) {
			return proto.MarshalOptions{Deterministic: true}.MarshalAppend(dst, any(v).(proto.Message))
		},
		Decode: func(data []byte) (T, error) {
			m := message.ProtoReflect().New().Interface()
			return m.(T), proto.Unmarshal(data, m)
		},
	}
}

func defaultCodec[T any]() Codec[T] {
	var zero T
	if message, ok := any(zero).(proto.Message); ok {
		return protobufCodec[T](message)
	}
	if c, ok := basicCodec[T](); ok {
		return c
	}
	c := JSON[T]()
	if field := hiddenField(reflect.TypeFor[T](), map[reflect.Type]bool{}); field != "" {
		c.problem = "JSON would lose the field " + field + ": export it, or set a codec"
	}
	return c
}

// hiddenField returns the name of an unexported field that JSON ignores, or "".
func hiddenField(t reflect.Type, seen map[reflect.Type]bool) string {
	p := reflect.PointerTo(t)
	if seen[t] || p.Implements(reflect.TypeFor[json.Marshaler]()) ||
		p.Implements(reflect.TypeFor[encoding.TextMarshaler]()) {
		return ""
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return hiddenField(t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if f.Tag.Get("json") == "-" || f.Name == "_" {
				continue
			}
			if !f.IsExported() && !f.Anonymous {
				return t.String() + "." + f.Name
			}
			if name := hiddenField(f.Type, seen); name != "" {
				return name
			}
		}
	}
	return ""
}

// or returns c, or other if c is zero.
func (c Codec[T]) or(other Codec[T]) Codec[T] {
	if c.Append == nil && c.Decode == nil {
		return other
	}
	return c
}

func (c Codec[T]) orDefault() Codec[T] { return c.or(defaultCodec[T]()) }

// checked returns the codec for an operator that encodes.
func (c Codec[T]) checked(a *App, op *core.Operator) Codec[T] {
	c = c.orDefault()
	if c.Append == nil || c.Decode == nil {
		a.mistake(op, "codec %q needs both Append and Decode", c.Format)
	} else if c.problem != "" {
		a.mistake(op, "%s", c.problem)
	}
	return c
}

// encode returns bytes that are never overwritten. On an error it rejects the record and returns nil.
func (c *Codec[T]) encode(t *core.Task, v T) []byte {
	data, err := c.Append(t.Buffer(), v)
	if err != nil {
		t.Reject(fmt.Errorf("encode as %s: %w", c.Format, err))
		return nil
	}
	if data == nil {
		return []byte{}
	}
	return t.Keep(data)
}

// describe returns the encoding of a value, or text if it has none.
func (c *Codec[T]) describe(v T) []byte {
	if c.Append != nil && c.problem == "" {
		if data, err := c.Append([]byte{}, v); err == nil {
			return data
		}
	}
	return fmt.Appendf(nil, "%+v", v)
}
