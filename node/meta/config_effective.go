package meta

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
)

// nodeSettings are the settings of the controller's node: the static ones, and the dynamic
// configs of the cluster and of the node, which are in the image.
type nodeSettings struct {
	image  *Image
	static *config.Broker

	cached                      *config.Broker // the last result of effective
	clusterConfigs, nodeConfigs ConfigSet      // the dynamic configs from which it was computed
}

// effective returns the settings with the current dynamic configs.
func (s *nodeSettings) effective() *config.Broker {
	cluster := s.image.Configs(ResourceBroker, "")
	own := s.image.configs[s.ownResource()]
	if s.cached == nil || !slices.Equal(cluster, s.clusterConfigs) || !slices.Equal(own, s.nodeConfigs) {
		s.cached = s.static.WithDynamic(cluster.Map(), own.Map())
		s.clusterConfigs, s.nodeConfigs = cluster, own
	}
	return s.cached
}

// ownResource returns the resource of the controller's own node.
func (s *nodeSettings) ownResource() resource {
	return resource{ResourceBroker, strconv.Itoa(int(s.static.NodeID))}
}

// describeNewConfigs returns all configs of a new topic for the response of CreateTopics.
// Values in the request are returned as they were written.
func (s *nodeSettings) describeNewConfigs(overrides map[string]string) []kmsg.CreateTopicsResponseTopicConfig {
	list := []kmsg.CreateTopicsResponseTopicConfig{}
	for _, e := range s.effective().DescribeTopic(overrides) {
		x := kmsg.NewCreateTopicsResponseTopicConfig()
		x.Name, x.Value, x.ReadOnly, x.Source, x.IsSensitive = e.Name, e.Value, e.ReadOnly, int8(e.Source), e.Sensitive
		if value, ok := overrides[e.Name]; ok {
			x.Value = &value
		}
		list = append(list, x)
	}
	return list
}

// listDefault returns the default of a config whose type is a comma-separated list; ok is
// false for other configs.
func (s *nodeSettings) listDefault(kind int8, name string) (value string, ok bool) {
	for _, e := range s.configKeys(kind) {
		if e.Name != name || e.Type != kmsg.ConfigTypeList {
			continue
		}
		for _, synonym := range e.Synonyms {
			if synonym.Source == kmsg.ConfigSourceDefaultConfig && synonym.Value != nil {
				return *synonym.Value, true
			}
		}
		return "", true
	}
	return "", false
}

// configKeys returns the configs that resources of a type can have.
func (s *nodeSettings) configKeys(kind int8) []config.Entry {
	switch kind {
	case ResourceTopic:
		return s.static.DescribeTopic(nil)
	case ResourceBroker:
		return s.static.DescribeBroker()
	case ResourceGroup:
		return s.static.DescribeGroup(nil)
	}
	return config.DescribeClientMetrics(nil)
}
