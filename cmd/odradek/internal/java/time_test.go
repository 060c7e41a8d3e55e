package java

import (
	"testing"
	"time"
)

func TestDurationsAreThoseOfISO8601(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"P1DT2H3M": 26*time.Hour + 3*time.Minute,
		"pt0.5s":   time.Second / 2,
		"-P2D":     -48 * time.Hour,
		"P":        0,
		"P1M":      0,
		"1h":       0,
	} {
		if got, err := ParseDuration(text); got != want || (err != nil) != (want == 0) {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
}

func TestTimesAreInUTCUnlessTheyHaveAZone(t *testing.T) {
	for _, text := range []string{
		"2026-01-02T13:04:05.006", "2026-01-02T13:04:05.006Z", "2026-01-02T15:04:05.006+02:00",
		"2026-01-02T12:04:05.006-01",
	} {
		parsed, err := ParseDateTime(text)
		got := FormatDate(parsed.UTC(), "yyyy-MM-dd 'at' HH:mm:ss:SSS, h a")
		if got != "2026-01-02 at 13:04:05:006, 1 PM" {
			t.Errorf("%s: %s, %v", text, got, err)
		}
	}
}
