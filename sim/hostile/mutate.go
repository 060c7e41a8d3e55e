package hostile

import (
	"bytes"
	"fmt"
	"math"
	"reflect"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// target is a part of a request that a mutation can change.
type target struct {
	value reflect.Value
	name  string
}

// targetsIn returns a value and all that it contains. It leaves out the copies in a list, which share their
// contents: a change of one would multiply the size of the request.
func targetsIn(v reflect.Value, name string) []target {
	all := []target{{v, name}}
	switch {
	case v.Kind() == reflect.Struct:
		eachField(v, func(field reflect.Value, name string) { all = append(all, targetsIn(field, name)...) })
	case v.Kind() == reflect.Pointer && !v.IsNil():
		all = append(all, targetsIn(v.Elem(), name)...)
	case isList(v) && v.Len() == 1:
		all = append(all, targetsIn(v.Index(0), name)...)
	}
	return all
}

// mutator changes one request.
type mutator struct {
	*Generator
	filler filler
	req    kmsg.Request
}

// mutate changes a part of the request that its version has, and returns a description of the change. It
// returns "" if it has found none.
func (m mutator) mutate() string {
	const attempts = 8
	before := m.req.AppendTo(nil)
	for range attempts {
		t := pick(m.rng, targetsIn(reflect.ValueOf(m.req).Elem(), "request"))
		change := m.change(t, m.options.MaxBytes-len(before))
		if !bytes.Equal(before, m.req.AppendTo(nil)) {
			return t.name + ": " + change
		}
	}
	return ""
}

// change changes a target. The request may grow by about room bytes.
func (m mutator) change(t target, room int) string {
	switch v := t.value; {
	case v.Kind() == reflect.Struct:
		return m.addTags(v, room)
	case (v.Kind() == reflect.Pointer || isList(v)) && v.IsNil():
		m.filler.fillPresent(v, t.name)
		return "present"
	case v.Kind() == reflect.Pointer:
		v.SetZero()
		return "null"
	case isList(v):
		return m.changeList(t, room)
	default:
		return m.changeValue(v)
	}
}

// changeValue changes a number, a string, an id or bytes.
func (g *Generator) changeValue(v reflect.Value) string {
	switch {
	case v.CanInt():
		v.SetInt(oddNumber(g.rng, v.Int(), v.Type().Bits()))
	case v.CanUint():
		v.SetUint(uint64(oddNumber(g.rng, 0, v.Type().Bits())))
	case v.CanFloat():
		v.SetFloat(pick(g.rng, []float64{0, -1, 1e-300, 1, 1e19, math.MaxFloat64, math.Inf(1), math.NaN()}))
	case v.Kind() == reflect.Bool:
		v.SetBool(!v.Bool())
	case v.Kind() == reflect.String:
		v.SetString(g.oddString(v.String()))
		return fmt.Sprintf("%.24q (%d bytes)", v.String(), v.Len())
	case v.Kind() == reflect.Array:
		assign(v, pick(g.rng, [][16]byte{{}, {15: 1}, {1, 2, 3}, g.options.VictimID, g.options.VictimID}))
	case v.Kind() == reflect.Slice:
		v.SetBytes(g.oddBytes(v.Bytes()))
		return fmt.Sprintf("%d odd bytes", v.Len())
	}
	return fmt.Sprint(v.Interface())
}

// addTags adds unknown tagged fields to a struct.
func (m mutator) addTags(v reflect.Value, room int) string {
	field := v.FieldByName("UnknownTags")
	if !field.IsValid() || !m.req.IsFlexible() {
		return ""
	}
	const bytesPerTag, maxTags = 4, 30_000
	tags, count := field.Addr().Interface().(*kmsg.Tags), drawCount(m.rng, min(room/bytesPerTag, maxTags))
	first, content := pick(m.rng, []int{0, 100, 100, 10_000}), []byte(nil)
	if count == 1 {
		content = m.oddBytes(make([]byte, 8))
	}
	for i := range count {
		tags.Set(uint32(first+i), content)
	}
	return fmt.Sprintf("%d tags from %d on", count, first)
}

// changeList empties a list, or adds copies of its last element, equal or numbered.
func (m mutator) changeList(t target, room int) string {
	v := t.value
	if v.Len() == 0 || m.rng.IntN(5) == 0 {
		v.Set(pick(m.rng, []reflect.Value{reflect.Zero(v.Type()), reflect.MakeSlice(v.Type(), 0, 0)}))
		return "empty or null"
	}
	before, last := len(m.req.AppendTo(nil)), v.Index(v.Len()-1)
	v.Set(reflect.Append(v, last))
	size := len(m.req.AppendTo(nil)) - before
	if size == 0 {
		return ""
	}
	isNumbered := m.rng.IntN(2) == 0
	if isNumbered {
		size += len("-123456")
	}
	count := drawCount(m.rng, room/size)
	longer := reflect.MakeSlice(v.Type(), v.Len()+count-1, v.Len()+count-1)
	for i := reflect.Copy(longer, v) - 1; i < longer.Len(); i++ {
		longer.Index(i).Set(last)
		if isNumbered {
			number(longer.Index(i), i)
		}
	}
	v.Set(longer)
	return fmt.Sprintf("%d copies, numbered: %v", count, isNumbered)
}

// number makes a copy different from all others: it changes its first string or 32-bit number, and reports
// whether there is one.
func number(v reflect.Value, n int) (changed bool) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(v.String() + "-" + strconv.Itoa(n))
	case reflect.Int32, reflect.Int64:
		v.SetInt(int64(n))
	case reflect.Pointer:
		if v.IsNil() || v.Elem().Kind() != reflect.String {
			return false
		}
		v.Set(reflect.ValueOf(new(v.Elem().String() + "-" + strconv.Itoa(n))))
	case reflect.Struct:
		for i := 0; i < v.NumField() && !changed; i++ {
			changed = v.Field(i).CanSet() && number(v.Field(i), n)
		}
		return changed
	default:
		return false
	}
	return true
}
