package acls

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// produce writes records if they may be written and cannot be lost. Their offsets show that no denied one was written.
func (p *accessProbe) produce() kmsg.Request {
	p.version = max(p.version, 3)
	req := &kmsg.ProduceRequest{Acks: -1, TimeoutMillis: kafka.ProbeTimeout}
	build := record.NewBuilder(nil)
	if p.World.Rand.IntN(3) == 0 {
		build.Transactional, build.ProducerID, build.ProducerEpoch, build.BaseSequence = true, kafka.MissingID, 0, 0
		req.TransactionID = new(p.requireOne(opWrite, txnType))
	}
	batch := kafka.BuildBatch(build, []record.Record{{Timestamp: p.WallClock(), Value: []byte("x")}})
	partition := kmsg.ProduceRequestTopicPartition{Records: batch}
	if build.Transactional || p.MayLoseOwnTopics() {
		partition.Partition = kafka.MissingID
	}
	for _, name := range p.requireEach(opWrite, topicType, p.topicsByID(13)) {
		req.Topics = append(req.Topics, kmsg.ProduceRequestTopic{
			Topic: name, TopicID: p.topicIDs[name], Partitions: []kmsg.ProduceRequestTopicPartition{partition},
		})
		if partition.Partition == 0 && p.denials[aclResource{topicType, name}] == 0 {
			p.produced[name]++
		}
	}
	p.checkMore = func(resp kmsg.Response) {
		for _, t := range resp.(*kmsg.ProduceResponse).Topics {
			if got := t.Partitions[0]; got.ErrorCode == 0 && t.Topic != "" && got.BaseOffset >= p.produced[t.Topic] {
				p.fault("%s has offset %d after %d allowed records", t.Topic, got.BaseOffset, p.produced[t.Topic])
			}
		}
	}
	return req
}

// fetch reads as a consumer, with or without a session, or as a replica.
func (p *accessProbe) fetch() kmsg.Request {
	req := kmsg.NewPtrFetchRequest()
	req.MaxBytes, req.SessionEpoch = 1000, world.OneOf[int32](p.World.Rand, -1, -1, 0)
	partition := kmsg.NewFetchRequestTopicPartition()
	partition.PartitionMaxBytes = 100
	for _, name := range p.requireEach(opRead, topicType, p.topicsByID(13)) {
		req.Topics = append(req.Topics, kmsg.FetchRequestTopic{
			Topic: name, TopicID: p.topicIDs[name], Partitions: []kmsg.FetchRequestTopicPartition{partition},
		})
	}
	if p.World.Rand.IntN(3) > 0 {
		return req
	}
	req.ReplicaID, req.SessionEpoch = kafka.MissingID, -1
	if p.version >= 15 {
		req.ReplicaState.ID = kafka.MissingID
	}
	for _, r := range p.required {
		p.denials[r] = denialCodes[topicType]
	}
	p.unlessCluster(opClusterAction)
	return req
}

func (p *accessProbe) listOffsets() kmsg.Request {
	req := &kmsg.ListOffsetsRequest{ReplicaID: world.OneOf[int32](p.World.Rand, -1, -1, -2, kafka.MissingID)}
	partitions := []kmsg.ListOffsetsRequestTopicPartition{{CurrentLeaderEpoch: -1, Timestamp: -1}}
	for _, name := range p.requireEach(opDescribe, topicType, probedNames) {
		req.Topics = append(req.Topics, kmsg.ListOffsetsRequestTopic{Topic: name, Partitions: partitions})
	}
	return req
}

// deleteRecords deletes the records before offset 0.
func (p *accessProbe) deleteRecords() kmsg.Request {
	req := &kmsg.DeleteRecordsRequest{TimeoutMillis: kafka.ProbeTimeout}
	partitions := []kmsg.DeleteRecordsRequestTopicPartition{{}}
	for _, name := range p.requireEach(opDelete, topicType, probedNames) {
		req.Topics = append(req.Topics, kmsg.DeleteRecordsRequestTopic{Topic: name, Partitions: partitions})
	}
	return req
}

func (p *accessProbe) offsetForLeaderEpoch() kmsg.Request {
	req := &kmsg.OffsetForLeaderEpochRequest{ReplicaID: world.OneOf[int32](p.World.Rand, -1, kafka.MissingID)}
	partitions := []kmsg.OffsetForLeaderEpochRequestTopicPartition{{CurrentLeaderEpoch: -1}}
	for _, name := range p.requireEach(opDescribe, topicType, probedNames) {
		req.Topics = append(req.Topics, kmsg.OffsetForLeaderEpochRequestTopic{Topic: name, Partitions: partitions})
	}
	p.unlessCluster(opClusterAction)
	return req
}

func (p *accessProbe) describeProducers() kmsg.Request {
	req := &kmsg.DescribeProducersRequest{}
	for _, name := range p.requireEach(opRead, topicType, p.readableNames(topicType)) {
		req.Topics = append(req.Topics, kmsg.DescribeProducersRequestTopic{Topic: name, Partitions: []int32{0}})
	}
	return req
}

// expectAllTopics expects a list of the topics that the client may describe.
func (p *accessProbe) expectAllTopics() {
	p.isFiltered = true
	for _, name := range slices.Concat(probedTopics, p.TopicNames) {
		if r := (aclResource{topicType, name}); p.allows(opDescribe, r) {
			p.expect(r, 0)
		}
	}
}

// metadata requests all topics, or some by id or name. It lets only topics be created that must not be.
func (p *accessProbe) metadata() kmsg.Request {
	req := &kmsg.MetadataRequest{IncludeClusterAuthorizedOperations: true}
	req.IncludeTopicAuthorizedOperations = p.World.Rand.IntN(2) == 0
	switch n := p.World.Rand.IntN(4); {
	case n == 0:
		p.expectAllTopics()
	case n == 1:
		p.version = 12 + int16(p.World.Rand.IntN(2))
		for _, name := range p.requireEach(opDescribe, topicType, probedTopics) {
			req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{TopicID: p.topicIDs[name]})
		}
	default:
		req.AllowAutoTopicCreation = n == 2 || p.version < 4
		candidates := slices.DeleteFunc(slices.Clone(probedNames), func(name string) bool {
			r := aclResource{topicType, name}
			mayCreate := p.allows(opDescribe, r) && (p.allows(opCreate, r) || p.allows(opCreate, clusterResource))
			return req.AllowAutoTopicCreation && mayCreate && slices.Contains(missingNames, name)
		})
		for _, name := range p.requireEach(opDescribe, topicType, candidates) {
			req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
			if req.AllowAutoTopicCreation && slices.Contains(missingNames, name) {
				p.denials[aclResource{topicType, name}] = denialCodes[topicType]
			}
		}
	}
	return req
}

// describeTopicPartitions also requests short pages, whose cursors name a topic.
func (p *accessProbe) describeTopicPartitions() kmsg.Request {
	req := &kmsg.DescribeTopicPartitionsRequest{ResponsePartitionLimit: 2000}
	p.checkMore = func(resp kmsg.Response) {
		if resp.(*kmsg.DescribeTopicPartitionsResponse).NextCursor != nil {
			p.required = nil
		}
	}
	switch p.World.Rand.IntN(3) {
	case 0:
		p.expectAllTopics()
	case 1:
		p.isFiltered, req.ResponsePartitionLimit = true, 1
	default:
		for _, name := range p.requireEach(opDescribe, topicType, probedNames) {
			req.Topics = append(req.Topics, kmsg.DescribeTopicPartitionsRequestTopic{Topic: name})
		}
	}
	return req
}

// createTopics only validates, unless all topics are denied.
func (p *accessProbe) createTopics() kmsg.Request {
	req := &kmsg.CreateTopicsRequest{TimeoutMillis: kafka.ProbeTimeout}
	for _, name := range p.requireEach(opCreate, topicType, probedNames) {
		t := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: 1, ReplicationFactor: 1}
		req.Topics = append(req.Topics, t)
	}
	p.unlessCluster(opCreate)
	req.ValidateOnly = slices.ContainsFunc(p.required, func(r aclResource) bool { return p.denials[r] == 0 })
	p.checkMore = func(resp kmsg.Response) {
		for _, t := range resp.(*kmsg.CreateTopicsResponse).Topics {
			want := p.denial(opDescribeConfigs, aclResource{topicType, t.Topic})
			isWrong := t.ConfigErrorCode != want || (len(t.Configs) == 0) != (want != 0)
			if t.ErrorCode == 0 && p.version >= 5 && isWrong {
				p.fault("%s has %d configs with error %d, not %d", t.Topic, len(t.Configs), t.ConfigErrorCode, want)
			}
		}
	}
	return req
}

// deleteTopics names existing topics only if they must not be deleted. A client that may describe a missing one is
// not denied.
func (p *accessProbe) deleteTopics() kmsg.Request {
	req := &kmsg.DeleteTopicsRequest{TimeoutMillis: kafka.ProbeTimeout}
	candidates := slices.DeleteFunc(slices.Clone(probedNames), func(name string) bool {
		mayDelete := p.allows(opDelete, clusterResource) || p.allows(opDelete, aclResource{topicType, name})
		return mayDelete && slices.Contains(probedTopics, name)
	})
	for _, name := range p.requireEach(opDescribe, topicType, candidates) {
		t := kmsg.DeleteTopicsRequestTopic{Topic: &name}
		if slices.Contains(probedTopics, name) {
			p.denials[aclResource{topicType, name}] = denialCodes[topicType]
			t = world.OneOf(p.World.Rand, t, kmsg.DeleteTopicsRequestTopic{TopicID: p.topicIDs[name]})
		}
		req.TopicNames, req.Topics = append(req.TopicNames, name), append(req.Topics, t)
	}
	p.unlessCluster(opDelete)
	return req
}

// createPartitions requests as many partitions as there are.
func (p *accessProbe) createPartitions() kmsg.Request {
	req := &kmsg.CreatePartitionsRequest{TimeoutMillis: kafka.ProbeTimeout}
	for _, name := range p.requireEach(opAlter, topicType, probedNames) {
		req.Topics = append(req.Topics, kmsg.CreatePartitionsRequestTopic{Topic: name, Count: 1})
	}
	return req
}

// configName is a resource with configs.
type configName struct {
	kind kmsg.ConfigResourceType
	name string
}

// requireConfigs draws resources of all types, and requires a permission on each.
func (p *accessProbe) requireConfigs(op kmsg.ACLOperation, clusterKinds ...kmsg.ConfigResourceType) (all []configName) {
	for _, name := range p.requireEach(op, topicType, probedNames) {
		all = append(all, configName{kmsg.ConfigResourceTypeTopic, name})
	}
	for _, name := range p.requireEach(op, groupType, probedNames) {
		all = append(all, configName{kmsg.ConfigResourceTypeGroupConfig, name})
	}
	p.expect(clusterResource, p.denial(op, clusterResource))
	all = append(all, configName{world.OneOf(p.World.Rand, clusterKinds...), strconv.Itoa(p.conn.Node.Index() + 1)})
	p.World.Rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// clusterConfigKinds are the resources with configs that belong to the cluster.
var clusterConfigKinds = []kmsg.ConfigResourceType{
	kmsg.ConfigResourceTypeBroker, kmsg.ConfigResourceTypeClientMetrics, kmsg.ConfigResourceTypeBrokerLogger,
}

// describeConfigs at times repeats the resources, because large requests take another path.
func (p *accessProbe) describeConfigs() kmsg.Request {
	req := &kmsg.DescribeConfigsRequest{}
	for range world.OneOf(p.World.Rand, 1, 1, 1, 4) {
		for _, r := range p.requireConfigs(opDescribeConfigs, clusterConfigKinds...) {
			req.Resources = append(req.Resources, kmsg.DescribeConfigsRequestResource{
				ResourceType: r.kind, ResourceName: r.name,
				ConfigNames: []string{"retention.ms", "log.retention.ms", "share.isolation.level", "root", "metrics"},
			})
		}
	}
	return req
}

// deadLetterConfig names the topic to which brokers write for a group (KIP-1191).
const deadLetterConfig = "errors.deadletterqueue.topic.name"

// requireDeadLetters returns at times a topic for the dead letters of a group. It needs WRITE.
func (p *accessProbe) requireDeadLetters(c configName) *string {
	if c.kind != kmsg.ConfigResourceTypeGroupConfig || p.World.Rand.IntN(2) == 0 {
		return nil
	}
	group, topic := aclResource{groupType, c.name}, world.OneOf(p.World.Rand, probedNames...)
	p.denials[group] = cmp.Or(p.denials[group], p.denial(opWrite, aclResource{topicType, topic}))
	return &topic
}

func (p *accessProbe) alterConfigs() kmsg.Request {
	req := &kmsg.AlterConfigsRequest{ValidateOnly: true}
	for _, r := range p.requireConfigs(opAlterConfigs, clusterConfigKinds[:2]...) {
		x := kmsg.AlterConfigsRequestResource{ResourceType: r.kind, ResourceName: r.name}
		if topic := p.requireDeadLetters(r); topic != nil {
			x.Configs = append(x.Configs, kmsg.AlterConfigsRequestResourceConfig{Name: deadLetterConfig, Value: topic})
		}
		req.Resources = append(req.Resources, x)
	}
	return req
}

func (p *accessProbe) incrementalAlterConfigs() kmsg.Request {
	req := &kmsg.IncrementalAlterConfigsRequest{ValidateOnly: true}
	for _, r := range p.requireConfigs(opAlterConfigs, clusterConfigKinds...) {
		x := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: r.kind, ResourceName: r.name}
		if topic := p.requireDeadLetters(r); topic != nil {
			x.Configs = []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: deadLetterConfig, Value: topic}}
		}
		req.Resources = append(req.Resources, x)
	}
	return req
}
