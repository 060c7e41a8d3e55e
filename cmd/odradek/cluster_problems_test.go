package main

import (
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
)

// healthyState returns three brokers and voters, and the topic "t" with one partition on all.
func healthyState() clusterState {
	type quorum = kmsg.DescribeQuorumResponseTopicPartition
	voters := []kmsg.DescribeQuorumResponseTopicPartitionReplicaState{{ReplicaID: 1}, {ReplicaID: 2}, {ReplicaID: 3}}
	partition := admin.PartitionInfo{LeaderID: 1, Replicas: []int32{1, 2, 3}}
	return clusterState{
		brokers: []admin.Node{{NodeID: 1}, {NodeID: 2}, {NodeID: 3}},
		storage: map[int32]admin.Storage{},
		quorum: &kmsg.DescribeQuorumResponse{
			Topics: []kmsg.DescribeQuorumResponseTopic{{Partitions: []quorum{{CurrentVoters: voters}}}},
		},
		topics:  []admin.TopicInfo{{Topic: new("t"), Partitions: []admin.PartitionInfo{partition}}},
		details: &admin.TopicDetails{Configs: map[string]admin.Configs{}},
	}
}

func TestEachProblemOfAClusterIsNamedWithItsRemedy(t *testing.T) {
	type change = func(*clusterState)
	config := func(name, value string) change {
		return func(s *clusterState) {
			s.details.Configs["t"] = admin.Configs{Entries: []admin.ConfigEntry{{Name: name, Value: &value}}}
		}
	}
	dir := func(d admin.LogDir) change {
		return func(s *clusterState) { s.storage[2] = admin.Storage{Dirs: []admin.LogDir{d}} }
	}
	for want, change := range map[string]change{
		"":                                   config("min.insync.replicas", "2"),
		"Start a majority":                   func(s *clusterState) { s.quorum = nil },
		"lost, run: odradek cluster drain 3": func(s *clusterState) { s.brokers[2].IsFenced = true },
		"or run: odradek cluster drain 3":    func(s *clusterState) { s.brokers = s.brokers[:2] },
		"odradek cluster remove 4": func(s *clusterState) {
			s.brokers = append(s.brokers, admin.Node{NodeID: 4, IsFenced: true})
		},
		"odradek cluster add-voter 3": func(s *clusterState) {
			p := &s.quorum.Topics[0].Partitions[0]
			p.Observers = append(p.Observers, p.CurrentVoters[2])
			p.Observers[0].ReplicaDirectoryID[0]++
		},
		"cordoned log directory /b": func(s *clusterState) {
			s.storage[2] = admin.Storage{Dirs: []admin.LogDir{{Path: "/a"}, {Path: "/b", IsCordoned: true}}}
		},
		"odradek cluster drain 2 --cancel": dir(admin.LogDir{IsCordoned: true}),
		"16 MiB for records in /a":         dir(admin.LogDir{Path: "/a", TotalBytes: 1 << 40, UsableBytes: 16 << 20}),
		"offline log directory /a":         dir(admin.LogDir{Path: "/a", Err: errors.New("offline")}),
		"odradek cluster elect-leaders":    func(s *clusterState) { s.topics[0].Partitions[0].LeaderID = -1 },
		"alter t --replication-factor 2":   func(s *clusterState) { s.topics[0].Partitions[0].Replicas = []int32{1} },
		"alter t --replication-factor N":   config("min.insync.replicas", "4"),
		"t --add-config min.insync":        config("min.insync.replicas", "1"),
		"t --add-config unclean":           config("unclean.leader.election.enable", "true"),
		"odradek cluster balance --cancel": config("leader.replication.throttled.replicas", "0:1"),
	} {
		s := healthyState()
		change(&s)
		var out strings.Builder
		printProblems(&out, s)
		got := out.String()
		if !strings.Contains(got, want) || strings.Count(got, "\n- ") != min(len(want), 1) ||
			strings.Contains(got, "%!") {
			t.Errorf("want one problem with %q:%s", want, got)
		}
	}
}
