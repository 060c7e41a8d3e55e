package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// ACLs. A node without an authorizer responds SECURITY_DISABLED.

var aclAPIs = []API{
	{Key: kmsg.DescribeACLs, Min: 1, Max: 3, Listener: OnBoth, Destination: AnyBroker,
		access: rules(onCluster(opDescribe)),
		request: newSchema(2,
			i8, text(ACLResource).optional(), i8, text(Principal).optional(), text(Principal).optional(), i8, i8,
		),
		errorFormat: topLevelError(func(r *kmsg.DescribeACLsResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.CreateACLs, Min: 1, Max: 3, Listener: OnBoth, Destination: Controller,
		access: rules(onCluster(opAlter)),
		request: newSchema(2,
			structs[kmsg.CreateACLsRequestCreation](
				i8, text(ACLResource), i8, text(Principal), text(Principal), i8, i8,
			),
		),
		errorFormat: customError(func(req *kmsg.CreateACLsRequest, resp *kmsg.CreateACLsResponse, code int16) {
			resp.Results = mapItems(req.Creations,
				func(_ kmsg.CreateACLsRequestCreation, r *kmsg.CreateACLsResponseResult) { r.ErrorCode = code })
		}, func(r *kmsg.CreateACLsResponse) int16 { return firstOrZero(r.Results).ErrorCode }),
	},
	{Key: kmsg.DeleteACLs, Min: 1, Max: 3, Listener: OnBoth, Destination: Controller,
		access: rules(onCluster(opAlter)),
		request: newSchema(2,
			structs[kmsg.DeleteACLsRequestFilter](
				i8, text(ACLResource).optional(), i8, text(Principal).optional(), text(Principal).optional(), i8, i8,
			),
		),
		errorFormat: customError(func(req *kmsg.DeleteACLsRequest, resp *kmsg.DeleteACLsResponse, code int16) {
			resp.Results = mapItems(req.Filters,
				func(_ kmsg.DeleteACLsRequestFilter, r *kmsg.DeleteACLsResponseResult) { r.ErrorCode = code })
		}, func(r *kmsg.DeleteACLsResponse) int16 { return firstOrZero(r.Results).ErrorCode }),
	},
}
