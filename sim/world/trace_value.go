package world

import (
	"math"
	"reflect"
)

// maxDepth limits how deeply the values of a message are nested, to detect cycles and unbounded chains.
const maxDepth = 100

// value hashes the numbers, byte slices and lengths of a message. Pointers and interfaces are
// hashed as the values to which they refer. Names of types and fields are left out. So are
// strings, because most are error texts, and all others show up in what a node sends or writes.
// Functions are left out, and of a map only the size is hashed, because it has no order.
// It returns false if the values are nested more deeply than maxDepth.
func (d *digest) value(v reflect.Value, depth int) bool {
	if depth > maxDepth {
		return false
	}
	switch v.Kind() {
	case reflect.Bool:
		d.mix(boolNumber(v.Bool()))
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		d.mix(uint64(v.Int()))
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		d.mix(v.Uint())
	case reflect.Float32, reflect.Float64:
		d.mix(math.Float64bits(v.Float()))
	case reflect.Struct:
		for i := range v.NumField() {
			if !d.value(v.Field(i), depth+1) {
				return false
			}
		}
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			d.mix(0)
			return true
		}
		return d.value(v.Elem(), depth+1)
	case reflect.Slice, reflect.Array:
		return d.list(v, depth)
	case reflect.Map:
		d.mix(uint64(v.Len()))
	}
	return true
}

// list hashes a slice or array. Its result is that of value.
func (d *digest) list(v reflect.Value, depth int) bool {
	if v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 {
		d.bytes(v.Bytes())
		return true
	}
	d.mix(uint64(v.Len()))
	for i := range v.Len() {
		if !d.value(v.Index(i), depth+1) {
			return false
		}
	}
	return true
}
