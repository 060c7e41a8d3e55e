package config

import "github.com/twmb/franz-go/pkg/kmsg"

// Entry is a key of a resource as DescribeConfigs returns it. Value is nil if the key is not set
// or its value is secret. Source has the numbers of KIP-226, Type those of Kafka's ConfigType.
type Entry struct {
	Name      string
	Value     *string
	ReadOnly  bool
	Source    kmsg.ConfigSource
	Sensitive bool
	Synonyms  []Synonym // the sources that have a value; the first one is effective
	Type      kmsg.ConfigType
	Doc       string
}

// Synonym is the value of a key, or of one of its synonyms, in one source.
type Synonym struct {
	Name   string
	Value  *string
	Source kmsg.ConfigSource
}

// newEntry returns the entry of a key with its effective value and its sources.
func newEntry(k *Key, v value, from []Synonym) Entry {
	e := Entry{Name: k.Name, Type: k.Type, Doc: k.documentation(), Sensitive: k.Sensitive(), Synonyms: from}
	if v != nil && !e.Sensitive {
		e.Value = new(formatValue(v))
	}
	e.Source = sourceOf(from)
	return e
}

// sourceOf returns the source of the effective value.
func sourceOf(from []Synonym) kmsg.ConfigSource {
	if len(from) == 0 {
		return kmsg.ConfigSourceDefaultConfig
	}
	return from[0].Source
}

// isListed reports whether DescribeConfigs returns the key for a resource with these configs.
func isListed(k *Key, set map[string]string) bool {
	_, ok := set[k.Name]
	return ok || !k.Is(Unlisted)
}

// overrideSynonym returns the synonym for a value that is set on the resource itself, or nil.
func overrideSynonym(k *Key, v value, overrides map[string]string, source kmsg.ConfigSource) []Synonym {
	if _, ok := overrides[k.Name]; !ok {
		return nil
	}
	return []Synonym{{k.Name, new(formatValue(v)), source}}
}
