package config

import (
	"math"
	"strconv"
	"strings"
	"time"
)

// Typed keys that can be set for each group, beside GroupDurationKey.
type (
	// GroupIntKey is a number.
	GroupIntKey struct{ name string }
	// GroupBoolKey is a boolean.
	GroupBoolKey struct{ name string }
	// GroupTextKey is a string.
	GroupTextKey struct{ name string }
)

func groupIntKey(name string) GroupIntKey {
	return GroupIntKey{mustFind(groupKeys, name, integer).Name}
}

func groupBoolKey(name string) GroupBoolKey {
	return GroupBoolKey{mustFind(groupKeys, name, boolean).Name}
}

func groupTextKey(name string) GroupTextKey {
	return GroupTextKey{mustFind(groupKeys, name, text).Name}
}

// String returns the name of the config.
func (k GroupTextKey) String() string { return k.name }

// GroupInt returns the effective number for a group with these configs.
func (b *Broker) GroupInt(k GroupIntKey, configs map[string]string) int64 {
	return b.groupInt(k.name, configs)
}

// GroupBool returns the effective boolean for a group with these configs.
func (b *Broker) GroupBool(k GroupBoolKey, configs map[string]string) bool {
	return b.groupValue(findKey(groupKeys, k.name), configs).(bool)
}

// GroupText returns the effective string for a group with these configs.
func (b *Broker) GroupText(k GroupTextKey, configs map[string]string) string {
	s, _ := b.groupValue(findKey(groupKeys, k.name), configs).(string)
	return s
}

// ParseByDuration returns the time in a value of share.auto.offset.reset such as by_duration:P1DT2H, at most 146
// years. It reports false for other values.
func ParseByDuration(s string) (time.Duration, bool) {
	d, ok := strings.CutPrefix(s, "by_duration:")
	m := isoDurationForm.FindStringSubmatch(d)
	if !ok || m == nil || !strings.ContainsAny(d, "0123456789") {
		return 0, false
	}
	in := func(field string, unit time.Duration) float64 {
		n, _ := strconv.ParseFloat(strings.TrimRight(field, "DHMSdhms"), 64) // 0 if it is empty
		return float64(n * float64(unit))
	}
	sum := in(m[1], 24*time.Hour) + in(m[3], time.Hour) + in(m[4], time.Minute) + in(m[5], time.Second)
	return time.Duration(min(sum, math.MaxInt64/2)), true
}
