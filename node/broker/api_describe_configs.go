package broker

// DescribeConfigs, key 32, versions 1 to 4 (KIP-133, KIP-226, KIP-524): configs of topics, of this
// broker, defaults of all brokers, groups, and client metrics.

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
)

// describeConfigs handles a DescribeConfigs request.
func (s *shard) describeConfigs(k *call, req *kmsg.DescribeConfigsRequest) {
	if len(req.Resources) <= sliceConfigs {
		k.reply(s.DescribeConfigs(req))
		return
	}
	s.configCalls.push(k)
	if s.configCalls.len() == 1 {
		s.describeNext()
	}
}

// describeNext carries out the first of the large DescribeConfigs requests. Their responses may have
// 100 MB, so there is one at a time.
func (s *shard) describeNext() {
	k := s.configCalls.items()[0]
	req := k.req.Body.(*kmsg.DescribeConfigsRequest)
	described := wire.DescribedConfigs{Version: req.Version}
	inSlices(s, k.req.Key, req.Resources, sliceConfigs, func(some []kmsg.DescribeConfigsRequestResource, next func()) {
		if !k.conn.closed {
			part := *req
			part.Resources = some
			described.Add(s.DescribeConfigs(&part).(*kmsg.DescribeConfigsResponse).Resources)
		}
		next()
	}, func() {
		denied := kmsg.NewPtrDescribeConfigsResponse()
		if k.editResponse(denied); len(denied.Resources) > 0 {
			described.Add(denied.Resources)
		}
		described.ThrottleMillis = k.conn.throttle.millis()
		var parts []env.Part
		for _, b := range described.Pieces(k.req.CorrelationID) {
			if len(b) > 0 {
				parts = append(parts, env.Part{Bytes: b})
			}
		}
		k.replyParts(parts)
		if s.configCalls.pop(); s.configCalls.len() > 0 {
			s.takeTurn(k.req.Key, s.describeNext)
		}
	})
}

// DescribeConfigs returns the configs that a request names. The controller calls it, too, for
// requests to its own listener.
func (s *shard) DescribeConfigs(req *kmsg.DescribeConfigsRequest) kmsg.Response {
	resp := kmsg.NewPtrDescribeConfigsResponse()
	for i := range req.Resources {
		resp.Resources = append(resp.Resources, s.describeResource(req, &req.Resources[i]))
	}
	return resp
}

// describeResource returns the configs of one resource.
func (s *shard) describeResource(req *kmsg.DescribeConfigsRequest, r *kmsg.DescribeConfigsRequestResource) kmsg.DescribeConfigsResponseResource {
	out := kmsg.NewDescribeConfigsResponseResource()
	out.ResourceType, out.ResourceName = r.ResourceType, r.ResourceName
	entries, code, text := s.configEntries(r)
	out.ErrorCode, out.ErrorMessage = code, &text
	for i := range entries {
		if len(r.ConfigNames) == 0 || slices.Contains(r.ConfigNames, entries[i].Name) {
			out.Configs = append(out.Configs, describedConfig(req, &entries[i]))
		}
	}
	return out
}

// configEntries returns all configs of a resource, or an error code with a message.
func (s *shard) configEntries(r *kmsg.DescribeConfigsRequestResource) ([]config.Entry, int16, string) {
	overrides := s.image.Configs(int8(r.ResourceType), r.ResourceName).Map()
	switch r.ResourceType {
	case kmsg.ConfigResourceTypeTopic:
		if err := meta.CheckTopicName(r.ResourceName); err != nil {
			return nil, kerr.InvalidTopicException.Code, err.Error()
		}
		if s.image.Topic(r.ResourceName) == nil {
			return nil, kerr.UnknownTopicOrPartition.Code, ""
		}
		return s.config.DescribeTopic(overrides), 0, ""
	case kmsg.ConfigResourceTypeBroker:
		return s.brokerEntries(r.ResourceName)
	case kmsg.ConfigResourceTypeGroupConfig:
		if r.ResourceName == "" {
			return nil, kerr.InvalidRequest.Code, "the name of the group is empty"
		}
		return s.config.DescribeGroup(overrides), 0, ""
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
func (s *shard) brokerEntries(name string) ([]config.Entry, int16, string) {
	if name == "" {
		return s.config.DescribeCluster(), 0, ""
	}
	id, err := strconv.ParseInt(name, 10, 32)
	switch {
	case err != nil:
		return nil, kerr.InvalidRequest.Code, fmt.Sprintf("the name of a broker must be its id, not %q", name)
	case int32(id) != s.node.config.NodeID:
		return nil, kerr.InvalidRequest.Code, fmt.Sprintf("broker %d has no configs of broker %s; an empty name stands for the defaults of all brokers", s.node.config.NodeID, name)
	}
	return s.config.DescribeBroker(), 0, ""
}

// describedConfig returns a config as the response lists it.
func describedConfig(req *kmsg.DescribeConfigsRequest, e *config.Entry) kmsg.DescribeConfigsResponseResourceConfig {
	c := kmsg.NewDescribeConfigsResponseResourceConfig()
	c.Name, c.Value, c.ReadOnly, c.Source = e.Name, e.Value, e.ReadOnly, e.Source
	c.IsDefault, c.IsSensitive, c.ConfigType = e.Source == kmsg.ConfigSourceDefaultConfig, e.Sensitive, e.Type
	if req.IncludeSynonyms {
		for _, x := range e.Synonyms {
			y := kmsg.NewDescribeConfigsResponseResourceConfigConfigSynonym()
			y.Name, y.Value, y.Source = x.Name, x.Value, x.Source
			c.ConfigSynonyms = append(c.ConfigSynonyms, y)
		}
	}
	if req.IncludeDocumentation {
		c.Documentation = &e.Doc
	}
	return c
}
