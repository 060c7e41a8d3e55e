package wire

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Finding and administering groups. Error responses are those of Kafka's GroupCoordinatorService.

var groupAPIs = []API{
	{Key: kmsg.FindCoordinator, Min: 0, Max: 6, Destination: AnyBroker,
		access: findCoordinatorAccess,
		request: newSchema(3,
			text(CoordinatorKey).to(3), i8.from(1), values[string](text(CoordinatorKey)).from(4),
		),
		errorFormat: customError(setFindCoordinatorError, func(r *kmsg.FindCoordinatorResponse) int16 {
			return cmp.Or(r.ErrorCode, firstOrZero(r.Coordinators).ErrorCode)
		}),
	},
	// Lists the groups of all coordinators on the broker that gets the request.
	{Key: kmsg.ListGroups, Min: 0, Max: 5, Destination: Coordinator,
		access:      listGroupsAccess,
		request:     newSchema(3, values[string](text(Filter)).from(4), values[string](text(Filter)).from(5)),
		errorFormat: topLevelError(func(r *kmsg.ListGroupsResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.DescribeGroups, Min: 0, Max: 6, Destination: Coordinator,
		deniesSilently: true,
		access:         describeGroupsAccess,
		limitItems:     repeatedNames(func(r *kmsg.DescribeGroupsRequest) *[]string { return &r.Groups }),
		split: splitByKey(func(r *kmsg.DescribeGroupsRequest) *[]string { return &r.Groups }, itself,
			func(r *kmsg.DescribeGroupsResponse) *[]kmsg.DescribeGroupsResponseGroup { return &r.Groups }),
		request: newSchema(5, values[string](groupID), i8.from(3)),
		errorFormat: customError(func(req *kmsg.DescribeGroupsRequest, resp *kmsg.DescribeGroupsResponse, code int16) {
			resp.Groups = mapItems(req.Groups, func(id string, r *kmsg.DescribeGroupsResponseGroup) {
				r.Group = id
				r.ErrorCode = code
			})
		}, func(r *kmsg.DescribeGroupsResponse) int16 { return firstOrZero(r.Groups).ErrorCode }),
	},
	{Key: kmsg.DeleteGroups, Min: 0, Max: 3, Destination: Coordinator,
		deniesSilently: true,
		access:         deleteGroupsAccess,
		split: splitByKey(func(r *kmsg.DeleteGroupsRequest) *[]string { return &r.Groups }, itself,
			func(r *kmsg.DeleteGroupsResponse) *[]kmsg.DeleteGroupsResponseGroup { return &r.Groups }).unique(),
		request: newSchema(2, values[string](groupID)),
		errorFormat: customError(func(req *kmsg.DeleteGroupsRequest, resp *kmsg.DeleteGroupsResponse, code int16) {
			resp.Groups = mapItems(req.Groups, func(id string, r *kmsg.DeleteGroupsResponseGroup) {
				r.Group = id
				r.ErrorCode = code
			})
		}, func(r *kmsg.DeleteGroupsResponse) int16 { return firstOrZero(r.Groups).ErrorCode }),
	},
}

var findCoordinatorAccess = rules(
	wholeRequest("DESCRIBE on each GROUP or TRANSACTIONAL_ID",
		func(client Permissions, r *kmsg.FindCoordinatorRequest) *kerr.Error {
			return checkCoordinatorKey(client, r, &r.CoordinatorKey)
		}).inVersions(0, findCoordinatorKeysVersion-1),
	eachItem("DESCRIBE on each GROUP or TRANSACTIONAL_ID",
		func(r *kmsg.FindCoordinatorRequest) *[]string { return &r.CoordinatorKeys },
		checkCoordinatorKey,
		func(r *kmsg.FindCoordinatorResponse) *[]kmsg.FindCoordinatorResponseCoordinator {
			return &r.Coordinators
		},
	),
)

func checkCoordinatorKey(client Permissions, req *kmsg.FindCoordinatorRequest, key *string) *kerr.Error {
	switch KeyType(req.CoordinatorType) {
	case GroupKey:
		return require(client, Action{opDescribe, groupResource, *key})
	case TransactionKey:
		return require(client, Action{opDescribe, transactionResource, *key})
	}
	return require(client, ClusterAction(opClusterAction))
}

// findCoordinatorKeysVersion is the first version of FindCoordinator with several keys.
const findCoordinatorKeysVersion = 4

// setFindCoordinatorError sets an error in the response, or from version 4 on for each key.
func setFindCoordinatorError(req *kmsg.FindCoordinatorRequest, resp *kmsg.FindCoordinatorResponse, code int16) {
	if req.Version < findCoordinatorKeysVersion {
		resp.ErrorCode, resp.NodeID, resp.Port = code, -1, -1
		return
	}
	resp.Coordinators = mapItems(req.CoordinatorKeys, func(key string, r *kmsg.FindCoordinatorResponseCoordinator) {
		r.Key, r.ErrorCode, r.NodeID, r.Port = key, code, -1, -1
	})
}

var listGroupsAccess = rules(onResponse("DESCRIBE on a GROUP to see it", hideGroups).unlessCluster(opDescribe))

func hideGroups(client Permissions, resp *kmsg.ListGroupsResponse) {
	keepDescribable(client, groupResource, &resp.Groups, func(g *kmsg.ListGroupsResponseGroup) string {
		return g.Group
	})
}

var describeGroupsAccess = rules(
	onEach(opDescribe, groupResource,
		func(r *kmsg.DescribeGroupsRequest) *[]string { return &r.Groups }, itself,
		func(r *kmsg.DescribeGroupsResponse) *[]kmsg.DescribeGroupsResponseGroup { return &r.Groups },
	),
	onResponse("", limitDescribedGroups),
)

func limitDescribedGroups(client Permissions, resp *kmsg.DescribeGroupsResponse) {
	for i := range resp.Groups {
		limitOperations(client, groupResource, resp.Groups[i].Group, &resp.Groups[i].AuthorizedOperations)
	}
}

var deleteGroupsAccess = rules(onEach(opDelete, groupResource,
	func(r *kmsg.DeleteGroupsRequest) *[]string { return &r.Groups }, itself,
	func(r *kmsg.DeleteGroupsResponse) *[]kmsg.DeleteGroupsResponseGroup { return &r.Groups },
))
