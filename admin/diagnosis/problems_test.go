package diagnosis

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/node/meta"
	"odradek/node/wire"
)

// healthyCluster returns four brokers of which three are voters, and the topic "t" with one partition on these.
func healthyCluster() *Cluster {
	type quorum = kmsg.DescribeQuorumResponseTopicPartition
	voters := []quorumMember{{ReplicaID: 1}, {ReplicaID: 2}, {ReplicaID: 3}}
	partition := admin.PartitionInfo{LeaderID: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}}
	c := &Cluster{
		Quorum: &kmsg.DescribeQuorumResponse{
			Topics: []kmsg.DescribeQuorumResponseTopic{{Partitions: []quorum{{CurrentVoters: voters}}}},
		},
		Topics:  []admin.TopicInfo{{Topic: new("t"), Partitions: []admin.PartitionInfo{partition}}},
		Details: &admin.TopicDetails{Configs: map[string]admin.Configs{}},
	}
	for id := range int32(4) {
		storage := admin.Storage{Dirs: []admin.LogDir{{UsableBytes: 1 << 40}}}
		c.Brokers = append(
			c.Brokers,
			Broker{Node: admin.Node{NodeID: id + 1}, Health: &wire.Health{}, Storage: storage},
		)
	}
	return c
}

type change = func(*Cluster)

func together(changes ...change) change {
	return func(c *Cluster) {
		for _, apply := range changes {
			apply(c)
		}
	}
}

func config(name, value string) change {
	return func(c *Cluster) {
		entries := []admin.ConfigEntry{{Name: name, Value: &value}}
		c.Details.Configs[*c.Topics[0].Topic] = admin.Configs{Entries: entries}
	}
}

func dirs(dirs ...admin.LogDir) change { return func(c *Cluster) { c.Brokers[1].Storage.Dirs = dirs } }

func stop(id int32) change {
	return func(c *Cluster) { c.broker(id).IsFenced, c.broker(id).Err = true, errors.New("refused") }
}

func isr(ids ...int32) change { return func(c *Cluster) { c.Topics[0].Partitions[0].ISR = ids } }

// reports lets a broker report an obstacle of the replica on broker 3.
func reports(id int32, cause wire.Cause, reason string) change {
	return func(c *Cluster) {
		o := wire.ReplicaObstacle{Topic: "t", Broker: 3, IsOwn: id == 3}
		o.Cause, o.Reason = cause, reason
		c.broker(id).Health.Obstacles = []wire.ReplicaObstacle{o}
	}
}

// addsThird makes the replica on broker 3 one that a move adds.
func addsThird(c *Cluster) {
	move := admin.Reassignment{Replicas: []int32{1, 2, 3}, AddingReplicas: []int32{3}}
	c.Details.Moving = map[admin.Partition]admin.Reassignment{{Topic: "t"}: move}
	isr(1, 2)(c)
}

func TestEachProblemOfAClusterIsNamedWithItsRemedy(t *testing.T) {
	voters := func(c *Cluster) []quorumMember { return c.Quorum.Topics[0].Partitions[0].CurrentVoters }
	for want, change := range map[string]change{
		"": together(config("min.insync.replicas", "2"),
			addsThird, reports(1, wire.CauseBehind, "it lags")),
		"Start a majority": func(c *Cluster) { c.Quorum = nil },
		"Broker 1 reports: it is suspended": func(c *Cluster) {
			c.Quorum, c.Voters = nil, []wire.VoterContact{{ID: 1, Responds: true}}
			c.Brokers[0].Health.Failure = "it is suspended"
		},
		"Voter 3 does not respond": func(c *Cluster) {
			voters(c)[0].LastFetchTimestamp, voters(c)[1].LastFetchTimestamp = 60_000, 60_000
		},
		"odradek cluster add-voter 3": func(c *Cluster) {
			p := &c.Quorum.Topics[0].Partitions[0]
			p.Observers = append(p.Observers, p.CurrentVoters[2])
			p.Observers[0].ReplicaDirectoryID[0]++
		},
		"lost, run: odradek cluster drain 3": together(stop(3), isr(1, 2),
			reports(1, wire.CauseBrokerDown, "it is fenced")),
		"It cannot be drained now":        together(stop(3), func(c *Cluster) { c.Brokers = c.Brokers[:3] }),
		"or run: odradek cluster drain 3": func(c *Cluster) { c.Brokers = slices.Delete(c.Brokers, 2, 3) },
		"odradek cluster remove 4":        stop(4),
		"Broker 2 runs, but is fenced":    func(c *Cluster) { c.Brokers[1].IsFenced = true },
		"Broker 3 does not respond": together(func(c *Cluster) { c.Brokers[2].Err = errors.New("refused") },
			isr(1, 2), reports(1, wire.CauseNoFetch, "it does not fetch")),
		"Broker 2 reports: disk stalled":   func(c *Cluster) { c.Brokers[1].Health.Failure = "disk stalled" },
		"cordoned log directory /b":        dirs(admin.LogDir{Path: "/a"}, admin.LogDir{Path: "/b", IsCordoned: true}),
		"odradek cluster drain 2 --cancel": dirs(admin.LogDir{IsCordoned: true}),
		"16 MiB for records in /a":         dirs(admin.LogDir{Path: "/a", TotalBytes: 1 << 40, UsableBytes: 16 << 20}),
		"offline log directory /a":         dirs(admin.LogDir{Path: "/a", Err: errors.New("offline")}),
		"t-0 on broker 3 is not in the ISR: it is damaged": together(isr(1, 2),
			reports(1, wire.CauseNoFetch, "it does not fetch"), reports(3, wire.CauseLostRecords, "it is damaged")),
		"is elected, but does not lead: it restores": reports(3, wire.CauseCannotLead, "it restores"),
		"can neither rebalance nor commit offsets": together(
			func(c *Cluster) { *c.Topics[0].Topic = meta.OffsetsTopic },
			config("min.insync.replicas", "2"), isr(1)),
		"odradek cluster elect-leaders":    func(c *Cluster) { c.Topics[0].Partitions[0].LeaderID = -1 },
		"alter t --replication-factor 2":   func(c *Cluster) { c.Topics[0].Partitions[0].Replicas = []int32{1} },
		"alter t --replication-factor N":   config("min.insync.replicas", "4"),
		"t --add-config min.insync":        config("min.insync.replicas", "1"),
		"t --add-config unclean":           config("unclean.leader.election.enable", "true"),
		"odradek cluster balance --cancel": config("leader.replication.throttled.replicas", "0:1"),
	} {
		c := healthyCluster()
		change(c)
		problems := c.Problems()
		got := fmt.Sprint(problems)
		if !strings.Contains(got, want) || len(problems) != min(len(want), 1) || strings.Contains(got, "%!") {
			t.Errorf("want one problem with %q: %s", want, got)
		}
	}
}

func TestAMoveIsNotCancelledIfOnlyItsNewReplicaHasAllRecords(t *testing.T) {
	c := healthyCluster()
	together(addsThird, stop(2))(c)
	if got := fmt.Sprint(c.Problems()); !strings.Contains(got, "--cancel") {
		t.Errorf("with an old replica in the ISR: %s", got)
	}
	isr(3)(c)
	if got := fmt.Sprint(c.moveProblems()); !strings.Contains(got, "broker 2") || strings.Contains(got, "--cancel") {
		t.Errorf("without one: %s", got)
	}
}
