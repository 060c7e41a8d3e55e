package config

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// value is a parsed value: bool, int64 (INT, SHORT and LONG), float64, []string or string.
type value any

// parse parses a value like Kafka's ConfigDef.parseType. Blanks around a value or an element of a
// list are ignored.
func (k *Key) parse(raw string) (value, error) {
	trimmed := strings.TrimSpace(raw)
	switch k.Type {
	case boolean:
		return parseBool(trimmed)
	case integer:
		return parseInt(trimmed, 32, "INT")
	case short:
		return parseInt(trimmed, 16, "SHORT")
	case long:
		return parseInt(trimmed, 64, "LONG")
	case double:
		return parseDouble(trimmed)
	case list:
		return splitList(trimmed), nil
	case password:
		return raw, nil
	}
	return trimmed, nil
}

func parseBool(s string) (value, error) {
	switch {
	case strings.EqualFold(s, "true"):
		return true, nil
	case strings.EqualFold(s, "false"):
		return false, nil
	}
	return nil, fmt.Errorf("must be true or false")
}

func parseInt(s string, bits int, name string) (value, error) {
	n, err := strconv.ParseInt(s, 10, bits)
	if err != nil {
		return nil, fmt.Errorf("must be a number of type %s", name)
	}
	return n, nil
}

// parseDouble parses a number like Java's Double.parseDouble: a d or f at the end is allowed, and
// numbers that are too large become infinity.
func parseDouble(s string) (value, error) {
	digits := s
	if hex := strings.ContainsAny(s, "xX"); !hex && s != "" && strings.ContainsRune("dDfF", rune(s[len(s)-1])) {
		digits = s[:len(s)-1]
	}
	n, err := strconv.ParseFloat(digits, 64)
	if err != nil && !errors.Is(err, strconv.ErrRange) {
		return nil, fmt.Errorf("must be a number of type DOUBLE")
	}
	return n, nil
}

// splitList returns the elements of a list without duplicates.
func splitList(s string) []string {
	elements := []string{}
	if s == "" {
		return elements
	}
	for part := range strings.SplitSeq(s, ",") {
		part = strings.TrimSpace(part)
		if !slices.Contains(elements, part) {
			elements = append(elements, part)
		}
	}
	return elements
}

// formatValue formats a value like Kafka's ConfigDef.convertToString.
func formatValue(v value) string {
	switch v := v.(type) {
	case bool:
		return strconv.FormatBool(v)
	case int64:
		return strconv.FormatInt(v, 10)
	case float64:
		return formatDouble(v)
	case []string:
		return strings.Join(v, ",")
	}
	return v.(string)
}

// formatDouble formats a number like Java's Double.toString: 0.5, 2.0, 1.0E10.
func formatDouble(d float64) string {
	size := math.Abs(d)
	switch {
	case math.IsNaN(d):
		return "NaN"
	case math.IsInf(d, 1):
		return "Infinity"
	case math.IsInf(d, -1):
		return "-Infinity"
	case d == 0 || (size >= 1e-3 && size < 1e7):
		return withFraction(strconv.FormatFloat(d, 'f', -1, 64))
	}
	digits, exponent, _ := strings.Cut(strconv.FormatFloat(d, 'E', -1, 64), "E")
	n, _ := strconv.Atoi(exponent)
	return withFraction(digits) + "E" + strconv.Itoa(n)
}

// withFraction appends .0 to an integer.
func withFraction(digits string) string {
	if strings.Contains(digits, ".") {
		return digits
	}
	return digits + ".0"
}

// normalize returns a value in its standard text form, or unchanged if it is invalid.
func (k *Key) normalize(raw string) string {
	v, err := k.parse(raw)
	if err != nil {
		return raw
	}
	return formatValue(v)
}

// parseChecked parses and checks a value. The error is for users, and does not contain secrets.
func (k *Key) parseChecked(raw string) (value, error) {
	v, err := k.parse(raw)
	if err == nil && k.Check != nil {
		err = k.Check(v)
	}
	if err == nil {
		return v, nil
	}
	if k.Sensitive() {
		return nil, fmt.Errorf("invalid value for %s: %w", k.Name, err)
	}
	return nil, fmt.Errorf("invalid value %q for %s: %w", raw, k.Name, err)
}
