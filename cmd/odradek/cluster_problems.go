package main

import (
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/console"
)

// clusterState is what "cluster describe" has found out.
type clusterState struct {
	brokers []admin.Node
	storage map[int32]admin.Storage      // by broker
	quorum  *kmsg.DescribeQuorumResponse // nil: no active controller has responded
	topics  []admin.TopicInfo
	details *admin.TopicDetails
	backups []admin.Backup
}

// problem is something that is wrong with a cluster.
type problem struct{ text, remedy string }

// printProblems prints each problem with its remedy; nothing if there is none.
func printProblems(w io.Writer, s clusterState) {
	all := slices.Concat(s.quorumProblems(), s.brokerProblems(), storeProblems(s.backups), s.topicProblems())
	if len(all) > 0 {
		fmt.Fprintln(w, "\nProblems:")
	}
	for _, p := range all {
		fmt.Fprintf(w, "- %s.\n  %s\n", p.text, p.remedy)
	}
}

func (s clusterState) quorumProblems() (all []problem) {
	if s.quorum == nil {
		return []problem{{"The metadata quorum could not be described",
			"Start a majority of the voters. If most are lost, see docs/operate/recovery.md."}}
	}
	p := s.quorum.Topics[0].Partitions[0]
	for _, v := range p.CurrentVoters {
		for _, o := range p.Observers {
			if o.ReplicaID == v.ReplicaID && o.ReplicaDirectoryID != v.ReplicaDirectoryID {
				all = append(all, problem{fmt.Sprintf("Node %d has lost its vote with its directory", v.ReplicaID),
					fmt.Sprintf("Run: odradek cluster add-voter %d", v.ReplicaID)})
			}
		}
	}
	return all
}

// minFreeBytes is the space below which a disk is nearly full. A full one reports 0, whatever its reserve.
const minFreeBytes = 64 << 20

func (s clusterState) brokerProblems() (all []problem) {
	add := func(id int32, text, remedy string) {
		all = append(all, problem{fmt.Sprintf("Broker %d %s", id, text), fmt.Sprintf(remedy, id)})
	}
	replicas := map[int32]int{} // by broker
	for _, t := range s.topics {
		for _, p := range t.Partitions {
			for _, id := range p.Replicas {
				replicas[id]++
			}
		}
	}
	for _, b := range s.brokers {
		id, storage := b.NodeID, s.storage[b.NodeID]
		switch {
		case b.IsFenced && replicas[id] > 0:
			add(id, fmt.Sprintf("is fenced, and has %d replicas", replicas[id]),
				"Start it. If it is lost, run: odradek cluster drain %d")
		case b.IsFenced:
			add(id, "is fenced, and has no replicas", "Start it, or run: odradek cluster remove %d")
		case storage.IsCordoned():
			add(id, "is cordoned, and gets no new replicas",
				"Finish with \"odradek cluster drain %d\", or run: odradek cluster drain %[1]d --cancel")
		}
		for _, dir := range storage.Dirs {
			switch {
			case dir.Err != nil:
				add(id, "has the offline log directory "+dir.Path,
					"Repair or replace the disk, and restart node %d: see docs/operate/recovery.md.")
			case dir.TotalBytes > 0 && dir.UsableBytes >= 0 && dir.UsableBytes < minFreeBytes:
				add(id, fmt.Sprintf("has only %v for records in %s", console.Bytes(dir.UsableBytes), dir.Path),
					"A full disk takes no records. Make room on node %d: see docs/operate/recovery.md.")
			case dir.IsCordoned && !storage.IsCordoned():
				add(id, "has the cordoned log directory "+dir.Path,
					`Empty it with "odradek cluster balance --execute", or delete cordoned.log.dirs of broker %d.`)
			}
		}
		delete(replicas, id)
	}
	for _, id := range slices.Sorted(maps.Keys(replicas)) {
		add(id, fmt.Sprintf("is not registered, and has %d replicas", replicas[id]),
			"Start it, or run: odradek cluster drain %d")
	}
	return all
}

// topicFacts is what the topicChecks look at.
type topicFacts struct {
	admin.Configs
	factor         int  // the lowest of its partitions
	brokers        int  // of the cluster
	isIdle         bool // no partition of the cluster is known to move
	lacksCandidate bool // a partition has no leader, although all its replicas are online
}

const alterTopicConfig = "kafka-configs.sh --bootstrap-server HOST:PORT --alter --topic %s --add-config "

// topicChecks are the problems of topics. The remedy has a verb for the name of the topic.
var topicChecks = []struct {
	problem
	applies func(topicFacts) bool
}{
	{problem{"has partitions without a leader, although their brokers run",
		"See docs/operate/recovery.md for what %s may have lost. Then run: odradek cluster elect-leaders"},
		func(t topicFacts) bool { return t.lacksCandidate }},
	{problem{"has one replica, which is lost with its disk", "Run: odradek topic alter %s --replication-factor 2"},
		func(t topicFacts) bool { return t.factor == 1 && t.brokers > 1 }},
	{problem{"has fewer replicas than its min.insync.replicas, so fewer acknowledge a record",
		"Add replicas: odradek topic alter %s --replication-factor N"},
		func(t topicFacts) bool { return t.factor < t.MinISR() }},
	{problem{"has min.insync.replicas=1, so one disk may have the only copy of an acknowledged record",
		"Run: " + alterTopicConfig + "min.insync.replicas=2"},
		func(t topicFacts) bool { return t.factor >= 3 && t.MinISR() == 1 }},
	{problem{"allows unclean elections, which lose acknowledged records",
		"Run: " + alterTopicConfig + "unclean.leader.election.enable=false"},
		func(t topicFacts) bool { return t.Value("unclean.leader.election.enable") == "true" }},
	{problem{"has a throttle, although nothing moves",
		"It slows down replicas of %s that catch up. Run: odradek cluster balance --cancel"},
		func(t topicFacts) bool { return t.isIdle && t.ThrottlesMoves() }},
}

// topicProblems returns each problem once, with the first topic that has it.
func (s clusterState) topicProblems() (all []problem) {
	found := make([][]string, len(topicChecks))
	for _, t := range s.topics {
		name, facts := displayName(t), s.factsOf(t)
		for i, check := range topicChecks {
			if len(t.Partitions) > 0 && check.applies(facts) {
				found[i] = append(found[i], name)
			}
		}
	}
	for i, names := range found {
		if len(names) == 0 {
			continue
		}
		p := problem{"Topic " + names[0] + " " + topicChecks[i].text, fmt.Sprintf(topicChecks[i].remedy, names[0])}
		if len(names) > 1 {
			p.text += fmt.Sprintf(". This applies to %d topics", len(names))
		}
		all = append(all, p)
	}
	return all
}

func (s clusterState) factsOf(t admin.TopicInfo) topicFacts {
	name := displayName(t)
	facts := topicFacts{
		Configs: s.details.Configs[name],
		brokers: len(s.brokers),
		isIdle:  s.quorum != nil && len(s.details.Moving) == 0,
	}
	for i, p := range t.Partitions {
		if factor := s.details.ReplicationFactor(name, &p); i == 0 || factor < facts.factor {
			facts.factor = factor
		}
		facts.lacksCandidate = facts.lacksCandidate || (p.LeaderID < 0 && len(p.OfflineReplicas) == 0)
	}
	return facts
}
