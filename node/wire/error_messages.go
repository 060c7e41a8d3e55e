package wire

import (
	"reflect"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// messageFields says where a struct of a response has error messages. nil means nowhere.
type messageFields struct {
	own   int // index of the field ErrorMessage; -1: there is none
	lists []messageList
}

// messageList is a field whose elements have error messages.
type messageList struct {
	index    int
	elements *messageFields
}

// findMessageFields returns the places of the error messages in a pointer to a struct, or in a slice of
// structs. It returns nil for other types.
func findMessageFields(t reflect.Type) *messageFields {
	if t == nil || (t.Kind() != reflect.Pointer && t.Kind() != reflect.Slice) || t.Elem().Kind() != reflect.Struct {
		return nil
	}
	found := &messageFields{own: -1}
	for i := range t.Elem().NumField() {
		f := t.Elem().Field(i)
		if f.Name == "ErrorMessage" && f.Type == reflect.TypeFor[*string]() {
			found.own = i
		}
		if elements := findMessageFields(f.Type); elements != nil && f.Type.Kind() == reflect.Slice {
			found.lists = append(found.lists, messageList{i, elements})
		}
	}
	if found.own < 0 && found.lists == nil {
		return nil
	}
	return found
}

// eachMessage calls visit with each field ErrorMessage of a response and of its items.
func eachMessage(resp kmsg.Response, visit func(field **string)) {
	if api := APIForKey(resp.Key()); api != nil && api.messages != nil {
		api.messages.each(reflect.ValueOf(resp).Elem(), visit)
	}
}

func (m *messageFields) each(v reflect.Value, visit func(field **string)) {
	if m.own >= 0 {
		visit(v.Field(m.own).Addr().Interface().(**string))
	}
	for _, list := range m.lists {
		items := v.Field(list.index)
		for i := range items.Len() {
			list.elements.each(items.Index(i), visit)
		}
	}
}

// shortenMessages cuts the middle out of the error messages that exceed MaxStringBytes, and reports
// whether there was one. A message gets that long when it quotes a long string of the request.
func shortenMessages(resp kmsg.Response) (changed bool) {
	const keptBytes = 500 // at each end
	eachMessage(resp, func(field **string) {
		if *field == nil || len(**field) <= MaxStringBytes {
			return
		}
		long := **field
		*field = new(strings.ToValidUTF8(long[:keptBytes]+"..."+long[len(long)-keptBytes:], ""))
		changed = true
	})
	return changed
}
