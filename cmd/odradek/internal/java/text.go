package java

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// InputError is text that cannot be parsed, with Java's message.
type InputError string

func (e InputError) Error() string { return string(e) }

// ParseInts parses a list of 32-bit numbers. Empty elements are skipped.
func ParseInts(list, separator string) (all []int32, _ error) {
	for text := range strings.SplitSeq(list, separator) {
		if text == "" {
			continue
		}
		n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
		if err != nil {
			return nil, InputError(`For input string: "` + text + `"`)
		}
		all = append(all, int32(n))
	}
	return all, nil
}

// ParseUUID parses an id in the form of Kafka's Uuid.
func ParseUUID(text string) (id [16]byte, _ error) {
	const longest = 24
	if len(text) > longest {
		return id, InputError("Input string with prefix `" + text[:longest] +
			"` is too long to be decoded as a base64 UUID")
	}
	b, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(text, "="))
	if err != nil {
		return id, InputError("Input string `" + text + "` is not a base64-encoded UUID")
	}
	if len(b) != len(id) {
		return id, InputError(fmt.Sprintf("Input string `%s` decoded as %d bytes, "+
			"which is not equal to the expected 16 bytes of a base64-encoded UUID", text, len(b)))
	}
	return [16]byte(b), nil
}

// FormatFloat is Double.toString (64 bits) or Float.toString (32): 1024.0, 1.048576E7.
func FormatFloat(x float64, bits int) string {
	size := math.Abs(x)
	switch {
	case math.IsNaN(x) || math.IsInf(x, 0):
		return strings.NewReplacer("+", "", "Inf", "Infinity").Replace(fmt.Sprint(x))
	case size == 0 || (size >= 1e-3 && size < 1e7):
		return withFraction(strconv.FormatFloat(x, 'f', -1, bits))
	}
	digits, exponent, _ := strings.Cut(strconv.FormatFloat(x, 'e', -1, bits), "e")
	n, _ := strconv.Atoi(exponent) // formatted above
	return withFraction(digits) + "E" + strconv.Itoa(n)
}

func withFraction(digits string) string {
	if strings.Contains(digits, ".") {
		return digits
	}
	return digits + ".0"
}

// OrNull returns the string, or "null".
func OrNull(s *string) string { return *cmp.Or(s, new("null")) }

// APIName returns the name of an API as Kafka spells it.
func APIName(key int16) string {
	return strings.NewReplacer("SASL", "Sasl", "ACL", "Acl", "SCRAM", "Scram", "ID", "Id",
		"PartitionAssignments", "PartitionReassignments", "Unknown", "UNKNOWN").Replace(kmsg.NameForKey(key))
}
