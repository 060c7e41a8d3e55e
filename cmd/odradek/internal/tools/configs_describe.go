package tools

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/java"
	"odradek/node/meta"
)

// configResources are the entity types that DescribeConfigs knows. The others have quotas.
var configResources = map[string]kmsg.ConfigResourceType{
	"topics":         kmsg.ConfigResourceTypeTopic,
	"brokers":        kmsg.ConfigResourceTypeBroker,
	"broker-loggers": kmsg.ConfigResourceTypeBrokerLogger,
	"client-metrics": kmsg.ConfigResourceTypeClientMetrics,
	"groups":         kmsg.ConfigResourceTypeGroupConfig,
}

func describeConfigs(c *call) error {
	e := entityOf(c)
	if _, ok := configResources[e.types[0]]; !ok {
		return describeQuotasAndUsers(c, e)
	}
	if e.names != nil && c.Has("all") {
		return printConfigs(c, e, e.names[0])
	}
	names, err := existingEntities(c, e)
	switch {
	case err != nil:
		return err
	case e.names == nil:
		return untilError(names, func(name string) error { return printConfigs(c, e, name) })
	case slices.Contains(names, e.names[0]):
		return printConfigs(c, e, e.names[0])
	case e.is("topics") && meta.CheckTopicName(e.names[0]) != nil:
		return java.Errorf(kerr.InvalidTopicException, "%v", meta.CheckTopicName(e.names[0]))
	}
	c.printf("The %s '%s' doesn't exist and doesn't have dynamic config.\n", e.singular(), e.names[0])
	return nil
}

// existingEntities returns the names of all entities of a type.
func existingEntities(c *call, e entity) ([]string, error) {
	switch e.types[0] {
	case "topics":
		all, err := c.admin.Topics()
		return java.HashSet(mapped(all, topicName)), err
	case "client-metrics":
		return configuredEntities(c, e)
	case "groups":
		all, err := selectGroups(c, anyGroup)
		names := mapped(all, groupName)
		configured, listErr := configuredEntities(c, e)
		return append(names, without(configured, names...)...),
			cmp.Or(err, ignore(listErr, kerr.UnsupportedVersion, kerr.ClusterAuthorizationFailed))
	}
	ids, err := c.admin.NodeIDs()
	return append(texts(ids), ""), err
}

func configuredEntities(c *call, e entity) ([]string, error) {
	req := kmsg.ListConfigResourcesRequest{ResourceTypes: []int8{int8(configResources[e.types[0]])}}
	resp, err := req.RequestWith(c.admin.Context(), c.admin)
	if err != nil {
		return nil, err
	}
	return mapped(resp.ConfigResources, func(r kmsg.ListConfigResourcesResponseConfigResource) string {
		return r.Name
	}), nil
}

func printConfigs(c *call, e entity, name string) error {
	if name == "" {
		c.printf("Default configs for %s in the cluster are:\n", e.types[0])
	} else {
		c.printf("%s configs for %s %s are:\n", choose(c.Has("all"), "All", "Dynamic"), e.singular(), name)
	}
	all, err := c.admin.Configs(configResources[e.types[0]], name)
	slices.SortFunc(all, func(a, b admin.ConfigEntry) int { return cmp.Compare(a.Name, b.Name) })
	for _, entry := range all {
		if c.Has("all") || name == "" || sourceName(entry.Source) == dynamicSources[e.types[0]] {
			c.printf("  %s=%s sensitive=%t synonyms={%s}\n", entry.Name, java.OrNull(entry.Value), entry.IsSensitive,
				join(mapped(entry.ConfigSynonyms, formatSynonym), ", "))
		}
	}
	return err
}

var dynamicSources = map[string]string{
	"topics":         "DYNAMIC_TOPIC_CONFIG",
	"brokers":        "DYNAMIC_BROKER_CONFIG",
	"broker-loggers": "DYNAMIC_BROKER_LOGGER_CONFIG",
	"client-metrics": "DYNAMIC_CLIENT_METRICS_CONFIG",
	"groups":         "DYNAMIC_GROUP_CONFIG",
}

// sourceName returns the name in Java's ConfigSource.
func sourceName(s kmsg.ConfigSource) string {
	return choose(s == kmsg.ConfigSourceClientMetricsConfig || s == kmsg.ConfigSourceGroupConfig, "DYNAMIC_", "") +
		s.String()
}

func formatSynonym(s kmsg.DescribeConfigsResponseResourceConfigConfigSynonym) string {
	return sourceName(s.Source) + ":" + s.Name + "=" + java.OrNull(s.Value)
}
