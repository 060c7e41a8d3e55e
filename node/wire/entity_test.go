package wire

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Kafka's schemas classify only some names and ids. The test finds all strings and UUIDs in kmsg's types. It
// writes a sentinel into each of them in turn, and looks for the field of our schema that has it.
func TestNameAndIDFieldsAreClassified(t *testing.T) {
	classified := 0
	for i := range apis {
		everyEntity(&apis[i], func(path string, version int16, found []Entity) {
			if len(found) != 1 || found[0].String() == "none: " {
				t.Errorf("%s v%d: %s has no Entity: %v", KeyName(int16(apis[i].Key)), version, path, found)
			}
			classified++
		})
	}
	if classified < 400 {
		t.Errorf("only %d fields were found", classified)
	}
}

// everyEntity calls visit for each string and UUID of an API's requests, in each version that has
// it.
func everyEntity(a *API, visit func(path string, version int16, found []Entity)) {
	for version := max(a.Min, a.minServed); version <= a.Max; version++ {
		for n := 0; ; n++ {
			req := NewRequest(int16(a.Key))
			req.SetVersion(version)
			w := sentinelWriter{left: n}
			w.value(reflect.ValueOf(req).Elem(), "")
			if w.path == "" {
				break
			}
			if body := req.AppendTo(nil); bytes.Contains(body, sentinel[:]) {
				visit(w.path, version, findSentinel(req, body))
			}
		}
	}
}

var sentinel = [16]byte([]byte("sentinel 16 byte"))

// sentinelWriter fills a message: every array gets one element, and the string or UUID with the index
// left gets the sentinel.
type sentinelWriter struct {
	left int
	path string // of the field that was written
}

func (w *sentinelWriter) value(v reflect.Value, path string) {
	if _, ok := v.Addr().Interface().(*kmsg.Tags); ok {
		return
	}
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() {
				w.value(v.Field(i), path+"."+f.Name)
			}
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() != reflect.Uint8 {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
			w.value(v.Index(0), path)
		}
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		w.value(v.Elem(), path)
	case reflect.String, reflect.Array:
		w.left--
		if w.left == -1 {
			w.path = path[1:]
			if v.Kind() == reflect.String {
				v.SetString(string(sentinel[:]))
			} else {
				v.Set(reflect.ValueOf(sentinel))
			}
		}
	}
}

// finder reads a body by its schema, and collects the entities of the fields that have the sentinel.
type finder struct {
	walker
	found []Entity
}

// findSentinel returns the entities of the fields whose value is sentinel.
func findSentinel(req kmsg.Request, body []byte) []Entity {
	s := &APIForKey(req.Key()).request
	f := finder{
		walker: walker{
			Reader: kbin.Reader{Src: body}, version: req.GetVersion(), flexible: req.GetVersion() >= s.flexible,
		},
	}
	f.readStruct(&s.fields)
	return f.found
}

func (f *finder) readStruct(s *fields) {
	f.readFields(s)
	if f.flexible {
		f.readTags(s.tags)
	}
}

func (f *finder) readFields(s *fields) {
	for i := range s.list {
		if d := &s.list[i]; f.version >= d.min && f.version <= d.max {
			f.readField(d)
		}
	}
}

func (f *finder) readField(d *field) {
	switch d.kind {
	case kindFixed:
		f.checkSentinel(d, d.size)
	case kindString:
		f.checkSentinel(d, f.readLength(2))
	case kindBytes:
		f.Span(max(f.readLength(4), 0))
	case kindOptionalStruct:
		if f.Int8() >= 0 {
			f.readStruct(d.element)
		}
	case kindTags:
		f.readTags(nil)
	case kindArray:
		for range max(f.readLength(4), 0) {
			if d.plainElements {
				f.readFields(d.element)
			} else {
				f.readStruct(d.element)
			}
		}
	}
}

func (f *finder) checkSentinel(d *field, size int) {
	if bytes.Equal(f.Span(max(size, 0)), sentinel[:]) {
		f.found = append(f.found, d.entity)
	}
}

func (f *finder) readTags(known map[uint32]fields) {
	for range f.Uvarint() {
		key := f.Uvarint()
		content := f.Span(int(f.Uvarint()))
		if s, ok := known[key]; ok {
			rest := f.Reader
			f.Reader = kbin.Reader{Src: content}
			f.readFields(&s)
			f.Reader = rest
		}
	}
}
