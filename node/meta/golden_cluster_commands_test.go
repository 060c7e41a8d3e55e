package meta

import (
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// commands are the commands of golden scripts.
var commands = map[string]func(*goldenCluster, arguments) []Record{
	"register":   (*goldenCluster).doRegister,
	"beat":       (*goldenCluster).doHeartbeat,
	"pass":       (*goldenCluster).doAdvanceTime,
	"expire":     (*goldenCluster).doExpire,
	"topic":      (*goldenCluster).doTopic,
	"alter":      (*goldenCluster).doAlter,
	"elect":      (*goldenCluster).doElect,
	"reassign":   (*goldenCluster).doReassign,
	"list":       (*goldenCluster).doList,
	"lost":       (*goldenCluster).doReplicaLost,
	"unregister": (*goldenCluster).doUnregister,
	"config":     (*goldenCluster).doConfig,
	"feature":    (*goldenCluster).doFeature,
	"balance":    (*goldenCluster).doBalance,
	"take-over":  (*goldenCluster).doReplaceController,
	"assign":     (*goldenCluster).doAssign,
}

// testDir returns the id of the n-th directory of a broker.
func testDir(broker int32, n int64) env.UUID { return env.UUID{0: 9, 14: byte(broker), 15: byte(n)} }

// register 1 [process=2] [dirs=1,2] [untrusted=1]
func (s *goldenCluster) doRegister(a arguments) []Record {
	id := a.brokerID(0)
	named := func(name, otherwise string) (dirs []env.UUID) {
		list, ok := a.get(name)
		list += otherwise
		if ok {
			list, _ = a.get(name)
		}
		for _, n := range parseIDs("0," + list)[1:] {
			dirs = append(dirs, testDir(id, int64(n)))
		}
		return dirs
	}
	req := registrationRequest(id, named("dirs", "1")...)
	req.IncarnationID = env.UUID{15: byte(a.number("process", 1))}
	if level, ok := a.get("metadata.version"); ok {
		req.Features[2].MaxSupportedVersion = int16(parseIDs(level)[0])
	}
	var untrustedDirs []env.UUID
	if _, ok := a.get("untrusted"); ok {
		untrustedDirs = named("untrusted", "")
	}
	UntrustedStorage{Dirs: untrustedDirs}.AddTo(req)
	records, resp := s.c.RegisterBroker(s.now, req, s.image.Version()+1)
	s.setResponse(resp.ErrorCode)
	if resp.ErrorCode == 0 {
		s.response = fmt.Sprint("ok, epoch ", resp.BrokerEpoch)
	}
	return records
}

// beat 1 [fence] [shutdown] [epoch=7] [offset=9] [offline=1]
func (s *goldenCluster) doHeartbeat(a arguments) []Record {
	req := kmsg.NewPtrBrokerHeartbeatRequest()
	req.Version, req.BrokerID = 1, a.brokerID(0)
	req.BrokerEpoch = a.number("epoch", -1)
	if b := s.image.Broker(req.BrokerID); b != nil && req.BrokerEpoch < 0 {
		req.BrokerEpoch = b.Epoch
	}
	req.CurrentMetadataOffset = a.number("offset", s.image.Version())
	req.WantFence, req.WantShutdown = a.has("fence"), a.has("shutdown")
	if list, ok := a.get("offline"); ok {
		for _, n := range parseIDs(list) {
			req.OfflineLogDirs = append(req.OfflineLogDirs, testDir(req.BrokerID, int64(n)))
		}
	}
	records, resp := s.c.BrokerHeartbeat(s.now, req)
	s.setResponse(resp.ErrorCode)
	for _, flag := range []struct {
		on   bool
		name string
	}{
		{resp.ErrorCode == 0 && !resp.IsCaughtUp, ", behind"}, {resp.IsFenced && resp.ErrorCode == 0, ", fenced"},
		{resp.ShouldShutdown, ", may shut down"},
	} {
		if flag.on {
			s.response += flag.name
		}
	}
	return records
}

func (s *goldenCluster) doAdvanceTime(a arguments) []Record { s.now += parseDuration(a[0]); return nil }

func (s *goldenCluster) doExpire(arguments) []Record { return s.c.Expire(s.now) }

func (s *goldenCluster) doReplaceController(arguments) []Record {
	s.c = NewController(s.image, s.settings, env.RandStream(1, 1, "controller"))
	s.c.Activate(s.now, 1<<50)
	return nil
}

// topic a 1,2,3 [min=2] [unclean=true], or topic a factor=3
func (s *goldenCluster) doTopic(a arguments) []Record {
	req := newTopic(a[0], 1, int16(a.number("factor", -1)))
	if _, free := a.get("factor"); !free {
		req.NumPartitions = -1
		req.ReplicaAssignment = []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: parseIDs(a[1])}}
	}
	for _, c := range [][2]string{{"min", minInsyncReplicas}, {"unclean", "unclean.leader.election.enable"}} {
		if value, ok := a.get(c[0]); ok {
			req.Configs = append(req.Configs, topicConfigs(c[1], value)...)
		}
	}
	records, resp := s.c.CreateTopics(createRequest(req))
	s.setResponse(resp.Topics[0].ErrorCode)
	return records
}

// alter a-0 isr=1,2 [by=1] [epochs=7,8] [leader-epoch=0] [partition-epoch=0] [recovery=1]
func (s *goldenCluster) doAlter(a arguments) []Record {
	t, p := s.partitionNamed(a[0])
	list, _ := a.get("isr")
	var isr []isrMember
	for _, id := range parseIDs(list) {
		m := isrMember{id, -1}
		if b := s.image.Broker(id); b != nil {
			m.epoch = b.Epoch
		}
		isr = append(isr, m)
	}
	if epochs, ok := a.get("epochs"); ok {
		for i, e := range parseIDs(epochs) {
			isr[i].epoch = int64(e)
		}
	}
	req := s.alterPartitionRequest(t, p, isr)
	req.BrokerID = int32(a.number("by", int64(p.Leader)))
	if b := s.image.Broker(req.BrokerID); b != nil {
		req.BrokerEpoch = b.Epoch
	}
	req.BrokerEpoch = a.number("epoch", req.BrokerEpoch)
	want := &req.Topics[0].Partitions[0]
	want.LeaderEpoch = int32(a.number("leader-epoch", int64(want.LeaderEpoch)))
	want.PartitionEpoch = int32(a.number("partition-epoch", int64(want.PartitionEpoch)))
	want.LeaderRecoveryState = int8(a.number("recovery", 0))
	records, resp := s.c.AlterPartition(req)
	s.setResponse(resp.ErrorCode)
	if resp.ErrorCode == 0 {
		s.setResponse(resp.Topics[0].Partitions[0].ErrorCode)
	}
	return records
}

// elect preferred|unclean [a-0]
func (s *goldenCluster) doElect(a arguments) []Record {
	req := kmsg.NewPtrElectLeadersRequest()
	req.Version, req.ElectionType = 2, preferredElection
	if a[0] == "unclean" {
		req.ElectionType = uncleanElection
	}
	for _, name := range a[1:] {
		topic := kmsg.NewElectLeadersRequestTopic()
		t, p := s.partitionNamed(name)
		topic.Topic, topic.Partitions = t.Name, []int32{p.Index}
		req.Topics = append(req.Topics, topic)
	}
	records, resp := s.c.ElectLeaders(req)
	s.setResponse(resp.ErrorCode)
	var responses []string
	for i := range resp.Topics {
		for _, p := range resp.Topics[i].Partitions {
			s.setResponse(p.ErrorCode)
			responses = append(responses, fmt.Sprintf("%s-%d %s", resp.Topics[i].Topic, p.Partition, s.response))
		}
	}
	s.response = strings.Join(responses, ", ")
	return records
}

// reassign a-0 2,3|none [same-factor]
func (s *goldenCluster) doReassign(a arguments) []Record {
	t, p := s.partitionNamed(a[0])
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	want := kmsg.NewAlterPartitionAssignmentsRequestTopicPartition()
	want.Partition = p.Index
	if a[1] != "none" {
		want.Replicas = parseIDs(a[1])
	}
	topic := kmsg.NewAlterPartitionAssignmentsRequestTopic()
	topic.Topic, topic.Partitions = t.Name, append(topic.Partitions, want)
	req.Version, req.Topics, req.AllowReplicationFactorChange = 1, append(req.Topics, topic), !a.has("same-factor")
	records, resp := s.c.AlterPartitionReassignments(req)
	s.setResponse(resp.Topics[0].Partitions[0].ErrorCode)
	return records
}

func (s *goldenCluster) doList(arguments) []Record {
	var lines []string
	for _, t := range s.c.ListPartitionReassignments(kmsg.NewPtrListPartitionReassignmentsRequest()).Topics {
		for _, p := range t.Partitions {
			lines = append(lines, fmt.Sprintf("%s-%d %v adding %v removing %v",
				t.Topic, p.Partition, p.Replicas, p.AddingReplicas, p.RemovingReplicas))
		}
	}
	s.response = strings.Join(lines, ", ")
	if lines == nil {
		s.response = "nothing"
	}
	return nil
}

// lost 1 a-0 [epoch=7]
func (s *goldenCluster) doReplicaLost(a arguments) []Record {
	t, p := s.partitionNamed(a[1])
	records, err := s.c.ReplicaLost(a.brokerID(0), a.number("epoch", s.image.Broker(a.brokerID(0)).Epoch),
		t.ID, p.Index)
	s.response = "ok"
	if err != nil {
		s.response = err.Message
	}
	return records
}

func (s *goldenCluster) doUnregister(a arguments) []Record {
	req := kmsg.NewPtrUnregisterBrokerRequest()
	req.BrokerID = a.brokerID(0)
	records, resp := s.c.UnregisterBroker(req)
	s.setResponse(resp.ErrorCode)
	return records
}

// config a name value; topic * is the whole cluster
func (s *goldenCluster) doConfig(a arguments) []Record {
	req := setConfigRequest(ResourceTopic, a[0], a[1], a[2])
	if a[0] == "*" {
		req = setConfigRequest(ResourceBroker, "", a[1], a[2])
	}
	records, resp := s.c.IncrementalAlterConfigs(req)
	s.setResponse(resp.Resources[0].ErrorCode)
	return records
}

// feature name level [safe|unsafe]
func (s *goldenCluster) doFeature(a arguments) []Record {
	req := kmsg.NewPtrUpdateFeaturesRequest()
	u := kmsg.NewUpdateFeaturesRequestFeatureUpdate()
	u.Feature, u.MaxVersionLevel, u.UpgradeType = a[0], int16(a.brokerID(1)), upgrade
	if a.has("safe") {
		u.UpgradeType = safeDowngrade
	}
	if a.has("unsafe") {
		u.UpgradeType = unsafeDowngrade
	}
	req.Version, req.FeatureUpdates = 2, append(req.FeatureUpdates, u)
	records, resp := s.c.UpdateFeatures(req)
	s.setResponse(resp.ErrorCode)
	return records
}

func (s *goldenCluster) doBalance(arguments) []Record {
	records, _ := s.c.Balance()
	unclean, _ := s.c.ElectUnclean()
	return append(records, unclean...)
}

// assign 1 a-0 2: the replica of broker 1 lies in its directory 2
func (s *goldenCluster) doAssign(a arguments) []Record {
	t, p := s.partitionNamed(a[1])
	req := kmsg.NewPtrAssignReplicasToDirsRequest()
	dir := kmsg.NewAssignReplicasToDirsRequestDirectory()
	topic := kmsg.NewAssignReplicasToDirsRequestDirectoryTopic()
	part := kmsg.NewAssignReplicasToDirsRequestDirectoryTopicPartition()
	part.Partition, topic.TopicID, dir.ID = p.Index, t.ID, testDir(a.brokerID(0), int64(a.brokerID(2)))
	topic.Partitions = append(topic.Partitions, part)
	dir.Topics = append(dir.Topics, topic)
	req.BrokerID, req.BrokerEpoch = a.brokerID(0), s.image.Broker(a.brokerID(0)).Epoch
	req.Directories = append(req.Directories, dir)
	records, resp := s.c.AssignReplicasToDirs(req)
	s.setResponse(resp.ErrorCode)
	if resp.ErrorCode == 0 {
		s.setResponse(resp.Directories[0].Topics[0].Partitions[0].ErrorCode)
	}
	return records
}
