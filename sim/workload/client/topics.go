package client

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/exemption"
	"odradek/sim/workload"
	"odradek/sim/workload/kafka"
)

// Topics are the topics of a run. A workload adds its own when it creates them.
type Topics struct {
	TopicNames    []string          // of the topics that all workloads share
	Partitions    []kafka.Partition // of those topics
	OwnTopics     []string          // of single workloads
	TxnTopics     []string          // to which transactions write
	TxnPartitions []kafka.Partition // of those topics
	Compacted     []kafka.Partition // of the compacted topic; nil: there is none
	Queue         []kafka.Partition // of the share group; nil: there is none
}

// AllTopics returns the topics of all clients.
func (t *Topics) AllTopics() []string {
	all := slices.Concat(t.TopicNames, t.OwnTopics, t.TxnTopics)
	if t.Compacted != nil {
		all = append(all, workload.CompactedTopic)
	}
	return all
}

// RandomPartitions returns a random choice of partitions, at least one.
func (e *Env) RandomPartitions() []kafka.Partition {
	var some []kafka.Partition
	for _, t := range e.Partitions {
		if e.World.Rand.IntN(3) > 0 {
			some = append(some, t)
		}
	}
	if len(some) == 0 {
		some = append(some, e.Partitions[e.World.Rand.IntN(len(e.Partitions))])
	}
	return some
}

// CreateTopic creates a topic, retries until it exists, and returns its partitions.
func (e *Env) CreateTopic(s *Script, name string, partitions int32) []kafka.Partition {
	configs := slices.Concat(e.Params.TopicConfigs(e.Conditions.Cluster), e.flushConfigs(), e.Params.TieredConfigs())
	return e.CreateTopicWith(s, name, partitions, configs)
}

// CreateTopicWith is createTopic with a configuration: names and values in turn.
func (e *Env) CreateTopicWith(s *Script, name string, partitions int32, configs []string) (all []kafka.Partition) {
	for ; ; s.SleepFor(RetryAfter) {
		if !e.Admin.TryCreateTopic(s, name, partitions, configs) {
			continue
		}
		t := e.Admin.DescribeTopic(s, name)
		if t == nil || len(t.Partitions) < int(partitions) {
			continue // the node that answered does not have the new metadata yet
		}
		for p := range t.Partitions {
			all = append(all, kafka.Partition{Topic: name, TopicID: t.TopicID, Index: int32(p)})
		}
		return all
	}
}

// flushConfigs returns names and values in turn. Records that are acknowledged before they are synced must survive a
// stop. After a crash of all nodes, none would be known to have them.
func (e *Env) flushConfigs() []string {
	n := e.Params.Formats.FlushMessages
	mayCrash := len(e.Plan) > 0 || e.Conditions.EndsUncleanly || e.Conditions.LosesQuorum || e.Params.IsLong() ||
		e.Params.HasRestores() || e.Params.HasAdoption()
	if n == 0 || e.Exempts(exemption.UnsyncedRecords, mayCrash) {
		return nil
	}
	return []string{"flush.messages", strconv.Itoa(n), "flush.ms", "300"}
}

// Admin is a client that creates and describes topics, and records that in the history.
type Admin struct {
	*Client
	Process int32
}

// NewAdmin returns a new client with the id "admin".
func (e *Env) NewAdmin() *Admin { return &Admin{e.NewClient("admin"), e.NewProcess()} }

// TryCreateTopic sends one request for a topic, and reports whether it exists. configs holds names and values in turn.
func (a *Admin) TryCreateTopic(s *Script, topic string, partitions int32, configs []string) bool {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version, req.TimeoutMillis = a.RandomVersion(req, 0), 5000
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = topic, partitions, a.Conditions.Cluster.Replicas
	for i := 0; i < len(configs); i += 2 {
		c := kmsg.NewCreateTopicsRequestTopicConfig()
		c.Name, c.Value = configs[i], &configs[i+1]
		t.Configs = append(t.Configs, c)
	}
	req.Topics = append(req.Topics, t)
	id := a.History.InvokeCreateTopic(a.Process, a.Now(), topic, partitions)
	resp, err := s.Call(a.Client, a.RandomNode(), req)
	if err != nil {
		a.History.Indeterminate(id, a.Now(), err.Error())
		return false
	}
	if code := resp.(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode; code != 0 {
		a.History.Indeterminate(id, a.Now(), kafka.ErrorText(code, nil))
		return code == kerr.TopicAlreadyExists.Code
	}
	a.History.OK(id, a.Now())
	return true
}

// DescribeTopic requests the metadata of a topic without creating it. It returns nil if there is no response.
func (a *Admin) DescribeTopic(s *Script, topic string) *kmsg.MetadataResponseTopic {
	req := kmsg.NewPtrMetadataRequest()
	req.Version, req.AllowAutoTopicCreation = a.RandomVersion(req, 10), false // versions with topic ids
	t := kmsg.NewMetadataRequestTopic()
	t.Topic = &topic
	req.Topics = append(req.Topics, t)
	id := a.History.InvokeMetadata(a.Process, a.Now(), topic)
	resp, err := s.Call(a.Client, a.RandomNode(), req)
	if err != nil {
		a.History.Fail(id, a.Now(), err.Error())
		return nil
	}
	got := resp.(*kmsg.MetadataResponse).Topics[0]
	switch got.ErrorCode {
	case 0, kerr.UnknownTopicOrPartition.Code:
		a.History.OKMetadata(id, a.Now(), got.ErrorCode == 0)
	default:
		a.History.Fail(id, a.Now(), kafka.ErrorText(got.ErrorCode, nil))
	}
	return &got
}
