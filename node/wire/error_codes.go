package wire

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// EachErrorCode calls visit for each error in a response of Kafka's protocol: its own, and those of all its items.
func EachErrorCode(resp kmsg.Response, visit func(code int16)) {
	row := reflect.ValueOf(resp)
	if fields := errorFieldsByType[row.Type()]; fields != nil {
		fields.walk(row.Elem(), visit)
	}
}

// errorFields says where a struct has error codes. Looking them up by name for each response would be too slow.
type errorFields struct {
	index int // of the field with a slice of this struct, in its parent
	code  int // index of ErrorCode; -1: there is none
	items []*errorFields
}

var errorFieldsByType = findAllErrorFields()

func findAllErrorFields() map[reflect.Type]*errorFields {
	all := map[reflect.Type]*errorFields{}
	for key := range int16(kmsg.MaxKey + 1) {
		if resp := kmsg.ResponseForKey(key); resp != nil {
			all[reflect.TypeOf(resp)] = findErrorFields(reflect.TypeOf(resp).Elem(), 0)
		}
	}
	return all
}

// findErrorFields returns nil if neither the struct nor its items have a code.
func findErrorFields(t reflect.Type, index int) *errorFields {
	fields := &errorFields{index: index, code: -1}
	for i := range t.NumField() {
		switch f := t.Field(i); {
		case f.Name == "ErrorCode":
			fields.code = i
		case f.Type.Kind() == reflect.Slice && f.Type.Elem().Kind() == reflect.Struct:
			if item := findErrorFields(f.Type.Elem(), i); item != nil {
				fields.items = append(fields.items, item)
			}
		}
	}
	if fields.code < 0 && len(fields.items) == 0 {
		return nil
	}
	return fields
}

func (f *errorFields) walk(row reflect.Value, visit func(int16)) {
	if f.code >= 0 && row.Field(f.code).Int() != 0 {
		visit(int16(row.Field(f.code).Int()))
	}
	for _, item := range f.items {
		rows := row.Field(item.index)
		for i := range rows.Len() {
			item.walk(rows.Index(i), visit)
		}
	}
}
