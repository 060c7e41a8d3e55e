package schema

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/cmd/odradek/internal/java"
	"odradek/node/env"
)

// decoder reads the fields of one message. After the end of its bytes it returns zero values, and Ok is false.
type decoder struct {
	kbin.Reader
	version    int16
	isFlexible bool
}

// object reads a struct. Tagged fields are left out if they are not stored.
func (d *decoder) object(fields []field) (o java.Object) {
	values := map[string]any{}
	for _, f := range fields {
		if f.tag < 0 && f.versions.contains(d.version) {
			values[f.name] = d.value(f)
		}
	}
	if d.isFlexible {
		d.taggedFields(fields, values)
	}
	for _, f := range fields {
		if value, ok := values[f.name]; ok {
			o = append(o, f.name, value)
		}
	}
	return o
}

func (d *decoder) taggedFields(fields []field, values map[string]any) {
	for n := d.Uvarint(); n > 0 && d.Ok(); n-- {
		tag, size := int(d.Uvarint()), int(d.Uvarint())
		if i := slices.IndexFunc(fields, func(f field) bool { return f.tag == tag }); i >= 0 {
			values[fields[i].name] = d.value(fields[i])
		} else {
			d.Span(size)
		}
	}
}

func (d *decoder) value(f field) any {
	switch {
	case f.kind == "struct" && f.isNullable && d.Int8() <= 0:
		return nil
	case f.kind == "struct":
		return d.object(f.fields)
	case f.kind == "string" || f.kind == "bytes" || strings.HasPrefix(f.kind, "[]"):
		return d.sequence(f, d.length(f))
	}
	return scalars[f.kind](d)
}

var scalars = map[string]func(*decoder) any{
	"bool":    func(d *decoder) any { return d.Bool() },
	"int8":    func(d *decoder) any { return d.Int8() },
	"int16":   func(d *decoder) any { return d.Int16() },
	"uint16":  func(d *decoder) any { return d.Uint16() },
	"int32":   func(d *decoder) any { return d.Int32() },
	"int64":   func(d *decoder) any { return d.Int64() },
	"float64": func(d *decoder) any { return d.Float64() },
	"uuid":    func(d *decoder) any { return env.UUID(d.Uuid()).String() },
}

// length reads the number of bytes or elements. It is negative for null.
func (d *decoder) length(f field) int {
	switch {
	case d.isFlexible:
		return int(d.Uvarint()) - 1
	case f.kind == "string":
		return int(d.Int16())
	}
	return int(d.Int32())
}

func (d *decoder) sequence(f field, length int) any {
	switch {
	case length < 0:
		return nil
	case f.kind == "string":
		return string(d.Span(length))
	case f.kind == "bytes":
		return d.Span(length)
	}
	elements := []any{}
	for f.kind = f.kind[len("[]"):]; len(elements) < length && d.Ok(); {
		elements = append(elements, d.value(f))
	}
	return elements
}
