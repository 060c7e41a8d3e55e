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

// Int returns a number.
func (b *Broker) Int(k IntKey) int64 { return b.intValue(k.name) }

// OptionalInt returns a number. ok is false if it is null.
func (b *Broker) OptionalInt(k OptionalIntKey) (n int64, ok bool) {
	n, ok = b.get(k.name).(int64)
	return n, ok
}

// maxDuration replaces longer times, so that a sum of several does not overflow. It is about 50 years.
const maxDuration = 50 * 365 * 24 * time.Hour

// Duration returns a time. A negative time is 0, and a very long one is 50 years.
func (b *Broker) Duration(k DurationKey) time.Duration { return toDuration(k.name, b.intValue(k.name)) }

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

// Bool returns a boolean.
func (b *Broker) Bool(k BoolKey) bool { return b.boolValue(k.name) }

// Float returns a fraction.
func (b *Broker) Float(k FloatKey) float64 { return b.get(k.name).(float64) }

// Text returns a string, or "" if it is null.
func (b *Broker) Text(k TextKey) string { return b.textValue(k.name) }

// List returns the elements of a list, or nil if it is null.
func (b *Broker) List(k ListKey) []string { return b.listValue(k.name) }

// The methods below take a name, and panic if there is no such key. Load uses them to fill the fields
// of Broker and to check the rules. They return the zero value for null.

func (b *Broker) intValue(name string) int64 {
	n, _ := b.get(name).(int64)
	return n
}

func (b *Broker) boolValue(name string) bool { return b.get(name).(bool) }

func (b *Broker) textValue(name string) string {
	s, _ := b.get(name).(string)
	return s
}

func (b *Broker) listValue(name string) []string {
	l, _ := b.get(name).([]string)
	return l
}

// MetricsLimit returns odradek.metrics.limit.
func (b *Broker) MetricsLimit() int { return int(b.intValue("odradek.metrics.limit")) }
