package conformance

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"
)

// object is a JSON object with its members in order. The values of a response are nil, bool,
// int64, float64, string, []byte, [16]byte (a UUID), []any, or object.
type object []member

type member struct {
	key   string
	value any
}

func (o object) get(key string) any {
	for _, m := range o {
		if m.key == key {
			return m.value
		}
	}
	return nil
}

// hexPrefix precedes bytes that are written in hexadecimal because they are not text.
const hexPrefix = "hex:"

// bytesText returns bytes as text if possible, and in hexadecimal otherwise.
func bytesText(b []byte) string {
	plain := utf8.Valid(b) && !strings.HasPrefix(string(b), hexPrefix)
	if plain && strings.IndexFunc(string(b), func(r rune) bool { return r < ' ' || r == 0x7f }) < 0 {
		return string(b)
	}
	return hexPrefix + hex.EncodeToString(b)
}

// parseBytes is the inverse of bytesText.
func parseBytes(s string) ([]byte, error) {
	digits, ok := strings.CutPrefix(s, hexPrefix)
	if !ok {
		return []byte(s), nil
	}
	b, err := hex.DecodeString(digits)
	if err != nil {
		return nil, fmt.Errorf("bytes %q: %w", s, err)
	}
	return b, nil
}

// uuidText returns a UUID in Kafka's notation.
func uuidText(id [16]byte) string { return base64.RawURLEncoding.EncodeToString(id[:]) }

func parseUUID(s string) (id [16]byte, err error) {
	b, err := base64.RawURLEncoding.DecodeString(s)
	if err != nil || len(b) != 16 {
		return id, fmt.Errorf("not a UUID: %q", s)
	}
	return [16]byte(b), nil
}

// parseJSON parses the fields of a request into maps, slices, strings and numbers.
func parseJSON(text string) (any, error) {
	if strings.TrimSpace(text) == "" {
		text = "{}"
	}
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		return nil, fmt.Errorf("fields: %w", err)
	}
	if d.More() {
		return nil, fmt.Errorf("text after the fields")
	}
	return v, nil
}

// substitute replaces each "$name" by the value that @save stored under that name.
func substitute(v any, saved map[string]any) (any, error) {
	var err error
	switch v := v.(type) {
	case string:
		if !strings.HasPrefix(v, "$") {
			return v, nil
		}
		known, ok := saved[v[1:]]
		if !ok {
			return nil, fmt.Errorf("no value is saved as %s", v)
		}
		return known, nil
	case []any:
		for i := range v {
			v[i], err = substitute(v[i], saved)
			if err != nil {
				return nil, err
			}
		}
	case map[string]any:
		return v, substituteFields(v, saved)
	}
	return v, nil
}

func substituteFields(fields map[string]any, saved map[string]any) error {
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		v, err := substitute(fields[key], saved)
		if err != nil {
			return err
		}
		fields[key] = v
	}
	return nil
}
