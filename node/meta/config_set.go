package meta

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// Types of resources that have configs (Kafka's ConfigResource.Type).
const (
	ResourceUnknown       int8 = 0
	ResourceTopic         int8 = 2
	ResourceBroker        int8 = 4 // by node id; "" is the whole cluster's default
	ResourceBrokerLogger  int8 = 8
	ResourceClientMetrics int8 = 16
	ResourceGroup         int8 = 32
)

// resource is a topic, broker, group or other owner of configs.
type resource struct {
	kind int8
	name string
}

// Config is one dynamic config.
type Config struct{ Name, Value string }

// ConfigSet is the dynamic configs of one resource, sorted by name. It is immutable.
type ConfigSet []Config

// newConfigSet returns the set with the configs of a map.
func newConfigSet(m map[string]string) (s ConfigSet) {
	for _, name := range slices.Sorted(maps.Keys(m)) {
		s = append(s, Config{name, m[name]})
	}
	return s
}

// Get returns the value of a config.
func (s ConfigSet) Get(name string) (value string, ok bool) {
	if at, found := s.find(name); found {
		return s[at].Value, true
	}
	return "", false
}

// Map returns the configs as a new map.
func (s ConfigSet) Map() map[string]string {
	m := make(map[string]string, len(s))
	for _, c := range s {
		m[c.Name] = c.Value
	}
	return m
}

// find returns the position of a config, or where it would be.
func (s ConfigSet) find(name string) (int, bool) {
	return slices.BinarySearchFunc(s, name, func(c Config, name string) int { return cmp.Compare(c.Name, name) })
}

// with returns a copy in which a config has the value, or does not exist if the value is
// nil.
func (s ConfigSet) with(name string, value *string) ConfigSet {
	at, found := s.find(name)
	rest := s[at:]
	if found {
		rest = rest[1:]
	}
	set := append(make(ConfigSet, 0, len(s)+1), s[:at]...)
	if value != nil {
		set = append(set, Config{name, *value})
	}
	return append(set, rest...)
}

// Configs returns the dynamic configs of a resource.
func (im *Image) Configs(resourceType int8, name string) ConfigSet {
	return im.configs[resource{resourceType, name}]
}

// ConfiguredNames returns the names of all resources of a type that have dynamic configs,
// sorted.
func (im *Image) ConfiguredNames(resourceType int8) (names []string) {
	for _, r := range im.configuredResources() {
		if r.kind == resourceType {
			names = append(names, r.name)
		}
	}
	return names
}

// configuredResources returns all resources that have dynamic configs, sorted.
func (im *Image) configuredResources() []resource {
	return slices.SortedFunc(maps.Keys(im.configs), resource.compare)
}

func (a resource) compare(b resource) int {
	return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.name, b.name))
}

// Resource names the owner of the config, for a log line.
func (r *ConfigRecord) Resource() string {
	kind := map[int8]string{
		ResourceTopic: "topic", ResourceBroker: "broker", ResourceGroup: "group",
		ResourceClientMetrics: "client metrics",
	}[r.ResourceType]
	if r.ResourceName == "" {
		return "all brokers"
	}
	return fmt.Sprintf("%s %.250q", kind, r.ResourceName)
}
