package config

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// check returns an error that says what is wrong with a value, or nil. The value has the type of
// its key.
type check func(v value) error

// atLeast accepts numbers of at least low.
func atLeast(low float64) check {
	return func(v value) error {
		if number(v) < low {
			return fmt.Errorf("must be at least %s", formatBound(v, low))
		}
		return nil
	}
}

// between accepts numbers from low to high.
func between(low, high float64) check {
	return func(v value) error {
		if number(v) > high {
			return fmt.Errorf("must be at most %s", formatBound(v, high))
		}
		return atLeast(low)(v)
	}
}

// number converts an integer or a double to float64.
func number(v value) float64 {
	if n, ok := v.(int64); ok {
		return float64(n)
	}
	return v.(float64)
}

// formatBound formats a bound like the value.
func formatBound(v value, b float64) string {
	if _, ok := v.(int64); ok {
		return formatValue(int64(b))
	}
	return formatValue(b)
}

// gzipLevel accepts -1 (the default level of gzip) and 1 to 9.
func gzipLevel(v value) error {
	if n := v.(int64); n != -1 && (n < 1 || n > 9) {
		return errors.New("must be -1 or from 1 to 9")
	}
	return nil
}

// oneOf accepts one of these words.
func oneOf(words ...string) check {
	return func(v value) error {
		if !slices.Contains(words, v.(string)) {
			return fmt.Errorf("must be one of %s", strings.Join(words, ", "))
		}
		return nil
	}
}

// oneOfFold accepts one of these words in upper or lower case.
func oneOfFold(words ...string) check {
	return func(v value) error {
		for _, w := range words {
			if strings.EqualFold(w, v.(string)) {
				return nil
			}
		}
		return fmt.Errorf("must be one of %s", strings.Join(words, ", "))
	}
}

// notEmpty accepts a word, or a list with at least one element.
func notEmpty(v value) error {
	switch v := v.(type) {
	case string:
		if v == "" {
			return errors.New("must not be empty")
		}
	case []string:
		if len(v) == 0 {
			return errors.New("must not be empty")
		}
		return noEmptyElements(v)
	}
	return nil
}

// noEmptyElements accepts a list whose elements are not empty.
func noEmptyElements(v value) error {
	if slices.Contains(v.([]string), "") {
		return errors.New("must not have empty elements")
	}
	return nil
}

// listOf accepts a list of these words.
func listOf(words ...string) check {
	return func(v value) error {
		if err := noEmptyElements(v); err != nil {
			return err
		}
		for _, e := range v.([]string) {
			if err := oneOf(words...)(e); err != nil {
				return err
			}
		}
		return nil
	}
}

var throttledReplicaForm = regexp.MustCompile(`^[0-9]+:[0-9]+$`)

// throttledReplicas accepts * or a list of partition:broker (KIP-73).
func throttledReplicas(v value) error {
	l := v.([]string)
	if len(l) == 1 && l[0] == "*" {
		return nil
	}
	for _, e := range l {
		if !throttledReplicaForm.MatchString(e) {
			return errors.New("must be * or a list of partition:broker")
		}
	}
	return nil
}

// notInternalTopic accepts names that do not begin with __, the prefix of internal topics.
func notInternalTopic(v value) error {
	if strings.HasPrefix(v.(string), "__") {
		return errors.New("must not begin with __")
	}
	return nil
}

// shareOffsetReset accepts the start position of a share group: latest, earliest, or by_duration
// with an ISO 8601 duration in days, hours, minutes and seconds.
func shareOffsetReset(v value) error {
	s := v.(string)
	if s == "latest" || s == "earliest" {
		return nil
	}
	if _, ok := ParseByDuration(s); ok {
		return nil
	}
	return errors.New("must be latest, earliest or by_duration:PnDTnHnMn.nS")
}

var isoDurationForm = regexp.MustCompile(`^(?i:P(\d+D)?(T(\d+H)?(\d+M)?(\d+(\.\d{0,9})?S)?)?)$`)

// Bounds of interval.ms of a client metrics subscription (KIP-714).
const (
	minPushIntervalMs = 100
	maxPushIntervalMs = int64(time.Hour / time.Millisecond)
)
