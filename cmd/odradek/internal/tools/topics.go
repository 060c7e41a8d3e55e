package tools

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/options"
)

var topicsTool = Tool{
	Command: options.Command{Name: "kafka-topics", Summary: "Manage topics.", Table: connectionOptions + `
	--list                            Print the names of topics.
	--describe                        Print topics with their partitions.
	--create                          Create a topic.
	--alter                           Add partitions to topics.
	--delete                          Delete topics.
	--topic <name>                    The topic. Except for --create it is a regular expression.
	--topic-id <id>                   The topic to describe.
	--partitions <int>                Number of partitions.
	--replication-factor <int>        Number of replicas of each partition.
	--replica-assignment <list>       Brokers of each partition, such as 1:2,2:3 for two partitions.
	--config <key=value> repeatable   A config of the new topic.
	--delete-config <key> repeatable  Deprecated, without effect.
	--if-exists                       Do not fail if there is no such topic.
	--if-not-exists                   Do not fail if the topic exists.
	--exclude-internal                Leave out internal topics.
	--topics-with-overrides           Describe only topics with configs that are not the default.
	--under-replicated-partitions     Describe only partitions with replicas outside of the ISR.
	--unavailable-partitions          Describe only partitions without a leader.
	--under-min-isr-partitions        Describe only partitions below min.insync.replicas.
	--at-min-isr-partitions           Describe only partitions exactly at min.insync.replicas.
	--partition-size-limit-per-response <int> =2000  Partitions to request at a time.`},
	check: checkTopicsOptions,
	run: withAdmin(actions{
		"list":     listTopics,
		"describe": describeTopics,
		"create":   createTopic,
		"alter":    addPartitions,
		"delete":   deleteTopics,
	}.byOption),
	report:          reportAndLog("Error while executing topic command : "),
	badOptionFormat: "%v",
}

var topicActions = []string{"list", "describe", "create", "alter", "delete"}

func checkTopicsOptions(c *call) error {
	if c.Count(topicActions...) != 1 {
		return options.Usagef(
			"Command must include exactly one action: --list, --describe, --create, --alter or --delete")
	}
	if c.Has("delete-config") {
		c.notef("delete-config option is no longer supported and deprecated since version 4.0. " +
			"The config will be fully removed in future releases.")
	}
	if c.Count("describe", "if-exists", "topic", "topic-id") == 4 {
		c.println("Only topic id will be used when both --topic and --topic-id are specified and topicId is " +
			"not Uuid.ZERO_UUID")
	}
	return cmp.Or(
		failIf(!c.Has("bootstrap-server"), "--bootstrap-server must be specified"),
		checkTopicAction(c),
		checkTopicModifiers(c),
	)
}

// checkTopicAction checks that the action has the options it needs.
func checkTopicAction(c *call) error {
	switch c.firstGiven(topicActions...) {
	case "describe":
		return usageIf(c.Has("if-exists") && !c.Has("topic", "topic-id"),
			"--topic or --topic-id is required to describe a topic")
	case "create":
		return cmp.Or(c.Require("topic"), c.Exclude("replica-assignment", "partitions", "replication-factor"))
	case "alter":
		return cmp.Or(
			c.Require("topic"),
			usageIf(c.Has("config"),
				`Option combination "[[bootstrap-server], [config]]" can't be used with option "[alter]"`+
					" (To alter topic configurations, the kafka-configs tool can be used.)"),
			c.Require("partitions"),
		)
	case "delete":
		return c.Require("topic")
	}
	return nil
}

// checkTopicModifiers checks that no option belongs to another action.
func checkTopicModifiers(c *call) error {
	onlyWith := func(name string, allowed ...string) error {
		return c.Exclude(name, without(topicActions, allowed...)...)
	}
	err := cmp.Or(onlyWith("config", "create"), onlyWith("partitions", "alter", "create"),
		onlyWith("replication-factor", "create"), onlyWith("replica-assignment", "alter", "create"))
	for _, filter := range []string{
		"under-replicated-partitions", "under-min-isr-partitions", "at-min-isr-partitions", "unavailable-partitions",
	} {
		err = cmp.Or(err, onlyWith(filter, "describe"), c.Exclude(filter, "topics-with-overrides"))
	}
	return cmp.Or(
		err,
		onlyWith("topics-with-overrides", "describe"),
		onlyWith("if-exists", "alter", "delete", "describe"),
		onlyWith("if-not-exists", "create"),
		onlyWith("exclude-internal", "list", "describe"),
	)
}

// compileTopicPattern returns an expression that matches whole names. Commas separate alternatives.
func compileTopicPattern(text string) (*regexp.Regexp, error) {
	text = strings.Trim(strings.NewReplacer(",", "|", " ", "").Replace(text), `"'`)
	if _, err := regexp.Compile(text); err != nil {
		return nil, failf("%s is an invalid regex.", text)
	}
	return regexp.Compile("^(?:" + text + ")$")
}

func topicName(t kmsg.MetadataResponseTopic) string { return *t.Topic }

// selectTopics returns the topics that match --topic, or all without it, sorted.
func selectTopics(c *call) ([]kmsg.MetadataResponseTopic, error) {
	pattern, err := compileTopicPattern(c.Text("topic"))
	if err != nil {
		return nil, err
	}
	all, err := c.admin.Topics()
	found := filtered(all, func(t kmsg.MetadataResponseTopic) bool {
		return (!c.Has("topic") || pattern.MatchString(*t.Topic)) && !(t.IsInternal && c.Has("exclude-internal"))
	})
	isMissing := len(found) == 0 && c.Text("topic") != "" && !c.Has("if-exists", "list")
	return found, cmp.Or(err, failIf(isMissing, "Topic '%s' does not exist as expected", c.Text("topic")))
}

func listTopics(c *call) error {
	topics, err := selectTopics(c)
	if err == nil {
		c.println(join(mapped(topics, topicName), "\n"))
	}
	return err
}

func deleteTopics(c *call) error {
	topics, err := selectTopics(c)
	if err != nil || len(topics) == 0 {
		return err
	}
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.TopicNames = mapped(topics, topicName)
	for _, t := range topics {
		req.Topics = append(req.Topics, kmsg.DeleteTopicsRequestTopic{Topic: t.Topic})
	}
	return c.admin.Do(req)
}
