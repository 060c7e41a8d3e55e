package group

import "testing"

func TestDamagedValuesAreRefusedWithTheirReason(t *testing.T) {
	const times = "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"
	for _, x := range []struct{ name, value, want string }{
		{"another version", "\x00\x01", "unsupported record version 1"},
		{"null topic", "\x00\x00\x02\x00", "required string is null"},
		{"topic longer than the record", "\x00\x00\x02\x09a", "record is truncated"},
		{"array of 1<<32 topics", "\x00\x00\xff\xff\xff\xff\x0f" + times + "\x00", "record is truncated"},
		{"1<<32 tagged fields", "\x00\x00\x01" + times + "\xff\xff\xff\xff\x0f", "record is truncated"},
	} {
		if _, err := parseResolvedRegex([]byte(x.value)); err == nil || err.Error() != x.want {
			t.Errorf("%s: %v, want %s", x.name, err, x.want)
		}
	}
	if _, err := parseGroupMetadata([]byte{0, 0, 0, 0, 0, 1, 1, 0, 2, 7, 7}); err != errTruncated {
		t.Errorf("tagged field shorter than its value: %v", err)
	}
}
