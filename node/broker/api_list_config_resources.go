package broker

// ListConfigResources, key 74, versions 0 to 1 (KIP-1000, KIP-1142): the resources that have configs,
// by type. All topics and brokers are listed, groups and client metrics only if configs are set for
// them. Version 0 lists only client metrics.

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/wire"
)

// configResources are the types that can be listed, in Kafka's order.
var configResources = []int8{
	meta.ResourceGroup, meta.ResourceClientMetrics, meta.ResourceBrokerLogger, meta.ResourceBroker, meta.ResourceTopic,
}

func init() { addHandler((*shard).listConfigResources) }

// listConfigResources handles a ListConfigResources request.
func (s *shard) listConfigResources(k *call, req *kmsg.ListConfigResourcesRequest) {
	types := req.ResourceTypes
	switch {
	case req.Version == 0:
		types = []int8{meta.ResourceClientMetrics}
	case len(types) == 0:
		types = configResources
	}
	for _, t := range types {
		if !slices.Contains(configResources, t) {
			k.reply(wire.ErrorResponse(req, kerr.UnsupportedVersion.Code))
			return
		}
	}
	resp := kmsg.NewPtrListConfigResourcesResponse()
	for _, t := range configResources {
		if !slices.Contains(types, t) {
			continue
		}
		for _, name := range k.cluster().resourcesWithConfigs(t) {
			resp.ConfigResources = append(resp.ConfigResources, kmsg.ListConfigResourcesResponseConfigResource{
				Name: name,
				Type: t,
			})
		}
	}
	k.reply(resp)
}

// resourcesWithConfigs returns the names of all resources of a type that have configs.
func (v clusterView) resourcesWithConfigs(resourceType int8) (names []string) {
	switch resourceType {
	case meta.ResourceTopic:
		for t := range v.image.Topics() {
			names = append(names, t.Name)
		}
	case meta.ResourceBroker, meta.ResourceBrokerLogger:
		for b := range v.image.Brokers() {
			if !v.isUnreachable(b.ID) {
				names = append(names, strconv.Itoa(int(b.ID)))
			}
		}
	default:
		return v.image.ConfiguredNames(resourceType)
	}
	return names
}
