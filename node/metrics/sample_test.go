package metrics

import (
	"strings"
	"testing"
	"unicode/utf8"
)

// Two series with the same labels would make the whole scrape fail.
func TestAllNamesBecomeShortPrintableAndDifferentLabels(t *testing.T) {
	long := strings.Repeat("é", 10_000)
	names := []string{"ordinary é", "\xff", "\xfe", "?", "a\nb", "a\x1bb", long + "a", long + "b"}
	var all Samples
	for _, name := range names {
		all.Add(GroupLag, 1, name, "topic", "0")
	}
	merged := Merge(all)
	if len(merged) != len(names) || merged[0].Values[0] != names[0] {
		t.Fatalf("%d series", len(merged))
	}
	for _, x := range merged {
		label := x.Values[0]
		if len(label) > maxLabel || !utf8.ValidString(label) || strings.ContainsAny(label, "\n\x1b") {
			t.Errorf("%.300q", label)
		}
	}
}
