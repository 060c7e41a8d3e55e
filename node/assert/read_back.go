package assert

import (
	"fmt"
	"reflect"
)

// ReadBack fails unless a value that was read from a record or a snapshot equals the one that was written. It
// compares all fields, also unexported ones, so the caller first clears those that are not stored. A nil slice equals
// an empty one. Of maps only the length counts. Its cost is that of an Expensive assertion.
func ReadBack[T any](name string, written, read T) {
	if text := difference(reflect.ValueOf(&written).Elem(), reflect.ValueOf(&read).Elem()); text != "" {
		Failf("%.200q is not read back as it was written: %T%s", name, written, text)
	}
}

// difference returns the path to the first difference with both values, or "".
func difference(a, b reflect.Value) string {
	switch a.Kind() {
	case reflect.Pointer, reflect.Interface:
		if a.IsNil() != b.IsNil() {
			return fmt.Sprintf(": nil is %t instead of %t", b.IsNil(), a.IsNil())
		}
		if a.IsNil() {
			return ""
		}
		return difference(a.Elem(), b.Elem())
	case reflect.Struct:
		for i := range a.NumField() {
			if text := difference(a.Field(i), b.Field(i)); text != "" {
				return "." + a.Type().Field(i).Name + text
			}
		}
	case reflect.Slice, reflect.Array, reflect.Map:
		return differenceOfElements(a, b)
	default:
		if !a.Equal(b) {
			return fmt.Sprintf(" is %.200s instead of %.200s", fmt.Sprint(b), fmt.Sprint(a))
		}
	}
	return ""
}

func differenceOfElements(a, b reflect.Value) string {
	if a.Len() != b.Len() {
		return fmt.Sprintf(" has %d elements instead of %d", b.Len(), a.Len())
	}
	if a.Kind() == reflect.Map {
		return ""
	}
	isBytes := a.Kind() == reflect.Slice && a.Type().Elem().Kind() == reflect.Uint8
	if isBytes && string(a.Bytes()) == string(b.Bytes()) {
		return ""
	}
	for i := range a.Len() {
		if text := difference(a.Index(i), b.Index(i)); text != "" {
			return fmt.Sprintf("[%d]%s", i, text)
		}
	}
	return ""
}
