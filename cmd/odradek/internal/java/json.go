package java

import (
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Object is a JSON object that keeps the order of its fields: a name, its value, the next name, and so on.
type Object []any

// MarshalJSON implements json.Marshaler.
func (o Object) MarshalJSON() ([]byte, error) { return []byte(o.String()), nil }

// String returns the object as one line of JSON.
func (o Object) String() string {
	var fields []string
	for i := 0; i+1 < len(o); i += 2 {
		fields = append(fields, encodeJSON(o[i])+":"+encodeJSON(o[i+1]))
	}
	return "{" + strings.Join(fields, ",") + "}"
}

// Field returns the place of a field's value. For a missing field that is a new nil.
func (o Object) Field(name string) *any {
	for i := 0; i+1 < len(o); i += 2 {
		if o[i] == name {
			return &o[i+1]
		}
	}
	return new(any)
}

func encodeJSON(value any) string {
	if x, ok := value.(float64); ok && !math.IsNaN(x) && !math.IsInf(x, 0) {
		return FormatFloat(x, 64)
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if encoder.Encode(value) != nil {
		return strconv.Quote(fmt.Sprint(value))
	}
	return strings.TrimSuffix(text.String(), "\n")
}
