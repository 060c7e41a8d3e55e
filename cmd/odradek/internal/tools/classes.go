package tools

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"reflect"
	"strings"

	"odradek/cmd/odradek/internal/java"
)

// builtInClass returns what stands for one of Kafka's own Java classes. The table has names without packages.
func builtInClass[T any](class string, table map[string]T) (T, error) {
	name := class[strings.LastIndexAny(class, ".$")+1:]
	found, ok := table[name]
	isKafkas := name == class || strings.HasPrefix(strings.TrimPrefix(class, "org.apache."), "kafka.")
	return found, failIf(!ok || !isKafkas, "The Java class %s is not available. Use one of Kafka's: %s",
		class, join(sortedKeys(table), ", "))
}

// deserializer returns the text for a key, value or header that is not null.
type deserializer func([]byte) ([]byte, error)

var deserializers = map[string]deserializer{
	"ByteArrayDeserializer": keepBytes,
	"StringDeserializer":    decodeString,
	"UUIDDeserializer":      decodeString,
	"BytesDeserializer":     escapeBytes,
	"BooleanDeserializer":   decodeNumber[bool],
	"ShortDeserializer":     decodeNumber[int16],
	"IntegerDeserializer":   decodeNumber[int32],
	"LongDeserializer":      decodeNumber[int64],
	"FloatDeserializer":     decodeNumber[float32],
	"DoubleDeserializer":    decodeNumber[float64],
}

// decoders are those of kafka-dump-log.
var decoders = map[string]deserializer{
	"DefaultDecoder": keepBytes,
	"StringDecoder":  decodeString,
	"IntegerDecoder": decodeNumber[int32],
	"LongDecoder":    decodeNumber[int64],
}

// apply keeps null.
func (d deserializer) apply(b []byte) ([]byte, error) {
	if b == nil {
		return nil, nil
	}
	return d(b)
}

func keepBytes(b []byte) ([]byte, error) { return b, nil }

// decodeString replaces each byte that is not valid in UTF-8.
func decodeString(b []byte) ([]byte, error) { return []byte(string(bytes.Runes(b))), nil }

func escapeBytes(b []byte) ([]byte, error) {
	text := []byte{}
	for _, x := range b {
		text = fmt.Appendf(text, choose(x >= ' ' && x <= '~' && x != '\\', "%c", `\x%02X`), x)
	}
	return text, nil
}

func decodeNumber[T any](b []byte) ([]byte, error) {
	var n T
	if size, err := binary.Decode(b, binary.BigEndian, &n); err != nil || size != len(b) {
		return nil, failf("Size of data received by the deserializer is %d, not %d", len(b), binary.Size(n))
	}
	if v := reflect.ValueOf(n); v.CanFloat() {
		return []byte(java.FormatFloat(v.Float(), 8*len(b))), nil
	}
	return fmt.Append(nil, n), nil
}
