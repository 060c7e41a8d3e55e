package wire

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Configs of topics, groups, brokers and client metrics.

var configAPIs = []API{
	// Each broker describes its own configs.
	{Key: kmsg.DescribeConfigs, Min: 1, Max: 4, Listener: OnBoth, Destination: AnyBroker,
		access:     describeConfigsAccess,
		limitItems: limitResources,
		request: newSchema(4,
			structs[kmsg.DescribeConfigsRequestResource](
				i8, text(ConfigResource), values[string](text(ConfigEntry)).nullableFrom(0),
			),
			i8.from(1), i8.from(3),
		),
		errorFormat: customError(
			func(req *kmsg.DescribeConfigsRequest, resp *kmsg.DescribeConfigsResponse, code int16) {
				resp.Resources = mapItems(req.Resources,
					func(q kmsg.DescribeConfigsRequestResource, r *kmsg.DescribeConfigsResponseResource) {
						r.ResourceType, r.ResourceName, r.ErrorCode = q.ResourceType, q.ResourceName, code
					})
			}, func(r *kmsg.DescribeConfigsResponse) int16 { return firstOrZero(r.Resources).ErrorCode }),
	},
	{Key: kmsg.ListConfigResources, Min: 0, Max: 1, Destination: AnyBroker,
		access:      rules(onCluster(opDescribeConfigs)),
		request:     newSchema(0, values[int8](i8).from(1)),
		errorFormat: topLevelError(func(r *kmsg.ListConfigResourcesResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.AlterConfigs, Min: 0, Max: 2, Listener: OnBoth, Destination: Controller,
		access: alterConfigsAccess,
		request: newSchema(2,
			structs[kmsg.AlterConfigsRequestResource](
				i8, text(ConfigResource),
				structs[kmsg.AlterConfigsRequestResourceConfig](text(ConfigEntry), text(ConfigEntry).optional()),
			),
			i8,
		),
		errorFormat: customError(func(req *kmsg.AlterConfigsRequest, resp *kmsg.AlterConfigsResponse, code int16) {
			resp.Resources = mapItems(req.Resources,
				func(q kmsg.AlterConfigsRequestResource, r *kmsg.AlterConfigsResponseResource) {
					r.ResourceType, r.ResourceName, r.ErrorCode = q.ResourceType, q.ResourceName, code
				})
		}, func(r *kmsg.AlterConfigsResponse) int16 { return firstOrZero(r.Resources).ErrorCode }),
	},
	{Key: kmsg.IncrementalAlterConfigs, Min: 0, Max: 1, Listener: OnBoth, Destination: Controller,
		access: incrementalAlterConfigsAccess,
		request: newSchema(1,
			structs[kmsg.IncrementalAlterConfigsRequestResource](
				i8, text(ConfigResource),
				structs[kmsg.IncrementalAlterConfigsRequestResourceConfig](
					text(ConfigEntry), i8, text(ConfigEntry).optional(),
				),
			),
			i8,
		),
		errorFormat: customError(setIncrementalAlterConfigsError,
			func(r *kmsg.IncrementalAlterConfigsResponse) int16 { return firstOrZero(r.Resources).ErrorCode }),
	},
}

// setIncrementalAlterConfigsError sets an error for each resource of the request.
func setIncrementalAlterConfigsError(
	req *kmsg.IncrementalAlterConfigsRequest, resp *kmsg.IncrementalAlterConfigsResponse, code int16,
) {
	resp.Resources = mapItems(req.Resources,
		func(q kmsg.IncrementalAlterConfigsRequestResource, r *kmsg.IncrementalAlterConfigsResponseResource) {
			r.ResourceType, r.ResourceName, r.ErrorCode = q.ResourceType, q.ResourceName, code
		})
}

var describeConfigsAccess = rules(eachItem("DESCRIBE_CONFIGS on each TOPIC or GROUP, for other resources on CLUSTER",
	func(r *kmsg.DescribeConfigsRequest) *[]kmsg.DescribeConfigsRequestResource { return &r.Resources },
	func(client Permissions, _ *kmsg.DescribeConfigsRequest, r *kmsg.DescribeConfigsRequestResource) *kerr.Error {
		return require(client, configAction(opDescribeConfigs, r.ResourceType, r.ResourceName))
	},
	func(r *kmsg.DescribeConfigsResponse) *[]kmsg.DescribeConfigsResponseResource { return &r.Resources },
))

// maxOtherResources limits the resources of a DescribeConfigs request that are not topics. Every name is that of
// a group, and has kilobytes of defaults.
const maxOtherResources = 10_000

// limitResources removes excess repeats of resources from a DescribeConfigs request, and checks their number.
func limitResources(req kmsg.Request) error {
	type key struct {
		kind kmsg.ConfigResourceType
		name string
	}
	resources, others := &req.(*kmsg.DescribeConfigsRequest).Resources, 0
	removeExcess(resources, func(r kmsg.DescribeConfigsRequestResource) key {
		return key{r.ResourceType, r.ResourceName}
	})
	for _, r := range *resources {
		if r.ResourceType != kmsg.ConfigResourceTypeTopic {
			others++
		}
	}
	if others > maxOtherResources {
		return fmt.Errorf("%w: more than %d resources that are not topics; send several requests",
			ErrBudget, maxOtherResources)
	}
	return nil
}

// configAction returns an operation on the resource to which configs belong.
func configAction(op kmsg.ACLOperation, of kmsg.ConfigResourceType, name string) Action {
	switch of {
	case kmsg.ConfigResourceTypeTopic:
		return TopicAction(op, name)
	case kmsg.ConfigResourceTypeGroupConfig:
		return Action{op, groupResource, name}
	}
	return ClusterAction(op)
}

var alterConfigsAccess = rules(
	eachItem("ALTER_CONFIGS on each TOPIC or GROUP, for other resources on CLUSTER; WRITE on a dead-letter TOPIC",
		func(r *kmsg.AlterConfigsRequest) *[]kmsg.AlterConfigsRequestResource { return &r.Resources },
		func(client Permissions, _ *kmsg.AlterConfigsRequest, r *kmsg.AlterConfigsRequestResource) *kerr.Error {
			reason := require(client, configAction(opAlterConfigs, r.ResourceType, r.ResourceName))
			for _, c := range r.Configs {
				reason = cmp.Or(reason, checkConfigValue(client, c.Name, c.Value))
			}
			return reason
		},
		func(r *kmsg.AlterConfigsResponse) *[]kmsg.AlterConfigsResponseResource { return &r.Resources },
	))

// checkConfigValue checks a value that names another resource: the topic to which brokers write a group's
// dead letters (KIP-1191). Throttled replicas are partitions of the configured topic itself.
func checkConfigValue(client Permissions, name string, value *string) *kerr.Error {
	if name != "errors.deadletterqueue.topic.name" || value == nil || *value == "" {
		return nil
	}
	return require(client, TopicAction(opWrite, strings.TrimSpace(*value)))
}

var incrementalAlterConfigsAccess = rules(
	eachItem("ALTER_CONFIGS on each TOPIC or GROUP, for other resources on CLUSTER; WRITE on a dead-letter TOPIC",
		func(r *kmsg.IncrementalAlterConfigsRequest) *[]kmsg.IncrementalAlterConfigsRequestResource {
			return &r.Resources
		},
		func(
			client Permissions, _ *kmsg.IncrementalAlterConfigsRequest, r *kmsg.IncrementalAlterConfigsRequestResource,
		) *kerr.Error {
			reason := require(client, configAction(opAlterConfigs, r.ResourceType, r.ResourceName))
			for _, c := range r.Configs {
				reason = cmp.Or(reason, checkConfigValue(client, c.Name, c.Value))
			}
			return reason
		},
		func(r *kmsg.IncrementalAlterConfigsResponse) *[]kmsg.IncrementalAlterConfigsResponseResource {
			return &r.Resources
		},
	))
