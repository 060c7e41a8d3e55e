package meta

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// CreateTopics decides on new topics (API key 19, v2 to v7; Kafka's ControllerApis and
// ReplicationControlManager). A name that occurs twice is answered once. With ValidateOnly
// there are no records, but the same response, including a topic id.
func (c *Controller) CreateTopics(req *kmsg.CreateTopicsRequest) ([]Record, *kmsg.CreateTopicsResponse) {
	resp := req.ResponseKind().(*kmsg.CreateTopicsResponse)
	count := map[string]int{}
	for i := range req.Topics {
		count[req.Topics[i].Topic]++
	}
	if len(count) > maxItemsPerRequest || c.createsTooManyPartitions(req.Topics, count) {
		err := errorf(kerr.PolicyViolation, "a request cannot create more than %d partitions", maxPartitionsPerRequest)
		for i := range req.Topics {
			resp.Topics = append(resp.Topics, failedTopic(req.Topics[i].Topic, err))
		}
		return nil, resp
	}
	var records []Record
	c.partitions.begin()
	for i := range req.Topics {
		t := &req.Topics[i]
		if count[t.Topic] < 0 {
			continue // a duplicate that has a response already
		}
		newRecords, row := c.createTopic(t, count[t.Topic] > 1)
		count[t.Topic] = -1
		records = append(records, newRecords...)
		resp.Topics = append(resp.Topics, row)
	}
	if req.ValidateOnly {
		records = nil
	}
	return records, resp
}

// createsTooManyPartitions reports whether the request would create more than
// maxPartitionsPerRequest partitions. Topics that will be refused for another reason count,
// too.
func (c *Controller) createsTooManyPartitions(topics []kmsg.CreateTopicsRequestTopic, count map[string]int) bool {
	sum := int64(0)
	for i := range topics {
		t := &topics[i]
		switch {
		case count[t.Topic] > 1 || t.Topic == metadataTopic:
		case len(t.ReplicaAssignment) > 0:
			sum += int64(len(t.ReplicaAssignment))
		case t.NumPartitions == -1:
			sum += int64(c.config.NumPartitions)
		default:
			sum += max(0, int64(t.NumPartitions))
		}
	}
	return sum > maxPartitionsPerRequest
}

// failedTopic returns the response for a topic that is not created.
func failedTopic(name string, err *responseError) kmsg.CreateTopicsResponseTopic {
	t := kmsg.CreateTopicsResponseTopic{
		Topic:             name,
		NumPartitions:     -1,
		ReplicationFactor: -1,
		Configs:           []kmsg.CreateTopicsResponseTopicConfig{},
	}
	err.fill(&t.ErrorCode, &t.ErrorMessage)
	return t
}

// createTopic returns the records and the response of one topic.
func (c *Controller) createTopic(
	t *kmsg.CreateTopicsRequestTopic, isDuplicate bool,
) ([]Record, kmsg.CreateTopicsResponseTopic) {
	configs, err := c.checkNewTopic(t, isDuplicate)
	if err != nil {
		return nil, failedTopic(t.Topic, err)
	}
	assignment, err := c.assigner.assign(t)
	if err == nil {
		err = c.partitions.check(t.Topic, len(assignment))
	}
	if err == nil {
		err = c.mutations.count(len(assignment))
	}
	if err != nil {
		return nil, failedTopic(t.Topic, err)
	}
	id := env.NewUUID(c.random)
	records := append([]Record{&TopicRecord{Name: t.Topic, TopicID: id}}, topicConfigRecords(t.Topic, configs)...)
	if _, isSet := configs[minInsyncReplicas]; isSet && c.image.elrEnabled() {
		records = append(records, &ClearELRRecord{TopicName: t.Topic}) // as Kafka; there is no ELR to restore
	}
	d := c.draft()
	d.newConfigs = c.configs.configsAfter(records)(resource{ResourceTopic, t.Topic})
	for i, replicas := range assignment {
		p, ok := d.newPartitionRecord(&Topic{Name: t.Topic, ID: id}, int32(i), replicas)
		if !ok {
			return nil, failedTopic(t.Topic, noActiveReplica(len(t.ReplicaAssignment) > 0, i))
		}
		records = append(records, p)
	}
	c.partitions.add(t.Topic, len(assignment))
	return records, c.createdTopic(t.Topic, id, assignment, configs)
}

// checkNewTopic checks the name and the configs of a new topic. It returns the configs by
// name; of several values the last one counts.
func (c *Controller) checkNewTopic(
	t *kmsg.CreateTopicsRequestTopic, isDuplicate bool,
) (map[string]string, *responseError) {
	if isDuplicate {
		return nil, errorf(kerr.InvalidRequest, "topic %q is named more than once", t.Topic)
	}
	if t.Topic == metadataTopic {
		return nil, errorf(kerr.InvalidRequest, "topic %s is internal and cannot be created", t.Topic)
	}
	if err := CheckTopicName(t.Topic); err != nil {
		return nil, errorf(kerr.InvalidTopicException, "%v", err)
	}
	if c.image.Topic(t.Topic) != nil {
		return nil, errorf(kerr.TopicAlreadyExists, "topic %q already exists", t.Topic)
	}
	if isReservedName(t.Topic) {
		return nil, errorf(kerr.InvalidTopicException,
			"topic name %q is reserved for files in the log directories; choose another name", t.Topic)
	}
	if key, ok := collisionKey(t.Topic); ok && len(c.image.collidingNames[key]) > 0 {
		return nil, errorf(kerr.InvalidTopicException, "topic %q collides with the existing topic %q: "+
			"metrics replace '.' by '_'", t.Topic, c.image.collidingNames[key][0])
	}
	configs := map[string]string{}
	for i := range t.Configs {
		if t.Configs[i].Value == nil {
			return nil, errorf(kerr.InvalidConfig, "config %s of topic %q is null", t.Configs[i].Name, t.Topic)
		}
		configs[t.Configs[i].Name] = *t.Configs[i].Value
	}
	if err := c.configs.checkConfigRecords(topicConfigRecords(t.Topic, configs)); err != nil {
		return nil, err
	}
	return configs, c.configs.checkTopicConfigs(nil, configs)
}

// topicConfigRecords returns the records that set a topic's configs, ordered by name.
func topicConfigRecords(topic string, configs map[string]string) (records []Record) {
	for _, name := range slices.Sorted(maps.Keys(configs)) {
		records = append(records, configRecord(resource{ResourceTopic, topic}, name, configs[name]))
	}
	return records
}

// createdTopic returns the response for a topic that is created.
func (c *Controller) createdTopic(
	name string, id env.UUID, assignment [][]int32, configs map[string]string,
) kmsg.CreateTopicsResponseTopic {
	return kmsg.CreateTopicsResponseTopic{
		Topic:             name,
		TopicID:           id,
		NumPartitions:     int32(len(assignment)),
		ReplicationFactor: int16(len(assignment[0])),
		Configs:           c.settings.describeNewConfigs(configs),
	}
}
