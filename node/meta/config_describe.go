package meta

import (
	"fmt"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
)

// DescribeConfigs returns the configs that a request names. settings are those of the node, with its
// dynamic configs.
func (im *Image) DescribeConfigs(
	settings *config.Broker, levels env.LogLevels, req *kmsg.DescribeConfigsRequest,
) kmsg.Response {
	resp := kmsg.NewPtrDescribeConfigsResponse()
	for i := range req.Resources {
		resp.Resources = append(resp.Resources,
			configDescriber{im, settings, levels}.describeResource(req, &req.Resources[i]))
	}
	return resp
}

// DescribeConfigs is Image.DescribeConfigs for a node that is only a controller.
func (c *Controller) DescribeConfigs(levels env.LogLevels, req *kmsg.DescribeConfigsRequest) kmsg.Response {
	return c.image.DescribeConfigs(c.settings.effective(), levels, req)
}

// configDescriber describes configs as one node has them.
type configDescriber struct {
	image  *Image
	config *config.Broker
	levels env.LogLevels
}

// describeResource returns the configs of one resource.
func (d configDescriber) describeResource(
	req *kmsg.DescribeConfigsRequest, r *kmsg.DescribeConfigsRequestResource,
) kmsg.DescribeConfigsResponseResource {
	out := kmsg.DescribeConfigsResponseResource{ResourceType: r.ResourceType, ResourceName: r.ResourceName}
	entries, code, text := d.configEntries(r)
	out.ErrorCode, out.ErrorMessage = code, &text
	requested := countOf(r.ConfigNames)
	for i := range entries {
		if len(requested) == 0 || requested[entries[i].Name] > 0 {
			out.Configs = append(out.Configs, describedConfig(req, &entries[i]))
		}
	}
	return out
}

// configEntries returns all configs of a resource, or an error code with a message.
func (d configDescriber) configEntries(r *kmsg.DescribeConfigsRequestResource) ([]config.Entry, int16, string) {
	overrides := d.image.Configs(int8(r.ResourceType), r.ResourceName).Map()
	switch r.ResourceType {
	case kmsg.ConfigResourceTypeTopic:
		if err := CheckTopicName(r.ResourceName); err != nil {
			return nil, kerr.InvalidTopicException.Code, err.Error()
		}
		if d.image.Topic(r.ResourceName) == nil {
			return nil, kerr.UnknownTopicOrPartition.Code, ""
		}
		return d.config.DescribeTopic(overrides), 0, ""
	case kmsg.ConfigResourceTypeBroker:
		return d.brokerEntries(r.ResourceName)
	case kmsg.ConfigResourceTypeBrokerLogger:
		return d.loggerEntries(r.ResourceName)
	case kmsg.ConfigResourceTypeGroupConfig:
		if r.ResourceName == "" {
			return nil, kerr.InvalidRequest.Code, "the name of the group is empty"
		}
		return d.config.DescribeGroup(overrides), 0, ""
	case kmsg.ConfigResourceTypeClientMetrics:
		if r.ResourceName == "" {
			return nil, kerr.InvalidRequest.Code, "the name of the client metrics subscription is empty"
		}
		return config.DescribeClientMetrics(overrides), 0, ""
	}
	return nil, kerr.InvalidRequest.Code, fmt.Sprintf("configs of resource type %v are not supported", r.ResourceType)
}

// brokerEntries returns the configs of this broker, or with an empty name the dynamic defaults of
// all brokers.
func (d configDescriber) brokerEntries(name string) ([]config.Entry, int16, string) {
	if name == "" {
		return d.config.DescribeCluster(), 0, ""
	}
	id, err := strconv.ParseInt(name, 10, 32)
	switch {
	case err != nil:
		return nil, kerr.InvalidRequest.Code, fmt.Sprintf("the name of a broker must be its id, not %.100q", name)
	case int32(id) != d.config.NodeID:
		return nil, kerr.InvalidRequest.Code, fmt.Sprintf("broker %d has no configs of broker %.100s; "+
			"an empty name stands for the defaults of all brokers", d.config.NodeID, name)
	}
	return d.config.DescribeBroker(), 0, ""
}

// describedConfig returns a config as the response lists it.
func describedConfig(req *kmsg.DescribeConfigsRequest, e *config.Entry) kmsg.DescribeConfigsResponseResourceConfig {
	c := kmsg.DescribeConfigsResponseResourceConfig{
		Name:        e.Name,
		Value:       e.Value,
		ReadOnly:    e.ReadOnly,
		Source:      e.Source,
		IsDefault:   e.Source == kmsg.ConfigSourceDefaultConfig,
		IsSensitive: e.Sensitive,
		ConfigType:  e.Type,
	}
	if req.IncludeSynonyms {
		for _, x := range e.Synonyms {
			c.ConfigSynonyms = append(c.ConfigSynonyms, kmsg.DescribeConfigsResponseResourceConfigConfigSynonym{
				Name:   x.Name,
				Value:  x.Value,
				Source: x.Source,
			})
		}
	}
	if req.IncludeDocumentation || e.Source == kmsg.ConfigSourceDynamicBrokerLoggerConfig { // as Kafka
		c.Documentation = &e.Doc
	}
	return c
}
