package client

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// ConfigEntry is a config of a resource, with its source and synonyms.
type ConfigEntry = kmsg.DescribeConfigsResponseResourceConfig

// Configs returns the configs of resources, by name. Name only one broker at a time.
func (a *Admin) Configs(kind kmsg.ConfigResourceType, names ...string) (map[string][]ConfigEntry, error) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.IncludeSynonyms = true
	for _, name := range names {
		req.Resources = append(req.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: kind, ResourceName: name})
	}
	resp, err := req.RequestWith(a.Context(), a.ownerOf(kind, cmp.Or(names...)))
	if err != nil {
		return nil, err
	}
	all := map[string][]ConfigEntry{}
	for _, r := range resp.Resources {
		all[r.ResourceName] = r.Configs
	}
	return all, FirstError(resp)
}

// ownerOf returns the node that knows the configs of a resource.
func (a *Admin) ownerOf(kind kmsg.ConfigResourceType, name string) kmsg.Requestor {
	id, err := strconv.ParseInt(name, 10, 32)
	if err == nil && (kind == kmsg.ConfigResourceTypeBroker || kind == kmsg.ConfigResourceTypeBrokerLogger) {
		return a.At(int32(id))
	}
	return a
}

// AlterConfigs sets and deletes configs of a resource.
func (a *Admin) AlterConfigs(kind kmsg.ConfigResourceType, name string, set map[string]string, deleted ...string) error {
	r := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kind, ResourceName: name}
	for _, key := range deleted {
		r.Configs = append(r.Configs, kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: key, Op: kmsg.IncrementalAlterConfigOpDelete, Value: new("")})
	}
	for _, key := range slices.Sorted(maps.Keys(set)) {
		r.Configs = append(r.Configs, kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: key, Value: new(set[key])})
	}
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = append(req.Resources, r)
	if a.controller != nil && kind != kmsg.ConfigResourceTypeBrokerLogger {
		return a.Do(req)
	}
	resp, err := req.RequestWith(a.Context(), a.ownerOf(kind, name))
	if err != nil {
		return err
	}
	return FirstError(resp)
}
