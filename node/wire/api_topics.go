package wire

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Topics and their partitions: metadata, creating, deleting, leaders and replicas.

var topicAPIs = []API{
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
		errorFormat: customError(func(req *kmsg.DescribeTopicPartitionsRequest, resp *kmsg.DescribeTopicPartitionsResponse, code int16) {
			resp.Topics = mapItems(req.Topics, func(t kmsg.DescribeTopicPartitionsRequestTopic, r *kmsg.DescribeTopicPartitionsResponseTopic) {
				r.Topic, r.ErrorCode = &t.Topic, code
			})
		}, func(r *kmsg.DescribeTopicPartitionsResponse) int16 { return firstOrZero(r.Topics).ErrorCode }),
	},
	{Key: kmsg.CreateTopics, Min: 2, Max: 7, Listener: OnBoth, Destination: Controller, checksTimeout: true,
		access: createTopicsAccess,
		request: newSchema(5,
			structs[kmsg.CreateTopicsRequestTopic](
				topicName, i32, i16,
				structs[kmsg.CreateTopicsRequestTopicReplicaAssignment](i32, values[int32](i32)),
				structs[kmsg.CreateTopicsRequestTopicConfig](text(ConfigEntry), text(ConfigEntry).optional()),
			),
			i32, i8.from(1),
		),
		errorFormat: customError(func(req *kmsg.CreateTopicsRequest, resp *kmsg.CreateTopicsResponse, code int16) {
			resp.Topics = mapItems(req.Topics, func(t kmsg.CreateTopicsRequestTopic, r *kmsg.CreateTopicsResponseTopic) {
				r.Topic, r.ErrorCode = t.Topic, code
				r.NumPartitions, r.ReplicationFactor, r.Configs = -1, -1, []kmsg.CreateTopicsResponseTopicConfig{}
			})
		}, func(r *kmsg.CreateTopicsResponse) int16 { return firstOrZero(r.Topics).ErrorCode }),
	},
	{Key: kmsg.DeleteTopics, Min: 1, Max: 6, Listener: OnBoth, Destination: Controller, checksTimeout: true,
		access: deleteTopicsAccess,
		request: newSchema(4,
			values[string](topicName).to(5),
			structs[kmsg.DeleteTopicsRequestTopic](topicName.optional(), topicID).from(6),
			i32,
		),
		errorFormat: customError(func(req *kmsg.DeleteTopicsRequest, resp *kmsg.DeleteTopicsResponse, code int16) {
			resp.Topics = append(mapItems(req.TopicNames, func(name string, r *kmsg.DeleteTopicsResponseTopic) {
				r.Topic, r.ErrorCode = &name, code
			}), mapItems(req.Topics, func(t kmsg.DeleteTopicsRequestTopic, r *kmsg.DeleteTopicsResponseTopic) {
				r.Topic, r.TopicID, r.ErrorCode = t.Topic, t.TopicID, code
			})...)
		}, func(r *kmsg.DeleteTopicsResponse) int16 { return firstOrZero(r.Topics).ErrorCode }),
	},
	{Key: kmsg.CreatePartitions, Min: 0, Max: 3, Listener: OnBoth, Destination: Controller, checksTimeout: true,
		access: createPartitionsAccess,
		request: newSchema(2,
			structs[kmsg.CreatePartitionsRequestTopic](
				topicName, i32,
				structs[kmsg.CreatePartitionsRequestTopicAssignment](values[int32](i32)).nullableFrom(0),
			),
			i32, i8,
		),
		errorFormat: customError(func(req *kmsg.CreatePartitionsRequest, resp *kmsg.CreatePartitionsResponse, code int16) {
			resp.Topics = mapItems(req.Topics, func(t kmsg.CreatePartitionsRequestTopic, r *kmsg.CreatePartitionsResponseTopic) {
				r.Topic, r.ErrorCode = t.Topic, code
			})
		}, func(r *kmsg.CreatePartitionsResponse) int16 { return firstOrZero(r.Topics).ErrorCode }),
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
	{Key: kmsg.AlterPartitionAssignments, Min: 0, Max: 1, Listener: OnBoth, Destination: Controller, checksTimeout: true,
		access: rules(onCluster(opAlter)),
		request: newSchema(0,
			i32, i8.from(1),
			structs[kmsg.AlterPartitionAssignmentsRequestTopic](
				topicName,
				structs[kmsg.AlterPartitionAssignmentsRequestTopicPartition](i32, values[int32](i32).nullableFrom(0)),
			),
		),
		errorFormat: customError(setReassignmentsError, func(r *kmsg.AlterPartitionAssignmentsResponse) int16 { return r.ErrorCode }),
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
func setReassignmentsError(req *kmsg.AlterPartitionAssignmentsRequest, resp *kmsg.AlterPartitionAssignmentsResponse, code int16) {
	resp.ErrorCode = code
	resp.Topics = mapItems(req.Topics, func(t kmsg.AlterPartitionAssignmentsRequestTopic, r *kmsg.AlterPartitionAssignmentsResponseTopic) {
		r.Topic = t.Topic
		r.Partitions = mapItems(t.Partitions, func(p kmsg.AlterPartitionAssignmentsRequestTopicPartition, r *kmsg.AlterPartitionAssignmentsResponseTopicPartition) {
			r.Partition, r.ErrorCode = p.Partition, code
		})
	})
}
