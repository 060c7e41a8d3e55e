package admin

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// ConfigEntry is a config of a resource, with its source and synonyms.
type ConfigEntry = kmsg.DescribeConfigsResponseResourceConfig

// Configs are the configs of one resource, or the reason why they are unknown.
type Configs struct {
	Entries []ConfigEntry
	Err     error
}

// DescribeConfigs returns the configs of resources, by name. Only a broker itself knows its configs.
func DescribeConfigs(
	ctx context.Context, to kmsg.Requestor, kind kmsg.ConfigResourceType, names ...string,
) (map[string]Configs, error) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.IncludeSynonyms = true
	for _, name := range names {
		req.Resources = append(req.Resources,
			kmsg.DescribeConfigsRequestResource{ResourceType: kind, ResourceName: name})
	}
	resp, err := req.RequestWith(ctx, to)
	if err != nil {
		return nil, err
	}
	all := map[string]Configs{}
	for _, r := range resp.Resources {
		all[r.ResourceName] = Configs{r.Configs, errorOf(r.ErrorCode, r.ErrorMessage)}
	}
	return all, nil
}

// WithSource returns the values of the configs that come from one source, by name. A secret is "".
func (c Configs) WithSource(source kmsg.ConfigSource) map[string]string {
	values := map[string]string{}
	for _, e := range c.Entries {
		if e.Source == source {
			values[e.Name] = stringOrEmpty(e.Value)
		}
	}
	return values
}
