package config

import (
	"strings"
	"testing"
	"time"
)

func TestTheOldNameOfAKeyIsAnAlias(t *testing.T) {
	const old, current = "odradek.rest.ms", "log.max.idle.ms"
	for _, x := range []struct {
		file, overrides string
		warnings        int
	}{
		{old + "=7", "", 0},
		{"", old + "=7", 0},
		{current + "=7", "", 0},
		{current + "=1", old + "=7", 0},
		{old + "=1", current + "=7", 0},
		{current + "=1\n" + old + "=7", "", 1},
	} {
		file, _ := Parse(x.file)
		overrides, _ := Parse(x.overrides)
		b, warnings, err := Load(file, overrides)
		if err != nil || len(warnings) != x.warnings {
			t.Fatalf("%+v: %v, %v", x, warnings, err)
		}
		if got := b.Duration(LogMaxIdleMs); got != 7*time.Millisecond {
			t.Errorf("%+v: %v", x, got)
		}
		if a, b := *b.describe(old).Value, *b.describe(current).Value; a != "7" || b != "7" {
			t.Errorf("%+v: described as %s and %s", x, a, b)
		}
	}
	if _, _, err := Load([]Setting{{Key: old, Value: "-1"}}, nil); err == nil || !strings.Contains(err.Error(), old) {
		t.Errorf("an invalid value: %v", err)
	}
	for _, name := range []string{old, current} {
		if mustLoad(t, "").ValidateDynamic(true, map[string]string{name: "7"}) == nil {
			t.Errorf("%s can be changed at runtime", name)
		}
	}
}
