package wire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Creating, growing and deleting topics.

var topicAPIs = []API{
	{Key: kmsg.CreateTopics, Min: 2, Max: 7, Listener: OnBoth, Destination: Controller, checksTimeout: true,
		MutationQuotaSince: 6,
		access:             createTopicsAccess,
		request: newSchema(5,
			structs[kmsg.CreateTopicsRequestTopic](
				topicName, i32, i16,
				structs[kmsg.CreateTopicsRequestTopicReplicaAssignment](i32, values[int32](i32)),
				structs[kmsg.CreateTopicsRequestTopicConfig](text(ConfigEntry), text(ConfigEntry).optional()),
			),
			i32, i8.from(1),
		),
		errorFormat: customError(func(req *kmsg.CreateTopicsRequest, resp *kmsg.CreateTopicsResponse, code int16) {
			resp.Topics = mapItems(req.Topics,
				func(t kmsg.CreateTopicsRequestTopic, r *kmsg.CreateTopicsResponseTopic) {
					r.Topic, r.ErrorCode = t.Topic, code
					r.NumPartitions, r.ReplicationFactor, r.Configs = -1, -1, []kmsg.CreateTopicsResponseTopicConfig{}
				})
		}, func(r *kmsg.CreateTopicsResponse) int16 { return firstOrZero(r.Topics).ErrorCode }),
	},
	{Key: kmsg.DeleteTopics, Min: 1, Max: 6, Listener: OnBoth, Destination: Controller, checksTimeout: true,
		MutationQuotaSince: 5,
		access:             deleteTopicsAccess,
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
		MutationQuotaSince: 3,
		deniesSilently:     true,
		access:             createPartitionsAccess,
		request: newSchema(2,
			structs[kmsg.CreatePartitionsRequestTopic](
				topicName, i32,
				structs[kmsg.CreatePartitionsRequestTopicAssignment](values[int32](i32)).nullableFrom(0),
			),
			i32, i8,
		),
		errorFormat: customError(
			func(req *kmsg.CreatePartitionsRequest, resp *kmsg.CreatePartitionsResponse, code int16) {
				resp.Topics = mapItems(req.Topics,
					func(t kmsg.CreatePartitionsRequestTopic, r *kmsg.CreatePartitionsResponseTopic) {
						r.Topic, r.ErrorCode = t.Topic, code
					})
			}, func(r *kmsg.CreatePartitionsResponse) int16 { return firstOrZero(r.Topics).ErrorCode }),
	},
}

var createTopicsAccess = rules(
	onEach(opCreate, topicResource,
		func(r *kmsg.CreateTopicsRequest) *[]kmsg.CreateTopicsRequestTopic { return &r.Topics },
		func(t kmsg.CreateTopicsRequestTopic) string { return t.Topic },
		func(r *kmsg.CreateTopicsResponse) *[]kmsg.CreateTopicsResponseTopic { return &r.Topics },
	).unlessCluster(opCreate),
	onResponse("DESCRIBE_CONFIGS to see its configs", hideCreatedConfigs),
)

func hideCreatedConfigs(client Permissions, resp *kmsg.CreateTopicsResponse) {
	for i := range resp.Topics {
		if t := &resp.Topics[i]; t.ErrorCode == 0 && !client.Sees(TopicAction(opDescribeConfigs, t.Topic)) {
			t.ConfigErrorCode = kerr.TopicAuthorizationFailed.Code
			t.NumPartitions, t.ReplicationFactor, t.Configs = -1, -1, []kmsg.CreateTopicsResponseTopicConfig{}
		}
	}
}

var deleteTopicsAccess = rules(
	onResponse("", nameUndeletedTopics),
	eachItem("DELETE on each TOPIC",
		func(r *kmsg.DeleteTopicsRequest) *[]string { return &r.TopicNames },
		checkDeletedName,
		func(r *kmsg.DeleteTopicsResponse) *[]kmsg.DeleteTopicsResponseTopic { return &r.Topics },
	).unlessCluster(opDelete),
	eachItem("DELETE on each TOPIC",
		func(r *kmsg.DeleteTopicsRequest) *[]kmsg.DeleteTopicsRequestTopic { return &r.Topics },
		checkDeletedTopic,
		func(r *kmsg.DeleteTopicsResponse) *[]kmsg.DeleteTopicsResponseTopic { return &r.Topics },
	).unlessCluster(opDelete),
)

// nameUndeletedTopics adds the name to a denied id, if the client may describe the topic.
func nameUndeletedTopics(client Permissions, resp *kmsg.DeleteTopicsResponse) {
	for i, t := range resp.Topics {
		name := client.TopicName(t.TopicID)
		if t.ErrorCode == kerr.TopicAuthorizationFailed.Code && name != "" &&
			client.Sees(TopicAction(opDescribe, name)) {
			resp.Topics[i].Topic = &name
		}
	}
}

// checkDeletedName lets a client that may describe a topic find out that it does not exist.
func checkDeletedName(client Permissions, _ *kmsg.DeleteTopicsRequest, name *string) *kerr.Error {
	reason := require(client, TopicAction(opDelete, *name))
	switch {
	case !client.Require(TopicAction(opDescribe, *name)):
		return kerr.TopicAuthorizationFailed
	case reason != nil && !client.HasTopic(*name):
		return kerr.UnknownTopicOrPartition
	}
	return reason
}

func checkDeletedTopic(
	client Permissions, req *kmsg.DeleteTopicsRequest, t *kmsg.DeleteTopicsRequestTopic,
) *kerr.Error {
	switch hasID := t.TopicID != [16]byte{}; {
	case hasID == (t.Topic != nil):
		return kerr.InvalidRequest
	case hasID:
		return requireTopic(client, opDelete, true, "", t.TopicID)
	}
	return checkDeletedName(client, req, t.Topic)
}

var createPartitionsAccess = rules(onEach(opAlter, topicResource,
	func(r *kmsg.CreatePartitionsRequest) *[]kmsg.CreatePartitionsRequestTopic { return &r.Topics },
	func(t kmsg.CreatePartitionsRequestTopic) string { return t.Topic },
	func(r *kmsg.CreatePartitionsResponse) *[]kmsg.CreatePartitionsResponseTopic { return &r.Topics },
))
