package config

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// DescribeBroker returns all keys of this broker, sorted by name: those that Kafka lists, and all
// others that are set.
func (b *Broker) DescribeBroker() []Entry {
	var names []string
	for i := range brokerKeys {
		if !brokerKeys[i].Is(Unlisted) {
			names = append(names, brokerKeys[i].Name)
		}
	}
	for _, set := range []map[string]string{b.Static, b.clusterDynamic, b.brokerDynamic} {
		names = append(names, slices.Sorted(maps.Keys(set))...)
	}
	slices.Sort(names)
	var all []Entry
	for _, name := range slices.Compact(names) {
		all = append(all, b.describe(name))
	}
	return all
}

// DescribeCluster returns the dynamic configs of all brokers, sorted by name.
func (b *Broker) DescribeCluster() []Entry {
	var all []Entry
	cluster := &Broker{clusterDynamic: b.clusterDynamic}
	for _, name := range slices.Sorted(maps.Keys(b.clusterDynamic)) {
		e := cluster.describe(name)
		e.Synonyms = slices.DeleteFunc(e.Synonyms, func(s Synonym) bool {
			return s.Source != kmsg.ConfigSourceDynamicDefaultBrokerConfig
		})
		e.Source = sourceOf(e.Synonyms)
		all = append(all, e)
	}
	return all
}

// describe returns the entry of one key.
func (b *Broker) describe(name string) Entry {
	k := brokerKey(name)
	e := Entry{Name: name, Synonyms: b.synonyms(name), ReadOnly: true, Sensitive: isSensitive(k)}
	e.Source = sourceOf(e.Synonyms)
	if k == nil {
		return e
	}
	e.Type, e.Doc = k.Type, k.documentation()
	e.ReadOnly = name != k.Name || !k.Is(PerBroker|ClusterWide)
	if raw, ok := b.rawValue(name); ok && !e.Sensitive {
		e.Value = new(k.normalize(raw))
	}
	return e
}
