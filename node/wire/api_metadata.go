package wire

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The metadata of topics, their leaders and their replicas.

var metadataAPIs = []API{
	{Key: kmsg.Metadata, Min: 0, Max: 13, Destination: AnyBroker,
		access: metadataAccess,
		request: newSchema(9,
			structs[kmsg.MetadataRequestTopic](
				topicID.from(10), topicName.optional().nullableFrom(10),
			).nullableFrom(1),
			i8.from(4), i8.from(8).to(10), i8.from(8),
		),
		errorFormat: customError(func(req *kmsg.MetadataRequest, resp *kmsg.MetadataResponse, code int16) {
			resp.Topics = mapItems(req.Topics, func(t kmsg.MetadataRequestTopic, r *kmsg.MetadataResponseTopic) {
				r.Topic, r.TopicID, r.ErrorCode = t.Topic, t.TopicID, code
			})
		}, func(r *kmsg.MetadataResponse) int16 { return firstOrZero(r.Topics).ErrorCode }),
	},
	{Key: kmsg.DescribeTopicPartitions, Min: 0, Max: 0, Destination: AnyBroker,
		access: describeTopicPartitionsAccess,
		request: newSchema(0,
			structs[kmsg.DescribeTopicPartitionsRequestTopic](topicName),
			i32,
			optionalStruct[kmsg.DescribeTopicPartitionsRequestCursor](topicName, i32),
		),
		errorFormat: customError(
			func(req *kmsg.DescribeTopicPartitionsRequest, resp *kmsg.DescribeTopicPartitionsResponse, code int16) {
				resp.Topics = mapItems(req.Topics,
					func(t kmsg.DescribeTopicPartitionsRequestTopic, r *kmsg.DescribeTopicPartitionsResponseTopic) {
						r.Topic, r.ErrorCode = &t.Topic, code
					})
			}, func(r *kmsg.DescribeTopicPartitionsResponse) int16 { return firstOrZero(r.Topics).ErrorCode }),
	},
	{Key: kmsg.ElectLeaders, Min: 0, Max: 2, Listener: OnBoth, Destination: Controller, checksTimeout: true,
		access: rules(onCluster(opAlter)),
		request: newSchema(2,
			i8.from(1),
			structs[kmsg.ElectLeadersRequestTopic](topicName, values[int32](i32)).nullableFrom(0),
			i32,
		),
		errorFormat: customError(setElectLeadersError, func(r *kmsg.ElectLeadersResponse) int16 {
			return cmp.Or(r.ErrorCode, firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode)
		}),
	},
	{Key: kmsg.AlterPartitionAssignments, Min: 0, Max: 1, Listener: OnBoth, Destination: Controller,
		checksTimeout: true,
		access:        rules(onCluster(opAlter)),
		request: newSchema(0,
			i32, i8.from(1),
			structs[kmsg.AlterPartitionAssignmentsRequestTopic](
				topicName,
				structs[kmsg.AlterPartitionAssignmentsRequestTopicPartition](i32, values[int32](i32).nullableFrom(0)),
			),
		),
		errorFormat: customError(setReassignmentsError, func(r *kmsg.AlterPartitionAssignmentsResponse) int16 {
			return r.ErrorCode
		}),
	},
	{Key: kmsg.ListPartitionReassignments, Min: 0, Max: 0, Listener: OnBoth, Destination: Controller,
		access: rules(onCluster(opDescribe)),
		request: newSchema(0,
			i32,
			structs[kmsg.ListPartitionReassignmentsRequestTopic](topicName, values[int32](i32)).nullableFrom(0),
		),
		errorFormat: topLevelError(func(r *kmsg.ListPartitionReassignmentsResponse) *int16 { return &r.ErrorCode }),
	},
}

var metadataAccess = rules(customRule("DESCRIBE on each TOPIC; to create it, as CreateTopics", authorizeMetadata))

// authorizeMetadata leaves the request as it is: without topics it could mean all of them. The response
// is checked instead. The broker calls MayAutoCreate for a topic that it would create.
func authorizeMetadata(a *Authorization, req *kmsg.MetadataRequest) {
	addEdit(a, func(client Permissions, resp *kmsg.MetadataResponse) {
		limitClusterOperations(client, &resp.AuthorizedOperations)
		if len(req.Topics) == 0 {
			keepDescribable(client, topicResource, &resp.Topics, func(t *kmsg.MetadataResponseTopic) string {
				return *t.Topic
			})
		} else {
			hideDeniedTopics(client, req, resp)
		}
		for i := range resp.Topics {
			if t := &resp.Topics[i]; t.Topic != nil {
				limitOperations(client, topicResource, *t.Topic, &t.AuthorizedOperations)
			}
		}
	})
}

// hideDeniedTopics replaces the denied topics by errors that have only what the client has sent: the
// name or the id.
func hideDeniedTopics(client Permissions, req *kmsg.MetadataRequest, resp *kmsg.MetadataResponse) {
	ids := map[[16]byte]bool{}
	for _, t := range req.Topics {
		ids[t.TopicID] = t.TopicID != [16]byte{}
	}
	for i, t := range resp.Topics {
		if t.Topic == nil || client.Require(TopicAction(opDescribe, *t.Topic)) {
			continue
		}
		hidden := kmsg.NewMetadataResponseTopic()
		hidden.Topic, hidden.ErrorCode = t.Topic, kerr.TopicAuthorizationFailed.Code
		if ids[t.TopicID] && req.Version >= 12 {
			hidden.Topic, hidden.TopicID = nil, t.TopicID
		}
		resp.Topics[i] = hidden
	}
}

// MayAutoCreate reports whether a client's Metadata request may create a topic.
func MayAutoCreate(client Permissions, topic string) bool {
	return client.Sees(TopicAction(opDescribe, topic)) &&
		(client.Has(ClusterAction(opCreate)) || client.Require(TopicAction(opCreate, topic)))
}

// For a request without names the broker skips the topics that the client does not see, so that they
// neither fill a page nor appear in its cursor.
var describeTopicPartitionsAccess = rules(
	onEach(opDescribe, topicResource,
		func(r *kmsg.DescribeTopicPartitionsRequest) *[]kmsg.DescribeTopicPartitionsRequestTopic {
			return &r.Topics
		},
		func(t kmsg.DescribeTopicPartitionsRequestTopic) string { return t.Topic },
		func(r *kmsg.DescribeTopicPartitionsResponse) *[]kmsg.DescribeTopicPartitionsResponseTopic {
			return &r.Topics
		},
	),
	onResponse("", limitDescribedTopics),
)

func limitDescribedTopics(client Permissions, resp *kmsg.DescribeTopicPartitionsResponse) {
	for i := range resp.Topics {
		limitOperations(client, topicResource, *resp.Topics[i].Topic, &resp.Topics[i].AuthorizedOperations)
	}
}

// setElectLeadersError sets an error in the response and for each partition of the request.
func setElectLeadersError(req *kmsg.ElectLeadersRequest, resp *kmsg.ElectLeadersResponse, code int16) {
	resp.ErrorCode = code
	resp.Topics = mapItems(req.Topics, func(t kmsg.ElectLeadersRequestTopic, r *kmsg.ElectLeadersResponseTopic) {
		r.Topic = t.Topic
		r.Partitions = mapItems(t.Partitions, func(index int32, r *kmsg.ElectLeadersResponseTopicPartition) {
			r.Partition, r.ErrorCode = index, code
		})
	})
}

// setReassignmentsError sets an error in the response and for each partition of the request.
func setReassignmentsError(
	req *kmsg.AlterPartitionAssignmentsRequest, resp *kmsg.AlterPartitionAssignmentsResponse, code int16,
) {
	resp.ErrorCode = code
	setPartition := func(
		p kmsg.AlterPartitionAssignmentsRequestTopicPartition, r *kmsg.AlterPartitionAssignmentsResponseTopicPartition,
	) {
		r.Partition, r.ErrorCode = p.Partition, code
	}
	resp.Topics = mapItems(req.Topics,
		func(t kmsg.AlterPartitionAssignmentsRequestTopic, r *kmsg.AlterPartitionAssignmentsResponseTopic) {
			r.Topic, r.Partitions = t.Topic, mapItems(t.Partitions, setPartition)
		})
}
