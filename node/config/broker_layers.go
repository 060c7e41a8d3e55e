package config

import (
	"regexp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// layer is one source of values for a broker.
type layer struct {
	source kmsg.ConfigSource
	get    func(name string) (string, bool) // returns the value of a key
}

// lookupIn returns a lookup function for a map.
func lookupIn(m map[string]string) func(string) (string, bool) {
	return func(name string) (string, bool) {
		v, ok := m[name]
		return v, ok
	}
}

// layers returns the sources of a broker's values. The first one that has a value wins.
func (b *Broker) layers() []layer {
	return []layer{
		{kmsg.ConfigSourceDynamicBrokerConfig, lookupIn(b.brokerDynamic)},
		{kmsg.ConfigSourceDynamicDefaultBrokerConfig, lookupIn(b.clusterDynamic)},
		{kmsg.ConfigSourceStaticBrokerConfig, lookupIn(b.Static)},
		{kmsg.ConfigSourceDefaultConfig, lookupDefault},
	}
}

// lookupDefault returns the default of a broker's key.
func lookupDefault(name string) (string, bool) {
	if k := findKey(brokerKeys, name); k != nil && k.Default != nil {
		return *k.Default, true
	}
	return "", false
}

// synonymFamilies are groups of keys for the same setting. The first one that is set wins. Only
// the first of each group can be changed at runtime.
var synonymFamilies = [][]string{
	{"log.retention.ms", "log.retention.minutes", "log.retention.hours"},
	{"log.roll.ms", "log.roll.hours"},
	{"log.roll.jitter.ms", "log.roll.jitter.hours"},
	{"log.flush.interval.ms", "log.flush.scheduler.interval.ms"},
}

var listenerPrefix = regexp.MustCompile(`^listener\.name\.[^.]*\.(.*)`)

// mechanismKeys are the keys that can be set for one SASL mechanism of a listener, for instance
// listener.name.sasl_ssl.plain.sasl.jaas.config.
var mechanismKeys = []string{
	"sasl.jaas.config", "sasl.login.callback.handler.class", "sasl.login.class", "sasl.server.callback.handler.class",
	"connections.max.reauth.ms",
}

// baseName removes the prefix for a listener and a mechanism from a name. ok reports whether there
// was one.
func baseName(name string) (base string, ok bool) {
	m := listenerPrefix.FindStringSubmatch(name)
	if m == nil {
		return name, false
	}
	for _, key := range mechanismKeys {
		if strings.HasSuffix(m[1], key) {
			return key, true
		}
	}
	if _, key, _ := strings.Cut(m[1], "."); strings.HasPrefix(key, "sasl.") {
		return key, true
	}
	return m[1], true
}

// brokerKey returns the key for a broker's property, which may have a prefix for a listener, or
// nil if it is unknown.
func brokerKey(name string) *Key {
	base, _ := baseName(name)
	return findKey(brokerKeys, base)
}

// synonymNames returns the names under which a value is looked up, in order.
func synonymNames(name string) []string {
	if base, ok := baseName(name); ok {
		return []string{name, base}
	}
	for _, family := range synonymFamilies {
		if slices.Contains(family, name) && name != "log.flush.scheduler.interval.ms" {
			return family
		}
	}
	return []string{name}
}

// synonyms returns all sources that have a value for a key; the first one is effective. The list
// begins with the first source that has the key itself, as in Kafka: the default of
// log.retention.hours is not a source of log.retention.ms.
func (b *Broker) synonyms(name string) (found []Synonym) {
	isSecret := isSensitive(brokerKey(name))
	for _, l := range b.layers() {
		for _, synonym := range synonymNames(name) {
			v, ok := l.get(synonym)
			if !ok || (len(found) == 0 && synonym != name) {
				continue
			}
			found = append(found, Synonym{synonym, unlessSecret(v, isSecret), l.source})
		}
	}
	return found
}

// isSensitive reports whether a value is a secret: that of a password or of an unknown key.
func isSensitive(k *Key) bool { return k == nil || k.Sensitive() }

// unlessSecret returns the value, or nil if it is a secret.
func unlessSecret(v string, isSecret bool) *string {
	if isSecret {
		return nil
	}
	return &v
}

// rawValue returns the text of a value under one name. A dynamic value also replaces static values
// of its synonyms.
func (b *Broker) rawValue(name string) (string, bool) {
	for _, dynamic := range [...]map[string]string{b.brokerDynamic, b.clusterDynamic} {
		if v, ok := dynamic[name]; ok {
			return v, true
		}
		if hidesStatic(dynamic, name) {
			return lookupDefault(name)
		}
	}
	if v, ok := b.Static[name]; ok {
		return v, true
	}
	return lookupDefault(name)
}

// IsSet reports whether a broker's key has a value other than its default.
func (b *Broker) IsSet(k IntKey) bool {
	found := b.synonyms(k.name)
	return len(found) > 0 && found[0].Source != kmsg.ConfigSourceDefaultConfig
}

// hidesStatic reports whether the first synonym of a key has a dynamic value. That replaces the static
// values of all its synonyms.
func hidesStatic(dynamic map[string]string, name string) bool {
	if len(dynamic) == 0 {
		return false
	}
	for _, family := range synonymFamilies {
		if slices.Contains(family, name) {
			_, ok := dynamic[family[0]]
			return ok
		}
	}
	return false
}
