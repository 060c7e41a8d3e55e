package wire

import (
	"cmp"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The access rules of the APIs in api_configs.go.

var describeConfigsAccess = rules(eachItem("DESCRIBE_CONFIGS on each TOPIC or GROUP, for other resources on CLUSTER",
	func(r *kmsg.DescribeConfigsRequest) *[]kmsg.DescribeConfigsRequestResource { return &r.Resources },
	func(client Permissions, _ *kmsg.DescribeConfigsRequest, r *kmsg.DescribeConfigsRequestResource) *kerr.Error {
		return require(client, configAction(opDescribeConfigs, r.ResourceType, r.ResourceName))
	},
	func(r *kmsg.DescribeConfigsResponse) *[]kmsg.DescribeConfigsResponseResource { return &r.Resources },
))

var alterConfigsAccess = rules(eachItem("ALTER_CONFIGS on each TOPIC or GROUP, for other resources on CLUSTER; WRITE on a dead-letter TOPIC",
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

var incrementalAlterConfigsAccess = rules(eachItem("ALTER_CONFIGS on each TOPIC or GROUP, for other resources on CLUSTER; WRITE on a dead-letter TOPIC",
	func(r *kmsg.IncrementalAlterConfigsRequest) *[]kmsg.IncrementalAlterConfigsRequestResource {
		return &r.Resources
	},
	func(client Permissions, _ *kmsg.IncrementalAlterConfigsRequest, r *kmsg.IncrementalAlterConfigsRequestResource) *kerr.Error {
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

// checkConfigValue checks a value that names another resource: the topic to which brokers write a group's
// dead letters (KIP-1191). Throttled replicas are partitions of the configured topic itself.
func checkConfigValue(client Permissions, name string, value *string) *kerr.Error {
	if name != "errors.deadletterqueue.topic.name" || value == nil || *value == "" {
		return nil
	}
	return require(client, TopicAction(opWrite, strings.TrimSpace(*value)))
}
