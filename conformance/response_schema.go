package conformance

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// schema says which fields of a response are encoded in one version. kmsg has one struct for all
// versions and no such list. So it is determined by experiment: a field exists if a change of it
// survives encoding and decoding.
type schema struct {
	present  map[string]bool // by path: "Topics.Partitions.LeaderID"
	nullable map[string]bool // arrays that may be null
}

func schemaOf(resp kmsg.Response) schema {
	s := schema{map[string]bool{}, map[string]bool{}}
	probe := schemaProber{resp: resp, schema: s}
	probe.walk(reflect.TypeOf(resp).Elem(), nil)
	return s
}

// schemaProber determines the schema of a response.
type schemaProber struct {
	resp   kmsg.Response // has the type and version
	schema schema
}

func (p schemaProber) walk(t reflect.Type, path []string) {
	for i := range t.NumField() {
		name := t.Field(i).Name
		if name == "Version" || name == "UnknownTags" {
			continue
		}
		p.field(t.Field(i).Type, append(path[:len(path):len(path)], name))
	}
}

// field adds a field, and all fields below it, to the schema if the version has it.
func (p schemaProber) field(t reflect.Type, path []string) {
	if t.Kind() == reflect.Struct { // not encoded by itself, only its fields
		p.walk(t, path)
		return
	}
	if !p.isEncoded(path, setNonDefault) {
		return
	}
	p.schema.present[joinPath(path)] = true
	switch t.Kind() {
	case reflect.Slice:
		p.schema.nullable[joinPath(path)] = p.isEncoded(path, setEmpty)
		if t.Elem().Kind() == reflect.Struct {
			p.walk(t.Elem(), path)
		}
	case reflect.Pointer:
		if t.Elem().Kind() == reflect.Struct {
			p.walk(t.Elem(), path)
		}
	}
}

// isEncoded reports whether the change that set makes to a field survives encoding and decoding.
func (p schemaProber) isEncoded(path []string, set func(reflect.Value)) bool {
	sent := p.newResponse()
	at := fieldAt(reflect.ValueOf(sent).Elem(), path, true)
	set(at)
	read := p.newResponse()
	if err := read.ReadFrom(sent.AppendTo(nil)); err != nil {
		return false
	}
	got := fieldAt(reflect.ValueOf(read).Elem(), path, false)
	return got.IsValid() && sameValue(got, at)
}

// sameValue compares two fields. Arrays of structs are equal if they have the same length,
// because the defaults of their fields may depend on the version.
func sameValue(a, b reflect.Value) bool {
	switch {
	case a.Kind() == reflect.Slice && a.Type().Elem().Kind() == reflect.Struct:
		return a.IsNil() == b.IsNil() && a.Len() == b.Len()
	case a.Kind() == reflect.Pointer && a.Type().Elem().Kind() == reflect.Struct:
		return a.IsNil() == b.IsNil()
	}
	return reflect.DeepEqual(a.Interface(), b.Interface())
}

func (p schemaProber) newResponse() kmsg.Response {
	r := reflect.New(reflect.TypeOf(p.resp).Elem()).Interface().(kmsg.Response)
	setDefault(reflect.ValueOf(r))
	r.SetVersion(p.resp.GetVersion())
	return r
}

// fieldAt returns the field at a path, through the first elements of arrays. If create is true,
// it adds missing elements.
func fieldAt(v reflect.Value, path []string, create bool) reflect.Value {
	for _, name := range path {
		v = firstElement(v, create)
		if !v.IsValid() {
			return v
		}
		v = v.FieldByName(name)
	}
	return v
}

// firstElement returns the first element of a slice, the target of a pointer, or else v itself. A
// missing one is created if create is set; otherwise the result is the zero Value.
func firstElement(v reflect.Value, create bool) reflect.Value {
	missing := (v.Kind() == reflect.Slice && v.Len() == 0) || (v.Kind() == reflect.Pointer && v.IsNil())
	switch {
	case missing && !create:
		return reflect.Value{}
	case missing:
		setNonDefault(v)
	}
	switch v.Kind() {
	case reflect.Slice:
		return v.Index(0)
	case reflect.Pointer:
		return v.Elem()
	}
	return v
}
