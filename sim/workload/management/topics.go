package management

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/record"
	"odradek/sim/exemption"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// The properties of a topic are its configs and these. Replicas are known only if a request has named them.
const (
	partitionsProperty = "partitions"
	factorProperty     = "replication factor" // of partition 0, until it is reassigned
	replicasProperty   = "replicas of %d"     // the target of a reassignment, which comes first while it is in progress
)

// managedTopicPrefixes begin the names of the two topics that exist at a time.
var managedTopicPrefixes = [2]string{"managed.a", "managed.b"}

func (m *management) topic(prefix string) *managed { return m.object(prefix, describeManagedTopic) }

func (m *management) randomTopic() *managed {
	return m.topic(world.OneOf(m.World.Rand, managedTopicPrefixes[:]...))
}

// placementErrors occur while brokers are fenced or not registered.
var placementErrors = []int16{kerr.InvalidReplicationFactor.Code, kerr.InvalidReplicaAssignment.Code}

// drawFactor returns a replication factor. Topics with fewer replicas than the others would keep nodes from losing
// storage.
func (m *management) drawFactor() int {
	least := 1
	if m.Exempts(exemption.LossBudget, !m.Conditions.KeepsStorage()) {
		least = int(m.Conditions.Cluster.Replicas)
	}
	return least + m.World.Rand.IntN(len(m.Nodes)-least+1)
}

// changeTopics creates, enlarges or deletes one or two topics, whether they exist or not.
func (m *management) changeTopics(s *client.Session) {
	prefixes := m.someOf(managedTopicPrefixes[0], managedTopicPrefixes[1])
	changes := kafka.MapEach(prefixes, func(prefix string) *objectChange { return newChange(m.topic(prefix)) })
	newRequest := world.OneOf(m.World.Rand, m.createTopics, m.createPartitions, m.createPartitions, m.deleteTopics)
	if len(changes[0].want) == 0 && !m.OneIn(6) {
		newRequest = m.createTopics
	}
	m.apply(s, newRequest(changes), changes)
}

func (m *management) createTopics(changes []*objectChange) kmsg.Request {
	req := &kmsg.CreateTopicsRequest{TimeoutMillis: kafka.ProbeTimeout, ValidateOnly: m.OneIn(5)}
	req.Version = m.RandomVersion(req, 0)
	for _, c := range changes {
		partitions, factor := 1+m.World.Rand.IntN(2), m.drawFactor()
		t := kmsg.CreateTopicsRequestTopic{Topic: c.name, NumPartitions: int32(partitions),
			ReplicationFactor: int16(factor)}
		c.next = properties{partitionsProperty: strconv.Itoa(partitions), factorProperty: strconv.Itoa(factor)}
		c.tolerated = placementErrors
		if m.OneIn(2) {
			t.NumPartitions, t.ReplicationFactor = -1, -1
			for _, i := range m.World.Rand.Perm(partitions) {
				x := kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(i),
					Replicas: m.assign(c, i, factor)}
				t.ReplicaAssignment = append(t.ReplicaAssignment, x)
			}
		}
		if m.OneIn(2) {
			key := world.OneOf(m.World.Rand, topicConfigs.keys...)
			c.next[key.name] = world.OneOf(m.World.Rand, key.values...)
			t.Configs = []kmsg.CreateTopicsRequestTopicConfig{{Name: key.name, Value: new(c.next[key.name])}}
		}
		switch {
		case len(c.want) > 0 && len(changes) == 1 && m.OneIn(2):
			t.Topic, c.code = strings.ReplaceAll(t.Topic, ".", "_"), kerr.InvalidTopicException.Code
			req.ValidateOnly = true
		case len(c.want) > 0:
			c.code = kerr.TopicAlreadyExists.Code
		case m.OneIn(5):
			c.code = m.spoilTopic(&t).Code
		}
		req.Topics = append(req.Topics, t)
	}
	return req
}

// assign draws the replicas of a partition, and notes them in the change.
func (m *management) assign(c *objectChange, partition, factor int) []int32 {
	replicas := kafka.RandomNodeIDs(m.World.Rand, len(m.Nodes), factor)
	c.next[fmt.Sprintf(replicasProperty, partition)] = fmt.Sprint(replicas)
	return replicas
}

// spoilTopic makes a new topic invalid, and returns the error for it.
func (m *management) spoilTopic(t *kmsg.CreateTopicsRequestTopic) *kerr.Error {
	n := m.World.Rand.IntN(5)
	switch {
	case n == 0:
		t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: "retention.ms", Value: new("soon")})
		return kerr.InvalidConfig
	case t.ReplicaAssignment == nil && n <= 2:
		t.NumPartitions = 0
		return kerr.InvalidPartitions
	case t.ReplicaAssignment == nil:
		t.ReplicationFactor = world.OneOf(m.World.Rand, 0, int16(len(m.Nodes)+1))
		return kerr.InvalidReplicationFactor
	case n == 1:
		t.NumPartitions = 1
		return kerr.InvalidRequest
	case n == 2:
		t.ReplicaAssignment[0].Partition = kafka.MissingID
	default:
		t.ReplicaAssignment[0].Replicas = m.spoilReplicas(t.ReplicaAssignment[0].Replicas)
	}
	return kerr.InvalidReplicaAssignment
}

// spoilReplicas returns a list that is empty, has a broker twice, or has a node that is no broker.
func (m *management) spoilReplicas(replicas []int32) []int32 {
	noBroker := int32(len(m.Nodes) + 1)
	return world.OneOf(m.World.Rand,
		[]int32{}, append([]int32{noBroker}, replicas[1:]...), append(replicas, replicas[0]))
}

func (m *management) createPartitions(changes []*objectChange) kmsg.Request {
	req := &kmsg.CreatePartitionsRequest{TimeoutMillis: kafka.ProbeTimeout, ValidateOnly: m.OneIn(4)}
	req.Version = m.RandomVersion(req, 0)
	for _, c := range changes {
		before, _ := strconv.Atoi(c.want[partitionsProperty])
		factor, _ := strconv.Atoi(c.want[factorProperty])
		count := min(before+world.OneOf(m.World.Rand, -1, 0, 1, 1, 2), 4)
		t := kmsg.CreatePartitionsRequestTopic{Topic: c.name, Count: int32(count)}
		c.next[partitionsProperty], c.tolerated = strconv.Itoa(count), placementErrors
		switch {
		case before == 0:
			c.code = kerr.UnknownTopicOrPartition.Code
		case count <= before:
			c.code = kerr.InvalidPartitions.Code
		case factor > 0 && m.OneIn(2):
			for i := before; i < count; i++ {
				t.Assignment = append(t.Assignment,
					kmsg.CreatePartitionsRequestTopicAssignment{Replicas: m.assign(c, i, factor)})
			}
			if m.OneIn(4) {
				t.Count, c.code = t.Count+1, kerr.InvalidReplicaAssignment.Code
			}
		}
		req.Topics = append(req.Topics, t)
	}
	return req
}

// deleteTopics names topics, or uses their ids. A topic that is named twice must stay.
func (m *management) deleteTopics(changes []*objectChange) kmsg.Request {
	req := &kmsg.DeleteTopicsRequest{TimeoutMillis: kafka.ProbeTimeout}
	req.Version = m.RandomVersion(req, world.OneOf[int16](m.World.Rand, 0, 6))
	im := m.CommittedImage()
	for _, c := range changes {
		t := kmsg.DeleteTopicsRequestTopic{Topic: &c.name}
		c.next = properties{}
		switch {
		case len(c.want) == 0:
			c.code = kerr.UnknownTopicOrPartition.Code
		case m.OneIn(6) && len(changes) == 1:
			c.code = kerr.InvalidRequest.Code
			req.TopicNames, req.Topics = append(req.TopicNames, c.name), append(req.Topics, t)
		case im != nil && im.HasTopic(c.name) && m.OneIn(2):
			t = kmsg.DeleteTopicsRequestTopic{TopicID: im.Topic(c.name).ID}
		}
		req.TopicNames, req.Topics = append(req.TopicNames, c.name), append(req.Topics, t)
	}
	return req
}

// describeManagedTopic requests the partitions and the configs of a topic.
func describeManagedTopic(s *client.Session, o *managed) properties {
	req := &kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &o.name}}}
	req.Version = s.RandomVersion(req, 4)
	resp := s.Call(req)
	t := resp.(*kmsg.MetadataResponse).Topics[0]
	if len(t.Partitions) == 0 {
		return properties{}
	}
	got := topicConfigs.describe(s, o)
	maps.Copy(got, partitionProperties(t.Partitions, o.want))
	if t.Partitions[0].Leader == int32(s.Conn.Node.Index()+1) && !s.MayLoseOwnTopics() {
		probeMessageLimit(s, o)
	}
	return got
}

// partitionProperties returns those properties of partitions that the model has.
func partitionProperties(partitions []kmsg.MetadataResponseTopicPartition, want properties) properties {
	got := properties{partitionsProperty: strconv.Itoa(len(partitions))}
	if want[factorProperty] != "" {
		got[factorProperty] = strconv.Itoa(len(partitions[0].Replicas))
	}
	for i, p := range partitions {
		key := fmt.Sprintf(replicasProperty, i)
		count := len(strings.Fields(want[key]))
		if i > 0 || want[factorProperty] != "" { // it was not reassigned
			count = len(p.Replicas)
		}
		if want[key] != "" {
			got[key] = fmt.Sprint(p.Replicas[:min(count, len(p.Replicas))])
		}
	}
	return got
}

// probeMessageLimit writes a record. The partition must enforce the max.message.bytes that the topic has now.
func probeMessageLimit(s *client.Session, o *managed) {
	r := record.Record{Timestamp: s.WallClock(), Value: make([]byte, 200)}
	batch := kafka.BuildBatch(record.NewBuilder(nil), []record.Record{r})
	req := &kmsg.ProduceRequest{
		Version:       9,
		Acks:          -1,
		TimeoutMillis: kafka.ProbeTimeout,
		Topics: []kmsg.ProduceRequestTopic{
			{Topic: o.name, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}}},
		},
	}
	resp := s.Call(req)
	code, limit := resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode, o.want["max.message.bytes"]
	if (code == 0 && limit == smallMessageLimit) ||
		(code == kerr.MessageTooLarge.Code && limit != smallMessageLimit) {
		s.ReportError("admin-state: %d bytes got error %d in %s, whose limit is %q",
			len(batch), code, o.name, limit)
	}
}

// moveReplicas reassigns partition 0 of a topic, also to another number of replicas. It then lists the reassignment,
// and cancels it or has the preferred leader elected.
func (m *management) moveReplicas(s *client.Session) {
	c := newChange(m.randomTopic())
	if len(c.want) == 0 && !m.OneIn(8) {
		m.changeTopics(s)
		return
	}
	target := m.assign(c, 0, m.drawFactor())
	delete(c.next, factorProperty)
	req := kafka.ReassignmentOf(kafka.Partition{Topic: c.name}, target)
	req.Version, req.AllowReplicationFactorChange = m.RandomVersion(req, 0), true
	c.tolerated = placementErrors[1:]
	switch factor := c.want[factorProperty]; {
	case len(c.want) == 0:
		c.code = kerr.UnknownTopicOrPartition.Code
	case m.OneIn(8):
		req.Topics[0].Partitions[0].Replicas, c.code = m.spoilReplicas(target), kerr.InvalidReplicaAssignment.Code
	case req.Version > 0 && factor != "" && m.OneIn(3):
		req.AllowReplicationFactorChange = false
		if factor != strconv.Itoa(len(target)) {
			c.code = kerr.InvalidReplicationFactor.Code
		}
	}
	m.apply(s, req, []*objectChange{c})
	if !c.isUncertain && len(c.want) > 0 {
		m.listReassignment(s, c.managed)
	}
}

// listReassignment checks the reassignment of partition 0, if one is in progress.
func (m *management) listReassignment(s *client.Session, o *managed) {
	req := &kmsg.ListPartitionReassignmentsRequest{TimeoutMillis: kafka.ProbeTimeout}
	if m.OneIn(2) {
		req.Topics = []kmsg.ListPartitionReassignmentsRequestTopic{{Topic: o.name,
			Partitions: []int32{0, 1, kafka.MissingID}}}
	}
	s.CatchUp()
	resp := s.Call(req)
	topics := resp.(*kmsg.ListPartitionReassignmentsResponse).Topics
	at := slices.IndexFunc(topics, func(t kmsg.ListPartitionReassignmentsResponseTopic) bool {
		return t.Topic == o.name
	})
	if at < 0 {
		m.electPreferred(s, o)
		return
	}
	p, want := topics[at].Partitions[0], o.want[fmt.Sprintf(replicasProperty, 0)]
	target := kafka.Without(p.Replicas, p.RemovingReplicas)
	if (want != "" && fmt.Sprint(target) != want) || len(kafka.Without(p.AddingReplicas, target)) > 0 {
		m.ReportError("admin-state: %s is reassigned to %s, but is listed as %s", o.name, want, kafka.AsJSON(p))
	}
	if !m.OneIn(4) {
		m.cancelReassignment(s, o, kafka.Without(p.Replicas, p.AddingReplicas))
	}
}

// cancelReassignment must restore the original replicas, unless the reassignment is complete or too few of them are
// in sync.
func (m *management) cancelReassignment(s *client.Session, o *managed, original []int32) {
	c := newChange(o)
	c.next[fmt.Sprintf(replicasProperty, 0)] = fmt.Sprint(original)
	c.tolerated = []int16{kerr.NoReassignmentInProgress.Code, kerr.InvalidReplicaAssignment.Code}
	m.apply(s, kafka.ReassignmentOf(kafka.Partition{Topic: o.name}, nil), []*objectChange{c})
}

// electPreferred has the first replica of partition 0 elected. It must lead, unless another change has followed.
func (m *management) electPreferred(s *client.Session, o *managed) {
	req := &kmsg.ElectLeadersRequest{TimeoutMillis: kafka.ProbeTimeout}
	req.Version = m.RandomVersion(req, 0)
	if m.OneIn(4) {
		s.Call(req) // for all partitions
		return
	}
	req.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: o.name, Partitions: []int32{0, kafka.MissingID}}}
	before := m.firstPartition(s, o)
	resp := s.Call(req)
	results, after := resp.(*kmsg.ElectLeadersResponse).Topics[0].Partitions, m.firstPartition(s, o)
	if slices.Contains(kafka.UndecidedCodes, results[0].ErrorCode) {
		return
	}
	changes := after.PartitionEpoch - before.PartitionEpoch
	mustLead := (results[0].ErrorCode == 0 && changes <= 1) ||
		(results[0].ErrorCode == kerr.ElectionNotNeeded.Code && changes == 0)
	if (mustLead && after.Leader != after.Replicas[0]) || results[1].ErrorCode != kerr.UnknownTopicOrPartition.Code {
		m.ReportError("admin-change: %s-0 has leader %d of %v after %s",
			o.name, after.Leader, after.Replicas, kafka.AsJSON(resp))
	}
}

// firstPartition returns the committed state of partition 0 of a topic. The session fails if no running node has it.
func (m *management) firstPartition(s *client.Session, o *managed) meta.Partition {
	im := m.CommittedImage()
	if im == nil || !im.HasTopic(o.name) {
		s.Fail()
	}
	return *im.Topic(o.name).Partition(0)
}
