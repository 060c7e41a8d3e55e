package java

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// ParseDateTime parses 2026-01-02T15:04:05.000 with an optional zone. The default is UTC.
func ParseDateTime(text string) (time.Time, error) {
	if !strings.Contains(text, "T") {
		return time.Time{}, InputError(
			"java.text.ParseException: Error parsing timestamp. It does not contain a 'T' according to ISO8601 format")
	}
	for _, zone := range []string{"", "Z07:00", "Z0700", "Z07"} {
		if t, err := time.Parse("2006-01-02T15:04:05"+zone, text); err == nil {
			return t, nil
		}
	}
	return time.Time{}, InputError(`java.text.ParseException: Unparseable date: "` + text + `Z"`)
}

// ParseDuration parses a duration of ISO 8601, such as P1DT2H30M.
func ParseDuration(text string) (time.Duration, error) {
	const invalid = InputError("Text cannot be parsed to a Duration")
	form := regexp.MustCompile(`^([-+]?)p(?:(\d{1,5})d)?(?:t((?:\d+h)?(?:\d+m)?(?:[\d.]+s)?))?$`)
	m := form.FindStringSubmatch(strings.ToLower(text))
	if m == nil || m[2]+m[3] == "" {
		return 0, invalid
	}
	days, _ := strconv.Atoi(m[2]) // 0 if there are none
	d, err := time.ParseDuration(fmt.Sprintf("%s%dh%s", m[1], 24*days, m[3]))
	if err != nil {
		return 0, invalid
	}
	return d, nil
}

// FormatDate formats a time with a pattern of SimpleDateFormat. Letters for weeks and eras are copied.
func FormatDate(t time.Time, pattern string) string {
	fields := regexp.MustCompile(`'[^']*'|y+|M+|d+|D+|H+|h+|m+|s+|S+|E+|a+|z+|Z+|X+`)
	return fields.ReplaceAllStringFunc(pattern, func(field string) string {
		if field[0] == '\'' {
			return cmp.Or(strings.Trim(field, "'"), "'")
		}
		if layout := cmp.Or(dateLayouts[field], dateLayouts[field[:1]]); layout != "" {
			return t.Format(layout)
		}
		numbers := map[byte]int{'y': t.Year(), 'M': int(t.Month()), 'd': t.Day(), 'D': t.YearDay(), 'H': t.Hour(),
			'h': (t.Hour()+11)%12 + 1, 'm': t.Minute(), 's': t.Second(), 'S': t.Nanosecond() / 1e6}
		return fmt.Sprintf("%0*d", len(field), numbers[field[0]])
	})
}

var dateLayouts = map[string]string{"yy": "06", "MMM": "Jan", "MMMM": "January", "E": "Mon", "EEEE": "Monday",
	"a": "PM", "z": "MST", "Z": "-0700", "X": "Z07", "XX": "Z0700", "XXX": "Z07:00"}
