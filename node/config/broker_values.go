package config

import (
	"strings"
	"time"
)

// get returns the effective value of a broker's key, or nil. Stored values may have been checked
// by an older release: if one is invalid now, the default is used.
func (b *Broker) get(name string) value {
	k := findKey(brokerKeys, name)
	if k == nil {
		panic("config: no key " + name)
	}
	if raw, ok := b.rawValue(name); ok {
		if v, err := k.parseChecked(raw); err == nil {
			return v
		}
	}
	if k.Default == nil {
		return nil
	}
	v, err := k.parse(*k.Default)
	if err != nil {
		panic("config: the default of " + name + ": " + err.Error())
	}
	return v
}

// Int returns a number (INT, SHORT or LONG). ok is false if it is null. It panics if there is no
// key of this name, as do the other methods.
func (b *Broker) Int(name string) (n int64, ok bool) {
	n, ok = b.get(name).(int64)
	return n, ok
}

// maxDuration replaces longer times, so that a sum of several does not overflow. It is about 50 years.
const maxDuration = 50 * 365 * 24 * time.Hour

// Duration returns a time. The end of the name is its unit: .seconds, .minutes, or else milliseconds. A
// negative time is 0, and a very long one is 50 years.
func (b *Broker) Duration(name string) time.Duration { return toDuration(name, b.intValue(name)) }

// toDuration converts the value of a key, see Broker.Duration.
func toDuration(name string, n int64) time.Duration {
	unit := time.Millisecond
	switch {
	case strings.HasSuffix(name, ".seconds"):
		unit = time.Second
	case strings.HasSuffix(name, ".minutes"):
		unit = time.Minute
	}
	return time.Duration(max(0, min(n, int64(maxDuration/unit)))) * unit
}

// Bool returns a BOOLEAN.
func (b *Broker) Bool(name string) bool { return b.get(name).(bool) }

// Float returns a DOUBLE.
func (b *Broker) Float(name string) float64 { return b.get(name).(float64) }

// Text returns a STRING, CLASS or PASSWORD, or "" if it is null.
func (b *Broker) Text(name string) string {
	s, _ := b.get(name).(string)
	return s
}

// List returns the elements of a LIST, or nil if it is null.
func (b *Broker) List(name string) []string {
	l, _ := b.get(name).([]string)
	return l
}

// intValue returns a number that is never null.
func (b *Broker) intValue(name string) int64 {
	n, _ := b.Int(name)
	return n
}

// MetricsLimit returns odradek.metrics.limit.
func (b *Broker) MetricsLimit() int { return int(b.intValue("odradek.metrics.limit")) }
