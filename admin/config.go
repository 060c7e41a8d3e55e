package admin

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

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

// Value returns the value of a config; "" if it is unknown, null or a secret.
func (c Configs) Value(name string) string {
	for _, e := range c.Entries {
		if e.Name == name {
			return stringOrEmpty(e.Value)
		}
	}
	return ""
}

// MinISR returns min.insync.replicas of a topic, or 0 if it is unknown.
func (c Configs) MinISR() int {
	n, _ := strconv.Atoi(c.Value("min.insync.replicas"))
	return n
}

// topicsPerRequest keeps a response to DescribeConfigs at a few megabytes.
const topicsPerRequest = 1000

// TopicConfigs returns the configs of any number of topics, by name.
func TopicConfigs(ctx context.Context, to kmsg.Requestor, topics []string) (map[string]Configs, error) {
	all := map[string]Configs{}
	for some := range slices.Chunk(topics, topicsPerRequest) {
		found, err := DescribeConfigs(ctx, to, kmsg.ConfigResourceTypeTopic, some...)
		if err != nil {
			return nil, fmt.Errorf("configs of topics: %w", err)
		}
		maps.Copy(all, found)
	}
	return all, nil
}

// ConfigChange sets and deletes dynamic configs of a resource.
type ConfigChange struct {
	Kind   kmsg.ConfigResourceType
	Name   string
	Set    map[string]string
	Delete []string
}

// AlterConfigsRequest returns the request for changes of different resources.
func AlterConfigsRequest(changes ...ConfigChange) *kmsg.IncrementalAlterConfigsRequest {
	type operation = kmsg.IncrementalAlterConfigsRequestResourceConfig
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	for _, c := range changes {
		r := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: c.Kind, ResourceName: c.Name}
		for _, key := range c.Delete {
			r.Configs = append(r.Configs, operation{Name: key, Op: kmsg.IncrementalAlterConfigOpDelete, Value: new("")})
		}
		for _, key := range slices.Sorted(maps.Keys(c.Set)) {
			r.Configs = append(r.Configs, operation{Name: key, Value: new(c.Set[key])})
		}
		req.Resources = append(req.Resources, r)
	}
	return req
}
