package tools

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/java"
	"odradek/node/config"
)

func createTopic(c *call) error {
	t, err := newTopic(c)
	if err != nil {
		return err
	}
	if strings.ContainsAny(t.Topic, "._") {
		c.println("WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') " +
			"could collide. " +
			"To avoid issues it is best to use either, but not both.")
	}
	if err := setTopicSize(c, &t); err != nil {
		return err
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Topics = append(req.Topics, t)
	if err = c.admin.Do(req); err == nil {
		c.printf("Created topic %s.\n", t.Topic)
	}
	if c.Has("if-not-exists") {
		return ignore(err, kerr.TopicAlreadyExists)
	}
	return java.Reword(err, kerr.TopicAlreadyExists, "Topic '%s' already exists.", t.Topic)
}

// newTopic returns the topic with its assignment and configs.
func newTopic(c *call) (kmsg.CreateTopicsRequestTopic, error) {
	t := kmsg.CreateTopicsRequestTopic{Topic: c.Text("topic"), NumPartitions: -1, ReplicationFactor: -1}
	assignment, err := parseAssignment(c.Text("replica-assignment"))
	for i, replicas := range assignment {
		t.ReplicaAssignment = append(t.ReplicaAssignment,
			kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(i), Replicas: replicas})
	}
	configs, configErr := parseTopicConfigs(c.All("config"))
	for _, key := range sortedKeys(configs) {
		t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: key, Value: new(configs[key])})
	}
	return t, cmp.Or(err, configErr)
}

func parseTopicConfigs(pairs []string) (map[string]string, error) {
	configs := map[string]string{}
	for _, pair := range pairs {
		parts := mapped(strings.Split(pair, "="), strings.TrimSpace)
		if len(parts) != 2 || parts[1] == "" {
			return nil, failf(
				`requirement failed: Invalid topic config: all configs to be added must be in the format "key=val".`)
		}
		if err := checkTopicConfig(parts[0], parts[1]); err != nil {
			return nil, err
		}
		configs[parts[0]] = parts[1]
	}
	return configs, nil
}

// checkTopicConfig checks the name, and the type of a number. The broker checks the rest.
func checkTopicConfig(name, value string) error {
	i := slices.IndexFunc(config.TopicKeys(), func(k config.Key) bool { return k.Name == name })
	if i < 0 {
		return java.Errorf(kerr.InvalidConfig, "Unknown topic config name: %s", name)
	}
	kind := config.TopicKeys()[i].Type
	_, err := strconv.ParseInt(value, 10, choose(kind == kmsg.ConfigTypeInt, 32, 64))
	return failIf(err != nil && (kind == kmsg.ConfigTypeInt || kind == kmsg.ConfigTypeLong),
		"Invalid value %s for configuration %s: Not a number of type %s", value, name, kind)
}

func setTopicSize(c *call, t *kmsg.CreateTopicsRequestTopic) error {
	if factor := c.Int("replication-factor"); c.Has("replication-factor") {
		if factor < 1 || factor > math.MaxInt16 {
			return failf("The replication factor must be between 1 and 32767 inclusive")
		}
		t.ReplicationFactor = int16(factor)
	}
	if c.Has("partitions") {
		t.NumPartitions = c.Int("partitions")
		return failIf(t.NumPartitions < 1, "The partitions must be greater than 0")
	}
	return nil
}

// parseAssignment returns the replicas of each partition in "1:2,2:3".
func parseAssignment(text string) (all [][]int32, _ error) {
	for i, list := range without(strings.Split(text, ","), "") {
		replicas, err := java.ParseInts(list, ":")
		all = append(all, replicas)
		if err := cmp.Or(err,
			failIf(duplicates(replicas) != nil, "Partition replica lists may not contain duplicate entries: %s",
				join(duplicates(replicas), ",")),
			failIf(len(replicas) != len(all[0]), "Partition %d has different replication factor: [%s]",
				i, join(replicas, ", ")),
		); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// addPartitions is --alter. An assignment includes the existing partitions, whose part is ignored.
func addPartitions(c *call) error {
	assignment, err := parseAssignment(c.Text("replica-assignment"))
	if err != nil {
		return err
	}
	topics, err := selectTopics(c)
	if err != nil || len(topics) == 0 {
		return err
	}
	req := kmsg.NewPtrCreatePartitionsRequest()
	for _, t := range topics {
		grown := kmsg.CreatePartitionsRequestTopic{Topic: *t.Topic, Count: c.Int("partitions")}
		if assignment != nil {
			grown.Assignment = mapped(assignment[min(len(t.Partitions), len(assignment)):],
				func(replicas []int32) kmsg.CreatePartitionsRequestTopicAssignment {
					return kmsg.CreatePartitionsRequestTopicAssignment{Replicas: replicas}
				})
		}
		req.Topics = append(req.Topics, grown)
	}
	return c.admin.Do(req)
}
