package meta

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
)

// describe answers DescribeConfigs, with which scripts check the configs.
func (s *scriptServer) describe(req *kmsg.DescribeConfigsRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.DescribeConfigsResponse)
	for i := range req.Resources {
		from := &req.Resources[i]
		r := kmsg.NewDescribeConfigsResponseResource()
		r.ResourceType, r.ResourceName, r.ErrorMessage = from.ResourceType, from.ResourceName, new(string)
		r.Configs = []kmsg.DescribeConfigsResponseResourceConfig{}
		for _, e := range s.entries(from) {
			if from.ConfigNames == nil || slices.Contains(from.ConfigNames, e.Name) {
				r.Configs = append(r.Configs, describeEntry(e, req.IncludeSynonyms))
			}
		}
		resp.Resources = append(resp.Resources, r)
	}
	return resp
}

func (s *scriptServer) entries(r *kmsg.DescribeConfigsRequestResource) []config.Entry {
	if int8(r.ResourceType) == ResourceTopic {
		return s.controller.settings.effective().DescribeTopic(s.image.Configs(ResourceTopic, r.ResourceName).Map())
	}
	if r.ResourceName == strconv.Itoa(1) {
		return s.controller.settings.effective().DescribeBroker()
	}
	return s.controller.settings.effective().DescribeCluster()
}

func describeEntry(e config.Entry, synonyms bool) kmsg.DescribeConfigsResponseResourceConfig {
	x := kmsg.NewDescribeConfigsResponseResourceConfig()
	x.Name = e.Name
	x.Value = e.Value
	x.ReadOnly = e.ReadOnly
	x.Source = e.Source
	x.IsSensitive = e.Sensitive
	x.ConfigType = e.Type
	x.ConfigSynonyms = []kmsg.DescribeConfigsResponseResourceConfigConfigSynonym{}
	for _, s := range e.Synonyms {
		if synonyms {
			y := kmsg.NewDescribeConfigsResponseResourceConfigConfigSynonym()
			y.Name, y.Value, y.Source = s.Name, s.Value, s.Source
			x.ConfigSynonyms = append(x.ConfigSynonyms, y)
		}
	}
	return x
}
