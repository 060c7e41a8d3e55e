package config

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A typed key names a setting and the Go type of its value. The types are structs, so that the compiler
// accepts neither a string nor a key of another type in their place. typed_keys.go declares the keys.
type (
	// IntKey is a key of type INT, SHORT or LONG that has a default.
	IntKey struct{ name string }
	// OptionalIntKey is a key of type INT, SHORT or LONG that may be null.
	OptionalIntKey struct{ name string }
	// DurationKey is a time. The end of its name is the unit: .seconds, .minutes, or else milliseconds.
	DurationKey struct{ name string }
	// GroupDurationKey is a time that can be set for each group.
	GroupDurationKey struct{ name string }
	// FloatKey is a key of type DOUBLE.
	FloatKey struct{ name string }
	// BoolKey is a key of type BOOLEAN.
	BoolKey struct{ name string }
	// TextKey is a key of type STRING, CLASS or PASSWORD.
	TextKey struct{ name string }
	// ListKey is a key of type LIST.
	ListKey struct{ name string }
)

// String returns the name of the property.
func (k BoolKey) String() string { return k.name }

// String returns the name of the property.
func (k TextKey) String() string { return k.name }

// String returns the name of the property.
func (k ListKey) String() string { return k.name }

// String returns the name of the key.
func (k OptionalIntKey) String() string { return k.name }

func intKey(name string) IntKey {
	if mustFind(brokerKeys, name, short, integer, long).Default == nil {
		panic("config: " + name + " may be null")
	}
	return IntKey{name}
}

func optionalIntKey(name string) OptionalIntKey {
	return OptionalIntKey{mustFind(brokerKeys, name, short, integer, long).Name}
}

func durationKey(name string) DurationKey { return DurationKey(intKey(name)) }

func groupDurationKey(name string) GroupDurationKey {
	return GroupDurationKey{mustFind(groupKeys, name, integer, long).Name}
}

func floatKey(name string) FloatKey { return FloatKey{mustFind(brokerKeys, name, double).Name} }

func boolKey(name string) BoolKey { return BoolKey{mustFind(brokerKeys, name, boolean).Name} }

func textKey(name string) TextKey {
	return TextKey{mustFind(brokerKeys, name, text, class, password).Name}
}

func listKey(name string) ListKey { return ListKey{mustFind(brokerKeys, name, list).Name} }

// mustFind returns the key with this name. It panics unless there is one that has one of these types.
func mustFind(keys []Key, name string, types ...kmsg.ConfigType) *Key {
	k := findKey(keys, name)
	if k == nil || !slices.Contains(types, k.Type) {
		panic("config: no key " + name + " of this type")
	}
	return k
}
