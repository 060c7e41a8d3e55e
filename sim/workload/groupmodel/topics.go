package groupmodel

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// modelTopicNames are the topics of a modelClient. Those with a p are permanent. None has records.
var modelTopicNames = []string{"gm-p0", "gm-p1", "gm-v0", "gm-v1"}

func isPermanent(topic string) bool { return strings.HasPrefix(topic, "gm-p") }

// modelTopics is the state of the topics of a modelClient.
type modelTopics struct {
	existing []modelTopic
	deleted  []modelTopic // the last one
}

type modelTopic struct {
	name       string
	id         env.UUID
	partitions int32
}

// named returns the index of a topic in existing, or -1.
func (all *modelTopics) named(name string) int {
	return slices.IndexFunc(all.existing, func(t modelTopic) bool { return t.name == name })
}

// partitions returns those of all topics.
func (all *modelTopics) partitions() (list []kafka.Partition) {
	for _, t := range all.existing {
		for i := range t.partitions {
			list = append(list, kafka.Partition{Topic: t.name, TopicID: t.id, Index: i})
		}
	}
	return list
}

// nameOf returns the name of the topic with an id, which may be the one that was deleted last; "" if there is none.
func (all *modelTopics) nameOf(id env.UUID) string {
	for _, t := range slices.Concat(all.existing, all.deleted) {
		if t.id == id {
			return t.name
		}
	}
	return ""
}

// modelAdmin changes the topics and configs of a modelClient.
type modelAdmin struct {
	env      *client.Env
	link     *coordinatorLink
	topics   *modelTopics
	version  int64 // of the newest metadata that the client has seen
	isFrozen bool  // a change may arrive a second time, and so there are no further ones
}

// setConfigs sets the same configs for several resources. configs holds names and values in turn.
func (a *modelAdmin) setConfigs(kind kmsg.ConfigResourceType, names []string, configs ...string) {
	req := &kmsg.IncrementalAlterConfigsRequest{Version: 1}
	for _, name := range names {
		resource := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kind, ResourceName: name}
		for pair := range slices.Chunk(configs, 2) {
			resource.Configs = append(resource.Configs,
				kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: pair[0], Value: &pair[1]})
		}
		req.Resources = append(req.Resources, resource)
	}
	a.link.lastRequest = "IncrementalAlterConfigs"
	for {
		resp, err := a.link.call(a.env.RandomNode(), req)
		if err == nil && kafka.FirstErrorCode(resp) == 0 {
			return
		}
		a.link.sleep(client.RetryAfter)
	}
}

// changeMetadata repeats a request until a topic is as hasChanged requires, and returns the topic or nil.
func (a *modelAdmin) changeMetadata(req kmsg.Request, name string, hasChanged func(*meta.Topic) bool) *meta.Topic {
	a.link.lastRequest = kmsg.NameForKey(req.Key())
	for {
		resp, err := a.link.call(a.env.RandomNode(), req)
		a.isFrozen = a.isFrozen || err != nil || kafka.FirstErrorCode(resp) != 0
		for range 10 {
			im := a.env.World.NewestImage()
			if im != nil && im.Version() >= a.version && hasChanged(im.Topic(name)) {
				a.version = im.Version()
				a.link.disconnect()
				return im.Topic(name)
			}
			a.link.sleep(client.RetryAfter)
		}
		a.isFrozen = true
	}
}

func (a *modelAdmin) addTopic(name string, partitions int32) {
	minISR := strconv.Itoa(max(a.env.Conditions.Cluster.MinISR, 1))
	req := &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{{
		Topic: name, NumPartitions: partitions, ReplicationFactor: a.env.Conditions.Cluster.Replicas,
		Configs: []kmsg.CreateTopicsRequestTopicConfig{{Name: "min.insync.replicas", Value: &minISR}},
	}}}
	t := a.changeMetadata(req, name, func(t *meta.Topic) bool { return t != nil })
	a.topics.existing = append(a.topics.existing, modelTopic{name, t.ID, partitions})
}

func (a *modelAdmin) enlargeTopic(t *modelTopic) {
	count := t.partitions + 1 + a.env.World.Rand.Int32N(2)
	req := &kmsg.CreatePartitionsRequest{Version: 3, TimeoutMillis: 5000,
		Topics: []kmsg.CreatePartitionsRequestTopic{{Topic: t.name, Count: count}}}
	a.changeMetadata(req, t.name, func(t *meta.Topic) bool { return t != nil && len(t.Partitions) == int(count) })
	t.partitions = count
}

func (a *modelAdmin) removeTopic(at int) {
	t := a.topics.existing[at]
	req := &kmsg.DeleteTopicsRequest{Version: 6, TimeoutMillis: 5000,
		Topics: []kmsg.DeleteTopicsRequestTopic{{TopicID: t.id}}}
	a.changeMetadata(req, t.name, func(t *meta.Topic) bool { return t == nil })
	a.topics.existing = slices.Delete(a.topics.existing, at, at+1)
	a.topics.deleted = []modelTopic{t}
}

// setUp configures the groups, and creates the permanent topics. A barrier then proves that the coordinator has both.
func (c *modelClient) setUp() {
	ms := func(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
	c.metadata.setConfigs(kmsg.ConfigResourceTypeGroupConfig, c.unused,
		"consumer.session.timeout.ms", ms(workload.ModelTimeout),
		"consumer.heartbeat.interval.ms", ms(workload.ModelHeartbeat),
		"consumer.assignment.interval.ms", ms(c.model.AssignmentInterval))
	var configs []string
	if c.model.SmallBatches {
		configs = append(configs, "max.message.bytes", strconv.Itoa(workload.ModelBatchBytes))
	}
	if c.model.Compacts {
		configs = append(configs, "segment.ms", "300", "min.cleanable.dirty.ratio", "0.1", "delete.retention.ms", "200")
	}
	if configs != nil {
		c.link.lookUpCoordinator(c.link.barrierGroup, 0) // creates the topic
		c.metadata.setConfigs(kmsg.ConfigResourceTypeTopic, []string{meta.OffsetsTopic}, configs...)
	}
	c.metadata.addTopic(modelTopicNames[0], c.model.Partitions)
	c.metadata.addTopic(modelTopicNames[1], 1+c.World.Rand.Int32N(3))
}

// changeTopic creates, enlarges or deletes a topic, or replaces it by another of the same name. All groups follow.
func (c *modelClient) changeTopic() {
	if c.metadata.isFrozen || c.LosesMetadata() {
		return
	}
	name := world.OneOf(c.World.Rand, modelTopicNames[1:]...)
	switch at := c.topics.named(name); {
	case at < 0:
		c.metadata.addTopic(name, world.OneOf(c.World.Rand, 1, 2, 3, c.model.Partitions))
	case isPermanent(name) || c.OneIn(3):
		c.metadata.enlargeTopic(&c.topics.existing[at])
	default:
		c.metadata.removeTopic(at)
		for _, g := range c.groups {
			g.noteDeletedTopic(name)
		}
		if c.OneIn(2) && !c.metadata.isFrozen {
			c.metadata.addTopic(name, 1+c.World.Rand.Int32N(3))
		}
	}
	for _, g := range c.groups {
		c.awaitOffsetsOfDeletedTopic(g)
		c.changeGroup(g, func() {
			g.patternsDue = c.World.Now() + c.patternDelay()
			for _, m := range g.members {
				m.mustJoin = m.isClassic && !g.isConsumer // such members watch the metadata themselves
			}
		})
	}
}
