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

// CreateTopic creates a topic, retries until it exists, and calls done with its partitions.
func (e *Env) CreateTopic(name string, partitions int32, done func([]kafka.Partition)) {
	configs := slices.Concat(e.Params.TopicConfigs(e.Conditions.Cluster), e.flushConfigs(), e.Params.TieredConfigs())
	e.CreateTopicWith(name, partitions, configs, done)
}

// CreateTopicWith is createTopic with a configuration: names and values in turn.
func (e *Env) CreateTopicWith(name string, partitions int32, configs []string, done func([]kafka.Partition)) {
	again := func() { e.World.After(RetryAfter, func() { e.CreateTopicWith(name, partitions, configs, done) }) }
	e.Admin.TryCreateTopic(name, partitions, configs, func(ok bool) {
		if !ok {
			again()
			return
		}
		e.Admin.DescribeTopic(name, func(t *kmsg.MetadataResponseTopic) {
			if t == nil || len(t.Partitions) < int(partitions) {
				again() // the node that answered does not have the new metadata yet
				return
			}
			var all []kafka.Partition
			for p := range t.Partitions {
				all = append(all, kafka.Partition{Topic: name, TopicID: t.TopicID, Index: int32(p)})
			}
			done(all)
		})
	})
}

// flushConfigs returns names and values in turn. Records that are acknowledged before they are synced must survive a
// stop. After a crash of all nodes, none would be known to have them.
func (e *Env) flushConfigs() []string {
	n := e.Params.Formats.FlushMessages
	mayCrash := len(e.Plan) > 0 || e.Conditions.EndsUncleanly || e.Conditions.LosesQuorum || e.Params.IsLong()
	if n == 0 || e.Excuses(exemption.UnsyncedRecords, mayCrash) {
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

// TryCreateTopic creates a topic. configs holds names and values in turn.
func (a *Admin) TryCreateTopic(topic string, partitions int32, configs []string, done func(ok bool)) {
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
	a.Send(a.RandomNode(), req, false, func(resp kmsg.Response, err error) {
		ok := false
		if err != nil {
			a.History.Indeterminate(id, a.Now(), err.Error())
		} else if code := resp.(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode; code != 0 {
			a.History.Indeterminate(id, a.Now(), kafka.ErrorText(code, nil))
			ok = code == kerr.TopicAlreadyExists.Code
		} else {
			a.History.OK(id, a.Now())
			ok = true
		}
		done(ok)
	})
}

// DescribeTopic requests the metadata of a topic without creating it.
func (a *Admin) DescribeTopic(topic string, done func(*kmsg.MetadataResponseTopic)) {
	req := kmsg.NewPtrMetadataRequest()
	req.Version, req.AllowAutoTopicCreation = a.RandomVersion(req, 10), false // versions with topic ids
	t := kmsg.NewMetadataRequestTopic()
	t.Topic = &topic
	req.Topics = append(req.Topics, t)
	id := a.History.InvokeMetadata(a.Process, a.Now(), topic)
	a.Send(a.RandomNode(), req, false, func(resp kmsg.Response, err error) {
		if err != nil {
			a.History.Fail(id, a.Now(), err.Error())
			done(nil)
			return
		}
		got := resp.(*kmsg.MetadataResponse).Topics[0]
		switch got.ErrorCode {
		case 0, kerr.UnknownTopicOrPartition.Code:
			a.History.OKMetadata(id, a.Now(), got.ErrorCode == 0)
		default:
			a.History.Fail(id, a.Now(), kafka.ErrorText(got.ErrorCode, nil))
		}
		done(&got)
	})
}
