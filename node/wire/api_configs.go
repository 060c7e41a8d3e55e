package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// Configs of topics, groups, brokers and client metrics.

var configAPIs = []API{
	// Each broker describes its own configs.
	{Key: kmsg.DescribeConfigs, Min: 1, Max: 4, Listener: OnBoth, Destination: AnyBroker,
		access: describeConfigsAccess,
		request: newSchema(4,
			structs[kmsg.DescribeConfigsRequestResource](
				i8, text(ConfigResource), values[string](text(ConfigEntry)).nullableFrom(0),
			),
			i8.from(1), i8.from(3),
		),
		errorFormat: customError(func(req *kmsg.DescribeConfigsRequest, resp *kmsg.DescribeConfigsResponse, code int16) {
			resp.Resources = mapItems(req.Resources, func(q kmsg.DescribeConfigsRequestResource, r *kmsg.DescribeConfigsResponseResource) {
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
			resp.Resources = mapItems(req.Resources, func(q kmsg.AlterConfigsRequestResource, r *kmsg.AlterConfigsResponseResource) {
				r.ResourceType, r.ResourceName, r.ErrorCode = q.ResourceType, q.ResourceName, code
			})
		}, func(r *kmsg.AlterConfigsResponse) int16 { return firstOrZero(r.Resources).ErrorCode }),
	},
	{Key: kmsg.IncrementalAlterConfigs, Min: 0, Max: 1, Listener: OnBoth, Destination: Controller,
		access: incrementalAlterConfigsAccess,
		request: newSchema(1,
			structs[kmsg.IncrementalAlterConfigsRequestResource](
				i8, text(ConfigResource),
				structs[kmsg.IncrementalAlterConfigsRequestResourceConfig](text(ConfigEntry), i8, text(ConfigEntry).optional()),
			),
			i8,
		),
		errorFormat: customError(func(req *kmsg.IncrementalAlterConfigsRequest, resp *kmsg.IncrementalAlterConfigsResponse, code int16) {
			resp.Resources = mapItems(req.Resources, func(q kmsg.IncrementalAlterConfigsRequestResource, r *kmsg.IncrementalAlterConfigsResponseResource) {
				r.ResourceType, r.ResourceName, r.ErrorCode = q.ResourceType, q.ResourceName, code
			})
		}, func(r *kmsg.IncrementalAlterConfigsResponse) int16 { return firstOrZero(r.Resources).ErrorCode }),
	},
}
