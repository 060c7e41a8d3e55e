package wire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The access rules of the APIs in api_topics.go.

var metadataAccess = rules(customRule("DESCRIBE on each TOPIC; to create it, as CreateTopics", authorizeMetadata))

// authorizeMetadata leaves the request as it is: without topics it could mean all of them. The response
// is checked instead. The broker calls MayAutoCreate for a topic that it would create.
func authorizeMetadata(a *Authorization, req *kmsg.MetadataRequest) {
	addEdit(a, func(client Permissions, resp *kmsg.MetadataResponse) {
		limitClusterOperations(client, &resp.AuthorizedOperations)
		if len(req.Topics) == 0 {
			keepDescribable(client, topicResource, &resp.Topics, func(t *kmsg.MetadataResponseTopic) string { return *t.Topic })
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

func checkDeletedTopic(client Permissions, req *kmsg.DeleteTopicsRequest, t *kmsg.DeleteTopicsRequestTopic) *kerr.Error {
	switch hasID := t.TopicID != [16]byte{}; {
	case hasID == (t.Topic != nil):
		return kerr.InvalidRequest
	case hasID:
		return requireTopic(client, opDelete, true, "", t.TopicID)
	}
	return checkDeletedName(client, req, t.Topic)
}

// nameUndeletedTopics adds the name to a denied id, if the client may describe the topic.
func nameUndeletedTopics(client Permissions, resp *kmsg.DeleteTopicsResponse) {
	for i, t := range resp.Topics {
		if name := client.TopicName(t.TopicID); t.ErrorCode == kerr.TopicAuthorizationFailed.Code && name != "" && client.Sees(TopicAction(opDescribe, name)) {
			resp.Topics[i].Topic = &name
		}
	}
}

var createPartitionsAccess = rules(onEach(opAlter, topicResource,
	func(r *kmsg.CreatePartitionsRequest) *[]kmsg.CreatePartitionsRequestTopic { return &r.Topics },
	func(t kmsg.CreatePartitionsRequestTopic) string { return t.Topic },
	func(r *kmsg.CreatePartitionsResponse) *[]kmsg.CreatePartitionsResponseTopic { return &r.Topics },
))
